package web

import (
	"github.com/weft-hadoop/weft/client/internal/jobtext"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/outline"
	"github.com/weft-hadoop/weft/internal/plan"
)

// previewView is a preview with the columns of both sides in one table.
type previewView struct {
	Table           string
	Columns         []previewColumn
	Rows            []previewRow
	More            int // columns that are not shown
	HasTarget       bool
	Encoding        string
	Warnings, Notes []operation.Remark
	// HasChanges says that a transform changes columns. HasFates says that a row is dirty or filtered.
	HasChanges, HasFates bool
}

// previewColumn has its indices before and after the transform, or -1.
type previewColumn struct {
	Name, NewName string
	before, after int
	isChanged     bool
}

// IsDropped reports whether the writer does not get the column.
func (c previewColumn) IsDropped() bool { return c.after < 0 }

// IsNew reports whether the transform adds the column.
func (c previewColumn) IsNew() bool { return c.before < 0 }

type previewRow struct {
	Number   int
	Filtered bool
	Dirty    string
	Cells    []previewCell
}

// previewCell has the value before, the value after, or both if they differ. A nil value is NULL.
type previewCell struct {
	Before, After       *string
	HasBefore, HasAfter bool
	IsSame              bool
}

// maxPreviewColumns keeps the answer for a wide table small. Changed columns are always shown.
const maxPreviewColumns = 100

// previewRows answers with the first rows of a table. The field "search" selects columns.
func (c *call) previewRows() error {
	m, err := c.mapping()
	if err != nil {
		return err
	}
	label := c.r.FormValue("table")
	t, err := m.table(label)
	if err != nil {
		return err
	}
	p, err := m.previewWithGuesses(t)
	if err != nil {
		return c.spellProblem(m.text, err)
	}
	v := &previewView{Table: label, HasTarget: p.HasTarget, Encoding: p.Encoding}
	for _, r := range p.Remarks {
		switch r.Hint = c.spellHint(m.text, r.Hint, r.Advice); r.Grade {
		case "WARN", "FAIL":
			v.Warnings = append(v.Warnings, r)
		case "NOTE":
			v.Notes = append(v.Notes, r)
		}
	}
	words := searchWords(c.r.FormValue("search"))
	for _, column := range previewColumns(p) {
		v.HasChanges = v.HasChanges || column.isChanged
		if column.isChanged || len(v.Columns) < maxPreviewColumns && hasWords(column.Name, words) {
			v.Columns = append(v.Columns, column)
		} else {
			v.More++
		}
	}
	for i, row := range p.Rows {
		shown := previewRow{Number: i + 1, Filtered: row.Filtered, Dirty: c.spellCause(row.Dirty, func() *jobtext.Text { return m.text })}
		for _, column := range v.Columns {
			shown.Cells = append(shown.Cells, cellOf(row, column))
		}
		v.Rows, v.HasFates = append(v.Rows, shown), v.HasFates || row.Filtered || row.Dirty != ""
	}
	return c.fragment("preview.content", v)
}

func previewColumns(p *outline.Preview) (columns []previewColumn) {
	for i, c := range p.Before {
		columns = append(columns, previewColumn{Name: c.Name, before: i, after: -1, isChanged: true})
	}
	for i, c := range p.After {
		from := p.Origins[i]
		if from < 0 || columns[from].after >= 0 {
			columns = append(columns, previewColumn{Name: c.Name, before: -1, after: i, isChanged: true})
			continue
		}
		column := &columns[from]
		if column.after, column.isChanged = i, c.Name != column.Name; column.isChanged {
			column.NewName = c.Name
		}
		for _, row := range p.Rows {
			column.isChanged = column.isChanged || row.After != nil && !cellOf(row, *column).IsSame
		}
	}
	return columns
}

func cellOf(row plan.Row, column previewColumn) (cell previewCell) {
	if cell.HasBefore = row.Before != nil && column.before >= 0; cell.HasBefore {
		cell.Before = row.Before[column.before]
	}
	if cell.HasAfter = row.After != nil && column.after >= 0; cell.HasAfter {
		cell.After = row.After[column.after]
	}
	cell.IsSame = cell.HasBefore && cell.HasAfter && (cell.Before == cell.After || cell.Before != nil && cell.After != nil && *cell.Before == *cell.After)
	return cell
}
