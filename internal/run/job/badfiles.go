package job

import (
	"maps"
	"slices"

	"github.com/weft-hadoop/weft/plugins"
)

// FileStaging says how the rows of files wait for the commit to a table. It is empty if they do not wait.
type FileStaging string

// The ways to stage files.
const (
	// StageRows writes the rows to a staging table.
	StageRows FileStaging = "rows"
	// StageTriedRows first tries each row in the target, so that a row which only the target refuses is dirty.
	StageTriedRows FileStaging = "tried_rows"
)

// FileStagingWriter is a writer that can obey Plan.FileStaging.
type FileStagingWriter interface {
	StageFiles(triesRows bool)
	// ReplaceFileRows lets the commit delete the rows that have a path in a column, together with adding the staged ones.
	ReplaceFileRows(column, path string)
}

// applyFileStaging is for a plan with FileStaging.
func (p *Plan) applyFileStaging(writer FileStagingWriter) {
	writer.StageFiles(p.FileStaging == StageTriedRows)
	if p.NewFiles == nil {
		return
	}
	for _, path := range slices.Sorted(maps.Keys(p.NewFiles.Replaced)) {
		old := p.NewFiles.Replaced[path]
		writer.ReplaceFileRows(old.Column, old.Path)
	}
}

// BadFile is a new file that a run leaves out, so that the others can arrive.
type BadFile struct {
	Path string `json:"path"`
	// Cause names the file, and its line if a row is to blame.
	Cause  string         `json:"cause"`
	Reason plugins.Reason `json:"reason,omitempty"`
	Hint   plugins.Advice `json:"hint,omitzero"`
}

// MayLeaveOut reports whether a later run would load a file that this one leaves out.
func (n *NewFiles) MayLeaveOut() bool { return !n.ReplacesPart && !n.ReadsAgain }

// HasLeftOutFiles reports whether the run has failed because of bad files that its plan lacks. Only a new run can load them.
func (r *Result) HasLeftOutFiles() bool {
	return r.State == StateFailed && r.Facts.BadFile != "" && r.Files != nil && r.Files.Bad > 0
}
