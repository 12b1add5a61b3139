package sqlwrite

import (
	"slices"

	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/plugins"
)

// passDateTexts lets the dates of t take the texts of the source as they are, and reports whether it has changed t.
// It changes all written dates or none, because they are read back in one way. The dates of keys must be parsed.
func (m *Mapper) passDateTexts(t *sqldb.Table, source, target []plugins.Column) bool {
	from := m.Setup.Definition
	if from == nil || from.System != m.System.DateTextsOf || from.System == "" || !m.IsNativeJob() {
		return false
	}
	var dates []int
	for i, c := range target {
		if c.Kind != plugins.KindDate && c.Kind != plugins.KindDatetime && c.Kind != plugins.KindTimestamp {
			continue
		}
		isSame := sqlddl.IsDateText(source[i]) && i < len(from.Columns) && sqlddl.SameType(from.Columns[i].Type, c.SourceType)
		if !isSame || slices.Contains(slices.Concat(m.keysOf(t)...), c.Name) {
			return false
		}
		dates = append(dates, sqldb.ColumnIndex(t.Columns, c.Name))
	}
	for _, i := range dates {
		t.Columns[i] = t.Columns[i].AsDateText()
	}
	return len(dates) > 0
}
