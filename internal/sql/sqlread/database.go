package sqlread

import (
	"context"
	"time"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/plugins"
)

// Database is the plugin's part of a Reader. Calls never overlap. endpoint is an index into Job.Endpoints.
// Optional interfaces add features: AutoIncrementer, VersionRecorder, Chunker, Estimator, PlanInspector, Suspender,
// TableDefiner.
type Database interface {
	Querier
	Catalog
	RowSource
}

// Querier queries the servers of a job. Every query has a deadline.
type Querier interface {
	// QueryRow returns the first row of a query as text, or nil if there is none. A nil value is NULL.
	QueryRow(ctx context.Context, endpoint int, query string) ([]*string, error)
	// QueryColumns says what columns a query gives, without running it. Their kinds are
	// those of the values in the database.
	QueryColumns(ctx context.Context, endpoint int, query string) ([]plugins.Column, error)
	// ListTables returns the names of the tables in the schema of t that the account may
	// see.
	ListTables(ctx context.Context, endpoint int, t sqlconn.Table) ([]string, error)
	// WrapError classifies an error. op names the operation and its object.
	WrapError(op string, err error) error
}

// Catalog describes tables and queries.
type Catalog interface {
	// DescribeServer connects to an endpoint and describes the server.
	DescribeServer(ctx context.Context, endpoint int) (string, error)
	// TableColumns returns the columns of a table in their order; none if there is no such
	// table, or if the account may not see it.
	TableColumns(ctx context.Context, endpoint int, t sqlconn.Table) ([]TableColumn, error)
	// DescribeTable returns all that the catalog says about a table.
	DescribeTable(ctx context.Context, endpoint int, t sqlconn.Table) (Table, error)
	// ResultColumns returns the columns that the reader delivers for a query. The job's settings may give
	// them other kinds than QueryColumns returns.
	ResultColumns(ctx context.Context, endpoint int, query string) ([]plugins.Column, error)
	// CheckQuery lets the server check a query without running it.
	CheckQuery(ctx context.Context, endpoint int, query string) error
	// IsTableMissing reports whether an error means that the table does not exist.
	IsTableMissing(err error) bool
}

// RowSource reads the rows of one split at a time:
//
//	BeginSplit  StartQuery FetchRows ... io.EOF  StartQuery FetchRows ... io.EOF  EndSplit
type RowSource interface {
	// BeginSplit connects to the split's server, cleans up the previous split and opens a read view. It
	// fails if the server or the table no longer matches the plan.
	BeginSplit(ctx context.Context, s Split) error
	// StartQuery requests the split's rows after a key, in key order. An empty key means from the start.
	// rows is the limit; 0 for none.
	StartQuery(ctx context.Context, s Split, after Tuple, rows int) error
	// FetchRows appends rows to b until it is full. It returns io.EOF at the end of the result.
	FetchRows(ctx context.Context, b *plugins.Batch) error
	// LastKey returns the key of the last row that FetchRows has read.
	LastKey() (Tuple, error)
	// EndSplit closes the read view of a completely read split.
	EndSplit(ctx context.Context) error
	// Disconnect ends all connections. Calls after it connect again.
	Disconnect()
}

// Suspender is a Database whose servers end the connection of a client that does not
// read.
type Suspender interface {
	// IdleLimit returns how long a result may stay unread; 0 for no limit.
	IdleLimit() time.Duration
	// Suspend cancels the current result. txEnded is true if the read view has ended too.
	Suspend(ctx context.Context) (txEnded bool, err error)
}

// AutoIncrementer is a Database with auto-increment columns.
type AutoIncrementer interface {
	// NextAutoIncrement returns the number that the next row gets in a column; "" for a column that
	// is not numbered. The table is written as in SQL.
	NextAutoIncrement(ctx context.Context, endpoint int, table, column string) (string, error)
}

// VersionRecorder is a Database that compares the source with what it was when the run was
// planned.
type VersionRecorder interface {
	// RecordVersion sets LogPosition and TableVersion in the split of a whole table or query. BeginSplit compares
	// them, so that a run does not mix two states of the source.
	RecordVersion(ctx context.Context, whole *Split) error
}

// Chunker is a Database that finds the boundaries of splits in its own way. Others are
// cut by look-ups in the index of the key.
type Chunker interface {
	// CutTable cuts a table by an indexed key.
	CutTable(ctx context.Context, endpoint int, t sqlconn.Table, key TableKey, o ChunkOptions) ([]Chunk, error)
}

// Estimator is a Database that estimates the number of rows in a range of an index.
type Estimator interface {
	// Estimate returns about how many rows satisfy a condition on the columns of the
	// key; -1 if unknown. It must not cost more than a few look-ups.
	Estimate(ctx context.Context, endpoint int, t sqlconn.Table, key TableKey, condition string) (int64, error)
	// IsCharsetMismatch reports whether an error of the server means that a column cannot be compared
	// with a text, because its character set has no such letters.
	IsCharsetMismatch(err error) bool
}

// PlanInspector is a Database whose query plan shows whether a result row depends on several table rows.
// Other databases use a regular expression.
type PlanInspector interface {
	// CombinesRows is only called for a job with expressions.
	CombinesRows(ctx context.Context, s Split) (bool, error)
}
