package web

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/jobedit"
	"github.com/weft-hadoop/weft/client/internal/jobtext"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/outline"
	"github.com/weft-hadoop/weft/internal/plan/tables"
	"github.com/weft-hadoop/weft/plugins"
)

// A file declares no key, no types and no order of its dates. So the steps "tables" and "columns" let the user choose them.

func readerPath(key string) jobtext.Path { return jobtext.ContentPath("reader", "parameter", key) }

// readsFiles reports whether the source is files whose format weft finds out.
func (m *mapping) readsFiles() bool { return m.text.Raw(readerPath("infer")) == "true" }

// fieldTypes are those to choose from.
var fieldTypes = []string{"string", "bigint", "decimal(38,2)", "decimal(38,6)", "double", "boolean", "date", "datetime"}

// offerKeyAndTypes adds these choices to the rows of a page.
func (m *mapping) offerKeyAndTypes(v *columnsView, rule int) {
	if !m.readsFiles() {
		return
	}
	setting := m.draft.KeySetting(m.text)
	key := jobedit.Key(m.text, rule, setting)
	for i := range v.Rows {
		row := &v.Rows[i]
		row.MayBeKey = setting != "" && !row.Dropped
		row.IsKey = indexOfName(key, cmp.Or(row.NewName, row.Written)) >= 0
		row.FieldType = jobedit.FieldType(m.text, rule, row.Written)
		if row.isInferred || row.FieldType != "" {
			row.FieldTypes = fieldTypes
		}
		if row.FieldType != "" && !slices.Contains(fieldTypes, row.FieldType) {
			row.FieldTypes = append(slices.Clone(fieldTypes), row.FieldType)
		}
	}
}

func indexOfName(names []string, name string) int {
	return slices.IndexFunc(names, func(other string) bool { return strings.EqualFold(other, name) })
}

// updateKey carries out the act "key", and lets the key follow a renamed column. oldName is the column's name before the change.
func (m *mapping) updateKey(text *jobtext.Text, rule int, change mistake, oldName string) error {
	setting := m.draft.KeySetting(text)
	key := jobedit.Key(text, rule, setting)
	switch at := indexOfName(key, oldName); {
	case setting == "" || !m.readsFiles():
		return nil
	case change.Act == "key" && change.Value != "" && at < 0:
		key = append(key, oldName)
	case change.Act == "key" && change.Value == "" && at >= 0:
		key = slices.Delete(key, at, at+1)
	case change.Act == "rename" && at >= 0:
		key[at] = cmp.Or(strings.TrimSpace(change.Value), change.Subject)
	case (change.Act == "drop" || change.Act == "remove") && at >= 0: // the rest of the key may not be unique
		return m.refusal(400, "columns.isKey", "", oldName)
	default:
		return nil
	}
	return jobedit.SetKey(text, rule, setting, key)
}

// previewWithGuesses shows a file with two meanings in the more likely one, as weft head does. That is the first setting in the
// hint of the refusal. The job does not get it. Each round adds another key, so the loop ends.
func (m *mapping) previewWithGuesses(t *tables.Assigned) (*outline.Preview, error) {
	p, refusal := outline.ShortPreview(m.ctx, m.client, m.outline, t)
	text := new(*m.text)
	var guesses []operation.Remark
	for err := refusal; err != nil; {
		doubt := m.problemOf(err)
		if !m.readsFiles() || !guess(text, doubt.Advice.Remedies()) {
			return nil, refusal
		}
		guesses = append(guesses, operation.Remark{Grade: plugins.Warn.String(), Hint: doubt.Hint, Advice: doubt.Advice,
			Text: m.call.text("preview.guess", doubt.Message)})
		var loaded *outline.Outline
		if loaded, err = m.load(text); err == nil {
			p, err = outline.ShortPreview(m.ctx, m.client, loaded, t)
		}
	}
	p.Remarks = append(guesses, p.Remarks...)
	return p, nil
}

// guess follows the first remedy, if that is a setting that the reader does not have yet.
func guess(text *jobtext.Text, remedies []plugins.Remedy) bool {
	if len(remedies) == 0 {
		return false
	}
	likely := remedies[0]
	path := readerPath(likely.Key)
	if likely.Kind != plugins.RemedyReader || likely.Value == "" || text.Get(path) != nil {
		return false
	}
	if json.Valid([]byte(likely.Value)) {
		return text.Set(path, jobtext.Raw(likely.Value)) == nil
	}
	return text.Set(path, jobtext.Literal(likely.Value)) == nil
}
