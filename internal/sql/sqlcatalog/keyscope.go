package sqlcatalog

import "github.com/weft-hadoop/weft/internal/sql/sqlconn"

// KeyScope selects foreign keys, and says what the caller needs to know about them.
type KeyScope struct {
	Reach   Reach
	Table   sqlconn.Table
	Details Details
}

// Has reports whether the scope asks for all of some details.
func (s KeyScope) Has(details Details) bool { return s.Details&details == details }

// Reach says which keys a KeyScope selects. Only From is fast in all systems: MySQL and SQLite look at each table to find
// the keys to one.
type Reach int

// The values of Reach.
const (
	// All are the keys that the account can see, without those that the server derives for partitions.
	All Reach = iota
	// From are the keys of the table, in the order in which the server sorts their names.
	From
	// To are the keys that refer to the table.
	To
	// Touching are the keys from and to the table.
	Touching
	// InSchema are the keys from the tables in Table.Schema. If Table.Name is set, only that table counts.
	InSchema
)

// Details is a set of the fields of ForeignKey that may cost a join, or that not each server has. A reader may fill more.
type Details uint

// The details of a foreign key.
const (
	// WithParent asks for Parent. Together with WithColumns it asks for References.
	WithParent Details = 1 << iota
	// WithColumns asks for Columns.
	WithColumns
	// WithActions asks for OnDelete and OnUpdate.
	WithActions
	// WithSession asks for IsChecked and IgnoresCase.
	WithSession
	// WithEnforcement asks for IsEnforced, MayBeViolated, RestrictsParents, IsOpaque and HasPartitions. It needs
	// WithReferences and WithSession.
	WithEnforcement
	// FirstOwnDetail and the higher bits are free for the details of one plugin.
	FirstOwnDetail

	// WithReferences asks for the tables and the columns at both ends.
	WithReferences = WithParent | WithColumns
)

// AllKeys selects the keys of the whole database.
func AllKeys(details Details) KeyScope { return KeyScope{Reach: All, Details: details} }

// KeysFrom selects the keys of a table.
func KeysFrom(t sqlconn.Table, details Details) KeyScope { return KeyScope{From, t, details} }

// KeysTo selects the keys that refer to a table.
func KeysTo(t sqlconn.Table, details Details) KeyScope { return KeyScope{To, t, details} }

// KeysTouching selects the keys from and to a table.
func KeysTouching(t sqlconn.Table, details Details) KeyScope { return KeyScope{Touching, t, details} }

// KeysInSchema selects the keys from the tables of a schema; "" is that of the session. table is "" for all of them.
func KeysInSchema(schema, table string, details Details) KeyScope {
	return KeyScope{InSchema, sqlconn.Table{Schema: schema, Name: table}, details}
}
