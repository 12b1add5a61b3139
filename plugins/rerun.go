package plugins

import "context"

// IrreversibleWriter is a Committer that cannot remove sealed rows, such as rows committed to a table.
type IrreversibleWriter interface {
	// Keeps describes the rows that stay after Abort and that a restart would duplicate; "" if there
	// are none. It does no I/O.
	Keeps() string
}

// RerunChecker is a Committer that knows what happens if a run that has succeeded is run
// again under its id and reads the same rows.
type RerunChecker interface {
	// Doubled describes the rows in the target that another run would duplicate; "" if there are none.
	// ops is the commit plan of the successful run. It changes nothing.
	Doubled(ctx context.Context, ops []Op) (string, error)
}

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

// RowFinder is a writer that can tell whether its target has rows, for jobs with requireEmptyTarget.
type RowFinder interface {
	// FindRows names the target if it has rows or files, as in "table orders". It returns "" if the target is empty or
	// missing. It is called before Prepare and changes nothing. Its time must not depend on the number of rows.
	FindRows(ctx context.Context) (string, error)
}

// Remover is a writer whose settings may remove rows that are in its target. An incremental job
// must read such rows again, and a run without rows warns of the removal.
type Remover interface {
	// Removes returns the zero Removal if the run only adds or changes rows. It does no I/O.
	Removes() Removal
	// CountRemoved returns how many rows or files the run would remove now. It may stop counting at
	// most. It returns -1 if it cannot tell, and changes nothing.
	CountRemoved(ctx context.Context, most int64) (int64, error)
}

// Removal says which existing rows a run removes.
type Removal struct {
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
func RemovalOf(w Writer) Removal {
	if r, ok := As[Remover](w); ok {
		return r.Removes()
	}
	return Removal{}
}
