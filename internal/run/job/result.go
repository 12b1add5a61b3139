package job

import (
	"time"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/support/weaker"
	"github.com/weft-hadoop/weft/plugins"
)

// Result is how a run ended. It is stored as result.json and printed by `-o json`. Its keys
// are stable; new ones may be added.
type Result struct {
	// RunID is the run's id, Job the job's name.
	RunID string `json:"run_id"`
	Job   string `json:"job"`
	// State is final, ExitCode what the program exits with.
	State    State `json:"state"`
	ExitCode int   `json:"exit_code"`
	// Retry says whether the same command can help. It is empty after the exit code 0, and in a stored result.
	Retry Retry `json:"retry,omitempty"`
	// Cause says why it did not succeed, Reason classes it, Hint says what to
	// do; all empty after success.
	Cause  string         `json:"cause"`
	Reason plugins.Reason `json:"reason,omitempty"`
	Hint   string         `json:"hint,omitempty"`
	// Advice has the remedies of Hint as data.
	Advice plugins.Advice `json:"advice,omitzero"`
	// Facts say more about the cause; see Failure.
	Facts Facts `json:"facts,omitzero"`
	// DurationMillis is the wall time of this generation.
	DurationMillis int64 `json:"duration_ms"`
	// The counters cover all accepted units of the run. If Uncounted is set, it says why the
	// counters, Splits and Attempts are unknown and 0.
	plugins.Counters
	Uncounted string `json:"uncounted,omitempty"`
	// Changes is what a sync has done; nil for other runs. RowsWritten includes its unchanged rows.
	Changes *plugins.Changes `json:"changes,omitempty"`
	// Log is set if the run has read the log of its source.
	Log *changelog.Report `json:"log,omitempty"`
	// Rounds is set for a repeated run. The counters are then those of its last round.
	Rounds *Rounds `json:"rounds,omitempty"`
	// RecentTables counts the tables of which a sync has read only the recent rows. These may still differ from their source.
	RecentTables int `json:"recent_tables,omitempty"`
	SyncWay
	// Splits, Attempts and MasterAttempts count splits, their attempts, and ApplicationMasters.
	Splits         int   `json:"splits"`
	Attempts       int   `json:"attempts"`
	MasterAttempts int64 `json:"am_attempts"`
	// Divided counts the splits that were divided while they ran. Splits includes them and their parts.
	Divided int `json:"splits_divided,omitempty"`
	// Guarantee is the delivery guarantee, and Verify the level of verification. VerifyNote
	// explains a lower level than requested.
	Guarantee  string `json:"guarantee"`
	Verify     string `json:"verify"`
	VerifyNote string `json:"verify_note,omitempty"`
	// Ledger says where the load is recorded, and thereby what holds across runs. It is empty if no later run needs to know.
	Ledger LedgerPlace `json:"ledger,omitempty"`
	// Files is nil unless the job reads only new files.
	Files *FileCounts `json:"files,omitempty"`
	// LoadedBefore is set if the run has moved nothing. The counters are then those of the earlier try.
	LoadedBefore *EarlierLoad `json:"loaded_before,omitempty"`
	// Consistency is the achieved level: auto, snapshot, split or none. Snapshot is the source's name
	// for the point in time, if any. Degraded says why rows were read outside a requested
	// snapshot.
	Consistency string `json:"consistency"`
	Snapshot    string `json:"snapshot,omitempty"`
	Degraded    string `json:"degraded,omitempty"`
	// Hash is the order-independent hash of the rows written, in hexadecimal; empty without
	// success or if verify is off.
	Hash string `json:"hash,omitempty"`
	// DirtyReasons counts dirty rows by code, DirtySample shows one.
	DirtyReasons map[plugins.RowCode]int64 `json:"dirty_reasons,omitempty"`
	DirtySample  string                    `json:"dirty_sample,omitempty"`
	// DirtyExamples shows one dirty row of the accepted units for each code.
	DirtyExamples map[plugins.RowCode]string `json:"dirty_examples,omitempty"`
	// DiscardedDirty has the dirty rows that have exceeded the error limit in units that could not be accepted, because their reader
	// cannot continue within a split. RowsRead and RowsDirty include these rows. A resumed run reads them again.
	DiscardedDirty []DirtyFile `json:"discarded_dirty,omitempty"`
	// AdjustedValues counts values that were changed to fit their column, as FlinkX or DataX
	// would. Adjusted lists the changes, the most frequent first.
	AdjustedValues int64                `json:"adjusted_values,omitempty"`
	Adjusted       []plugins.Adjustment `json:"adjusted,omitempty"`
	// Dirty says where the dirty rows were exported; nil if none were.
	Dirty *DirtyPlace `json:"dirty,omitempty"`
	// Warnings are those of the job file, of the checks and of the run. The stored result of a run on
	// YARN has only those of its last ApplicationMaster and its containers.
	Warnings []Warning `json:"warnings,omitempty"`
	// SessionZone says that SQL of the job has run in UTC, although its server has another time zone.
	SessionZone string `json:"session_zone,omitempty"`
	// AssumedZone says that times without a zone have become instants, as times of UTC.
	AssumedZone string `json:"assumed_zone,omitempty"`
	// Weaker lists the ways in which the rows were read or written with a weaker guarantee than usual.
	Weaker weaker.List `json:"weaker,omitempty"`
	// Slower says where the last ApplicationMaster has fallen back to a slower way.
	Slower []SlowWay `json:"slower,omitempty"`
	// Range is what an incremental run reads; nil for other jobs.
	Range *ReadRange `json:"range,omitempty"`
	// Tables has the tables of a run with many tables. The counters above are their sums.
	Tables []TableResult `json:"tables,omitempty"`
	// NewTables and VanishedTables name the source tables that differ from those of the job's previous run.
	NewTables      []string `json:"new_tables,omitempty"`
	VanishedTables []string `json:"vanished_tables,omitempty"`
	// SchemaChanges say how the definition of the target has changed. Without success they have only the stale columns.
	SchemaChanges *plugins.SchemaChanges `json:"schema_changes,omitempty"`
	StaleTargets
	// LoadsPartOfTable says that the run has loaded only one partition of a table in a database, Iceberg or ClickHouse.
	LoadsPartOfTable bool `json:"part_of_table,omitempty"`
	// ObjectChanges are those of a job that copies the schema; nil if there are none.
	ObjectChanges *ObjectChanges `json:"object_changes,omitempty"`
	// Lacks says what the target of a copy lacks of its source, the worst first.
	Lacks []Lack `json:"lacks,omitempty"`
	// Outputs names what became visible.
	Outputs []string `json:"outputs"`
	// ApplicationID and TrackingURL are YARN's; empty after `weft run`.
	ApplicationID string `json:"application_id"`
	TrackingURL   string `json:"tracking_url"`
}

// SlowWay says what a run has done in place of a faster way, and why.
type SlowWay struct {
	// Table is the table that it is about, in a job with many tables.
	Table   string `json:"table,omitempty"`
	Message string `json:"message"`
}

// TableResult is how one table of a run has ended. The folder of its run has the whole Result.
type TableResult struct {
	Table  string `json:"table"`
	Target string `json:"target"`
	RunID  string `json:"run_id"`
	// State is ACCEPTED if the table has not begun.
	State    State          `json:"state"`
	ExitCode int            `json:"exit_code"`
	Retry    Retry          `json:"retry,omitempty"`
	Cause    string         `json:"cause,omitempty"`
	Reason   plugins.Reason `json:"reason,omitempty"`
	Hint     string         `json:"hint,omitempty"`
	// Advice has the remedies of Hint as data.
	Advice plugins.Advice `json:"advice,omitzero"`
	// Facts say more about the cause; see Failure.
	Facts Facts `json:"facts,omitzero"`
	SyncWay
	plugins.Counters
	Changes        *plugins.Changes `json:"changes,omitempty"`
	DurationMillis int64            `json:"duration_ms"`
	Verify         string           `json:"verify,omitempty"`
	Range          *ReadRange       `json:"range,omitempty"`
	LoadedBefore   *EarlierLoad     `json:"loaded_before,omitempty"`

	SchemaChanges *plugins.SchemaChanges `json:"schema_changes,omitempty"`
}

// SyncWay says how a sync has read one table. Other runs have no field.
type SyncWay struct {
	// RecentBy is the column, if only recent rows are read. Otherwise ComparedBecause says why all are.
	RecentBy        string `json:"recent_by,omitempty"`
	ComparedBecause string `json:"compared_because,omitempty"`
	// ComparedCode is the kind of that reason in a sync by log, such as not_logged. Remedy is the SQL or the step that ends it.
	ComparedCode string `json:"compared_code,omitempty"`
	Remedy       string `json:"remedy,omitempty"`
	// IsByLog says that only the log was read. IsIdle says that it had no change, so that the table had no run.
	IsByLog bool `json:"by_log,omitempty"`
	IsIdle  bool `json:"idle,omitempty"`
	// IsOldDay says that the target has stayed as it is, because the sync has written a later day.
	IsOldDay bool `json:"old_day,omitempty"`
	// RemovedDays counts the old days that the sync has removed because of its setting keepDays.
	RemovedDays int `json:"removed_days,omitempty"`
	// CurrentAsOf says that a merged history has had all changes that were committed before. It is zero if that is unknown.
	CurrentAsOf time.Time `json:"current_as_of,omitzero"`
}

// ReadRange is the part of its column that an incremental run reads. From is exclusive, and empty for the
// beginning. Until is inclusive.
type ReadRange struct {
	Column   string        `json:"column"`
	From     string        `json:"from"`
	Until    string        `json:"until"`
	Kind     IncrementKind `json:"kind"`
	Position string        `json:"position"`
	// Inclusive says that the rows at From are read, too.
	Inclusive bool `json:"inclusive,omitempty"`
	// IsHidden says that From and Until are left out, because a transform hides the column.
	IsHidden bool `json:"hidden,omitempty"`
	// KeepsPosition says that the position does not move.
	KeepsPosition bool `json:"keeps_position"`
	// RowsLookedBack counts the rows below From, or with a NULL, that the run reads too.
	RowsLookedBack int64 `json:"rows_looked_back,omitempty"`
}

// State is the state of a run.
type State string

// The states of a run. The last three are final.
const (
	// StateAccepted: submitted, no ApplicationMaster yet.
	StateAccepted State = "ACCEPTED"
	// StateRunning: an ApplicationMaster works on it.
	StateRunning State = "RUNNING"
	// StateVerifying: all splits are done, the target is read back.
	StateVerifying State = "VERIFYING"
	// StateCommitting: all splits are done, the commit plan is written.
	StateCommitting State = "COMMITTING"
	// StateSucceeded: the output is visible.
	StateSucceeded State = "SUCCEEDED"
	// StateFailed: it stopped for an error.
	StateFailed State = "FAILED"
	// StateKilled: somebody stopped it.
	StateKilled State = "KILLED"
)

// Final reports whether the state will not change any more.
func (s State) Final() bool {
	return s == StateSucceeded || s == StateFailed || s == StateKilled
}

// Reasons for the end of a run that come from the engine.
const (
	// ReasonErrorLimit: too many dirty rows.
	ReasonErrorLimit plugins.Reason = "error limit"
	// ReasonKilled: somebody stopped the run.
	ReasonKilled plugins.Reason = "killed"
	// ReasonMismatch: verification found a difference.
	ReasonMismatch = plugins.ReasonMismatch
	// ReasonRunTimeout: the run took longer than timeout.run.
	ReasonRunTimeout plugins.Reason = "run timeout"
	// ReasonAttempts: a split's containers died as often as maxAttempts allows.
	ReasonAttempts plugins.Reason = "attempts"
	// ReasonMaster: all ApplicationMasters died without reporting a result.
	ReasonMaster plugins.Reason = "application master"
	// ReasonCheckpoint: the run folder is unreadable or invalid.
	ReasonCheckpoint plugins.Reason = "checkpoint"
	// ReasonVersion: another version of weft made the run folder.
	ReasonVersion plugins.Reason = "version"
	// ReasonDirtyRows: the dirty rows could not be exported.
	ReasonDirtyRows plugins.Reason = "dirty rows not laid out"
	// ReasonNoRoom: no node and no queue takes containers of the run's size.
	ReasonNoRoom plugins.Reason = "no room"
	// ReasonRunning: the run is already running.
	ReasonRunning plugins.Reason = "already running"
	// ReasonClosedMirror: a cut-over has closed the target of a sync.
	ReasonClosedMirror plugins.Reason = "closed mirror"
	// ReasonEmpty: the run has no rows, and must not succeed without any.
	ReasonEmpty plugins.Reason = "empty"
)

// The exit codes of the program and of a run. More may be added.
const (
	ExitOK         = 0  // success
	ExitFailed     = 1  // any other failure
	ExitUsage      = 2  // wrong usage or invalid job
	ExitErrorLimit = 3  // too many dirty rows
	ExitMismatch   = 4  // verification found a difference
	ExitTemporary  = 5  // infrastructure; a retry may help
	ExitAuth       = 6  // authentication or authorisation
	ExitKilled     = 7  // somebody stopped the run
	ExitUnknown    = 8  // the outcome is unknown
	ExitEmpty      = 9  // no rows, with --fail-on-empty
	ExitTimeout    = 10 // a deadline of the user passed
	ExitRunning    = 11 // the run is already running
)

// exitCodes maps the reasons that have a code of their own.
var exitCodes = map[plugins.Reason]int{
	ReasonErrorLimit:          ExitErrorLimit,
	ReasonKilled:              ExitKilled,
	ReasonMismatch:            ExitMismatch,
	ReasonRunTimeout:          ExitTimeout,
	ReasonRunning:             ExitRunning,
	ReasonEmpty:               ExitEmpty,
	ReasonDirtyRows:           ExitTemporary,
	ReasonNoRoom:              ExitUsage,
	ReasonClosedMirror:        ExitUsage,
	plugins.ReasonAuth:        ExitAuth,
	plugins.ReasonPermission:  ExitAuth,
	plugins.ReasonConfig:      ExitUsage,
	plugins.ReasonSchema:      ExitUsage,
	plugins.ReasonNotFound:    ExitUsage,
	plugins.ReasonPosition:    ExitUsage,
	plugins.ReasonUnreachable: ExitTemporary,
	plugins.ReasonTimeout:     ExitTemporary,
	plugins.ReasonBehind:      ExitTemporary,
}

// ExitCode returns the code of a run that ended in state s for reason r.
func ExitCode(s State, r plugins.Reason) int {
	switch code, ok := exitCodes[r.General()]; {
	case s == StateSucceeded:
		return ExitOK
	case s == StateKilled:
		return ExitKilled
	case ok:
		return code
	}
	return ExitFailed
}

// DirtyFile is a file of dirty rows in the run folder.
type DirtyFile struct {
	Name string `json:"name"`
	Rows int64  `json:"rows"`
}
