package plugins

import "context"

// Renewer is a SyncTarget with SyncAbilities.Renews. It cannot change single rows, but it can read back what a sync has
// written. A sync by log then writes the changed rows and the others of an earlier version, and reads no table of the source.
//
// Attempt.Columns are the result of Map for the rows of that version. The operation with Op.Changes has Op.Identity.
type Renewer interface {
	SyncTarget
	// Versions returns the parts of the target that the last few syncs of the job have written, the newest first. It is
	// also called without a plan.
	Versions(ctx context.Context) ([]Version, error)
	// RefuseRenewal follows Map. It says why the rows or a key of them cannot be read back as they were written; "" if they can.
	RefuseRenewal(key []int) string
	// ReadVersion returns a reader of all rows of a version, in the columns that Map has returned. It is a Splitter, and
	// outlasts the writer.
	ReadVersion(ctx context.Context, name string, columns []Column) (Reader, error)
}

// Version is what one sync writes, such as the partition of a day. Its functions work while the writer is open.
type Version struct {
	// Name is that of the partition; "" for a whole table.
	Name string
	// IsOwn says that the writer replaces this version.
	IsOwn bool
	// Load returns its record, and a text that is the Op.Identity of its commit as long as all its files are unchanged.
	Load func(context.Context) (_ SyncRecord, identity string, _ error)
	// IsWidened may be nil. It reports whether the table has only got further columns or wider types since a commit with this
	// identity. ReadVersion gives the new columns NULL.
	IsWidened func(ctx context.Context, identity string) (bool, error)
	// Swap is SyncTarget.SwapRecord for its record.
	Swap func(context.Context, RecordChange) error
}
