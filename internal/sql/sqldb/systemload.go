package sqldb

import (
	"context"
	"errors"
	"time"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
)

// KeyBuilder is the SQL with which a new table gets its primary key after its rows.
type KeyBuilder struct {
	// IsUsable reports whether the server gains by that.
	IsUsable func(c Conn) bool
	// FindObstacle says why a job that has not asked for a staging table must not get one; "" if it may.
	FindObstacle func(ctx context.Context, c Conn) (string, error)
	// CreateStaging is Stager.CreateStaging without the indexes.
	CreateStaging func(ctx context.Context, c Conn, target, staging sqlconn.Table) error
	// AddKey gives a table the primary key of a design, unless it has one. Its error may wrap ErrKeyRefused.
	AddKey func(ctx context.Context, c Conn, t sqlconn.Table, design *sqlddl.Table) error
	// SwapOrInsert is Stager.Swap for a target that is still empty and unaltered. Any other target keeps all that it has,
	// and gets these quoted columns of the staged rows if approve agrees. approve gets the reason for that.
	// The staging table is gone afterwards. SwapOrInsert runs in the open transaction.
	SwapOrInsert func(ctx context.Context, c Conn, target, staging, replaced sqlconn.Table, columns string, approve func(why string) error) error
}

// FileStager is the SQL with which the rows of files wait for the commit.
type FileStager struct {
	// Create makes the staging table, if it is not there. That table must take each row that the target would take.
	Create func(ctx context.Context, c Conn, r FileStaging) error
	// Rename, if not nil, puts the table of Stager.CreateStaging in the place of a target that is still empty and unaltered.
	// It returns false for any other target, and runs in the open transaction.
	Rename func(ctx context.Context, c Conn, target, staging, replaced sqlconn.Table) (bool, error)
}

// FileStaging is a request for such a staging table.
type FileStaging struct {
	Target  *Table
	Staging sqlconn.Table
	// Written names the columns of Target that the job has.
	Written    []string
	HasTrigger bool
}

// ErrRowsRefused says that a commit has changed nothing, because the target does not take all staged rows.
var ErrRowsRefused = errors.New("the table refuses some of the staged rows")

// AllRowsTimeout limits each step in which the server works on all staged rows.
const AllRowsTimeout = 24 * time.Hour

// PatientConn is a connection that usually gives up a server which stays silent.
type PatientConn interface {
	// OnAllRows waits up to AllRowsTimeout for each statement of a step.
	OnAllRows(step func() error) error
}

// OnAllRows runs a step in which the server is silent until it has been through all rows.
func OnAllRows(c Conn, step func() error) error {
	if patient, ok := c.(PatientConn); ok {
		return patient.OnAllRows(step)
	}
	return step()
}

// ErrKeyRefused says that the rows of a load do not fit its key, or that the server may not sort so many.
var ErrKeyRefused = errors.New("the key cannot be built from the rows")

// Refill is a request to give a table the rows of its staging table.
type Refill struct {
	Target, Staging sqlconn.Table
	// Columns are quoted.
	Columns string
	// KeepsSnapshots says that a reader with an older snapshot must still see the old rows.
	KeepsSnapshots bool
	// Approve is called before a row changes, when nobody can alter the target any more. Check is called before the commit.
	Approve, Check func() error
}

// Refiller replaces the rows of a table that has foreign keys to or from others, because a swap of tables would lose these keys.
// It also serves each table that differs from its staging table.
// The tables of a run are refilled in any order, so their keys hold again only when all are done.
type Refiller interface {
	// Refill empties the target, gives it the staged rows and calls Check, in one transaction.
	// No foreign key checks these rows or passes their removal on. Then it drops the staging table. It may be repeated
	// until that is gone.
	Refill(ctx context.Context, c Conn, r Refill) error
	// WithoutKeys is the transaction of Refill, for any change of the target's rows.
	WithoutKeys(ctx context.Context, c Conn, target sqlconn.Table, change, check func() error) error
	// CheckKeys returns an error if a row violates a foreign key that Refill has not checked.
	CheckKeys(ctx context.Context, c Conn, t sqlconn.Table) error
}

// ErrStagingGone says that a swap has changed nothing, because its staging table has gone while it waited.
var ErrStagingGone = errors.New("the staging table is gone")

// UnsafeSwapError says that a swap has changed nothing, because weft cannot show that the new table would have all that
// the old one has beside its rows. The table stays in place then, and gets the staged rows.
type UnsafeSwapError struct {
	// Why completes a sentence about the table, as in "it has foreign keys".
	Why string
}

// Error implements error.
func (e *UnsafeSwapError) Error() string { return "the table cannot be swapped, because " + e.Why }

// Stager manages a staging table, which replaces the target at the end.
type Stager interface {
	// CheckStaging returns an error if the swap would lose a property of the target.
	CheckStaging(ctx context.Context, c Conn, target sqlconn.Table) error
	// CreateStaging makes the staging table like the target, if it is not there.
	CreateStaging(ctx context.Context, c Conn, target, staging sqlconn.Table) error
	// Swap atomically renames target to replaced, and staging to target. Or it moves the rows into the target. If it leaves
	// no table replaced, it calls markApplied in the same transaction. It returns ErrStagingGone if staging is missing.
	// It returns an UnsafeSwapError if a rename could change more than the rows. Such a System has a Refiller.
	Swap(ctx context.Context, c Conn, target, staging, replaced sqlconn.Table, markApplied func() error) error
}

// TableInspector detects changes of a table. All methods are best effort.
type TableInspector interface {
	// TableIdentity returns a text that changes when the table is truncated or recreated, but not on
	// DELETE. A rebuild may change it too. It is "" if the account may not see it.
	TableIdentity(ctx context.Context, c Conn, t sqlconn.Table) string
	// SetQueryTimeout sets the query timeout of the session; 0 for none.
	SetQueryTimeout(ctx context.Context, c Conn, seconds int)
	// BytesLiteral returns the binary literal for hexadecimal digits.
	BytesLiteral(digits string) string
}
