package mongodb

import (
	"fmt"
	"slices"

	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

// A date of BSON has milliseconds, and the server has no finer type. So a writer cuts microseconds, and counts those values.
// It never cuts a key, because two rows could become one.

const (
	dateDigits     = 3
	microsPerMilli = 1000
)

func hasClock(c plugins.Column) bool {
	return c.Kind == plugins.KindDatetime || c.Kind == plugins.KindTimestamp
}

// cutColumns returns the indexes of the columns that may lose microseconds.
func (l layout) cutColumns() (indexes []int) {
	for i, c := range l.columns {
		if hasClock(c) && (c.Scale > dateDigits || c.Scale == plugins.AnyScale) && !slices.Contains(l.key, i) && !slices.Contains(l.match, i) {
			indexes = append(indexes, i)
		}
	}
	return indexes
}

// noteCutTimes names these columns in the plan.
func (t *target) noteCutTimes() (found []plugins.Finding) {
	for _, i := range t.layout.cutColumns() {
		if c := t.layout.columns[i]; c.Scale > dateDigits && t.tool() == native {
			found = append(found, plugins.Finding{Severity: plugins.Note, Text: fmt.Sprintf("column %q: times are cut to milliseconds", c.Name)})
		}
	}
	return found
}

// timeCutter cuts the times of one column.
type timeCutter struct {
	column int
	// spare takes the new values, so that a dirty row still shows the old ones.
	spare plugins.Vector
}

func (c *timeCutter) cut(b *plugins.Batch, name string, refused *plugins.Refusals) {
	v, out := &b.Columns[c.column], &c.spare
	out.Reset(v.Kind)
	for row := range b.Rows {
		if v.IsNull(row) || refused.Has(row) {
			out.AppendNull()
			continue
		}
		if !v.Text {
			out.AppendInt(v.Ints[row])
		} else if err := plugins.ParseText(out, v.Bytes(row)); err != nil {
			refused.Add(plugins.RowError{Index: row, Column: name, Code: plugins.RowConversion, Cause: err.Error()})
			out.AppendNull()
			continue
		}
		micros := (out.Ints[row]%microsPerMilli + microsPerMilli) % microsPerMilli // also before 1970
		if micros == 0 {
			continue
		}
		out.Ints[row] -= micros
		if a := refused.Adjust(row, name, "cut to milliseconds"); a != nil {
			a.Show(plugins.AppendText(nil, v, row, plugins.AnyScale), plugins.AppendText(nil, out, row, dateDigits))
		}
	}
	*v, *out = *out, *v
}

var _ rowsync.MillisecondReader = (*reader)(nil)

// HasOnlyMilliseconds implements rowsync.MillisecondReader.
func (r *reader) HasOnlyMilliseconds() {}
