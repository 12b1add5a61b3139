package job

import "encoding/json"

// The values of Setting.LoadedFiles.
const (
	RefuseLoadedFiles = "refuse"
	SkipLoadedFiles   = "skip"
	ReloadLoadedFiles = "reload"
)

// FileCounts says how many files a job with Setting.NewFiles has found.
type FileCounts struct {
	// New files are read by this run. Loaded files were read by earlier ones.
	New    int `json:"new"`
	Loaded int `json:"loaded_before"`
	// Bad files are left out. In an upsert, so are the files Behind the first of them.
	Bad    int `json:"bad,omitempty"`
	Behind int `json:"behind_bad,omitempty"`
}

// NewFiles is the part of a plan that Setting.NewFiles adds.
type NewFiles struct {
	FileCounts
	// IsFirst says that the target has never got new files.
	IsFirst bool `json:"first,omitempty"`
	// IsOldDay says that the run leaves the new files to a later day.
	IsOldDay bool `json:"old_day,omitempty"`
	// ReplacesPart says that the run reads all files of its part, also the loaded ones. Seen is then the number of the last
	// load that the plan knows.
	ReplacesPart bool  `json:"replaces_part,omitempty"`
	Seen         int64 `json:"seen,omitempty"`
	// ReadsAgain says that some of the files count as loaded, although the target has lost their rows.
	ReadsAgain bool `json:"reads_again,omitempty"`
	// BadFiles are new, but the plan lacks them.
	BadFiles []BadFile `json:"bad_files,omitempty"`
	// IsNew takes the path of a file. It is nil in a stored plan, whose splits have the files.
	IsNew func(path string) bool `json:"-"`
}

// FileChooser is the part of filesource.Chooser that a planned reader needs.
type FileChooser interface {
	ReadOnly(isChosen func(path string) bool)
}

// FileMemory is a filesource.Memory in a plan.
type FileMemory struct {
	Data     json.RawMessage `json:"data"`
	IsNeeded bool            `json:"needed,omitempty"`
}

// HasNoNewFiles reports whether the run has nothing to read. Such a plan has neither columns nor splits.
func (p *Plan) HasNoNewFiles() bool { return p.NewFiles != nil && p.NewFiles.New == 0 }

// LeavesTarget reports whether the run neither reads a split nor changes its target.
func (p *Plan) LeavesTarget() bool { return p.IsOldDay || p.HasNoNewFiles() }
