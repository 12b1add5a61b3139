package sqlddl

import (
	"context"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
	"github.com/weft-hadoop/weft/plugins"
)

// Query returns all rows of a query as texts; a nil is NULL.
type Query func(ctx context.Context, query string, args ...any) ([][]*string, error)

// Dialect is the types and the DDL of one server. Embed Standard for the methods that need nothing special.
//
// A statement need not be repeatable: the caller looks into the catalog first, and again after an error.
type Dialect interface {
	Traits() Traits

	// TypeOf returns the type that holds the values of a column from another system. inKey says that the column is part
	// of a unique or foreign key, so that different texts must stay different.
	TypeOf(c plugins.Column, inKey bool) Type
	// Parse returns the Kind and the limits that the writer will find in a column of a declared type.
	Parse(declared string) plugins.Column
	// Covers reports whether a column of the declared type wide keeps every value of narrow, and the server can change
	// narrow to wide. Most of the answer is that of the function Covers.
	Covers(wide, narrow string) bool
	// Default returns the SQL of a default for a column; "" if it cannot be translated. An Expression comes only from the
	// same system. A Literal is in the canonical form of the column's Kind, but bytes are not encoded.
	Default(c Column, d plugins.Default) string
	// Fit adapts a design to the limits of the server, such as the size of rows and keys. It may change types that are
	// not given, and remove indexes that are not unique, identities, defaults and comments. It reports each such step,
	// and returns a Fail if the table cannot exist.
	Fit(t *Table) []plugins.Finding

	// Locate looks for a table. It is called for each table of a run, so it should be one query.
	Locate(ctx context.Context, query Query, name sqlconn.Table) (Place, error)
	// Inspect reads an existing table: Name, Type, NotNull, Default and Identity of its columns and whatever Alter needs,
	// its Key, its Indexes, and at least Name, Columns and Table of its ForeignKeys.
	Inspect(ctx context.Context, query Query, name sqlconn.Table) (*Table, error)

	// Create returns the statements that create a table with its key, defaults, identities and comments. The first is
	// CREATE TABLE, and fails if the table exists. An identity must accept given values.
	Create(t *Table) []string
	// Alter returns the statements that change an existing table. The error says that the server cannot do it.
	Alter(t *Table, changes []Change) ([]string, error)
	// AddIndexes and AddForeignKeys return the statements that add these to a table.
	AddIndexes(t *Table, indexes []plugins.Index) []string
	AddForeignKeys(t *Table, keys []plugins.ForeignKey) []string
	// DropColumn, DropIndex and DropForeignKey drop what Inspect has found.
	DropColumn(t *Table, c Column) []string
	DropIndex(t *Table, index plugins.Index) string
	DropForeignKey(t sqlconn.Table, name string) string
	// SetAttributes gives a column NOT NULL, another default or another comment. The error says that the server cannot.
	SetAttributes(t *Table, c Change) ([]string, error)
	// SetTableAttributes gives a table the comment and the collation of a design, as far as they differ from an older one.
	SetTableAttributes(old, next *Table) []string
	// AfterLoad returns repeatable statements that set the counters of identities above the largest value and to at
	// least Identity.Next, but never back. It may add one that collects statistics, if rows are many enough.
	AfterLoad(t *Table, rows int64) []string
	// IsNameTaken reports whether an error says that an object of that name exists.
	IsNameTaken(err error) bool
}

// Adapter is a Dialect whose servers differ in their types or collations.
type Adapter interface {
	// Adapt removes the types, collations and expressions that the server lacks from a definition of the same system. It
	// reports the types and collations. A custom type that stays gets the name by which the server prints it. Only
	// the definition of an exact table has Options.
	Adapt(ctx context.Context, query Query, d *plugins.Definition) ([]plugins.Finding, error)
}

// IndexCreator is a Dialect whose CREATE TABLE takes indexes.
type IndexCreator interface {
	CreateWithIndexes(t *Table, indexes []plugins.Index) []string
}

// CapitalsLister is a Dialect whose tables can have names that differ only in case.
type CapitalsLister interface {
	// ListCapitalized returns the tables of a schema whose names have capital letters. "" is the default schema.
	ListCapitalized(ctx context.Context, query Query, schema string) ([]string, error)
}

// Traits are the plain facts of a Dialect.
type Traits struct {
	// System is the plugin's name, as in plugins.Definition.
	System string
	// Rules names the system in the conversions of FlinkX and DataX jobs, as sqldb.Table.System does; "" for postgresql.
	Rules string
	// Fold gives a name the usual case of the system; nil if it has none.
	Fold func(name string) string
	// NameLimit is the length of the longest name, in bytes, or with CountsCharacters in characters.
	NameLimit        int
	CountsCharacters bool
	// IgnoresCase says that two columns cannot differ only in case.
	IgnoresCase bool
	// These say that such a name is unique in the schema, not only in its table.
	IndexNamesInSchema, ForeignKeyNamesInSchema, CheckNamesInSchema bool
	// MovesColumns says that Shaper.Adjust brings the columns into their order, so that no rebuild is needed for that.
	MovesColumns bool
	// RetypesEmptyColumns says that Alter takes a Change with IsEmpty.
	RetypesEmptyColumns bool
	// EmptyIsNull says that a column of texts or bytes cannot be NOT NULL, because an empty value is NULL.
	EmptyIsNull bool
	// AlterChangesIdentity says that Place.Identity cannot tell an altered table from one that was dropped and created again.
	AlterChangesIdentity bool
	// Transactional says that a transaction can hold DDL.
	Transactional bool
	// ForeignKeysInCreate says that only CREATE TABLE takes foreign keys, and that the other table need not exist.
	ForeignKeysInCreate bool
	// KeyInCreate says that only CREATE TABLE can give a table a primary key. Such a system must be Transactional.
	KeyInCreate bool
	// DefaultsInCreate says that only CREATE TABLE can give a column a default.
	DefaultsInCreate bool
	// RefersToAnyIndex says that a foreign key can refer to columns that are indexed, but not unique.
	RefersToAnyIndex bool
	// RefersToSameType says that a foreign key needs the same type of numbers on both sides.
	RefersToSameType bool
	// NumbersOnlySignedKey says that only a primary key of one signed integer can be an identity.
	NumbersOnlySignedKey bool
	// IndexesPrefixes says that an index can have the beginnings of long values, and that a foreign key needs an index.
	IndexesPrefixes bool
	// IndexEntryBytes is the size of the largest entry of an index, if the server checks that only for each row.
	IndexEntryBytes int
	// IgnoresEndSpaces says that no collation tells texts apart that differ only in the spaces at their end.
	IgnoresEndSpaces bool
	// Deferrals are the values of plugins.ForeignKey.Deferral that have an effect.
	Deferrals []string
	// Numbers is zero if the server has a type for any decimal.
	Numbers schemachange.NumberLimits
	// PaddedCollation ignores spaces at the end of a text, and nothing else. It may be empty.
	PaddedCollation string
}

// The values of plugins.ForeignKey.Deferral.
const (
	Deferrable = "DEFERRABLE"
	Deferred   = "DEFERRABLE INITIALLY DEFERRED"
)

// SequenceMover is a Dialect whose counters do not notice the numbers of inserted rows.
type SequenceMover interface {
	// MoveSequences returns repeatable statements that set each counter of any table above the largest value, and to at
	// least next of its column if that is not empty. They never set one back.
	MoveSequences(ctx context.Context, query Query, name sqlconn.Table, next func(column string) string) ([]string, error)
}

// Type is the answer of Dialect.TypeOf.
type Type struct {
	Name, Collation string
	// Warning says how the type differs from what a user expects: "the numbers become text, because ...". Limit names
	// rare values that it refuses or changes: "texts with the character 0 make dirty rows". Columns with equal texts are
	// reported together.
	Warning, Limit string
	// Former, if not nil, is another type that weft has once chosen. An existing column keeps it until the user asks.
	Former *Type
}

// Place is the answer of Dialect.Locate.
type Place struct {
	// Identity is empty if the table is missing. It changes if the table is dropped and created again, but not if it is
	// truncated. ALTER TABLE may change it.
	Identity string
	// CreateSchema is the statement that creates the table's schema, if that is missing. A system in which weft creates
	// none returns an error that says what to type.
	CreateSchema string
	// Denied says why the account cannot create the missing table, if that is known.
	Denied error
	// IsChild says that the table is a partition, or inherits from another one.
	IsChild bool
	// IsTaken says that the table is missing, and that an index or a sequence has its name.
	IsTaken bool
}
