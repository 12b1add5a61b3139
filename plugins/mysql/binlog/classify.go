package binlog

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

var _ interface {
	changelog.DDLClassifier
	changelog.Recaller
} = (*Log)(nil)

// tableNotes are changelog.Mark.Notes. The facts of the mark have the names and the types of the columns.
type tableNotes struct {
	Traits  []columnTraits          `json:"traits"`
	Charset string                  `json:"charset"`
	Parents []cascadeParent         `json:"parents,omitempty"`
	Shadows map[string]*shadowTable `json:"shadows,omitempty"`
}

// notesOf returns nil if a mark has none.
func notesOf(mark changelog.Mark) (notes *tableNotes) {
	if json.Unmarshal(mark.Notes, &notes) != nil {
		return nil
	}
	return notes
}

// Recall implements changelog.Recaller.
func (l *Log) Recall(t cdc.Table, earlier changelog.Mark) {
	if l.marks == nil {
		l.marks = map[sqlconn.Table]changelog.Mark{}
	}
	l.marks[l.nameOf(cmp.Or(t.Schema, l.database), t.Name)] = earlier
}

// shape returns the definition in the catalog.
func (t *loggedTable) shape() *tableShape {
	shape := &tableShape{Charset: t.charset}
	for i, c := range t.columns {
		shape.Columns = append(shape.Columns, shapedColumn{c, t.traits[i]})
	}
	return shape
}

// recall returns the table as it was at its mark.
func (t *loggedTable) recall() *followedTable {
	f := &followedTable{shape: t.shape(), shadows: map[string]*shadowTable{}}
	columns := columnsIn(t.mark.State.Facts)
	if len(columns) == 0 {
		return f
	}
	f.shape.Columns, f.shape.isRecalled = columns, true
	notes := notesOf(t.mark)
	if notes == nil || len(notes.Traits) != len(columns) {
		return f
	}
	f.shape.Charset, f.shape.hasNotes = notes.Charset, true
	for i := range columns {
		columns[i].columnTraits = notes.Traits[i]
	}
	for name, shadow := range notes.Shadows {
		shadow.Shape.isRecalled, shadow.Shape.hasNotes = true, true
		f.shadows[name] = shadow
	}
	return f
}

// columnsIn is the reverse of loggedTable.facts.
func columnsIn(facts map[string]cdc.Fact) []shapedColumn {
	columns := make([]shapedColumn, len(facts))
	for name, fact := range facts {
		number, rest, _ := strings.Cut(fact.Digest, " ")
		place, err := strconv.Atoi(number)
		last := strings.LastIndex(rest, " ")
		if err != nil || place >= len(columns) || last < 0 { // the mark is of another system
			return nil
		}
		c := loggedColumn{Name: strings.TrimPrefix(name, columnFact), Declared: rest[:last], Charset: rest[last+1:]}
		c.DataType = c.declaredType().name
		columns[place].loggedColumn = c
	}
	return columns
}

// ClassifyDDL implements changelog.DDLClassifier. The statements of the log range must lead from the earlier columns to the current ones.
func (l *Log) ClassifyDDL(_ context.Context, name cdc.Table, part *changelog.Part, _ changelog.Mark) (v changelog.DDLClassification, err error) {
	t := l.tables[l.nameOf(cmp.Or(name.Schema, l.database), name.Name)]
	f, now := t.followed, t.shape()
	if f == nil {
		f = t.recall()
	}
	notes := tableNotes{Traits: t.traits, Charset: t.charset, Parents: t.parents}
	switch {
	case !f.shape.isRecalled:
	case part.Gap != "":
		v.IsReadable = !f.isMisread && now.reads(f.shape)
	case !slices.EqualFunc(f.shape.Columns, now.Columns, isSameColumn):
		v.Gap = "its columns have changed in a way that the log does not show"
	case t.mark.At != "": // a sync moves its position without storing new notes, so it could miss a change of a shadow table
		notes.Shadows = f.shadows
	}
	if f.shape.isRecalled {
		v.Harmless = map[string]bool{}
		for name := range t.mark.State.Facts {
			v.Harmless[name] = true
		}
	}
	v.Notes, err = json.Marshal(notes)
	return v, err
}

func isSameColumn(a, b shapedColumn) bool {
	return a.Name == b.Name && a.declaredType().equals(b.declaredType())
}

// reads reports whether the rows of an earlier shape can be written with these columns. They only lack the values of
// dropped columns. A column that has vanished while another one has come may have been renamed.
func (s *tableShape) reads(earlier *tableShape) bool {
	kept := 0
	for _, c := range earlier.Columns {
		at := s.index(c.Name)
		if at < 0 {
			continue
		}
		if !s.Columns[at].declaredType().reads(c.declaredType()) {
			return false
		}
		kept++
	}
	return kept == len(earlier.Columns) || kept == len(s.Columns)
}
