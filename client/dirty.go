package client

import (
	"context"

	"github.com/weft-hadoop/weft/client/internal/dirtyrows"
	"github.com/weft-hadoop/weft/internal/run/dirty"
)

type (
	// DirtyOptions select dirty rows by their Code and Column. Limit is the largest number of rows; 0 for all.
	DirtyOptions = dirtyrows.Options
	// DirtyRows has the selected dirty Rows of a run. Dirty counts all of them.
	DirtyRows = dirtyrows.Rows
	// DirtyRow is a row that a run refused: where it was read, the Column, Code and Cause, and the row as Value or Raw.
	DirtyRow = dirty.Row
	// DirtyTable counts the dirty rows of one table.
	DirtyTable = dirtyrows.Table
	// DirtyExport names the File of an export, and counts its Rows. Its method Missing counts the dirty rows that the file lacks.
	DirtyExport = dirtyrows.Exported
	// DirtyReplay is an export with the Job that loads it, and the Command that runs this job.
	DirtyReplay = dirtyrows.Replayed
)

// Dirty returns the rows that the run refused, each of them once, however often the run was resumed.
func (r *Run) Dirty(ctx context.Context, o DirtyOptions) (*DirtyRows, error) {
	return withError(dirtyrows.List(ctx, r.handle, o))
}

// ExportDirty writes dirty rows to a new file that only its owner can read. If its name ends in .csv, it has the
// columns of the row, then the reason. Otherwise it has JSON lines. A .csv file takes the rows of one table.
func (r *Run) ExportDirty(ctx context.Context, file string, o DirtyOptions) (*DirtyExport, error) {
	return withError(dirtyrows.Export(ctx, r.handle, file, o))
}

// ReplayDirty exports dirty rows to a .csv file, unless that exists, and writes a job beside it that loads it into the
// same target. The default of file is RUN-dirty.csv, or RUN-TABLE-dirty.csv. If an existing file lacks dirty rows, they
// get a further file and job, and the error names both.
func (r *Run) ReplayDirty(ctx context.Context, file string, o DirtyOptions) (*DirtyReplay, error) {
	return withError(dirtyrows.Replay(ctx, r.handle, file, o))
}
