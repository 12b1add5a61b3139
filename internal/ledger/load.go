package ledger

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/plugins"
)

// State says how far a load has come.
type State string

// The states of a load.
const (
	// Open: the run moves its rows, or has stopped before its commit.
	Open State = "open"
	// Committing: the run makes its rows visible, or has stopped in that step.
	Committing State = "committing"
	// Committed: the target has got all rows.
	Committed State = "committed"
	// Aborted: weft has removed the staged rows.
	Aborted State = "aborted"
	// GivenUp: the user has ended the load with --give-up. Its visible rows may have stayed.
	GivenUp State = "given up"
)

// Mode says what a load does to the rows that the target has.
type Mode string

// The modes of a load.
const (
	// Copy adds rows to a target that must be empty.
	Copy    Mode = "copy"
	Append  Mode = "append"
	Upsert  Mode = "upsert"
	Replace Mode = "replace"
	Sync    Mode = "sync"
)

// Load is one entry of a ledger. All tries of a run id share it, until one has committed.
type Load struct {
	// ID is a digest of the run id and of the part of the target that the job names.
	ID  string `json:"id"`
	Run string `json:"run"`
	Job string `json:"job"`
	// IsNamed says that the user has chosen the run id, so that a scheduler may repeat it.
	IsNamed bool `json:"named,omitempty"`
	// Again is the key of --again.
	Again string `json:"again,omitempty"`
	// Part is the partition or the folder, if the ledger serves several.
	Part string `json:"part,omitempty"`

	Mode Mode `json:"mode"`
	// IsDirect says that rows become visible before the commit.
	IsDirect bool `json:"direct,omitempty"`
	// IsIncremental says that a position decides which rows the load reads.
	IsIncremental bool `json:"incremental,omitempty"`
	// TakesNewFiles says that the load reads only files that the list of LoadedFiles lacks, and adds them to it.
	TakesNewFiles bool `json:"new_files,omitempty"`
	// Reads is a digest of the reader's settings. Series is the same without the dates in them.
	Reads  string `json:"reads"`
	Series string `json:"series"`
	// Filter is a digest of the conditions, the query and the limit, without their dates. It is empty if the job has none.
	Filter string `json:"filter,omitempty"`
	// Dates has the dates in those settings. DatedSource is a digest of the job's name and of what it reads for these dates,
	// without options such as an encoding. Both are empty if there is no date, or if they are unknown.
	Dates       string `json:"dates,omitempty"`
	DatedSource string `json:"dated_source,omitempty"`
	// HasFiles says that the source is files or a partition. Reading it again brings the same old rows.
	HasFiles bool `json:"files,omitempty"`
	// Files is a digest of the files of an append, and of their versions. It is empty if they are unknown.
	Files string `json:"appended_files,omitempty"`
	// Local is zero unless the source is on the run's machine: in its files, or in a server at localhost.
	Local LocalSource `json:"local,omitzero"`
	// Source is nil unless a native job loads a part that it names from tables of a database. Even then it may be unknown.
	Source *SourceTables `json:"source,omitempty"`
	// Writes is a digest of the transforms and of the writer's settings.
	Writes string `json:"writes"`
	// Overwrites has a scope for each set of rows that the load replaces, such as a partition; see AllRowsOf.
	Overwrites []string `json:"overwrites,omitempty"`

	// FirstTry is when the run id was first started. It orders loads that read different things, such as daily files.
	FirstTry time.Time `json:"first_try"`
	// LogicalDate comes from the scheduler. Within one job it takes the place of FirstTry.
	LogicalDate time.Time `json:"logical_date,omitzero"`
	// ReadAt is when the plan began to read. It orders loads that read the same source.
	ReadAt time.Time `json:"read_at,omitzero"`
	// Planned identifies the plan. Earlier identifies the plans with which this run id has succeeded before.
	Planned time.Time   `json:"planned"`
	Earlier []time.Time `json:"earlier,omitempty"`

	State State `json:"state"`
	// Number is Head.Number after the last change of the entry, and Changed is the time of that change.
	Number  int64     `json:"number"`
	Changed time.Time `json:"changed"`
	// Seen is Head.Number from before the load has looked at its target.
	Seen int64 `json:"seen,omitempty"`
	// FoundEmpty says that the target had no rows then.
	FoundEmpty bool `json:"found_empty,omitempty"`
	// HasBegunCommit says that some try has come so far. The target may have its rows, although a later try has begun again.
	HasBegunCommit bool `json:"begun_commit,omitempty"`
	// IsUntouched says that the master has ended before it has prepared the target, so no row is from this plan.
	// It is false if that is unknown.
	IsUntouched bool `json:"untouched,omitempty"`
	// HasRestarted says that --give-up has started this run id again. A repeated command must not do that a second time.
	HasRestarted bool `json:"restarted,omitempty"`

	// Owner identifies the run folder that has the journal of the load. It is empty while another folder takes it over.
	Owner string `json:"owner,omitempty"`
	// Generation is the fencing number of the newest master.
	Generation int64 `json:"generation"`
	// Holder is that master; nil if it has ended.
	Holder *Holder `json:"holder,omitempty"`
	// Saved lets another run folder continue the load. It is empty if that is impossible or not needed.
	Saved string `json:"saved,omitempty"`
	// Notes repeat the plugins.Notebook of a load that is saved.
	Notes []string `json:"notes,omitempty"`

	// Counters are known from the commit on. Range describes the rows of an incremental load.
	Counters plugins.Counters `json:"counters,omitzero"`
	Range    string           `json:"range,omitempty"`
	// HasRows says that the target had rows of the load after its commit. postSql may move them elsewhere.
	HasRows bool `json:"has_rows,omitempty"`
	// BadFiles counts the new files that a committed load has left out. Its run has failed because of them.
	BadFiles int `json:"bad_files,omitempty"`
	// HasRunSucceeded is set in the first table of a run with many, after the last step of that run.
	HasRunSucceeded bool `json:"run_succeeded,omitempty"`
	// FirstTable names that table in each load of the run whose rows a new run would add again. --give-up removes it.
	FirstTable string `json:"first_table,omitempty"`
	// Selection describes the rows of a load with a FirstTable, so that a run with other settings can compare its own with them.
	Selection string `json:"selection,omitempty"`
}

// LocalSource tells two sources apart that have the same path or address on different machines.
type LocalSource struct {
	// Host is a digest of the machine's name. Sample is a digest of parts of the files, or of the identity of the server.
	Host   string `json:"host"`
	Sample string `json:"sample"`
}

func (f LocalSource) differFrom(other LocalSource) bool {
	return f.Host != "" && other.Host != "" && f.Host != other.Host && f.Sample != other.Sample
}

// IsUnfinished reports whether the load may still change its target.
func (l *Load) IsUnfinished() bool { return l.State == Open || l.State == Committing }

// IsHeldBy reports whether a master has stored the entry, and still has it. holder may be nil.
func (l *Load) IsHeldBy(holder *Holder) bool {
	return l.Holder != nil && holder != nil && l.Holder.Token == holder.Token
}

// AddsRows reports whether loading the same rows again would double them.
func (l *Load) AddsRows() bool { return l.Mode == Copy || l.Mode == Append }

// MustBeContinued reports whether a new plan could double or lose rows once some of this load are visible.
func (l *Load) MustBeContinued() bool {
	return l.AddsRows() || l.IsIncremental && l.State == Committing
}

// HasJobOf reports whether two loads have the same settings.
func (l *Load) HasJobOf(other *Load) bool { return l.Reads == other.Reads && l.Writes == other.Writes }

// hasSourceOf reports whether reading again would bring the rows of another load, or newer ones. That is not so for
// the task of an old day, which may have fetched the file of that day under the usual name.
func (l *Load) hasSourceOf(other *Load) bool {
	mayBeOtherFile := l.HasFiles && l.isOtherDayThan(other) || l.Local.differFrom(other.Local)
	return l.Reads == other.Reads && !mayBeOtherFile
}

func (l *Load) isOtherDayThan(other *Load) bool {
	return l.HasScheduleOf(other) && !l.LogicalDate.Equal(other.LogicalDate)
}

// isNewerThan reports whether the rows of this load are newer than those of another one.
func (l *Load) isNewerThan(other *Load) bool {
	if l.hasSourceOf(other) {
		return l.ReadAt.After(other.ReadAt)
	}
	if l.isOtherDayThan(other) {
		return l.LogicalDate.After(other.LogicalDate)
	}
	if other.IsManualLoadAfter(l) {
		return false
	}
	return l.IsManualLoadAfter(other) || l.FirstTry.After(other.FirstTry)
}

// IsManualLoadAfter reports whether this load has no logical date, and has read a later day of the source of a scheduled load.
// It must have begun after the scheduled time. Otherwise one file with a date in the future would stop the schedule.
func (l *Load) IsManualLoadAfter(scheduled *Load) bool {
	if !l.LogicalDate.IsZero() || scheduled.LogicalDate.IsZero() || !l.FirstTry.After(scheduled.LogicalDate) {
		return false
	}
	areComparable := l.Series == scheduled.Series && len(l.Dates) == len(scheduled.Dates)
	return areComparable && l.Dates > scheduled.Dates
}

// HasScheduleOf reports whether the logical dates of two loads can be compared.
func (l *Load) HasScheduleOf(other *Load) bool {
	haveDates := !l.LogicalDate.IsZero() && !other.LogicalDate.IsZero()
	return haveDates && (l.Job == other.Job || l.Series == other.Series)
}

func (l *Load) overwritesAny(scopes []string) bool {
	return slices.ContainsFunc(l.Overwrites, func(scope string) bool {
		_, isFound := slices.BinarySearch(scopes, scope)
		return isFound
	})
}

// Digest returns a short hash of some texts.
func Digest(texts ...string) string {
	return fmt.Sprintf("%.10x", sha256.Sum256(fmt.Appendf(nil, "%q", texts)))
}

// AllRowsOf returns the scope of a whole table, folder or partition. Two loads conflict if they share a scope.
func AllRowsOf(part string) string { return Digest("all", part) }

// SomeRowsOf returns the scope of the rows that one source or one job changes.
func SomeRowsOf(part, which string) string { return Digest("some", part, which) }

// emptiedKey finds the newest archived load that has found a part empty.
func emptiedKey(part string) string { return Digest("emptied", part) }
