package sqlddl

import (
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/plugins"
)

// longestIndexedText is the length of the longest text that a system with Traits.IndexesPrefixes indexes whole.
const longestIndexedText = 768

// AlterToTake returns the statements after which a column also takes some values, or NULL if they are Nullable. It returns
// none if the column takes them by its type, or if no ALTER TABLE can do that.
func AlterToTake(d Dialect, have *Table, column string, values plugins.Column) []string {
	old := have.Column(column)
	if old == nil || old.Generated != nil {
		return nil
	}
	next := *old
	if values.Nullable {
		next.NotNull = old.NotNull && slices.Contains(have.Key, old.Name)
	} else if old.BaseType == "" { // another type would lose the checks of a domain
		next.Type = typeToTake(d, have, *old, values)
	}
	if next.Type == old.Type && next.NotNull == old.NotNull {
		return nil
	}
	statements, err := d.Alter(have, []Change{{Old: old, New: next}})
	if err != nil || len(statements) == 0 || !strings.HasPrefix(statements[0], "ALTER TABLE") { // SQLite would edit its catalog
		return nil
	}
	return statements
}

// typeToTake returns the type that holds the values of a column, and some others. It is the old type if there is none.
func typeToTake(d Dialect, have *Table, old Column, values plugins.Column) string {
	if values.Kind == plugins.KindString && values.Length == 0 && d.Traits().IndexesPrefixes && have.isSearchedBy(old.Name) {
		values.Length = longestIndexedText
	}
	wanted := d.TypeOf(values, false).Name
	if wider, ok := widen(d, old.Type, wanted); ok {
		return wider
	}
	switch kind := d.Parse(old.ValueType()).Kind; {
	case kind == plugins.KindBytes, kind == plugins.KindBool && values.Kind != plugins.KindString: // the server would not convert the old rows
		return old.Type
	case kind == values.Kind && kind == plugins.KindString && d.Parse(old.Type).Length > values.Length && values.Length > 0:
		return d.TypeOf(d.Parse(old.Type), false).Name
	}
	return wanted
}
