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
	// RunID is the id of the run, and Job the name of its job.
	RunID string `json:"run_id"`
	Job   string `json:"job"`
	// State is SUCCEEDED, FAILED or KILLED.
	State State `json:"state"`
	// ExitCode is what the program exits with.
	ExitCode int `json:"exit_code"`
	// Retry says whether the same command can help. It is absent after the exit code 0, and in result.json.
	Retry Retry `json:"retry,omitempty"`
	// Cause says in a sentence why the run has not succeeded. Its words may change in any release.
	Cause string `json:"cause"`
	// Reason is a fixed word for the kind of the failure.
	Reason plugins.Reason `json:"reason,omitempty"`
	// Hint says what to do. Its words may change in any release.
	Hint string `json:"hint,omitempty"`
	// Advice has the remedies of Hint as data.
	Advice plugins.Advice `json:"advice,omitzero"`
	// Facts say as data what the cause says in words.
	Facts Facts `json:"facts,omitzero"`
	// DurationMillis is the time since the run was last started or resumed. On a cluster it is the time of the last ApplicationMaster.
	DurationMillis int64 `json:"duration_ms"`
	// The counters cover all accepted units of the run.
	plugins.Counters
	// Uncounted is set if the rows, bytes, Splits and Attempts are 0 because they are not known. It says why, for example because the
	// run folder belongs to another user.
	Uncounted string `json:"uncounted,omitempty"`
	// Changes is what a sync has done. RowsWritten includes its unchanged rows.
	Changes *plugins.Changes `json:"changes,omitempty"`
	// Log is set if the run has read the log of its source (CDC).
	Log *changelog.Report `json:"log,omitempty"`
	// Rounds is set for a run with --every. The counts of rows are then those of its last round.
	Rounds *Rounds `json:"rounds,omitempty"`
	// RecentTables counts the tables of which a sync has read only the recent rows. These may still differ from their source.
	RecentTables int `json:"recent_tables,omitempty"`
	SyncWay
	// Splits counts the parts of the source that the run has read in parallel, and Attempts the tries to read them. MasterAttempts
	// counts the ApplicationMasters, or the local processes, that the run has had.
	Splits         int   `json:"splits"`
	Attempts       int   `json:"attempts"`
	MasterAttempts int64 `json:"am_attempts"`
	// Divided counts the splits that were divided while they ran. Splits includes them and their parts.
	Divided int `json:"splits_divided,omitempty"`
	// Guarantee is exactly-once, effectively-once or at-least-once.
	Guarantee string `json:"guarantee"`
	// Verify says how the rows were verified: off, conserved (each row that was read is accounted for) or checksum (the target was
	// read back).
	Verify string `json:"verify"`
	// VerifyNote explains why the rows were not verified as the job has asked.
	VerifyNote string `json:"verify_note,omitempty"`
	// Ledger says where the load is recorded. It is absent if no later run needs to know of the load.
	Ledger LedgerPlace `json:"ledger,omitempty"`
	// Files is set if the job reads only new files, as with --new-files.
	Files *FileCounts `json:"files,omitempty"`
	// LoadedBefore is set if the run has moved nothing, because its load was done before. The counts of rows are then those of the
	// earlier try.
	LoadedBefore *EarlierLoad `json:"loaded_before,omitempty"`
	// Consistency says how the source was read: auto, snapshot, split or none.
	Consistency string `json:"consistency"`
	// Snapshot is the source's name for the moment of the snapshot, if it has one.
	Snapshot string `json:"snapshot,omitempty"`
	// Degraded says why rows were read outside of the snapshot that the job has asked for.
	Degraded string `json:"degraded,omitempty"`
	// Hash is the hash of all written rows, in hexadecimal. It does not depend on their order. It is absent without success, or if
	// verify is off.
	Hash string `json:"hash,omitempty"`
	// DirtyReasons counts the dirty rows by their code.
	DirtyReasons map[plugins.RowCode]int64 `json:"dirty_reasons,omitempty"`
	// DirtySample shows one dirty row.
	DirtySample string `json:"dirty_sample,omitempty"`
	// DirtyExamples shows one dirty row for each code.
	DirtyExamples map[plugins.RowCode]string `json:"dirty_examples,omitempty"`
	// DiscardedDirty is set after too many dirty rows, if the reader cannot continue within a split. It names the files of those dirty
	// rows that a resumed run reads again. RowsRead and RowsDirty include these rows.
	DiscardedDirty []DirtyFile `json:"discarded_dirty,omitempty"`
	// AdjustedValues counts the values that were changed to fit their column, as FlinkX or DataX would change them.
	AdjustedValues int64 `json:"adjusted_values,omitempty"`
	// Adjusted lists these changes, the most frequent first.
	Adjusted []plugins.Adjustment `json:"adjusted,omitempty"`
	// Dirty says where the dirty rows were exported.
	Dirty *DirtyPlace `json:"dirty,omitempty"`
	// Warnings are those of the job file, of the checks and of the run. The list keeps five events of each kind. Of many tables it
	// keeps three warnings of each kind, and 100 in all. The stored result of a run on YARN has only those of its last
	// ApplicationMaster and its containers.
	Warnings []Warning `json:"warnings,omitempty"`
	// SessionZone says that SQL of the job has run in UTC, although its server has another time zone.
	SessionZone string `json:"session_zone,omitempty"`
	// AssumedZone says that times without a zone have become instants, and that weft has taken them for UTC. The setting timezone
	// names another zone.
	AssumedZone string `json:"assumed_zone,omitempty"`
	// Weaker lists the ways in which the rows were read or written with a weaker guarantee than usual.
	Weaker weaker.List `json:"weaker,omitempty"`
	// Slower names up to 100 places where the run has fallen back to a slower way, such as a table that is refilled instead of
	// swapped. On a cluster it has only those of the last ApplicationMaster.
	Slower []SlowWay `json:"slower,omitempty"`
	// Range is what an incremental run reads.
	Range *ReadRange `json:"range,omitempty"`
	// Tables has the tables of a run with many tables. The counts of the run are their sums.
	Tables []TableResult `json:"tables,omitempty"`
	// NewTables and VanishedTables name the source tables that differ from those of the job's previous run.
	NewTables      []string `json:"new_tables,omitempty"`
	VanishedTables []string `json:"vanished_tables,omitempty"`
	// SchemaChanges say how the definition of the target has changed. Without success they have only the stale columns.
	SchemaChanges *plugins.SchemaChanges `json:"schema_changes,omitempty"`
	StaleTargets
	// LoadsPartOfTable says that the run has loaded only one partition of a table in a database, Iceberg, Paimon or ClickHouse.
	LoadsPartOfTable bool `json:"part_of_table,omitempty"`
	// ObjectChanges are the changes of views and other objects, in a job with --with schema.
	ObjectChanges *ObjectChanges `json:"object_changes,omitempty"`
	// Lacks says what the target of a copy lacks of its source, the worst first.
	Lacks []Lack `json:"lacks,omitempty"`
	// Outputs names the tables or folders in which rows have become visible.
	Outputs []string `json:"outputs"`
	// ApplicationID and TrackingURL are those of the cluster. They are empty after a local run.
	ApplicationID string `json:"application_id"`
	TrackingURL   string `json:"tracking_url"`
}

// SlowWay says what a run has done in place of a faster way, and why.
type SlowWay struct {
	// Table is the table that it is about, in a job with many tables.
	Table string `json:"table,omitempty"`
	// Message says what the run has done in place of the faster way, and why.
	Message string `json:"message"`
}

// TableResult is how one table of a run has ended. The folder of its run has the whole Result.
type TableResult struct {
	// Table is the name in the source, and Target the name in the target.
	Table  string `json:"table"`
	Target string `json:"target"`
	// RunID is the id of the table's own run.
	RunID string `json:"run_id"`
	// State is ACCEPTED if the table has not begun.
	State State `json:"state"`
	// ExitCode is the exit code of the table alone.
	ExitCode int `json:"exit_code"`
	// Retry says whether the same command can help this table.
	Retry Retry `json:"retry,omitempty"`
	// Cause says why the table has failed, and Hint what to do. Reason is a fixed word for the kind of the failure.
	Cause  string         `json:"cause,omitempty"`
	Reason plugins.Reason `json:"reason,omitempty"`
	Hint   string         `json:"hint,omitempty"`
	// Advice has the remedies of Hint as data.
	Advice plugins.Advice `json:"advice,omitzero"`
	// Facts say as data what the cause says in words.
	Facts Facts `json:"facts,omitzero"`
	SyncWay
	plugins.Counters
	// Changes is what a sync has done to the table.
	Changes *plugins.Changes `json:"changes,omitempty"`
	// DurationMillis is how long the table has taken.
	DurationMillis int64 `json:"duration_ms"`
	// Verify is off, conserved or checksum.
	Verify string `json:"verify,omitempty"`
	// Range is what an incremental run reads of the table.
	Range *ReadRange `json:"range,omitempty"`
	// LoadedBefore is set if the run has moved nothing, because the load of the table was done before.
	LoadedBefore *EarlierLoad `json:"loaded_before,omitempty"`

	// SchemaChanges say how the definition of the target has changed.
	SchemaChanges *plugins.SchemaChanges `json:"schema_changes,omitempty"`
}

// SyncWay says how a sync has read one table. Other runs have no field.
type SyncWay struct {
	// RecentBy is the column of --by, if only recent rows were read. Otherwise ComparedBecause says why all rows were read.
	RecentBy        string `json:"recent_by,omitempty"`
	ComparedBecause string `json:"compared_because,omitempty"`
	// ComparedCode is the kind of that reason in a sync by log: `new_target`, `no_position`, `invalid_position`, `not_logged`,
	// `lost_changes`, `truncated`, `schema_changed`, `unordered`, `job_changed`, `comparison_due` or `cannot_apply`.
	ComparedCode string `json:"compared_code,omitempty"`
	// Remedy is the SQL or the step after which the table need not be compared again.
	Remedy string `json:"remedy,omitempty"`
	// IsByLog says that only the log was read. IsIdle says that it had no change, so that the table had no run.
	IsByLog bool `json:"by_log,omitempty"`
	IsIdle  bool `json:"idle,omitempty"`
	// IsOldDay says that the target has stayed as it is, because the sync has written a later day.
	IsOldDay bool `json:"old_day,omitempty"`
	// RemovedDays counts the old days that the sync has removed because of --keep-days.
	RemovedDays int `json:"removed_days,omitempty"`
	// CurrentAsOf is set with --current. The merged history has had all changes that were committed before this time. A run with many
	// tables has the oldest time of its tables.
	CurrentAsOf time.Time `json:"current_as_of,omitzero"`
}

// ReadRange is the part of its column that an incremental run reads.
type ReadRange struct {
	// Column is the increasing column.
	Column string `json:"column"`
	// From is the value after which the run reads, and is empty for the beginning. Until is the last value that it reads.
	From  string `json:"from"`
	Until string `json:"until"`
	// Kind says why the run reads this range.
	Kind IncrementKind `json:"kind"`
	// Position identifies the saved position of the job.
	Position string `json:"position"`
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
	// ReasonCheckpoint: the run would overwrite newer rows or add its rows twice, or its folder is damaged.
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
	// Name is the name of the file in the run folder.
	Name string `json:"name"`
	// Rows counts the dirty rows in it.
	Rows int64 `json:"rows"`
}
