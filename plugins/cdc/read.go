package cdc

import "time"

// Request says what Log.Read reads. A log must obey Tables and Until. It needs the other fields only if their comments
// describe something that it does.
type Request struct {
	// Tables has at least one entry.
	Tables []TableRequest
	// End is a result of Log.End that follows the positions of all tables. Another process may have taken it. The offsets of
	// the read must be those of its log, so a Log that finds another server by now returns a transient error.
	End Position
	// Until is where the read stops. It is equal to End, or "" for a read without end.
	Until Position
	// Interval is how often a read without end should ask a server that cannot push its changes. It is positive then.
	Interval time.Duration
	// IsStream says that the sink applies the changes while they are read, to tables as Log.Inspect has described them.
	// A change with other columns must then be a Sink.Gap. Otherwise the sink stores the changes, and weft inspects the
	// tables again before it trusts later ones. Each read without end is a stream.
	IsStream bool
	// AwaitsVisible asks Read to return only when new queries see all transactions that it has passed. It matters if the
	// server logs a transaction before it shows it.
	AwaitsVisible bool
}

// TableRequest is one table of a Request.
type TableRequest struct {
	Table
	// From is where the changes of this table begin. Read leaves out its earlier ones, even if it reads that part of the
	// log for another table. It is never "".
	From Position
	// Seen is a position after all that the target has got from queries, which may be newer than From. After a failover
	// the new primary must have that position too, or the target would keep rows that the source has lost. It is "" if no
	// such position is known.
	Seen Position
	// FollowsCascades says that the sink repeats the deletes that TableState.Cascades describes, from and into this table.
	// Read then sets Change.Cascades in the deletes of such a parent. Each descendant that does not follow gets a Sink.Gap.
	FollowsCascades bool
	// FollowsPartitions says that the sink takes DropPartitions and ReshapePartitions. Otherwise those are a Sink.Gap.
	FollowsPartitions bool
}

// Sink takes what a Log reads. table is an index into Request.Tables. Only weft implements it, and later releases may
// add methods. All methods but Confirmed must be called from the goroutine of Read.
type Sink interface {
	// Add copies a change of the open transaction. The first call after a Commit opens a transaction.
	Add(table int, c *Change) error
	// Commit ends the open transaction, if there is one. It says that the sink has got all transactions before the offset,
	// and none after it. Call it also when the log has moved on without a change of the tables: weft measures the
	// replication lag by these offsets.
	//
	// The sink may call position before Commit returns. That returns a position from which a later Read passes exactly
	// the following transactions. It returns "" while the log has not proved to continue the positions of the Request.
	Commit(at Offset, position func() Position) error
	// Gap says that rows of a table may have changed in a way that the log does not show, as by an ALTER TABLE. It also
	// takes back the table's changes in the open transaction. weft then compares the table. why has no values of rows.
	Gap(table int, why string)
	// Unordered says why two rows of a table may have had the same key in this part of the log.
	Unordered(table int, why string)
	// Redefined says that some table may have been created or altered. A follower then lists the tables again.
	Redefined()
	// Confirmed returns the newest position before which the server may remove its log; "" if there is none yet. Any
	// goroutine may call it, also while Commit waits for the target.
	Confirmed() Position
}

// LostError says why the log does not continue a position. weft then compares the tables.
type LostError struct{ Why string }

// Error implements error.
func (e *LostError) Error() string { return e.Why }

// ErrUnsettledFailover refuses a table whose From is on a former primary, and whose Seen is not.
var ErrUnsettledFailover = &LostError{Why: "the source has had a failover before the last run ended, so the target may have rows that this server lacks"}

// Op is the kind of a change.
type Op byte

// The kinds of changes that each sink takes.
const (
	Insert   Op = 'i'
	Update   Op = 'u'
	Delete   Op = 'd'
	Truncate Op = 't'
)

// Change is the change of one row, or the truncation of a table.
type Change struct {
	Op Op
	// Transaction is the id that the server has given the transaction, and Committed is the time of its commit.
	Transaction string
	Committed   time.Time
	// Layout tells a Decoder how to read the images, for example by the names of their columns. It may be empty.
	Layout string
	// Before and After are images of the row, in a form that only the plugin's Decoder reads. Each is empty if there is no
	// such row. An Update may lack Before if it keeps the values of TableState.Identity. Each image has those columns.
	Before, After []byte
	// Number counts the changes of all tables that a run has stored, from 1. weft sets it.
	Number int64
	// Cascades says that the source has passed a Delete on to children, as TableState.Cascades describes.
	Cascades bool
	// Partitions names the partitions that a DropPartitions or a ReshapePartitions concerns.
	Partitions []string
}
