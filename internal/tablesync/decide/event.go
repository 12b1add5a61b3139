package decide

import (
	"time"

	"github.com/weft-hadoop/weft/plugins/cdc"
)

// Event is something that a caller has found out about a table.
type Event interface{ addTo(*Table) }

// Inspected tells the stored position, and what the catalog of the source says now. It replaces all earlier events but
// LeftStream and Remembered.
type Inspected struct {
	Now    time.Time
	Stored Position
	Source cdc.TableState
	// Stream says which stream the run is about to start.
	Stream StreamKind
	// IsAudited says that a stream would check the table in ranges.
	IsAudited bool
	// IsRedefined says that an index or a constraint of the source table has changed since its last run.
	IsRedefined bool
}

// StreamKind says which stream a run starts.
type StreamKind int

// The kinds of streams.
const (
	// NoStreamOffered: the caller starts no stream, or has given up after several failures.
	NoStreamOffered StreamKind = iota
	// StreamToEnd stops at a known position. So it can store the partitions that the table has there.
	StreamToEnd
	// EndlessStream waits for new changes.
	EndlessStream
)

// Remembered tells what a follower knows about the table from its earlier rounds.
type Remembered struct {
	// HasPosition says that the follower need not read the position from the target. IsRecordBehind says that the record
	// there still has an older one.
	HasPosition, IsRecordBehind bool
	HasChangedLately            bool
	// HasOwnRecord says that the record of the table is in no list with those of other tables.
	HasOwnRecord bool
	// OthersEndStream says that the stream ends in each round, because some table of the run cannot follow the log.
	OthersEndStream bool
}

// LeftStream says that the table must stay outside of the stream.
type LeftStream struct{ Why Reason }

// Streamed says that the stream has brought the table to the end of the log range.
type Streamed struct{}

// Spooled tells what the log has between the position of the table and the end of the log range.
type Spooled struct {
	// From is the position from which the log was read; "" if it was not read.
	From    cdc.Position
	Changes int64
	// Gap says why the table may have further changes. IsLost says that the log does not continue From at all.
	Gap         string
	IsLost      bool
	IsTruncated bool
	// Unordered says why two rows may have had one key.
	Unordered string
	// DDL is nil unless the source has classified the schema changes in this range.
	DDL *DDL
}

// DDL is what the schema changes of a log range have done to the rows of a table.
type DDL struct {
	// Gap says which of them may have changed values. It is "" if all have kept the values.
	Gap string
	// IsReadable says that the spooled changes fit the present columns, even if a gap follows them.
	IsReadable bool
}

// Planned says that the table has a plan. The planner has seen the columns of both sides.
type Planned struct {
	// Fingerprint is the digest that a position of this plan has.
	Fingerprint string
	// AltersTarget says that the run changes the columns of the target.
	AltersTarget bool
	// KeepsRows says that the rows in the target stay right under this plan, provided that the source has kept its values.
	// The job is the same, and so are the key and the types. Each new column begins with NULL.
	KeepsRows bool
}

// Refused says that the plan cannot apply the changes.
type Refused struct{ Why Reason }

// TargetInspected answers the action InspectTarget.
type TargetInspected struct {
	HasRows bool
	// Refusal says why the target cannot apply changes to its rows; "" if it can.
	Refusal string
}

// Replayed answers the action Replay. It tells what the whole topic has.
type Replayed struct {
	Gap         string
	IsTruncated bool
}

func (e Inspected) addTo(t *Table) {
	*t = Table{job: t.job, left: t.left, remembered: t.remembered, inspected: e}
}

func (e Remembered) addTo(t *Table)      { t.remembered = e }
func (e LeftStream) addTo(t *Table)      { t.left = e.Why }
func (e Streamed) addTo(t *Table)        { t.isStreamed = true }
func (e Spooled) addTo(t *Table)         { t.spooled = &e }
func (e Planned) addTo(t *Table)         { t.planned = &e }
func (e Refused) addTo(t *Table)         { t.refused = e.Why }
func (e TargetInspected) addTo(t *Table) { t.target = &e }
func (e Replayed) addTo(t *Table)        { t.replayed = &e }
