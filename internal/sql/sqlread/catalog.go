package sqlread

import (
	"cmp"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlcatalog"
	"github.com/weft-hadoop/weft/plugins"
)

// Table is what the catalog says about a table.
type Table struct {
	// Rows is about how many there are; -1 if unknown.
	Rows int64
	// RowBytes is about the size of a row, with the values that are stored outside of it; 0 if unknown.
	RowBytes int64
	// Columns are empty if there is no such table, or none that we may see.
	Columns []TableColumn
	// Indexes can read a key range. The primary key comes first.
	Indexes []Index
	// Blocks is the length of the table's file, if a part of it can be read by itself
	// (SQL.BlockRange); else 0.
	Blocks int64
}

// TableColumn is a column of a Table.
type TableColumn struct {
	Name string
	// Type is the declared type as the server prints it.
	Type     string
	Nullable bool
	// BecomesNull is true if the job's settings turn some values into NULL.
	BecomesNull bool
	// Hidden says that SELECT * leaves the column out.
	Hidden bool
	// Invisible says that a Hidden column has values of its own, unlike the address of a row.
	Invisible bool
	// Denied says that the account may see the column, but not read it.
	Denied bool
	// Length is the length of a text in characters; 0 to use that of the result.
	Length int
	// Column overrides the description of a result, unless its kind is KindInvalid.
	Column plugins.Column
	// KeyKind is how a value is written as a literal. It is KindInvalid if a comparison
	// with a literal does not follow the order of an index.
	KeyKind plugins.Kind
	// KeyType is the Type of a KeyColumn.
	KeyType string
	// IsUUID is plugins.Column.IsUUID, for a server whose results do not show it.
	IsUUID bool
	// ReversedUUID is copied to the KeyColumn.
	ReversedUUID bool
	// KeyExpression is the SQL of the value, if the name alone does not give it as KeyKind.
	KeyExpression string
	// IsLossy says that a text which was read from the column may not become the same bytes again.
	IsLossy bool
}

// TableColumnOf returns what the catalog says about a column in all systems. The plugin adds how it reads the values.
func TableColumnOf(c sqlcatalog.Column) TableColumn {
	return TableColumn{Name: c.Name, Type: c.Type, Nullable: c.IsNullable, Hidden: c.IsHidden, Invisible: c.IsHidden, Denied: c.IsDenied}
}

// Index is an index of a Table.
type Index struct {
	// Hint follows the table name to force the index, in databases that need it.
	Hint string
	// Columns are those that the index has, in its order; empty for an expression.
	Columns []string
	// Usable is true for each column that is indexed in full, in the order of a comparison with a
	// literal.
	Usable []bool
	// Unique is true for a unique index without nullable columns.
	Unique bool
	// Ordered says that reading all columns of the rows in its order costs no sorting.
	Ordered bool
	// Partial is true if the index may miss rows or have them twice.
	Partial bool
}

// IndexOf returns the columns of an index for readers. The plugin decides whether it is Unique and Ordered.
func IndexOf(x sqlcatalog.Index) Index {
	index := Index{Columns: x.ColumnNames(), Partial: x.IsPartial}
	for _, c := range x.Columns {
		index.Usable = append(index.Usable, c.ReadsRanges)
	}
	return index
}

// TableKey is the key by which a table is cut and read.
type TableKey struct {
	// Columns are empty if there is none.
	Columns []KeyColumn
	// Expressions are the SQL of the columns.
	Expressions []string
	// Indexed: an index begins with the columns. Hint forces it.
	Indexed bool
	Hint    string
	// Ordered: the columns are unique and without NULLs, and reading in their
	// order costs no sorting.
	Ordered bool
	// Nullable: there may be rows without a key.
	Nullable bool
	// Denied names the column at which the key ends because the account may not read
	// it; empty if it may read all.
	Denied string
}

// add appends a column to the key.
func (k *TableKey) add(s SQL, c TableColumn) {
	k.Columns = append(k.Columns, KeyColumn{Name: c.Name, Kind: c.KeyKind, ReversedUUID: c.ReversedUUID, Type: c.KeyType})
	k.Expressions = append(k.Expressions, cmp.Or(c.KeyExpression, s.Quote(c.Name)))
}

// keyOf returns the primary key, or a unique key without NULLs, that begins with splitPk. Any such
// key fits if splitPk is "". Otherwise the key is splitPk alone, if its type can be compared.
func (s SQL) keyOf(t Table, splitPk string) TableKey {
	name, _ := s.Unquote(splitPk)
	var source TableColumn
	at := columnIndex(t.Columns, name)
	if at >= 0 {
		source = t.Columns[at]
	}
	var best TableKey
	denied := ""
	if source.Denied {
		denied = source.Name
	}
	for _, index := range t.Indexes {
		if !index.Unique || splitPk != "" && index.Columns[0] != source.Name {
			continue
		}
		k := s.uniqueKey(t, index)
		if len(k.Columns) > 0 && k.Denied == "" {
			return k
		}
		denied = cmp.Or(denied, k.Denied)
		if len(best.Columns) == 0 {
			best = k
		}
	}
	if len(best.Columns) > 0 || denied != "" {
		best.Denied = denied
		return best
	}
	if splitPk == "" || at < 0 || source.KeyKind == plugins.KindInvalid {
		return TableKey{}
	}
	k := TableKey{Nullable: source.Nullable}
	k.add(s, source)
	if i := slices.IndexFunc(t.Indexes, func(index Index) bool { return index.Columns[0] == source.Name && index.Usable[0] }); i >= 0 {
		k.Indexed, k.Hint = true, t.Indexes[i].Hint
	}
	return k
}

// uniqueKey builds a key from an index. It stops at a column that cannot be compared with
// literals. The columns before it can still split the table.
func (s SQL) uniqueKey(t Table, index Index) TableKey {
	k := TableKey{Hint: index.Hint, Indexed: true, Ordered: index.Ordered, Nullable: index.Partial}
	for i, name := range index.Columns {
		at := columnIndex(t.Columns, name)
		if at >= 0 && t.Columns[at].Denied {
			k.Denied = name
		}
		if at < 0 || k.Denied != "" || !index.Usable[i] || t.Columns[at].KeyKind == plugins.KindInvalid {
			k.Ordered = false
			break
		}
		k.add(s, t.Columns[at])
	}
	if len(k.Columns) == 0 {
		return TableKey{Denied: k.Denied}
	}
	return k
}

// hasIndexOn reports whether an index of the table begins with a column.
func (t Table) hasIndexOn(column string) bool {
	return slices.ContainsFunc(t.Indexes, func(index Index) bool { return index.Columns[0] == column })
}

// columnIndex finds a column by its exact name, or else ignoring case; -1 if there is none.
func columnIndex(columns []TableColumn, name string) int {
	i := slices.IndexFunc(columns, func(c TableColumn) bool { return c.Name == name })
	if i < 0 {
		i = slices.IndexFunc(columns, func(c TableColumn) bool { return strings.EqualFold(c.Name, name) })
	}
	return i
}
