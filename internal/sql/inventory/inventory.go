// Package inventory lists the objects of a database in a form that is the same for all systems, so that two catalogs
// can be compared. A list costs a few queries, however many tables it has.
package inventory

import (
	"context"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
)

// Kind is a class of objects. Its text is a key of results.
type Kind string

// The kinds of objects. Object.Name is empty for tables and views, and a column's name for the kinds that say so.
const (
	// Schemas have tables. Detail is Apart, Current or empty.
	Schemas Kind = "schemas"
	// Tables have the table from which they inherit in Detail.
	Tables Kind = "tables"
	// Columns have NoText in the Detail of Contents, if the system knows that of their type.
	Columns Kind = "columns"
	// Views have their query in the Detail of Derivations. It is empty if the account may not see it.
	Views    Kind = "views"
	Triggers Kind = "triggers"
	// Routines are functions and procedures. They have no Table.
	Routines Kind = "routines"
	Policies Kind = "policies"
	// Events are statements that the server runs on a schedule. They have no Table.
	Events Kind = "events"
	// Versioning is a table that keeps the history of its rows. It has no Name.
	Versioning Kind = "system versioning"
	// Keys are primary keys and unique indexes. Like ForeignKeys, Deferred and Indexes they have one object for each
	// column, which is in Detail. An empty Detail stands for an expression or a condition.
	Keys        Kind = "keys"
	ForeignKeys Kind = "foreign keys"
	Checks      Kind = "checks"
	// Generated is a column, whose expression is in Detail.
	Generated Kind = "generated columns"
	// Defaults is a column that has one.
	Defaults Kind = "defaults"
	// Enums is a column that takes only the members of a list.
	Enums Kind = "enums"
	// Timestamps is a column that each update sets to the current time, as ON UPDATE CURRENT_TIMESTAMP does in MySQL.
	Timestamps Kind = "automatic timestamps"
	// Sequences is a column that the server numbers, or a sequence without a Table.
	Sequences Kind = "sequences"
	// Collations is a column in which different texts can be equal.
	Collations Kind = "collations of keys"
	// ColumnCollations is only a result of comparisons: a column outside of keys ignores case on one side.
	ColumnCollations Kind = "collations of columns"
	Deferred         Kind = "deferred constraints"
	// Partitions are tables whose rows their parent has. In Derivations, Other is that parent. In Contents it is a
	// partitioned table of MySQL, without a Name.
	Partitions Kind = "partitions"
	Indexes    Kind = "indexes"
	// NotNull is a column that refuses NULL, by itself or by its domain.
	NotNull Kind = "not-null constraints"
	// Limits is a column whose type refuses values that its type in another system takes. No catalog lists it.
	Limits Kind = "limits of types"
	// KeyRules is a unique or foreign key with a clause in Detail, such as MatchFull or "ON DELETE CASCADE".
	KeyRules Kind = "rules of keys"
	// Unknown says in Name what the catalog has not shown.
	Unknown Kind = "unknown"
)

// The details of a schema.
const (
	// Apart is a database of its own, as in MySQL, or another user, as in Oracle.
	Apart = "apart"
	// Current is the schema of the connection.
	Current = "current"
)

// The details of KeyRules. A foreign key has OnDelete and OnUpdate only with an action, which follows them.
const (
	OnDelete         = "ON DELETE "
	OnUpdate         = "ON UPDATE "
	MatchFull        = "MATCH FULL"
	NullsNotDistinct = "NULLS NOT DISTINCT"
	// Prefix is followed by a length, a space and a column. The unique key compares only that beginning of the column.
	Prefix = "prefix "
	// CountsPerGroup has a column as its Name. MyISAM numbers it anew for each value of the columns before it in a key.
	CountsPerGroup = "AUTO_INCREMENT per group"
)

// NoText is the detail of a column that has no collation, such as a number or a uuid.
const NoText = "no text"

// OwnRows is the plugins.Table.Data of a table that is read without the tables that inherit from it.
const OwnRows = "only"

// Object is one entry of a catalog.
type Object struct {
	Kind                Kind
	Table, Name, Detail string
	// Schema and Other are set only in Derivations.
	Schema string
	Other  sqlconn.Table
}

// Part is a part of a catalog.
type Part int

// The parts of a catalog.
const (
	// Contents are the objects in a schema, or those of one table.
	Contents Part = iota
	// AllSchemas are the Schemas, without those of the system.
	AllSchemas
	// Derivations say which tables hold the values of others: Views, Partitions and ForeignKeys. The column Name of a
	// foreign key refers to the column Detail of Other. They cover at least the schema.
	Derivations
	// Planned are the Contents that a writer will give its table. It knows them after Map.
	Planned
	// Definitions have the SQL of the Contents in Detail, as far as the system shows it. The kind Columns serves all kinds
	// that are columns, and Keys serves indexes, foreign keys and deferred constraints too. A system may also list
	// Defaults by themselves.
	Definitions
	// Rules complete the Contents for a move between MySQL and PostgreSQL; no other system knows them. They are NotNull,
	// KeyRules, the Columns with their types in Detail, and the Checks with their conditions. A source adds what is Unknown.
	Rules
)

// Request selects objects. The Schema "" is that of the connection, and the Table "" means all.
type Request struct {
	Part          Part
	Schema, Table string
}

// Scope is what a reader or a writer works on.
type Scope struct {
	// Database tells the connections of one job apart.
	Database string
	// Tables are those of the first server. A query has none.
	Tables []sqlconn.Table
	// Columns are those that a reader lists; nil for all.
	Columns []string
	// Unasked has the value of createWith for each kind that a writer's settings leave out.
	Unasked map[Kind]string
}

// Lister is a reader or a writer of a database. It changes nothing.
type Lister interface {
	// Scope does I/O only to expand a pattern of tables.
	Scope(ctx context.Context) (Scope, error)
	ListObjects(ctx context.Context, r Request) ([]Object, error)
}

// Query returns all rows of a query as texts; a nil is NULL.
type Query = func(ctx context.Context, query string, args ...any) ([][]*string, error)

// Func is how one system answers a request. It need not know Planned.
type Func func(ctx context.Context, query Query, r Request) ([]Object, error)

// Collect runs queries that take the same arguments. Their columns are the fields of Object in its order, and may end
// early. A row without a kind is left out.
func Collect(ctx context.Context, query Query, statements []string, args ...any) (list []Object, _ error) {
	for _, statement := range statements {
		rows, err := query(ctx, statement, args...)
		if err != nil {
			return nil, err
		}
		for _, row := range rows {
			var o Object
			if sqlconn.Scan(row, (*string)(&o.Kind), &o.Table, &o.Name, &o.Detail, &o.Schema, &o.Other.Schema, &o.Other.Name); o.Kind != "" {
				list = append(list, o)
			}
		}
	}
	return list, nil
}
