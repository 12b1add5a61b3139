package ledger

import "context"

// RowRemover is a writer that can remove the visible rows of its own unfinished run. It needs the plan of that run for
// this. It can also remove the rows of files. All methods fail with a NoProof unless the writer can prove which rows those are.
type RowRemover interface {
	// FindOwnRows returns the number of those rows. It changes nothing.
	FindOwnRows(context.Context, RowSearch) (int64, error)
	// RemoveOwnRows proves them again, and fails unless they have this number. It removes all of them and the checkpoints of
	// the run, or nothing.
	RemoveOwnRows(ctx context.Context, search RowSearch, rows int64) error
	// FindFileRows returns the number of rows of a file. It changes nothing.
	FindFileRows(context.Context, FileRows) (int64, error)
	// RemoveFileRows removes the rows of all these files, or nothing. It returns their number.
	RemoveFileRows(context.Context, []FileRows) (int64, error)
}

// FileRows are the rows that have the path of a file in a column.
type FileRows struct{ Column, Path string }

// RowSearch tells a RowRemover where to look. It is no proof.
type RowSearch struct {
	// GrowingColumn, if not empty, has higher values in the rows of the run than in those of earlier loads.
	GrowingColumn string
}

// NoProof says why weft cannot tell the rows of a run from all others. Its text can follow "because".
type NoProof string

func (why NoProof) Error() string { return string(why) }
