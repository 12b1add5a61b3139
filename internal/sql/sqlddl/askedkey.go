package sqlddl

import (
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
)

// chooseAskedKey notes the key that a plain copy names for its new table. Later runs keep it, so that its columns keep the
// types that a key needs.
func (d *designer) chooseAskedKey() {
	asked := d.Known.design().AskedKey
	if d.IsNew && d.IsPlainCopy {
		asked = d.UpdateKey
	}
	var key []string
	for _, name := range asked {
		c := d.table.Column(name)
		if c == nil && d.IsNew {
			d.report(Warning(d.unknownKeyHint(name), "the table does not get the key (%s): the source has no column %q", strings.Join(asked, ", "), name))
		}
		if c == nil {
			return
		}
		key = append(key, c.Name)
	}
	if !schemachange.SameNames(key, d.table.Key) {
		d.table.AskedKey = key
	}
}

// HasUniqueKey reports whether the primary key or a unique index has exactly these columns.
func (t *Table) HasUniqueKey(columns []string) bool {
	isSame := func(key []string) bool {
		return len(key) == len(columns) && !slices.ContainsFunc(key, func(name string) bool { return !slices.Contains(columns, name) })
	}
	for _, index := range t.Indexes {
		if RefusesDuplicates(index) && isSame(ColumnsOf(index)) {
			return true
		}
	}
	return isSame(t.Key)
}
