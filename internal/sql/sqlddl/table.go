package sqlddl

import (
	"cmp"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
	"github.com/weft-hadoop/weft/plugins"
)

// Table is a table in the words of the target. Design makes one, and Dialect.Inspect reads one.
type Table struct {
	Name    sqlconn.Table `json:"-"`
	Comment string        `json:"comment,omitempty"`
	// Collation is the default of the table.
	Collation string   `json:"collation,omitempty"`
	Columns   []Column `json:"columns"`
	// Key is the primary key.
	Key     []string        `json:"key,omitempty"`
	Indexes []plugins.Index `json:"indexes,omitempty"`
	// AskedKey is the key that a plain copy has named. The table gets it after its rows, if these fit it.
	AskedKey []string `json:"asked_key,omitempty"`
	// KeyName is empty if the server names the primary key.
	KeyName string `json:"key_name,omitempty"`
	// ForeignKeys of a design have the source's names in Schema, Table and References, because the other table may not
	// exist yet. A Dialect gets and returns those of the target.
	ForeignKeys []plugins.ForeignKey `json:"foreign_keys,omitempty"`
	// Parents has the schema and the name that the other table of a foreign key gets in the same run, by the name of the key.
	Parents map[string][2]string `json:"parents,omitempty"`
	// IsDeclared says that a design comes from a catalog, and not from the columns of a file or a query.
	IsDeclared bool `json:"declared,omitempty"`
	// Rules follow the rows, so Dialect.Create leaves them out.
	Rules []Rule `json:"rules,omitempty"`
	// Relaxations say which parts the design lacks, because they have refused rows. Risks say which ones may still do so.
	Relaxations []Relaxation `json:"concessions,omitempty"`
	Risks       Risks        `json:"-"`

	// IsExact says that the table gets the whole form of its source. Only then the following fields are set.
	IsExact bool `json:"exact,omitempty"`
	// Options and Partitioning are those of plugins.Definition, as Shaper.Shape has left them.
	Options      string `json:"options,omitempty"`
	Partitioning string `json:"partitioning,omitempty"`
	// RowKey has the unique columns by which a sync finds the rows of a table without a primary key.
	RowKey []string `json:"row_key,omitempty"`
	// KeepsOldRows tells Shaper.Shape that the table keeps rows that the source has deleted.
	KeepsOldRows bool `json:"-"`

	// Chosen is what the setting types says about a design.
	Chosen schemachange.Chosen `json:"-"`
}

// IdentifyingKey returns the primary key, or the unique columns that stand for it.
func (t *Table) IdentifyingKey() []string {
	if len(t.Key) > 0 {
		return t.Key
	}
	return t.RowKey
}

// Column is a column of a Table.
type Column struct {
	Name string `json:"name"`
	// Type is the declared type, without a collation.
	Type      string `json:"type"`
	Collation string `json:"collation,omitempty"`
	NotNull   bool   `json:"not_null,omitempty"`
	Comment   string `json:"comment,omitempty"`
	// Default is the SQL after DEFAULT.
	Default  string            `json:"default,omitempty"`
	Identity *plugins.Identity `json:"identity,omitempty"`
	// Generated is set if the server computes the column. Default is then empty.
	Generated *plugins.Generated `json:"generated,omitempty"`
	// IsCustom says that the database defines the type, or that it is translated. Later runs keep it so.
	IsCustom bool `json:"custom,omitempty"`
	// Enum has the members of a translated enum.
	Enum []string `json:"enum,omitempty"`
	// BaseType is the type on which a domain is based.
	BaseType string `json:"base_type,omitempty"`
	// Attributes are further words of the source for an exact table.
	Attributes string `json:"attributes,omitempty"`
	// Source is the reader's column, for Dialect.Fit.
	Source plugins.Column `json:"-"`
	// IsGiven says that the job or the source has declared the type, so that Dialect.Fit must keep it.
	IsGiven bool `json:"given,omitempty"`
	// IsOverridden says that the setting types has chosen the type, in this run or an earlier one.
	IsOverridden bool                `json:"-"`
	Choice       schemachange.Choice `json:"-"`
	// IsMeasured says that the type follows from the values of the source. Only a design has its Sizing.
	IsMeasured bool            `json:"measured,omitempty"`
	Sizing     *plugins.Sizing `json:"-"`
	// Former is the name of Type.Former. Better is today's, if the design keeps the former one.
	Former string `json:"-"`
	Better string `json:"-"`
	// CoversSource says that a type of exact numbers or JSON holds the source's, although the reader's Kind is wider, as for unsigned.
	CoversSource bool `json:"-"`
	// IsNarrowed says that the type has a length only because a key needs one, and that this is the longest possible.
	IsNarrowed bool `json:"-"`
	// MayRefuseNull says that the source may have a NOT NULL which a translation leaves to the user.
	MayRefuseNull bool `json:"-"`
	// Rest is a note of Dialect.Inspect for Dialect.Alter, such as attributes that a change must repeat.
	Rest string `json:"-"`
}

// ValueType returns the type that tells the Kind and the limits of the values.
func (c Column) ValueType() string { return cmp.Or(c.BaseType, c.Type) }

func (c Column) isAlways() bool { return c.Identity != nil && c.Identity.IsAlways }

// Column finds a column by its exact name, or else ignoring case; nil if there is none.
func (t *Table) Column(name string) *Column {
	i := slices.IndexFunc(t.Columns, func(c Column) bool { return c.Name == name })
	if i < 0 {
		i = slices.IndexFunc(t.Columns, func(c Column) bool { return strings.EqualFold(c.Name, name) })
	}
	if i < 0 {
		return nil
	}
	return &t.Columns[i]
}

// ColumnsOf returns the names of an index's columns.
func ColumnsOf(index plugins.Index) []string {
	names := make([]string, len(index.Columns))
	for i, c := range index.Columns {
		names[i] = c.Name
	}
	return names
}

// IndexColumns is the reverse of ColumnsOf.
func IndexColumns(names []string) (columns []plugins.IndexColumn) {
	for _, name := range names {
		columns = append(columns, plugins.IndexColumn{Name: name})
	}
	return columns
}

// Change is a column that a table gets, or whose type, NOT NULL or default changes.
type Change struct {
	// Old is the column as Dialect.Inspect has read it; nil if it is added.
	Old *Column
	// New is a copy of Old with a wider Type or without NotNull. If the source has lost the column, Default, Generated
	// and Rest are empty, too.
	New Column
	// IsEmpty says that a column of text has no values yet, so New may have any type.
	IsEmpty bool
}

// FirstType returns the change that gives an empty column of text another type.
func FirstType(old *Column, typ string) Change {
	next := *old
	next.Type, next.Collation = typ, ""
	return Change{Old: old, New: next, IsEmpty: true}
}
