package sqldb

import (
	"context"
	"fmt"

	"github.com/weft-hadoop/weft/internal/sql/sqlcatalog"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// Linker is the SQL with which a sync changes the tables that foreign keys link, in one transaction.
type Linker struct {
	// Resolve, if not nil, returns the schema and name that the foreign keys have for a table of the job.
	Resolve func(ctx context.Context, c Conn, t sqlconn.Table) (sqlconn.Table, error)
	// Relatives, if not nil, returns the partitions of a table, and the tables above it.
	Relatives func(ctx context.Context, c Conn, t sqlconn.Table) ([]sqlconn.Table, error)
	// KeysOff runs change in the open transaction, while no key of the tables checks or cascades.
	// It is nil if none does, or if the keys must be suspended before the transaction (Suspender.Blocking).
	// With KeysOffBlocks it needs exclusive locks. It then calls waits with the sessions that keep it from them.
	KeysOff       func(ctx context.Context, c Conn, tables []sqlconn.Table, waits func(holders string), change func() error) error
	KeysOffBlocks bool
	// HasAnyKey is set if the catalog hides the keys of tables for which the account has no privilege. It reports whether a
	// key begins or ends at a table, also a hidden one. It is false if the server does not tell. It ends a transaction.
	HasAnyKey func(ctx context.Context, c Conn, t sqlconn.Table) (bool, error)
	// Analyze, if not empty, begins the statement that tells the planner the size of a table.
	Analyze string
	// Text returns an expression for a value in a form that weft can parse. Bytes become hexadecimal digits.
	Text func(kind plugins.Kind, expression string) string
	// Spelling, if not empty, is the format of an expression that tells apart the texts which a collation takes for equal.
	Spelling string
	// LockChild is the format of a statement that keeps other writers from a table, and lets readers pass. It is empty
	// if a lock on a row keeps that row from getting children.
	LockChild string
	// Savepoints is zero for those of standard SQL.
	Savepoints Savepoints
}

// Savepoints has the words before the name of a savepoint. Release is empty if the server has no such statement.
type Savepoints struct{ Set, Undo, Release string }

// StandardSavepoints has the words of standard SQL.
var StandardSavepoints = Savepoints{Set: "SAVEPOINT", Undo: "ROLLBACK TO SAVEPOINT", Release: "RELEASE SAVEPOINT"}

// BytesAsHex returns Linker.Text for a server whose other values arrive as texts. format gives the digits of bytes.
func BytesAsHex(format string) func(plugins.Kind, string) string {
	return func(kind plugins.Kind, expression string) string {
		if kind == plugins.KindBytes {
			return fmt.Sprintf(format, expression)
		}
		return expression
	}
}

// Parents says how foreign keys affect a load.
type Parents struct {
	// Lineage, if not nil, names a table and those that must be loaded before it. Without it, a table is named in lower case,
	// and its parents are looked for in its own schema.
	Lineage func(ctx context.Context, c Conn, t sqlconn.Table) (sqlcatalog.Lineage, error)
	// ListLineages, if not nil, is Lineage for the tables of a schema, by their names. It may leave some out.
	ListLineages func(ctx context.Context, c Conn, schema string) (map[string]sqlcatalog.Lineage, error)
	// ChecksEachRow says that the server checks each row of a statement at once, so that a parent must precede its child.
	ChecksEachRow bool
	// Orphans returns the tables with rows that refer to a row which a table lacks. Only a system that replaces rows without
	// checking foreign keys has it.
	Orphans func(ctx context.Context, c Conn, t sqlconn.Table) ([]string, error)
	// Unchecked is the statement after which a session checks no foreign keys, and Empty the preSql that empties a table then.
	// Only a system that has them gets its cascades checked before a run with many tables.
	Unchecked, Empty string
	// Unprivileged says what to do if the account may not run Unchecked. It is empty if every account may.
	Unprivileged string
}

// InPlaceHint says how to replace the rows of a table that cannot be swapped for a staging table.
func InPlaceHint() plugins.Advice {
	return remedy.Hint("empty the table and load it in place, with %s and %s. Its readers then see the load in progress",
		remedy.Writer("mode", "direct"), remedy.Writer("preSql", "DELETE FROM @table"))
}

// ReplaceHint says how to replace the rows of tables with foreign keys.
func (p Parents) ReplaceHint() plugins.Advice {
	direct := remedy.Writer("mode", "direct")
	if p.Unchecked == "" {
		return remedy.Hint("turn the foreign keys off, and add %s %s", direct, remedy.Writer("preSql", "DELETE FROM @table"))
	}
	hint := remedy.Hint("to replace the rows of such tables, add %s %s %s", direct, remedy.Writer("session", p.Unchecked), remedy.Writer("preSql", p.Empty))
	return remedy.Join(". ", hint, remedy.AsAdvice(p.Unprivileged))
}

// Suspender has the SQL with which the owner of a table suspends its foreign keys. A system either drops a key and
// adds it again, or turns the checks of the loading sessions off.
type Suspender struct {
	// Keys returns the foreign keys of a table, unless the job has turned their checks off. If it is nil, only a sync suspends keys.
	Keys func(ctx context.Context, c Conn, t sqlconn.Table) ([]SuspendedKey, error)
	// Drop removes a key. Add adds it if it is missing, without looking at the rows. Both run in a transaction.
	Drop, Add func(ctx context.Context, c Conn, t sqlconn.Table, k SuspendedKey) error
	// Blocking, if not nil, returns the active keys from and to a table that cannot be turned off for one transaction.
	// Drop then runs before that transaction. The Definition of each key is Validated or NotValidated.
	Blocking func(ctx context.Context, c Conn, t sqlconn.Table) ([]SuspendedKey, error)
	// Uncheck turns all foreign keys off in a session, and reports whether they were on.
	Uncheck func(ctx context.Context, c Conn) (wereOn bool, _ error)
	// Validate returns an error if a row violates one of the keys, or another that Uncheck turns off. It leaves out
	// the other tables for which skips is true.
	Validate func(ctx context.Context, c Conn, t sqlconn.Table, keys []SuspendedKey, skips func(child sqlconn.Table) bool) error
}

// SuspendedKey is a foreign key that a run may suspend. One without a name stands for all that Uncheck turns off.
type SuspendedKey struct {
	Name string `json:"name,omitempty"`
	// Schema and Table have the key, if it is one of Suspender.Blocking.
	Schema string `json:"schema,omitempty"`
	Table  string `json:"table,omitempty"`
	// Parent is the table to which it refers, as sqlcatalog.Lineage names it.
	Parent string `json:"parent,omitempty"`
	// Definition and Comment are for Suspender.Add.
	Definition string `json:"definition,omitempty"`
	Comment    string `json:"comment,omitempty"`
	// ClosesCycle says that it does so in any order of the tables.
	ClosesCycle bool `json:"-"`
	// Obstacle says why it cannot be suspended; empty if it can.
	Obstacle string `json:"-"`
	// IsNotValid says that the server has not checked it against the old rows.
	IsNotValid bool `json:"-"`
}

// SkipNone lets Suspender.Validate look at all tables.
func SkipNone(sqlconn.Table) bool { return false }

// Owner returns the table that has the key. t is the one for which it was suspended.
func (k SuspendedKey) Owner(t sqlconn.Table) sqlconn.Table {
	if k.Table == "" {
		return t
	}
	return sqlconn.Table{Schema: k.Schema, Name: k.Table}
}

// The definitions of the keys of Suspender.Blocking. SuspendedTable stores them.
const (
	Validated    = "VALIDATED"
	NotValidated = "NOT VALIDATED"
)

// WasValidated reports whether all rows satisfied a key of Suspender.Blocking before it was suspended.
func (k SuspendedKey) WasValidated() bool { return k.Definition == Validated }
