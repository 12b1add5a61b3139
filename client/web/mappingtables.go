package web

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/draft"
	"github.com/weft-hadoop/weft/client/internal/jobedit"
	"github.com/weft-hadoop/weft/client/internal/jobtext"
	"github.com/weft-hadoop/weft/client/internal/outline"
	"github.com/weft-hadoop/weft/internal/plan/tables"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// tablesView is the data of the step "tables".
type tablesView struct {
	NewText          string
	Problem, Refused *apierror.Error // of the change, and of the rules
	IsSingle         bool
	CanGrow          bool
	Growth           string // of the job
	Single           string // what a job with one table reads

	// TakesFuture says that the job also takes the tables that the source gets later.
	TakesFuture bool

	Search, Show, Sort string
	Rows               []tableRow
	Page               stepPage
	Total, Selected    int
	SelectedRows       int64
	HasRows, HasBytes  bool
	Listed             time.Time
	Rules              []ruleRow
	MoreRules          int

	Sync draft.SyncAbility
	// Kinds are those of the ways on this page, which the step explains.
	Kinds        []string
	CompareEvery string
	Schema       string
	Schemas      []string
	HasFiles     bool
	// DateOrder is the setting of a job that ReadsFiles.
	ReadsFiles bool
	DateOrder  string
}

type tableRow struct {
	tables.Assigned
	Key          *outline.TableKey // nil until it is known
	Way          way
	Ways         []way
	File         *fileChoice
	HasTransform bool
	MergedAs     string
}

type ruleRow struct {
	job.Rule
	Index, Tables, More int
	Shown               []string
}

func (c *call) tablesStep() error {
	m, err := c.mapping()
	if err != nil {
		return c.fragment("mapping.failed", c.problemOf(err))
	}
	v := &tablesView{Search: c.r.FormValue("search"), Show: c.r.FormValue("show"), Sort: cmp.Or(c.r.FormValue("sort"), "name")}
	v.Problem = c.problemOf(m.change(func(e *jobedit.RuleEditor) error { return m.editTables(e, v) }))
	v.NewText, v.IsSingle, v.CanGrow, v.Growth = m.newText, m.outline.IsSingle, m.outline.CanGrow, jobedit.Growth(m.text, -1)
	v.Sync, v.CompareEvery = m.draft.SyncAbility(m.text), m.text.Text(jobedit.SyncPath("compareEvery"))
	v.CanGrow = v.CanGrow && !v.Sync.IsSync
	v.ReadsFiles, v.DateOrder = m.readsFiles(), m.text.Text(readerPath("dateOrder"))
	if v.IsSingle {
		v.Single = m.singleName()
	} else {
		m.listTables(v)
		m.listRules(v)
	}
	return c.fragment("tables.content", v)
}

// singleName returns what a job with one table reads, if its reader says it in a usual setting.
func (m *mapping) singleName() string {
	text := func(steps ...any) string { return m.text.Text(jobtext.ContentPath("reader", "parameter").To(steps...)) }
	return cmp.Or(text("table"), text("table", 0), text("connection", 0, "table", 0), text("index"), text("path"), text("customSql"), text("query"))
}

// editTables carries out the field "act".
func (m *mapping) editTables(e *jobedit.RuleEditor, v *tablesView) error {
	act, subject, value := m.r.FormValue("act"), m.r.FormValue("subject"), strings.TrimSpace(m.r.FormValue("value"))
	switch {
	case act == "growAll":
		return jobedit.SetGrowth(e.Text, -1, value)
	case act == "dateOrder" && value == "":
		return e.Text.Remove(readerPath(act))
	case act == "dateOrder":
		return e.Text.Set(readerPath(act), value)
	case m.outline.IsSingle:
		return nil
	}
	choose := e.Deselect
	if value == "true" {
		choose = e.Select
	}
	switch act {
	case "choose":
		return choose([]string{subject})
	case "chooseFound":
		isAll := strings.TrimSpace(v.Search) == "" && v.Show == ""
		if isAll && value != "true" {
			return e.SelectAll(false)
		}
		var labels []string
		for _, t := range m.found(v) {
			if !isAll || !t.IsView {
				labels = append(labels, t.Label)
			}
		}
		return choose(labels)
	case "future":
		return e.SelectFuture(value == "true")
	case "include", "exclude":
		return e.AddPattern(value, act == "exclude")
	case "removeRule":
		index, err := strconv.Atoi(subject)
		if err != nil {
			return m.refusal(400, "tables.unknown", "tables.unknownHint", subject)
		}
		return e.RemoveRule(index)
	case "schema":
		return jobedit.SelectSchema(e.Text, m.r.FormValue("value"))
	case "syncBy":
		t, err := m.table(subject)
		if err != nil || !t.IsSelected() {
			return err
		}
		return jobedit.SetWay(e.Text, m.runName(*t), m.r.FormValue("value"))
	case "sheet", "encoding":
		rule, err := e.OwnRule(subject)
		if err != nil {
			return err
		}
		return jobedit.SetReaderSetting(e.Text, rule, act, m.r.FormValue("value"))
	case "grow":
		rule, err := e.OwnRule(subject)
		if err != nil {
			return err
		}
		return jobedit.SetGrowth(e.Text, rule, m.r.FormValue("value"))
	}
	return nil
}

// found returns the tables that the search finds.
func (m *mapping) found(v *tablesView) (list []*tables.Assigned) {
	words := searchWords(v.Search)
	for i := range m.tables {
		if t := &m.tables[i]; (v.Show == "" || t.IsSelected() == (v.Show == "selected")) && hasWords(t.Label, words) {
			list = append(list, t)
		}
	}
	return list
}

func (m *mapping) listTables(v *tablesView) {
	v.Total, v.Listed, v.Refused = len(m.tables), m.source.catalogue.Listed, m.problemOf(m.refused)
	for _, t := range m.tables {
		if v.HasRows, v.HasBytes = v.HasRows || t.Rows >= 0, v.HasBytes || t.Bytes >= 0; t.IsSelected() {
			v.Selected, v.SelectedRows = v.Selected+1, v.SelectedRows+max(t.Rows, 0)
		}
	}
	found := m.found(v)
	by, descends := strings.CutPrefix(v.Sort, "-")
	slices.SortFunc(found, func(a, b *tables.Assigned) (order int) {
		switch by {
		case "rows":
			order = cmp.Compare(a.Rows, b.Rows)
		case "bytes":
			order = cmp.Compare(a.Bytes, b.Bytes)
		default:
			order = cmp.Compare(a.Label, b.Label)
		}
		if descends {
			order = -order
		}
		return cmp.Or(order, cmp.Compare(a.Label, b.Label))
	})
	found, v.Page = cutPage(found, m.r.FormValue("page"))
	for _, t := range found {
		row := tableRow{Assigned: *t}
		if key, ok := m.source.keys.Load(t.Label); ok {
			row.Key = key.(*outline.TableKey)
		}
		if t.IsSelected() {
			rule := m.outline.Rules()[t.Rule]
			row.HasTransform, row.MergedAs = len(rule.Transforms) > 0, rule.As
		}
		if t.IsSelected() && row.Key != nil {
			row.Way, row.Ways = m.waysOf(v.Sync, *t, *row.Key)
			row.File = m.fileChoiceOf(*t, *row.Key)
			if v.HasFiles = v.HasFiles || row.File != nil; !slices.Contains(v.Kinds, row.Way.Kind) {
				v.Kinds = append(v.Kinds, row.Way.Kind)
			}
		}
		v.Rows = append(v.Rows, row)
	}
}

func (m *mapping) listRules(v *tablesView) {
	const maxRules, maxEntries = 100, 4
	rules := m.outline.Rules()
	for i, r := range rules[:min(len(rules), maxRules)] {
		shown := r.Match[:min(len(r.Match), maxEntries)]
		v.Rules = append(v.Rules, ruleRow{Rule: r, Index: i, Shown: shown, More: len(r.Match) - len(shown)})
	}
	v.Schema, v.TakesFuture = jobedit.SourceSchema(m.text), jobedit.TakesFuture(m.outline.Rules())
	if !slices.ContainsFunc(rules, func(r job.Rule) bool { return strings.Join(r.Schemas, ",") != v.Schema }) {
		v.Schemas = m.source.schemas
	}
	v.MoreRules = len(rules) - len(v.Rules)
	for _, t := range m.tables {
		if t.Rule >= 0 && t.Rule < len(v.Rules) {
			v.Rules[t.Rule].Tables++
		}
	}
}

// tableKeys looks up the keys of the tables in the fields "table", which are those of one page.
func (c *call) tableKeys() error {
	m, err := c.mapping()
	if err != nil || m.source == nil {
		return err
	}
	var list []tables.Assigned
	labels := c.r.Form["table"]
	for _, label := range labels[:min(len(labels), stepPageSize)] {
		t, err := m.table(label)
		if err != nil {
			return err
		}
		list = append(list, *t)
	}
	keys, err := outline.Keys(c.ctx, c.client, m.outline, list)
	if err != nil {
		return err
	}
	for i, t := range list {
		m.source.keys.Store(t.Label, &keys[i])
	}
	return nil
}
