package plugins

import "context"

// RunTracker is a Committer whose target records unfinished runs (a database's checkpoint table).
// An operator can manage such a run even without its run folder.
type RunTracker interface {
	// Remains describes the run's committed rows that are still in the target; "" if there are none.
	Remains(ctx context.Context) (string, error)
	// AcceptDeleted notes that rows of the run which are missing were deleted on purpose:
	// from then on Audit and Plan do not look for them.
	AcceptDeleted(ctx context.Context) error
	// GiveUp forgets another run that has not ended. Its rows stay in the target, its
	// attempts can write nothing more, and it cannot be resumed.
	GiveUp(ctx context.Context, run string) error
}

// SelectionComparer is a reader that can compare its rows with those of another run of its job, whose
// settings may differ. A target then refuses the run if an unfinished one has written some of its
// rows. The methods are called before Open, on a separate value.
type SelectionComparer interface {
	// SelectedRows describes which rows of which source are read. It is stored in the target, so it must
	// have no secret, and later versions must understand it. It is empty if the rows are unknown.
	SelectedRows() string
	// Overlap compares the rows with the SelectedRows of another reader of the same plugin. It does
	// not connect to the source.
	Overlap(ctx context.Context, selection string) Overlap
}

// Overlap says whether two runs read some of the same rows.
type Overlap int

// The overlaps, from the weakest to the strongest.
const (
	// NoOverlap: they read other rows.
	NoOverlap Overlap = iota
	// PossibleOverlap: it is not known. The user gets a warning.
	PossibleOverlap
	// LikelyOverlap: the runs must be treated as if they read the same rows.
	LikelyOverlap
)

// Removal says which existing rows a run removes.
type Removal struct {
	// Extent says how much of the target is removed.
	Extent Extent `json:"extent,omitempty"`
	// Key is the setting that causes it, such as "writeMode".
	Key string `json:"key,omitempty"`
	// Statements are the SQL statements that remove the rows, if there are any.
	Statements string `json:"statements,omitempty"`
	// Condition selects the rows of RemovesSome in the target, in SQL. It is empty if it is unknown.
	Condition string `json:"condition,omitempty"`
	// OnlyOld says that Condition has only upper bounds, such as day < '2026-01-01'.
	OnlyOld bool `json:"only_old,omitempty"`
}

// Extent says how much of its target a run removes. It is empty if the run removes nothing.
type Extent string

// The extents.
const (
	// RemovesAll: all rows of the table, index, folder or static partition.
	RemovesAll Extent = "all"
	// RemovesSome: the rows that statements select.
	RemovesSome Extent = "some"
	// RemovesPartitions: the partitions that get rows, which File.Partition names.
	RemovesPartitions Extent = "partitions"
	// RemovesOthers: the target keeps its rows, but takes the place of other targets behind an alias.
	RemovesOthers Extent = "others"
	// MayRemove: the job calls a procedure, whose effect is unknown.
	MayRemove Extent = "unknown"
)

// RemovalOf returns the Removal of any writer.
func RemovalOf(w Writer) Removal { return TargetInfoOf(w).Removal }

// MissingFinder is a writer that creates a missing table.
type MissingFinder interface {
	// FindMissing names the table if the run would create it; otherwise it returns "". It changes nothing.
	FindMissing(ctx context.Context) (string, error)
}

// UnfinishedFinder is a writer whose target may have a part of the rows of a run.
type UnfinishedFinder interface {
	// FindUnfinished returns the id of another run that has written rows to the target and has not ended; "" if there is
	// none. It changes nothing.
	FindUnfinished(ctx context.Context) (string, error)
}
