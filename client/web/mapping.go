package web

import (
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/weft-hadoop/weft/client/internal/draft"
	"github.com/weft-hadoop/weft/client/internal/jobedit"
	"github.com/weft-hadoop/weft/client/internal/jobtext"
	"github.com/weft-hadoop/weft/client/internal/outline"
	"github.com/weft-hadoop/weft/internal/plan/tables"
)

// mappingRoutes serve the wizard's steps "tables" and "columns". Each request has the text of the job. An answer has
// the new text, if the field "act" has changed it.
func mappingRoutes() []urlRoute {
	return []urlRoute{
		{"POST /editor/tables", editors, edits | connects, (*call).tablesStep},
		{"POST /editor/keys", editors, edits | connects, (*call).tableKeys},
		{"POST /editor/columns", editors, edits | connects, (*call).columnsStep},
		{"POST /editor/preview", editors, edits | connects, (*call).previewRows},
	}
}

// mappingStep returns such a step. The wizard renders only its place.
func mappingStep(name string) step {
	return step{name, func(*editor) (any, error) { return nil, nil }, func(*editor) error { return nil }}
}

// mapping is a request of one of these steps.
type mapping struct {
	*call
	draft   *draft.Draft
	name    string
	text    *jobtext.Text
	outline *outline.Outline
	source  *knownSource // nil for a job with one table
	tables  []tables.Assigned
	// refused says why a run would refuse the rules. newText is set after a change.
	refused error
	newText string
}

// knownSource is what a source has said. It is kept until the user reloads it.
type knownSource struct {
	catalogue *outline.Catalogue
	schemas   []string
	keys      sync.Map // outline.TableKey by label
	columns   recent[*outline.ColumnMap]
}

// recent keeps the values that were used last.
type recent[T any] struct {
	mu      sync.Mutex
	entries []recentEntry[T]
}

type recentEntry[T any] struct {
	key   string
	value T
}

// get returns the value of a key. It calls load if there is none, or if anew is set.
func (r *recent[T]) get(key string, anew bool, load func() (T, error)) (value T, err error) {
	const size = 8
	has := func(e recentEntry[T]) bool { return e.key == key }
	r.mu.Lock()
	i := slices.IndexFunc(r.entries, has)
	if i >= 0 {
		value = r.entries[i].value
	}
	r.mu.Unlock()
	if i < 0 || anew {
		if value, err = load(); err != nil {
			return value, err
		}
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.entries = slices.Insert(slices.DeleteFunc(r.entries, has), 0, recentEntry[T]{key, value})
	r.entries = slices.Delete(r.entries, min(len(r.entries), size), len(r.entries))
	return value, nil
}

func (r *recent[T]) forget() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.entries = nil
}

func (c *call) mapping() (*mapping, error) {
	e, err := c.editor()
	if err != nil {
		return nil, err
	}
	m := &mapping{call: c, draft: e.draft, name: e.name()}
	return m, m.use(e.text, c.r.FormValue("act") == "reload")
}

func (m *mapping) load(text *jobtext.Text) (*outline.Outline, error) {
	return m.draft.Outline(m.name, text)
}

// use makes a text the current one. It lists the source if that is not known, or if anew is set.
func (m *mapping) use(text *jobtext.Text, anew bool) error {
	loaded, err := m.load(text)
	if err != nil {
		return err
	}
	var source *knownSource
	if !loaded.IsSingle {
		source, err = stateOf[recent[*knownSource]](m.Server).get(loaded.SourceID(), anew, func() (*knownSource, error) {
			catalogue, err := outline.ListCatalogue(m.ctx, m.client, loaded)
			if err != nil {
				return nil, err
			}
			schemas, _ := m.draft.Schemas(m.ctx, text, "reader") // without them the step offers no other one
			return &knownSource{catalogue: catalogue, schemas: schemas}, nil
		})
		if err != nil {
			return err
		}
		m.tables, m.refused = source.catalogue.Tables(loaded)
	}
	m.text, m.outline, m.source = text, loaded, source
	return nil
}

// change edits a copy of the text, and keeps it only if it can be used.
func (m *mapping) change(edit func(*jobedit.RuleEditor) error) error {
	e := &jobedit.RuleEditor{Text: new(*m.text), Load: m.load}
	if m.source != nil {
		e.Catalogue = m.source.catalogue
	}
	if err := edit(e); err != nil || e.Text.String() == m.text.String() {
		return err
	}
	if err := m.draft.KeepMode(m.text, e.Text); err != nil {
		return err
	}
	if err := m.use(e.Text, false); err != nil {
		return err
	}
	m.newText = e.Text.String()
	return nil
}

// table returns the table with a label; nil for a job with one table.
func (m *mapping) table(label string) (*tables.Assigned, error) {
	if m.outline.IsSingle {
		return nil, nil
	}
	if i := slices.IndexFunc(m.tables, func(t tables.Assigned) bool { return t.Label == label }); i >= 0 {
		return &m.tables[i], nil
	}
	return nil, m.refusal(400, "tables.unknown", "tables.unknownHint", label)
}

// hasWords reports whether a name has all words of a search, which are in lower case.
func hasWords(name string, words []string) bool {
	if len(words) > 0 {
		name = strings.ToLower(name)
	}
	return !slices.ContainsFunc(words, func(word string) bool { return !strings.Contains(name, word) })
}

func searchWords(search string) []string { return strings.Fields(strings.ToLower(search)) }

// stepPage is the data of the template "mapping.pager".
type stepPage struct{ Number, Pages, First, Last, Total int }

const stepPageSize = 50

// cutPage returns the page of a list with a number, which counts from 1.
func cutPage[T any](all []T, number string) ([]T, stepPage) {
	p := stepPage{Pages: max(1, (len(all)+stepPageSize-1)/stepPageSize), Total: len(all)}
	p.Number, _ = strconv.Atoi(number) // anything else is the first page
	p.Number = min(max(p.Number, 1), p.Pages)
	p.First, p.Last = (p.Number-1)*stepPageSize+1, min(p.Number*stepPageSize, len(all))
	return all[p.First-1 : p.Last], p
}
