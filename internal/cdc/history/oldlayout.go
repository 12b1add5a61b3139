package history

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// OldLayout describes the rows that the binlogreader of FlinkX and ChunJun makes of changes.
// Each table keeps the order of its changes. There is no order between tables, because they are written one by one.
type OldLayout struct {
	// Ops has the wanted ones of insert, update and delete; nil for all.
	Ops []string `json:"ops,omitempty"`
	// IsFlat gives each column a field before_ and a field after_. IsSplit gives each image a row. Otherwise the fields
	// before and after have the images as JSON.
	IsFlat  bool `json:"flat,omitempty"`
	IsSplit bool `json:"split,omitempty"`
	// Fields are those that the writer takes; nil for all. With AllowsUnknown, one that the rows lack is NULL.
	Fields        []string `json:"fields,omitempty"`
	AllowsUnknown bool     `json:"allows_unknown,omitempty"`
}

// OldGapHint is GapHint for such rows, which cannot show a new copy.
const OldGapHint = `run the job once with "onGap": "skip" in its reader, which continues from now`

// oldField is one column of such rows.
type oldField struct {
	plugins.Column
	appendTo func(v *plugins.Vector, row *oldRow)
}

// oldRow is a change with its decoded images. Each has one row or none.
type oldRow struct {
	*cdc.Change
	kind          string
	seq           int64
	before, after *plugins.Batch
}

func (r *oldRow) oldImage() *plugins.Batch { return r.before }
func (r *oldRow) newImage() *plugins.Batch { return r.after }

func (r *oldRow) onlyImage() *plugins.Batch {
	if r.after.Rows > 0 {
		return r.after
	}
	return r.before
}

func textField(name string, text func(*oldRow) string) oldField {
	return oldField{plugins.Column{Name: name, Kind: plugins.KindString}, func(v *plugins.Vector, row *oldRow) { v.AppendString(text(row)) }}
}

func numberField(name string, number func(*oldRow) int64) oldField {
	return oldField{plugins.Column{Name: name, Kind: plugins.KindInt64}, func(v *plugins.Vector, row *oldRow) { v.AppendInt(number(row)) }}
}

func nullField(name string) oldField {
	return oldField{plugins.Column{Name: name, Kind: plugins.KindString, Nullable: true}, func(v *plugins.Vector, _ *oldRow) { v.AppendNull() }}
}

func valueFields(prefix string, columns []plugins.Column, imageOf func(*oldRow) *plugins.Batch) (fields []oldField) {
	for i, c := range columns {
		c.Name, c.Nullable = prefix+c.Name, true
		fields = append(fields, oldField{c, func(v *plugins.Vector, row *oldRow) {
			if image := imageOf(row); image.Rows > 0 {
				v.Append(&image.Columns[i], 0)
			} else {
				v.AppendNull()
			}
		}})
	}
	return fields
}

// mapField has the texts of the values that are not NULL.
func mapField(name string, columns []plugins.Column, imageOf func(*oldRow) *plugins.Batch) oldField {
	return textField(name, func(row *oldRow) string {
		image, texts := imageOf(row), map[string]string{}
		for i, c := range columns {
			if v := &image.Columns[i]; image.Rows > 0 && !v.IsNull(0) {
				texts[c.Name] = string(plugins.AppendText(nil, v, 0, c.Scale))
			}
		}
		text, _ := json.Marshal(texts) // it takes all strings
		return string(text)
	})
}

// allFields returns the fields in the order of ChunJun. They follow its source code, and were not compared with a run of it.
// The field ts grows in the order of the log. The field lsn has the id of the transaction, where ChunJun has a place in the log.
func (l OldLayout) allFields(table plugins.Table, columns []plugins.Column) []oldField {
	head := []oldField{
		nullField("database"),
		textField("schema", func(*oldRow) string { return table.Schema }),
		textField("table", func(*oldRow) string { return table.Name }),
		numberField("ts", func(row *oldRow) int64 { return (row.seq/1000)<<22 + row.seq%1000 }), // a Snowflake id, which begins with milliseconds
		textField("lsn", func(row *oldRow) string { return row.Transaction }),
		numberField("opTime", func(row *oldRow) int64 { return row.Committed.UnixMilli() }),
		textField("type", func(row *oldRow) string { return row.kind }),
	}
	switch {
	case l.IsSplit:
		return append(head, valueFields("", columns, (*oldRow).onlyImage)...)
	case l.IsFlat:
		return slices.Concat(head, valueFields("before_", columns, (*oldRow).oldImage), valueFields("after_", columns, (*oldRow).newImage))
	}
	return append(head, mapField("before", columns, (*oldRow).oldImage), mapField("after", columns, (*oldRow).newImage))
}

// fieldsOf returns the fields that the writer takes, and the names of those that the rows lack.
func (l OldLayout) fieldsOf(table plugins.Table, columns []plugins.Column) (fields []oldField, unknown []string, _ error) {
	all := l.allFields(table, columns)
	if l.Fields == nil {
		return all, nil, nil
	}
	for _, name := range l.Fields {
		found := slices.DeleteFunc(slices.Clone(all), func(f oldField) bool { return !strings.EqualFold(f.Name, name) })
		if len(found) == 0 && l.AllowsUnknown {
			found, unknown = append(found, nullField(name)), append(unknown, name)
		}
		if len(found) != 1 {
			var names []string
			for _, f := range all {
				names = append(names, f.Name)
			}
			return nil, nil, &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonSchema, Hint: "the fields are " + strings.Join(names, ", "),
				Err: fmt.Errorf("the writer's column %q must name one field of the changes, but names %d", name, len(found))}
		}
		fields = append(fields, found[0])
	}
	return fields, unknown, nil
}
