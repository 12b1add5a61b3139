package job

import (
	"encoding/json"
	"fmt"

	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
	"github.com/weft-hadoop/weft/internal/support/checksum"
)

// The values of Setting.LoadedFiles.
const (
	RefuseLoadedFiles  = "refuse"
	SkipLoadedFiles    = "skip"
	ReloadLoadedFiles  = "reload"
	ReplaceLoadedFiles = "replace"
)

// FileCounts says how many files a job with Setting.NewFiles has found.
type FileCounts struct {
	// New counts the files that this run reads, and Loaded those that earlier runs have read.
	New    int `json:"new"`
	Loaded int `json:"loaded_before"`
	// Bad counts the files that the run has left out because of an error. Behind counts those that wait for them in an upsert.
	Bad    int `json:"bad,omitempty"`
	Behind int `json:"behind_bad,omitempty"`
	// Skipped has the files that have turned out in this run to be loaded ones. Twins has the new files that have the content of
	// another one.
	Skipped NamedFiles `json:"skipped,omitzero"`
	Twins   NamedFiles `json:"twins,omitzero"`
	// Waiting has the files that are left to a later run.
	Waiting NamedFiles `json:"waiting,omitzero"`
}

// maxNamedFiles limits the files that a result names for one reason.
const maxNamedFiles = 100

// NamedFiles counts some files, and names the first ones.
type NamedFiles struct {
	// Count counts the files.
	Count int `json:"count"`
	// Files has the first 100 of them.
	Files []NamedFile `json:"files"`
}

// Add adds a file.
func (n *NamedFiles) Add(f NamedFile) {
	if n.Count++; n.Count <= maxNamedFiles {
		n.Files = append(n.Files, f)
	}
}

// NamedFile has either a Twin or a Reason.
type NamedFile struct {
	// Path is the path of the file.
	Path string `json:"path"`
	// Twin is the path of the file with the same content. It is Path for a file that was only touched.
	Twin string `json:"twin,omitempty"`
	// Reason says why the file waits: growing, young (for minFileAge), or order (behind a waiting file of an upsert).
	Reason string `json:"reason,omitempty"`
}

// The values of NamedFile.Reason.
const (
	FileGrows   = "growing"
	FileIsYoung = "young"
	FileFollows = "order"
)

// String describes the file in a sentence.
func (f NamedFile) String() string {
	switch {
	case f.Reason == FileGrows:
		return f.Path + " is still being written"
	case f.Reason == FileIsYoung:
		return f.Path + " is younger than minFileAge"
	case f.Reason == FileFollows:
		return f.Path + " must be upserted after a file that waits"
	case f.Twin == f.Path:
		return f.Path + " has the same content as when it was loaded"
	}
	return f.Path + " has the same content as " + f.Twin
}

// Notes returns a label and a sentence for the first files that are skipped, have a twin, or wait.
func (c FileCounts) Notes() (notes [][2]string) {
	const shown = 5
	add := func(label string, n NamedFiles) {
		for _, f := range n.Files[:min(len(n.Files), shown)] {
			notes = append(notes, [2]string{label, f.String()})
		}
		if n.Count > shown {
			notes = append(notes, [2]string{label, fmt.Sprintf("and %d more", n.Count-shown)})
		}
	}
	add("skipped", c.Skipped)
	add("twin", c.Twins)
	add("waiting", c.Waiting)
	return notes
}

// FileRows are the rows that have the path of a file in a column.
type FileRows struct {
	Column string `json:"column"`
	Path   string `json:"path"`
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
	// JoinsByName gives the reader the setting missingColumns, because the files differ in their columns.
	JoinsByName bool `json:"joins_by_name,omitempty"`
	// Contents has the content of each new file, by a digest of its path, size and time.
	Contents map[string]checksum.Content `json:"contents,omitempty"`
	// Replaced has the rows that the run removes, by the path of their changed file. Seen counts here too.
	Replaced map[string]FileRows `json:"replaced,omitempty"`
	// SecondCopies are the new files of an append that have the content and the dates of another one. A stored plan lacks them.
	SecondCopies []NamedFile `json:"-"`
	// IsNew takes the path of a file. It is nil in a stored plan, whose splits have the files.
	IsNew func(path string) bool `json:"-"`
}

// editedReader applies NewFiles.JoinsByName. p may be nil.
func (p *Plan) editedReader(reader Side) Side {
	if p == nil || p.NewFiles == nil || !p.NewFiles.JoinsByName {
		return reader
	}
	return reader.editedIf(func(*jsontree.Node) bool { return true }, Edits{"/missingColumns": json.RawMessage(`"null"`)})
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
