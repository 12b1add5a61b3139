package plugins

import "context"

// ComparableWriter is a writer whose whole target can be compared with the source of its job, whoever has written the
// rows. `weft diff JOB` does that, and so does `weft verify` for a sync. The writer is neither mapped nor opened.
type ComparableWriter interface {
	// Contents says where the target has the values of Setup.Columns. It changes nothing, and needs only the right
	// to read. An error that wraps ErrNotReadable names the setting that prevents a comparison.
	Contents(ctx context.Context) (Contents, error)
}

// Contents describes the rows that a target has now. It stays valid after its writer is closed.
type Contents struct {
	// NewReader makes a reader of all rows, which is a Describer. If the target is missing, either
	// ComparableWriter.Contents or Describe fails with ReasonNotFound.
	NewReader func(Setup) (Reader, error)
	// NewWholeReader is like NewReader, but also reads the partitions that the job does not name. It may be nil.
	NewWholeReader func(Setup) (Reader, error)
	// Names has that reader's name for each column of the source, or "" if the job does not store the column.
	// It is empty if the names are those of the source.
	Names []string
	// Key has that reader's names of the columns by which the job identifies a row. It may be empty.
	Key []string
}
