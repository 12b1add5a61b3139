package plugins

import (
	"context"
	"errors"
	"time"
)

// SyncTarget is a writer that can keep its target equal to a source. It stores rows and one record. The engine owns the
// content of that record and all rules: who may change the target, how many rows may go, and where the next run begins.
//
// The writer also fills TargetInfo.Sync and TargetInfo.FindRows, and its settings are a syncconfig.Config.
type SyncTarget interface {
	Committer
	// UseSync is called before Prepare or Open, if the run is a sync.
	UseSync(SyncRun)
	// LoadRecord returns the record. It is zero if the target is missing. It is also called without a plan, and in a copy.
	LoadRecord(ctx context.Context) (SyncRecord, error)
	// SwapRecord stores a record. It returns ErrRecordChanged if it finds another one than the old one.
	SwapRecord(ctx context.Context, change RecordChange) error
}

// SyncRecord is what a target has stored about the runs into it.
type SyncRecord struct {
	// Text is the last RecordChange.New, which is one line of JSON. It is empty if there was none. A sync by log may store
	// tens of kilobytes, because its position has the columns of the table and the keys of dirty rows.
	Text string
	// IsCreated says that the target lists the table among those that weft has created. A copy then stores a record, too.
	IsCreated bool
	// IsEdited says that another writer has changed the rows since the record was stored. Most targets cannot tell.
	IsEdited bool
	// MarkColumns have marks of deleted rows, although Text may not say so. An SQL database may list them apart.
	MarkColumns []string
}

// RecordChange replaces the text of a SyncRecord.
type RecordChange struct {
	Old string `json:"old,omitempty"`
	New string `json:"new"`
}

// ErrRecordChanged says that another run has replaced the record.
var ErrRecordChanged error = &Error{Class: Fatal, Reason: ReasonChanged, Hint: "sync again",
	Err: errors.New("another run has changed the record of the target")}

// SyncMethod says how a sync makes a table equal to its source.
type SyncMethod string

// The methods. The empty one says that such a table is refused.
const (
	// SyncDifferences writes only the rows that differ.
	SyncDifferences SyncMethod = "differences"
	// SyncReplace writes all rows, and removes the old ones.
	SyncReplace SyncMethod = "replace"
)

// SyncAbilities say what a plugin's sync can do. They depend neither on the job nor on the server.
type SyncAbilities struct {
	// WithKey and WithoutKey are the methods for tables with and without a key.
	WithKey, WithoutKey SyncMethod
	// IsAtomic says that readers see all changes of a table at once. LinksTables says so of all tables that foreign keys link.
	IsAtomic, LinksTables bool
	// Renews says that the writer is a Renewer, so that it follows a log although it replaces all rows.
	Renews bool
	// AddsVersions says that a sync which reads only changes adds them to a table with a key, although any other replaces
	// all rows. Its commit gets the deleted keys from SyncRun.Deletions.
	AddsVersions bool
}

// ChangesRows reports whether each sync changes single rows. Only then can it mark or keep deleted rows.
func (a SyncAbilities) ChangesRows() bool { return a.WithKey == SyncDifferences }

// FollowsLog reports whether a sync can read the log of its source in place of the tables.
func (a SyncAbilities) FollowsLog() bool { return a.FollowsColumn() || a.Renews }

// FollowsColumn reports whether a sync can read only the recent rows of its source.
func (a SyncAbilities) FollowsColumn() bool { return a.ChangesRows() || a.AddsVersions }

// SyncInfo describes a SyncTarget, in each mode of its writer. All functions may be nil.
type SyncInfo struct {
	SyncAbilities
	// IsOn says that the job is a sync.
	IsOn bool
	// Name names the target in messages, as in "table orders".
	Name string
	// Table is what Map has found.
	Table SyncTable

	// CommitsRecord says that Apply stores Op.Record with the rows, or before them. The engine then leaves the record as
	// it is until the commit.
	CommitsRecord bool
	// PrunesColumns says that a writer which creates no table follows Migration.Prune.
	PrunesColumns bool
	// HidesSource says that strangers can read the record. It then names neither the source nor the run.
	HidesSource bool
	// FencesRuns says that Prepare stops all earlier runs into the target. That spares most writes of the record.
	FencesRuns bool
	// TakesStream says that a KeyDeleter can change an existing table without Prepare and Fence. A sync by log then keeps
	// one writer open for many units. At its end it calls Plan without units, and Apply.
	TakesStream bool

	// Identity returns a text that changes when the table is made again, if the record would outlast that.
	Identity func(context.Context) (string, error)
	// CountRows counts the rows that are not marked as deleted, and may stop at most. A KeyedTarget needs none.
	CountRows func(ctx context.Context, most int64) (int64, error)
	// ListFiles takes the place of CountRows for a target of files. It returns a text that changes when any of them does.
	ListFiles func(context.Context) (string, error)
	// HasMarks reports whether a row has a value in a column. Without it, any row is taken to have one.
	HasMarks func(ctx context.Context, column string) (bool, error)
	// CountStaged may spare CompareKeys the keys of the target. It counts the staged rows as Inserted or Updated, and all
	// other rows of the target as Unchanged. It returns nil if its server may take different keys for equal.
	CountStaged func(context.Context) (*Changes, error)
	// KeepIfEqual takes the place of all steps of a run, if the table has exactly the given rows and needs no other change.
	// It then returns the Output of a commit, and otherwise "". It changes no row, and leaves each batch as Write does.
	// The engine asks only for a small table, and only a target that FencesRuns can answer.
	KeepIfEqual func(ctx context.Context, rows RowBatches) (output string, _ error)
}

// RowBatches passes all rows of a source to visit. It may be called once.
type RowBatches func(ctx context.Context, visit func(rows *Batch) error) error

// SyncTable is the state of a table before a run.
type SyncTable struct {
	// HasKey says that the run finds rows by a key.
	HasKey bool `json:"has_key,omitempty"`
	// Key has the indexes of the columns that make it. It is nil if different values may make the same key.
	Key []int `json:"key,omitempty"`
	// IsNew says that the run creates the table, and IsAltered that it changes its columns.
	IsNew     bool `json:"new,omitempty"`
	IsAltered bool `json:"altered,omitempty"`
}

// SyncReads says which rows of its source a sync reads.
type SyncReads int

// The values of SyncReads.
const (
	// ReadsAllRows: each row that the run does not deliver is deleted.
	ReadsAllRows SyncReads = iota
	// ReadsRecentRows: a column selects the rows, and none is deleted.
	ReadsRecentRows
	// ReadsLoggedRows: the run delivers the rows that a log has changed. Its other keys are deleted.
	ReadsLoggedRows
)

// SyncRun is what the engine does for the writer of a sync.
type SyncRun struct {
	Reads SyncReads
	// Key is SyncTable.Key, and Target the result of Map.
	Key    []int
	Target []Column
	// FailsAtDirtyRow says that the error limit is 0. A writer may then leave a row to its commit, and fail there if the
	// target still refuses it. It is false in a stream.
	FailsAtDirtyRow bool

	// NoteRow must be called by Write of a KeyedTarget, once for each row that it does not refuse. It does not keep key.
	NoteRow func(key []byte, before RowState)
	// Confirm fails if a later run has taken the target. A writer whose rows are visible at once calls it before it sends any.
	Confirm func(context.Context) error

	// CompareKeys serves the commit of a KeyedTarget that is no KeyDeleter.
	CompareKeys func(ctx context.Context, units []Manifest) (KeyDifference, error)
	// Deletions serves the commit of a target that compares keys itself.
	Deletions func(ctx context.Context, units []Manifest) (Deletions, error)
}

// RowState says what the target has of a row of the source.
type RowState byte

// The states.
const (
	RowMissing RowState = iota
	RowDifferent
	RowEqual
	// RowPostponed is a missing row that a KeyDeleter writes only in its commit; see SyncRun.FailsAtDirtyRow.
	RowPostponed
)

// KeyBatches passes keys to visit, which may change them. A batch has the columns of SyncRun.Key, in the types of the source.
type KeyBatches func(ctx context.Context, visit func(keys *Batch) error) error

// KeyVisitor gets the key of a row as SyncRun.NoteRow would. stored is the spelling by which the row is deleted, which
// is mostly the same. It keeps neither.
type KeyVisitor func(key, stored []byte) error

// KeyedTarget is a SyncTarget that compares each batch with its rows. The engine finds the deleted rows from the keys.
type KeyedTarget interface {
	SyncTarget
	// EachKey visits the keys of the rows that are not marked as deleted. If only is not nil, it looks up just those.
	EachKey(ctx context.Context, only KeyBatches, visit KeyVisitor) error
}

// KeyDeleter is a KeyedTarget whose Write changes the rows at once. The engine begins its commit with the deletes.
type KeyDeleter interface {
	KeyedTarget
	// DeleteKeys deletes rows. Some may be gone already.
	DeleteKeys(ctx context.Context, keys []string) error
	// MarkKeys writes a time into the column that marks rows as deleted.
	MarkKeys(ctx context.Context, keys []string, at time.Time) error
}

// KeyDifference is what makes the keys of a target equal to those of a run.
type KeyDifference struct {
	// Changes counts all differing rows as inserted if the run ReadsRecentRows, because no key is looked up then.
	Changes Changes
	// Kept counts the rows that only the target has, and that stay.
	Kept int64
	// EachDeleted passes the stored keys of the deleted rows to visit, up to most at a time. It may be repeated.
	EachDeleted func(most int, visit func(keys []string) error) error
	// Close releases its temporary files. It may be repeated.
	Close func() error
}

// Deletions says which rows leave a target with a key, of those that the run has not delivered.
type Deletions struct {
	// IsOff says that all stay.
	IsOff bool
	// Only, if not nil, has the keys that may be deleted. Except, if not nil, has keys that must stay.
	Only, Except KeyBatches
}

// UnknownRows stands in Changes.Deleted if a sync replaces files. The engine knows their rows from the record.
const UnknownRows = -1

// RecordLister is a SyncTarget that keeps the records of many tables in one list, so that one statement can change them.
type RecordLister interface {
	// RecordPlace names the list, and the entry of this table. It does no I/O.
	RecordPlace() (list, entry string)
	// ReplaceInRecords replaces a text in some entries, or in all if entries is nil.
	ReplaceInRecords(ctx context.Context, entries []string, from, to string) error
}
