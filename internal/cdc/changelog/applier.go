package changelog

import (
	"context"

	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// Target is the writer of a sync that can take the batches of a stream.
type Target interface {
	// StreamDatabase is equal for the writers that one Applier serves. It is "" if this one takes no stream. It does no I/O.
	StreamDatabase() string
	// OpenApplier connects. The Applier is closed before the writer.
	OpenApplier(ctx context.Context) (Applier, error)
	// OpenAudit connects a writer with a plan, which serves nothing else. The audit ignores the columns with some indexes.
	// The error may say why the table cannot be read in ranges.
	OpenAudit(ctx context.Context, w plugins.Writer, skipped []int) (AuditedTable, error)
}

// Applier changes many tables and their records, in one transaction at a time. Its methods take writers with the same
// StreamDatabase. After an error only Finish and Close may be called. A target without transactions shows its rows
// before the commit.
type Applier interface {
	// ForeignKeyIDs returns names that a table shares with those to which a foreign key links it. The writer needs no plan.
	ForeignKeyIDs(ctx context.Context, w plugins.Writer) ([]string, error)
	// Own marks the session, so that Evict with the same token can end it.
	Own(ctx context.Context, token string)
	Evict(ctx context.Context, token string)
	// Open prepares the changes of a table. The writer has a plan. The error may say why the table takes no stream.
	Open(ctx context.Context, w plugins.Writer) (AppliedTable, error)

	// LocksDatabase reports whether an open transaction may keep other sessions from reading.
	LocksDatabase() bool
	Begin(ctx context.Context) error
	// Apply changes tables in an order that their foreign keys allow, and sets each Changes. It changes no other row.
	Apply(ctx context.Context, tables []*TableChanges) error
	// Commit reports whether the target now has the position for all tables, so that the source may free its log.
	Commit(ctx context.Context) (hasStoredAll bool, _ error)
	// Finish ends a stream, also after an error.
	Finish(ctx context.Context) error
	// Close discards an open transaction.
	Close()
}

// AlterationFinder is an Applier that has read the definitions of its tables at Open.
type AlterationFinder interface {
	// IsAltered reports whether a table now has other columns, keys, triggers or foreign keys. It is called between
	// transactions.
	IsAltered(ctx context.Context, t AppliedTable) (bool, error)
}

// RecordKeeper is an Applier whose target has the records of many tables in one list.
type RecordKeeper interface {
	// Records returns the list that has the record of a table. It outlasts the writer.
	Records(w plugins.Writer) Records
}

// Records is a list of named texts. Its methods work in the open transaction of an Applier, and lock what they read.
type Records interface {
	// Get returns "" for a missing entry.
	Get(ctx context.Context, entry string) (string, error)
	Insert(ctx context.Context, entry, text string) error
	// Update returns false for a missing entry. The text must be a new one.
	Update(ctx context.Context, entry, text string) (found bool, _ error)
	Delete(ctx context.Context, entry string) error
	// CountWith counts those of the entries that contain a text. That has no wildcard of LIKE.
	CountWith(ctx context.Context, entries []string, part string) (int, error)
	// Change loads some entries, and stores the texts that the edit has changed. It needs few statements for many entries.
	Change(ctx context.Context, edit RecordEdit) error
}

// RecordEdit changes some entries of a list of records.
type RecordEdit struct {
	// Entries is nil for all. If Part is not empty, only those count that contain this text. It has no wildcard of LIKE.
	Entries []string
	Part    string
	// Change returns the new text of an entry, or the old one.
	Change func(text string) string
}

// RecordChanger is a writer that can change the list with its record outside of a stream.
type RecordChanger interface {
	// ChangeRecords is Records.Change in a transaction of its own. It repeats the edit after a conflict.
	ChangeRecords(ctx context.Context, edit RecordEdit) error
}

// AppliedTable is a table of an Applier. Columns are named by their indexes in the writer's batches.
type AppliedTable interface {
	KeyConverter
	// CountRows counts the rows that are not marked as deleted. It may stop at most.
	CountRows(ctx context.Context, most int64) (int64, error)
	// KeysOfChildren returns the keys of up to most rows that have one of the values in some columns.
	KeysOfChildren(ctx context.Context, columns []int, values Values, most int) (*plugins.Batch, error)
	// ClearChildren sets these columns to NULL in such rows, and counts them.
	ClearChildren(ctx context.Context, columns []int, values Values) (int64, error)
	// DeleteRange deletes the rows of a partition, as the job deletes any row, and counts them.
	DeleteRange(ctx context.Context, column int, r cdc.Range) (int64, error)
	// MoveSequences lets sequences follow the rows. It is called between transactions.
	MoveSequences(ctx context.Context) error
}

// TableChanges is what some transactions have done to one table. An Applier may change the batches.
type TableChanges struct {
	Table AppliedTable
	// Rows has the last state of each changed row that exists.
	Rows []*plugins.Batch
	// Keys has the keys of all changed rows, in the types of the source. A key without a row is deleted.
	Keys []*plugins.Batch
	// NewKeys are some of these that the target must lack, because another shard would have them.
	NewKeys []*plugins.Batch
	// Existed says for each row of Keys whether the source had that key before the changes. It is nil if the target
	// probably differs from the source in that. An Applier must check what it takes from it.
	Existed []bool
	// Gone takes the place of Keys in a table without a key. Each of its rows deletes one equal row.
	Gone []*plugins.Batch

	Changes plugins.Changes
	// BytesWritten counts what was sent.
	BytesWritten int64
	// Hash is the sum of plugins.HashRows over Rows, as they were written.
	Hash uint64
}

// TableError is the failure of one table of an Applier.
type TableError struct {
	Table AppliedTable
	Err   error
}

// Error implements error.
func (e *TableError) Error() string { return e.Err.Error() }

// Unwrap returns the cause.
func (e *TableError) Unwrap() error { return e.Err }
