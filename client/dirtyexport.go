package client

import (
	"context"
	"io"

	"github.com/weft-hadoop/weft/client/internal/dirtyrows"
)

// DirtyExport says what an export wrote.
type DirtyExport struct {
	// RunID names the run.
	RunID string `json:"run_id"`
	// File is the file with the rows.
	File string `json:"file"`
	// Rows counts the rows in it.
	Rows int64 `json:"rows"`
	// Without and Cut count the rows omitted from a .csv file: those without columns, and those with a
	// truncated value.
	Without int64 `json:"rows_without_columns"`
	// Hidden and Untransformed count lines of files, and are among Without. Hidden lines were not kept, because they may have
	// the clear value of a masked or dropped column. Untransformed lines need a transform that a replay cannot repeat.
	Hidden        int64 `json:"rows_hidden,omitempty"`
	Untransformed int64 `json:"rows_untransformed,omitempty"`
	// Cut counts the rows that a .csv file omits because a value was shortened.
	Cut int64 `json:"rows_cut"`
	// Formulas counts values of a .csv that a spreadsheet would execute.
	Formulas int64 `json:"formulas"`
}

// Missing counts the dirty rows that the file lacks.
func (w *DirtyExport) Missing() int64 { return w.Without + w.Cut }

// Unreadable counts the rows of Without that are neither Hidden nor Untransformed.
func (w *DirtyExport) Unreadable() int64 { return w.Without - w.Hidden - w.Untransformed }

// WhyMissing has a clause with a count for each reason for which the file lacks rows.
func (w *DirtyExport) WhyMissing() []string { return (*dirtyrows.Exported)(w).Gaps() }

// ExportDirty writes dirty rows to a new file that only its owner can read. If its name ends in .csv, it has the
// columns of the row, then the reason. Otherwise it has JSON lines. A .csv file takes the rows of one table.
func (r *Run) ExportDirty(ctx context.Context, file string, o DirtyOptions) (*DirtyExport, error) {
	wrote, err := dirtyrows.Export(ctx, r.handle, file, dirtyrows.Options(o))
	return (*DirtyExport)(wrote), exported(err)
}

// DirtyFormat is a format of [Run.WriteDirty].
type DirtyFormat string

const (
	// DirtyJSONLines has the rows of all tables, exactly as they are stored.
	DirtyJSONLines DirtyFormat = "jsonl"
	// DirtySpreadsheet is CSV for people, with the rows of one table. An apostrophe precedes each value that a
	// spreadsheet would execute, so the file is not for a replay. Unreadable rows have their text in weft_raw.
	DirtySpreadsheet DirtyFormat = "csv"
)

// WriteDirty writes dirty rows to w.
func (r *Run) WriteDirty(ctx context.Context, w io.Writer, format DirtyFormat, o DirtyOptions) error {
	return exported(dirtyrows.Write(ctx, r.handle, w, dirtyrows.Format(format), dirtyrows.Options(o)))
}

// DirtyReplay says what ReplayDirty wrote.
type DirtyReplay struct {
	*DirtyExport
	// Job is the job file. Variables are the environment variables that it needs.
	Job       string   `json:"job"`
	Variables []string `json:"variables"`
	// Changed lists how the writer's settings differ from the original.
	Changed []string `json:"changed"`
	// Command loads the corrected rows.
	Command string `json:"command"`
	// IsKept says that the .csv file existed, and was not changed.
	IsKept bool `json:"kept,omitempty"`
	// IsUnfinished says that the run has not succeeded, so it may refuse more rows.
	IsUnfinished bool `json:"unfinished,omitempty"`
}

// ReplayDirty exports dirty rows to a .csv file, unless that exists, and writes a job beside it that loads it into the
// same target. The default of file is RUN-dirty.csv, or RUN-TABLE-dirty.csv. If an existing file lacks dirty rows, they
// get a further file and job, and the error names both.
func (r *Run) ReplayDirty(ctx context.Context, file string, o DirtyOptions) (*DirtyReplay, error) {
	out, err := dirtyrows.Replay(ctx, r.handle, file, dirtyrows.Options(o))
	return convertPointer(out, publicDirtyReplay), exported(err)
}

// CanReplayDirty reports whether ReplayDirty takes the dirty rows of the selected table. It does not take those of a sync,
// because the next sync would undo the replay.
func (r *Run) CanReplayDirty(ctx context.Context) (can bool, err error) {
	can, err = dirtyrows.CanReplay(ctx, r.handle)
	return can, exported(err)
}

func publicDirtyReplay(v dirtyrows.Replayed) DirtyReplay {
	return DirtyReplay{DirtyExport: (*DirtyExport)(v.Exported), Job: v.Job, Variables: v.Variables, Changed: v.Changed,
		Command: v.Command, IsKept: v.IsKept, IsUnfinished: v.IsUnfinished}
}
