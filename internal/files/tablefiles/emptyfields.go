package tablefiles

import (
	"github.com/weft-hadoop/weft/plugins"
)

// emptyFields writes an empty text as an empty field in the columns with KeepsEmpty. The converter
// makes NULL of such a text, and a reader of the file does the same.
type emptyFields struct {
	source, target []plugins.Column
	rows           [][]int // of each column
	texts          []plugins.Vector
	shown          plugins.Batch
}

func newEmptyFields(a plugins.Attempt) emptyFields {
	return emptyFields{source: a.Columns, target: a.Target, rows: make([][]int, len(a.Target)), texts: make([]plugins.Vector, len(a.Target))}
}

// find notes the empty texts of a batch before it is converted.
func (e *emptyFields) find(b *plugins.Batch) {
	for i := range e.target {
		if e.target[i].KeepsEmpty && e.source[i].Kind == plugins.KindString {
			e.rows[i] = plugins.AppendEmptyRows(e.rows[i][:0], &b.Columns[i])
		}
	}
}

// restore returns the converted batch as it is to be written. A column that had empty texts is
// replaced with its texts. b keeps the values, because the engine hashes them.
func (e *emptyFields) restore(b *plugins.Batch) *plugins.Batch {
	shown := b
	for i, empty := range e.rows {
		if len(empty) == 0 {
			continue
		}
		if shown == b {
			shown = &e.shown
			shown.Rows, shown.Columns = b.Rows, append(shown.Columns[:0], b.Columns...)
		}
		v, texts := &b.Columns[i], &e.texts[i]
		texts.Reset(plugins.KindString)
		for row := range b.Rows {
			switch {
			case len(empty) > 0 && empty[0] == row:
				empty = empty[1:]
			case v.IsNull(row):
				texts.AppendNull()
				continue
			case v.Kind == plugins.KindFloat32 || v.Kind == plugins.KindFloat64 || v.Kind == plugins.KindDecimal:
				texts.Data = plugins.AppendJavaNumber(texts.Data, v, row)
			default:
				texts.Data = plugins.AppendText(texts.Data, v, row, e.target[i].Scale)
			}
			texts.EndValue()
		}
		shown.Columns[i] = *texts
	}
	return shown
}
