package sqlwrite

import (
	"context"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/plugins"
)

// System holds the database-specific parts of writing. It has no state, and each plugin has one
// value.
type System struct {
	Dialect
	Marker
	Stager
	Watcher
	Faults
	// Trigger returns the name of a trigger that may change rows which are
	// inserted into a table; "" if it has none.
	Trigger func(ctx context.Context, c Conn, t sqlconn.Table) (string, error)
	// RowCount returns the number of rows of a table from the catalogue. Only a database whose
	// Watcher.Identity survives a TRUNCATE sets it.
	RowCount func(ctx context.Context, c Conn, t sqlconn.Table) (int64, error)
}

// Marker tags the session that writes a split with a number. Any process can then find and end a
// session that hangs with locked rows. If the server or the account does not allow that, timeouts
// apply.
type Marker interface {
	// Mark and Unmark are best effort: the checkpoint row decides who may write.
	Mark(ctx context.Context, c Conn, number uint64)
	Unmark(ctx context.Context, c Conn, number uint64)
	// Evict ends another session that has the mark, and returns its name; "" if there is none.
	Evict(ctx context.Context, c Conn, number uint64) (session string)
	// Marked reports whether another session has the mark.
	Marked(ctx context.Context, c Conn, number uint64) bool
}

// NoMarks is the Marker of databases whose sessions cannot be found, or cannot hang.
type NoMarks struct{}

// Mark implements Marker.
func (NoMarks) Mark(context.Context, Conn, uint64) {}

// Unmark implements Marker.
func (NoMarks) Unmark(context.Context, Conn, uint64) {}

// Evict implements Marker.
func (NoMarks) Evict(context.Context, Conn, uint64) string { return "" }

// Marked implements Marker.
func (NoMarks) Marked(context.Context, Conn, uint64) bool { return false }

// Stager manages a staging table, which replaces the target at the end.
type Stager interface {
	// Refuse returns an error if the swap would lose a property of the target.
	Refuse(ctx context.Context, c Conn, target sqlconn.Table) error
	// Create makes the staging table like the target, if it is not there.
	Create(ctx context.Context, c Conn, target, staging sqlconn.Table) error
	// Swap atomically renames target to replaced, and staging to target. If staging is missing, the
	// swap is already done, because nothing else removes it.
	//
	//	target, staging            -> target', replaced
	//	target', replaced or not   -> unchanged             done before
	Swap(ctx context.Context, c Conn, target, staging, replaced sqlconn.Table) error
}

// Watcher detects changes of a table. All methods are best effort.
type Watcher interface {
	// Identity returns a text that changes when the table is truncated or recreated, but not on
	// DELETE. A rebuild may change it too. It is "" if the account may not see it.
	Identity(ctx context.Context, c Conn, t sqlconn.Table) string
	// Limit sets the query timeout of the session; 0 for none.
	Limit(ctx context.Context, c Conn, seconds int)
	// Bytes returns the binary literal for hexadecimal digits.
	Bytes(digits string) string
}

// Faults classifies the errors of a Conn.
type Faults struct {
	// Contended matches a lock timeout or deadlock. Clashed matches two sessions that create one table
	// at once. A retry may succeed.
	Contended, Clashed func(error) bool
	// Missing reports whether there is no such table.
	Missing func(error) bool
	// Unsure reports whether an error leaves the outcome of COMMIT unknown.
	Unsure func(error) bool
	// Row converts an error that a row caused.
	Row func(l *Load, err error) (row plugins.RowError, faulty bool)
	// Class classifies an error. op names the operation and its object.
	Class func(op string, err error) error
}

// Database connects one writer, with the settings of the plugin.
type Database interface {
	// Name returns the fully qualified name of the job's table.
	Name() string
	// Dial connects to one address of the server, logs in and prepares the session.
	Dial(ctx context.Context, t sqlconn.Target, address string) (Session, error)
	// Reader returns the plugin's reader of columns on the writer's server, a Source. It
	// refuses values that it cannot deliver.
	Reader(columns sqlconn.Columns, setup plugins.Setup) (plugins.Reader, error)
}

// Session is a writer's connection: one transaction at a time.
type Session interface {
	Conn
	// Broken reports whether only Close may still be called.
	Broken() bool
	// InTransaction reports whether a transaction is open, failed or not.
	InTransaction() bool
	// Close ends it; the server rolls back what is open.
	Close()
	// ReadOnly reports whether the server takes no writes from ordinary accounts.
	ReadOnly(ctx context.Context) bool
	// LookUp reads a table from the catalogue. If it is missing or hidden, the error suggests a
	// similar name.
	LookUp(ctx context.Context, t sqlconn.Table) (*Table, error)
	// Server describes the server's address and version.
	Server(ctx context.Context) (string, error)
}
