package sqlread

import (
	"context"
	"time"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/plugins"
)

// Database is the plugin's part of a Reader. Calls never overlap. end is an index into Job.Ends.
// Optional interfaces add features: Counter, Stamper, Cutter, Estimator, Planner, Suspender.
type Database interface {
	Asker
	Catalogue
	Rows
}

// Asker queries the servers of a job. Every query has a deadline.
type Asker interface {
	// Row returns the first row of a query as text, or nil if there is none. A nil value is NULL.
	Row(ctx context.Context, end int, query string) ([]*string, error)
	// Columns says what columns a query gives, without running it. Their kinds are
	// those of the values in the database.
	Columns(ctx context.Context, end int, query string) ([]plugins.Column, error)
	// Tables returns the names of the tables in the schema of t that the account may
	// see.
	Tables(ctx context.Context, end int, t sqlconn.Table) ([]string, error)
	// Fault classifies an error. op names the operation and its object.
	Fault(op string, err error) error
}

// Catalogue describes tables and queries.
type Catalogue interface {
	// Greet connects to an endpoint and describes the server.
	Greet(ctx context.Context, end int) (string, error)
	// Declared returns the columns of a table in their order; none if there is no such
	// table, or if the account may not see it.
	Declared(ctx context.Context, end int, t sqlconn.Table) ([]TableColumn, error)
	// Table returns all that the catalogue says about a table.
	Table(ctx context.Context, end int, t sqlconn.Table) (Table, error)
	// Result returns the columns that the reader delivers for a query. The job's settings may give
	// them other kinds than Columns returns.
	Result(ctx context.Context, end int, query string) ([]plugins.Column, error)
	// Parse lets the server check a query without running it.
	Parse(ctx context.Context, end int, query string) error
	// IsMissing reports whether an error means that the table does not exist.
	IsMissing(err error) bool
}

// Rows reads the rows of one split at a time:
//
//	Begin  Send Fill Fill ... io.EOF  Send Fill ... io.EOF  End
type Rows interface {
	// Begin connects to the split's server, cleans up the previous split and opens a read view. It
	// fails if the server or the table no longer matches the plan.
	Begin(ctx context.Context, s Split) error
	// Send requests the split's rows after a key, in key order. An empty key means from the start.
	// rows is the limit; 0 for none.
	Send(ctx context.Context, s Split, behind Tuple, rows int) error
	// Fill appends rows to b until it is full. It returns io.EOF at the end of the result.
	Fill(ctx context.Context, b *plugins.Batch) error
	// Last returns the key of the last row that Fill has read.
	Last() (Tuple, error)
	// End closes the read view of a completely read split.
	End(ctx context.Context) error
	// Disconnect ends all connections. Calls after it connect again.
	Disconnect()
}

// Suspender is a Database whose servers end the connection of a client that does not
// read.
type Suspender interface {
	// WaitLimit returns how long a result may stay unread; 0 for no limit.
	WaitLimit() time.Duration
	// Suspend cancels the current result. isOver is true if the read view has ended too.
	Suspend(ctx context.Context) (isOver bool, err error)
}

// Counter is a Database with auto-increment columns.
type Counter interface {
	// Next returns the number that the next row gets in a column; "" for a column that
	// is not numbered. The table is written as in SQL.
	Next(ctx context.Context, end int, table, column string) (string, error)
}

// Stamper is a Database that compares the source with what it was when the run was
// planned.
type Stamper interface {
	// Stamp sets Since and Shape in the split of a whole table or query. Open compares them.
	Stamp(ctx context.Context, whole *Split) error
}

// Cutter is a Database that finds the boundaries of splits in its own way. Others are
// cut by look-ups in the index of the key.
type Cutter interface {
	// Cut cuts a table by an indexed key into about so many pieces.
	Cut(ctx context.Context, end int, t sqlconn.Table, key TableKey, rows int64, pieces int) ([]Piece, error)
}

// Estimator is a Database that estimates the number of rows in a range of an index.
type Estimator interface {
	// Estimate returns about how many rows satisfy a condition on the columns of the
	// key; -1 if unknown. It must not cost more than a few look-ups.
	Estimate(ctx context.Context, end int, t sqlconn.Table, key TableKey, condition string) (int64, error)
	// IsForeign reports whether an error of the server means that a column cannot be compared
	// with a text, because its character set has no such letters.
	IsForeign(err error) bool
}

// Planner is a Database whose query plan shows whether a result row depends on several table rows.
// Other databases use a regular expression.
type Planner interface {
	// IsOverRows is only called for a job with expressions.
	IsOverRows(ctx context.Context, s Split) (bool, error)
}
