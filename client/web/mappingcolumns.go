package web

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/jobedit"
	"github.com/weft-hadoop/weft/client/internal/jobtext"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/outline"
	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/plugins"
)

// columnsView is the data of the step "columns".
type columnsView struct {
	NewText string
	// Table is the label of the table, and Choices are some of those that the job moves.
	Table, TableSearch string
	Choices            []string
	Selected           int
	IsSingle           bool
	MergedAs           string

	Map        *outline.ColumnMap // nil if there is no table, or a Problem
	Problem    *apierror.Error
	Unfinished *apierror.Error
	Filter     string
	Search     string
	OnlyMarked bool
	Rows       []columnRow
	Page       stepPage
	Total      int
	Losses     int
	// Mistake is a change that was refused. Its field shows it with what the user has typed.
	Mistake mistake
	// IsApplied says that the text has the change. The page counts any other answer as a refusal.
	IsApplied bool
}

type mistake struct {
	Act, Subject, Value string
	Problem             *apierror.Error
}

type columnRow struct {
	jobedit.ColumnEdit
	Index int
	// Name is shown, and Written stands for it in the job.
	Name, Written            string
	IsNew                    bool
	Type, Target, TargetType string
	Remarks                  []operation.Remark
	HasLoss                  bool
	// Way is keep, drop, own, or the expression of one of Masks.
	Way     string
	Masks   []jobedit.Mask
	Mistake mistake
	// FieldType is the chosen one of FieldTypes, or empty. Only the columns of files offer a type and a key.
	FieldType          string
	FieldTypes         []string
	MayBeKey, IsKey    bool
	isText, isInferred bool
}

// masks returns those to choose from, the keyed ones first. A text is masked with stars, which other types cannot hold.
func (r *columnRow) masks(keys []string) []jobedit.Mask {
	list := jobedit.Masks(r.Name, keys)
	for i, mask := range list {
		if r.isText && strings.HasPrefix(mask.Expression, "mask") {
			list[i].Expression = strings.TrimSuffix(mask.Expression, ")") + ", '*', '*', '*')"
		}
	}
	slices.SortStableFunc(list, func(a, b jobedit.Mask) int { return min(len(b.Key), 1) - min(len(a.Key), 1) })
	return list
}

func (c *call) columnsStep() error {
	m, err := c.mapping()
	if err != nil {
		return c.fragment("mapping.failed", c.problemOf(err))
	}
	v := &columnsView{TableSearch: c.r.FormValue("tableSearch"), Search: c.r.FormValue("search"), OnlyMarked: c.r.FormValue("marked") != "", IsSingle: m.outline.IsSingle}
	if m.chooseTable(v); v.IsSingle || v.Table != "" {
		err := m.mapColumns(v)
		v.Problem = c.spellProblem(m.text, err)
	}
	v.NewText, v.Unfinished = m.newText, m.outline.Unfinished
	return c.fragment("columns.content", v)
}

// chooseTable finds the tables to choose from, and the one to show.
func (m *mapping) chooseTable(v *columnsView) {
	const maxChoices = 200
	words, wanted := searchWords(v.TableSearch), m.r.FormValue("table")
	for _, t := range m.tables {
		if !t.IsSelected() {
			continue
		}
		if v.Selected++; !hasWords(t.Label, words) {
			continue
		}
		if t.Label == wanted {
			v.Table = wanted
		}
		if len(v.Choices) < maxChoices || t.Label == wanted {
			v.Choices = append(v.Choices, t.Label)
		}
	}
	if v.Table == "" && len(v.Choices) > 0 && m.r.FormValue("subject") == "" { // a change must not reach another table
		v.Table = v.Choices[0]
	}
}

// columnMap returns the columns of a table for the current text, and the index of its rule.
func (m *mapping) columnMap(label string, anew bool) (_ *outline.ColumnMap, rule int, err error) {
	t, err := m.table(label)
	if err != nil {
		return nil, 0, err
	}
	known, rule := stateOf[recent[*outline.ColumnMap]](m.Server), -1
	if t != nil {
		known, rule = &m.source.columns, t.Rule
	}
	key := fmt.Sprintf("%x %q %q", sha256.Sum256([]byte(m.text.String())), m.draft.Params(m.text), label)
	columns, err := known.get(key, anew, func() (*outline.ColumnMap, error) { return outline.Columns(m.ctx, m.client, m.outline, t) })
	return columns, rule, err
}

func (m *mapping) mapColumns(v *columnsView) error {
	act := m.r.FormValue("act")
	columns, rule, err := m.columnMap(v.Table, act == "reload")
	if err != nil {
		return err
	}
	if change := (mistake{Act: act, Subject: m.r.FormValue("subject"), Value: m.r.FormValue("value")}); act != "" && act != "reload" {
		err := m.change(func(e *jobedit.RuleEditor) error { return m.editColumns(e, v.Table, columns, change) })
		if v.IsApplied = err == nil; err != nil {
			v.Mistake, v.Mistake.Problem = change, m.fieldProblem(err)
		} else if columns, rule, err = m.columnMap(v.Table, false); err != nil {
			return err
		}
	}
	if rule >= 0 {
		v.MergedAs = m.outline.Rules()[rule].As
	}
	transform := jobedit.Transform(m.text, rule, columns)
	v.Map, v.Filter = columns, transform.Filter()
	m.listColumns(v, transform)
	m.offerKeyAndTypes(v, rule)
	return nil
}

// fieldProblem returns an error without its place in the text, which the change has not reached.
func (m *mapping) fieldProblem(err error) *apierror.Error {
	p := *m.problemOf(err)
	if i := slices.IndexFunc(p.Diagnostics, func(d diag.Diagnostic) bool { return d.Severity == plugins.Fail }); i >= 0 {
		p.Message = p.Diagnostics[i].Text
	} else if place, rest, ok := strings.Cut(strings.TrimPrefix(p.Message, m.name), ": "); ok && strings.Trim(place, ":0123456789") == "" {
		p.Message = rest
	}
	return &p
}

// editColumns carries out a change. It refuses one that spoils a transform that has worked.
func (m *mapping) editColumns(e *jobedit.RuleEditor, label string, columns *outline.ColumnMap, change mistake) (err error) {
	rule := -1
	if !m.outline.IsSingle {
		if rule, err = e.OwnRule(label); err != nil {
			return err
		}
	}
	before := e.Text.String()
	transform, value := jobedit.Transform(e.Text, rule, columns), strings.TrimSpace(change.Value)
	switch change.Act {
	case "filter":
		err = transform.SetFilter(value)
	case "type":
		err = jobedit.SetFieldType(e.Text, rule, change.Subject, value)
	default:
		oldName := cmp.Or(transform.Column(change.Subject).NewName, change.Subject)
		err = cmp.Or(m.editColumn(transform, columns, change, value), m.updateKey(e.Text, rule, change, oldName))
	}
	if err != nil {
		return err
	} else if e.Text.String() == before {
		*e.Text = *m.text // without the new rule
		return nil
	}
	if err := m.addMaskKey(e.Text, columns, value); err != nil {
		return err
	}
	loaded, err := m.load(e.Text)
	if err != nil || columns.TransformError != nil {
		return err
	}
	return loaded.CheckTransforms(rule, columns.Source)
}

func (m *mapping) editColumn(transform *jobedit.TransformEditor, columns *outline.ColumnMap, change mistake, value string) error {
	name := change.Subject
	edit := transform.Column(name)
	switch change.Act {
	case "add":
		name = strings.TrimSpace(name)
		exists := func(c outline.MappedColumn) bool { return strings.EqualFold(cmp.Or(c.Source, c.Result).Name, name) }
		if value == "" || name == "" {
			return m.refusal(400, "columns.incomplete", "")
		} else if slices.ContainsFunc(columns.Columns, exists) {
			return m.refusal(400, "columns.exists", "", name)
		}
		edit = jobedit.ColumnEdit{Expression: value}
	case "rename":
		edit.NewName = value
	case "compute":
		edit.Expression, edit.Dropped = value, false
	case "drop":
		edit.Dropped = true
	case "remove":
		edit = jobedit.ColumnEdit{}
	}
	return transform.SetColumn(name, edit)
}

func (m *mapping) listColumns(v *columnsView, transform *jobedit.TransformEditor) {
	var rows []columnRow
	added := make(map[string]outline.MappedColumn)
	for _, c := range v.Map.Columns {
		if c.Source == nil {
			added[c.Result.Name] = c
		} else {
			rows = append(rows, newColumnRow(c.Source.Name, jobtext.Literal(c.Source.Name), c))
		}
	}
	for _, name := range transform.Strays() {
		rows = append(rows, newColumnRow(name, name, added[name]))
	}
	words, found := searchWords(v.Search), rows[:0]
	for i, row := range rows {
		if row.HasLoss {
			v.Losses++
		}
		if row.Index = i; !hasWords(row.Name, words) && !hasWords(row.Target, words) {
			continue
		}
		for i, r := range row.Remarks {
			row.Remarks[i].Hint = m.spellHint(m.text, r.Hint, r.Advice)
		}
		if !v.OnlyMarked || len(row.Remarks) > 0 || transform.Column(row.Written) != (jobedit.ColumnEdit{}) {
			found = append(found, row)
		}
	}
	v.Total = len(rows)
	page := m.r.FormValue("page")
	if m.r.FormValue("act") == "add" && v.Mistake.Problem == nil {
		page = fmt.Sprint(len(found)) // the last one
	}
	v.Rows, v.Page = cutPage(found, page)
	for i := range v.Rows {
		row := &v.Rows[i]
		if row.ColumnEdit, row.Masks = transform.Column(row.Written), row.masks(offeredKeys(v.Map)); v.Mistake.Subject == row.Written && v.Mistake.Act != "add" && v.Mistake.Act != "filter" {
			row.Mistake = v.Mistake
		}
		if row.Mistake.Act == "compute" {
			row.Expression, row.Dropped = row.Mistake.Value, false
		} else if row.Mistake.Act == "rename" {
			row.NewName = row.Mistake.Value
		}
		switch {
		case row.Dropped:
			row.Way = "drop"
		case row.Expression == "":
			row.Way = "keep"
		case !row.IsNew && slices.ContainsFunc(row.Masks, func(mask jobedit.Mask) bool { return mask.Expression == row.Expression }):
			row.Way = row.Expression
		default:
			row.Way = "own"
		}
	}
}

func newColumnRow(name, written string, c outline.MappedColumn) columnRow {
	row := columnRow{Name: name, Written: written, IsNew: c.Source == nil, Type: typeOf(cmp.Or(c.Source, c.Result)), TargetType: typeOf(c.Target), Remarks: slices.Clone(c.Remarks)}
	row.isText = c.Source != nil && c.Source.Kind == plugins.KindString
	row.isInferred = c.Source != nil && c.Source.IsInferred
	if c.Target != nil {
		row.Target = c.Target.Name
	}
	for i, r := range row.Remarks {
		row.Remarks[i].Text = strings.TrimPrefix(r.Text, fmt.Sprintf("column %q: ", cmp.Or(row.Target, name)))
		row.HasLoss = row.HasLoss || r.Grade == plugins.Warn.String() || r.Grade == plugins.Fail.String()
	}
	return row
}

// typeOf names the type of a column, in the words of its system where these are known.
func typeOf(c *plugins.Column) string {
	switch {
	case c == nil:
		return ""
	case c.SourceType != "":
		return c.SourceType
	case c.Kind == plugins.KindDecimal && c.Precision > 0:
		return fmt.Sprintf("decimal(%d,%d)", c.Precision, c.Scale)
	}
	return c.Kind.String()
}
