package plugins

import "context"

// Definition is what the catalogue of a source says about a table, beyond its Columns. A writer creates its target
// from it. It is part of the plan, and names only columns that the reader delivers.
type Definition struct {
	// System is the plugin whose words the declared types, collations and expressions are: "mysql". Product tells
	// the servers of one plugin apart: "mariadb".
	System  string `json:"system"`
	Product string `json:"product,omitempty"`
	// Schema and Name are those of the table.
	Schema  string `json:"schema,omitempty"`
	Name    string `json:"name,omitempty"`
	Comment string `json:"comment,omitempty"`
	// Collation is the default of the table.
	Collation string `json:"collation,omitempty"`
	// Columns has one entry for each Column of the reader, in the same order. That of a computed column is zero.
	Columns []ColumnDefinition `json:"columns"`
	// Key is the primary key. It is empty if there is none, or if it may not be unique in the rows that are read.
	Key         []string     `json:"key,omitempty"`
	Indexes     []Index      `json:"indexes,omitempty"`
	ForeignKeys []ForeignKey `json:"foreign_keys,omitempty"`
	// KeyName is the name that the user has given the primary key. It may be empty.
	KeyName string `json:"key_name,omitempty"`
	// OtherIndexes are those that an Index cannot describe. A unique one is no key of the rows.
	OtherIndexes []OtherIndex `json:"other_indexes,omitempty"`
	Checks       []Check      `json:"checks,omitempty"`
	// Options has the table options in the words of the System, such as an engine or a fill factor.
	Options string `json:"options,omitempty"`
	// Partitioning is the clause that begins with PARTITION BY, in the words of the System.
	Partitioning string `json:"partitioning,omitempty"`
	// ChangeKey is the primary key of the table whose changes are the rows of a history.
	ChangeKey []string `json:"change_key,omitempty"`
	// Omitted says in words what the table has, and the Definition cannot express: "index i: it has an expression".
	Omitted []string `json:"omitted,omitempty"`
	// Omissions has an entry for each text of Omitted, in the same order. Only weft's own readers set it. Another plugin
	// sets Omitted alone.
	Omissions []Omission `json:"omissions,omitempty"`
}

// Omission is something that a table has, and its Definition cannot express.
type Omission struct {
	Kind OmissionKind `json:"kind"`
	// Name names the index, the constraint or the column. It may be empty.
	Name string `json:"name,omitempty"`
	// Text is the whole message, as in Definition.Omitted. Why is the reason in it, and may be empty.
	Text string `json:"text"`
	Why  string `json:"why,omitempty"`
}

// OmissionKind says which part of a table an Omission concerns, such as "index" or "collation".
type OmissionKind string

// ColumnDefinition is a column of a Definition.
type ColumnDefinition struct {
	// Type is the declared type, as CREATE TABLE takes it on another server of the System. It is empty if that
	// server would lack the type, or if the values that the reader delivers may not fit it.
	Type      string `json:"type,omitempty"`
	Collation string `json:"collation,omitempty"`
	// NotNull says that the column is declared so, and that the reader turns no value into NULL.
	NotNull bool `json:"not_null,omitempty"`
	// IsMostlyNotNull says that the column is declared NOT NULL, but that the reader turns rare values into NULL, such as
	// zero dates. It is false if the default of the column is such a value.
	IsMostlyNotNull bool     `json:"mostly_not_null,omitempty"`
	Comment         string   `json:"comment,omitempty"`
	Default         *Default `json:"default,omitempty"`
	// Identity is set if the server numbers the column.
	Identity *Identity `json:"identity,omitempty"`
	// CustomType is set if the source database or an extension defines the type. Type is then empty.
	CustomType *CustomType `json:"custom_type,omitempty"`
	// Generated is set if the server computes the column.
	Generated *Generated `json:"generated,omitempty"`
	// Attributes are further words of the System in the declaration, such as INVISIBLE.
	Attributes string `json:"attributes,omitempty"`
	// Referred is the column to which a foreign key refers from this one, if it has another type.
	Referred *Column `json:"referred,omitempty"`
}

// CustomType is a type that a database defines, such as an enum or a domain of PostgreSQL.
type CustomType struct {
	// Name is the type as CREATE TABLE takes it, with its schema.
	Name string `json:"name"`
	// Definition is equal in two databases only if their types of that name hold the same values.
	Definition string `json:"definition,omitempty"`
	// Members are the values of an enum, in their order.
	Members []string `json:"members,omitempty"`
}

// Generated says how a server computes a column.
type Generated struct {
	// Expression is in the words of the System.
	Expression string `json:"expression"`
	IsStored   bool   `json:"stored,omitempty"`
	// Zone describes the time zone of the source, if that is not UTC and the stored values depend on it.
	Zone string `json:"zone,omitempty"`
}

// Check is a check constraint.
type Check struct {
	Name string `json:"name"`
	// Expression is the condition, in the words of the System. Columns are all that it reads.
	Expression string   `json:"expression"`
	Columns    []string `json:"columns,omitempty"`
	// Attributes follow the condition in its declaration, such as NOT VALID. Rows of the source may then violate it.
	Attributes string `json:"attributes,omitempty"`
}

// OtherIndex is an index with an expression, a condition or options, or an exclusion constraint.
type OtherIndex struct {
	Name   string `json:"name"`
	Unique bool   `json:"unique,omitempty"`
	// IsConstraint says that it is declared as a constraint of the table.
	IsConstraint bool `json:"constraint,omitempty"`
	// Text declares it for another server of the System. It is what follows the names of the index and its table.
	Text string `json:"text"`
	// Columns are all that it reads.
	Columns []string `json:"columns,omitempty"`
	// Elements are its columns and expressions, and Condition selects its rows. Both are in the words of the System.
	// Elements is empty unless these two describe the index completely, as a B-tree without options.
	Elements  []string `json:"elements,omitempty"`
	Condition string   `json:"condition,omitempty"`
}

// Default is the default of a column.
type Default struct {
	// Literal is the text of a constant, as weft parses it into the column's Kind.
	Literal *string `json:"literal,omitempty"`
	// IsNow says that it is the current date or time. UpdatesToNow says that each update sets that, too.
	IsNow        bool `json:"now,omitempty"`
	UpdatesToNow bool `json:"updates_to_now,omitempty"`
	// Expression is any other default, in the words of the System.
	Expression string `json:"expression,omitempty"`
}

// Identity is the counter of a column.
type Identity struct {
	// Next is the number that the source would give next, in decimal digits; empty if unknown.
	Next string `json:"next,omitempty"`
	// Step is 0 for 1.
	Step int64 `json:"step,omitempty"`
	// IsAlways says that the column refuses given values, as with GENERATED ALWAYS.
	IsAlways bool `json:"always,omitempty"`
}

// Index is an index beside the primary key.
type Index struct {
	Name    string        `json:"name"`
	Unique  bool          `json:"unique,omitempty"`
	Columns []IndexColumn `json:"columns"`
	// Method is empty for a B-tree, and otherwise a word of the System: "fulltext", "gin".
	Method string `json:"method,omitempty"`
	// IsConstraint says that a unique index is declared as a constraint. Deferral is then as in a ForeignKey.
	IsConstraint bool   `json:"constraint,omitempty"`
	Deferral     string `json:"deferral,omitempty"`
}

// IndexColumn is a column of an Index.
type IndexColumn struct {
	Name       string `json:"name"`
	Descending bool   `json:"descending,omitempty"`
	// Prefix is the number of characters or bytes that are indexed; 0 for all.
	Prefix int `json:"prefix,omitempty"`
}

// ForeignKey refers from Columns to the columns References of another table of the source.
type ForeignKey struct {
	Name       string   `json:"name"`
	Columns    []string `json:"columns"`
	Schema     string   `json:"schema,omitempty"`
	Table      string   `json:"table"`
	References []string `json:"references"`
	// OnDelete and OnUpdate are CASCADE, SET NULL, SET DEFAULT, RESTRICT, or empty for NO ACTION.
	OnDelete string `json:"on_delete,omitempty"`
	OnUpdate string `json:"on_update,omitempty"`
	// Deferral is DEFERRABLE, DEFERRABLE INITIALLY DEFERRED, or empty.
	Deferral string `json:"deferral,omitempty"`
}

// Definer is a reader that can tell the Definition of its source. It is called after Describe, with Setup.Columns, and
// only if the writer is a TableCreator that may create. It returns nil if there is none, as for a query.
type Definer interface {
	// Define returns the key, the indexes, the defaults and the comments of the source. It changes nothing.
	Define(ctx context.Context) (*Definition, error)
}

// TableCreator is a writer that can create its target and adapt it, in Prepare and in its commit.
type TableCreator interface {
	// MayCreate reports whether the settings allow that. It does no I/O.
	MayCreate() bool
	// PlannedDDL returns the statements that the run would execute, for `weft plan`. It is called after Map, and
	// changes nothing.
	PlannedDDL(ctx context.Context) ([]string, error)
}

// TableLinker is a TableCreator that can copy foreign keys. In a run with many tables they must wait until all tables
// are loaded.
type TableLinker interface {
	// Links reports whether the settings ask for foreign keys, or leave them to be checked at the end. It does no I/O.
	Links() bool
	// Link adds those of Setup.Definition to the target. It is called on an unopened writer after the commit, and may be
	// repeated. writerOf returns the validated settings of the writer of another table of the source, or nil if the
	// run does not copy that table.
	Link(ctx context.Context, writerOf func(schema, table string) Config) error
}
