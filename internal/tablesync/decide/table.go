package decide

import (
	"time"

	"github.com/weft-hadoop/weft/internal/cdc/audit"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// Job has the settings that decide the way of a table.
type Job struct {
	Kind Kind
	// OnGap is the setting of that name. "" chooses the default of the Kind.
	OnGap OnGap
	// IsMergeable says that the current rows of a history are computed from it.
	IsMergeable bool
	// Audit says when a sync checks the table against its source.
	Audit audit.Schedule
	// Rebuilds and Prunes say that the user has asked for a new target table, or for the removal of stale columns.
	Rebuilds, Prunes bool
	// RetriesBefore lets the dirty rows of a table be tried again if their last try is older.
	RetriesBefore time.Time
	// HasOneTable says that the job names one table, and has no rules that select tables.
	HasOneTable bool
	Stream      StreamSupport
}

// Kind says what a job does with the changes.
type Kind int

// The kinds of jobs.
const (
	// Sync keeps the target equal to a table, which it can read again.
	Sync Kind = iota
	// Topic is a sync whose source has nothing but its log.
	Topic
	// History adds each change to the target as a row.
	History
)

// OnGap is what the user wants after a gap.
type OnGap string

// The values of OnGap. A sync compares unless it has FailOnGap.
const (
	FailOnGap    OnGap = "fail"
	SkipGap      OnGap = "skip"
	RestartOnGap OnGap = "restart"
)

// Position is what the last run has stored about a table.
type Position struct {
	// At is "" if the table has no position.
	At cdc.Position
	// Invalid says why the position must not be used.
	Invalid Reason
	// IsInStream says that a stream has the table. That stream has checked At and Source.
	IsInStream bool
	// IsOfJob says that a whole run of exactly this job has succeeded.
	IsOfJob bool
	// Fingerprint is a digest of the columns, the filter and the transforms with which the rows were written.
	Fingerprint string
	// Source has the digests and the partitions of the source table at that position.
	Source cdc.TableState
	// Audit says when the table was last proved equal, and how far the next proof is.
	Audit audit.State
	// DirtyRowsTried is the time of the last try of its dirty rows. It is zero if there are none.
	DirtyRowsTried time.Time
	// HasStaleColumns says that the target may have columns that the source has dropped.
	HasStaleColumns bool
	// IsSourceUnknown says that the record does not name the source of the rows. Only a run can store that.
	IsSourceUnknown bool
	// MayOverlap says that the table has no key, and that its rows may include changes after At.
	MayOverlap bool
}

// State is where a table stands.
type State string

// The states. The package comment has their diagram.
const (
	Unknown    State = ""
	CatchingUp State = "catching up"
	Following  State = "following"
	Comparing  State = "comparing"
	Replaying  State = "replaying"
	Stopped    State = "stopped"
)

// Table is all that Decide knows about one table. It is a value: Decide returns a changed copy.
type Table struct {
	State State

	job       Job
	inspected Inspected
	// left says why the table must stay outside of the stream. It outlasts an inspection, and so does remembered.
	left       Reason
	remembered Remembered

	// These are the events since the last inspection. Each is nil or zero until it has come.
	isStreamed bool
	spooled    *Spooled
	planned    *Planned
	target     *TargetInspected
	replayed   *Replayed
	refused    Reason
}

// New returns a table about which nothing is known.
func New(job Job) Table { return Table{job: job} }
