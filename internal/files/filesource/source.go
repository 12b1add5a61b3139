package filesource

import (
	"context"
	"fmt"
	"log/slog"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/plugins"
)

// Source gives access to the files of a job.
type Source struct {
	Find     fsys.Find
	Settings fsys.Settings
	// Run is the run's id, for messages.
	Run string
	// Markers, if set, must be there for a file to be read.
	Markers Markers

	opener *fsys.Opener
	// isChosen is nil if a search keeps all files that it finds.
	isChosen func(path string) bool
	// unmarked, uploads, work and hidden are the names that the last search has left out.
	unmarked, uploads, work, hidden []string
	// folderKeys are the names of the partition folders that it has passed, and lastFolder is the last that it has looked at.
	folderKeys []string
	lastFolder string
	// folders are those in which it has found files. rejected is a file that Search.Accept has left out.
	folders  []string
	rejected string
	// awaited are the unfinished uploads of files that it would select, and that have no earlier version in their place.
	awaited []string
	// watchesFolders lets a search also await the uploads beside the files that the job names.
	watchesFolders bool

	// evidence is what the reader has reported. answerTo is nil outside of a plan.
	evidence []Evidence
	answerTo func(question.Kind) string
}

// LeftOut warns of the files that the last search has left out.
func (s *Source) LeftOut() (found []plugins.Finding) {
	if len(s.unmarked) > 0 {
		found = append(found, plugins.Finding{Severity: plugins.Warn, Key: "markerSuffix",
			Text: fmt.Sprintf("%d files have no marker and are not read, such as %s", len(s.unmarked), s.unmarked[0])})
	}
	if len(s.uploads) > 0 {
		found = append(found, plugins.Finding{Severity: plugins.Warn, Key: "path", Hint: uploadHint,
			Text: fmt.Sprintf("%d files have the names of unfinished uploads and are not read, such as %s", len(s.uploads), s.uploads[0])})
	}
	if len(s.work) > 0 {
		found = append(found, plugins.Finding{Severity: plugins.Warn, Key: "path", Hint: "to read such a file or folder, add it to path",
			Text: fmt.Sprintf("%d files or folders hold uncommitted output or metadata and are not read, such as %s; DataX would read them", len(s.work), s.work[0])})
	}
	if len(s.hidden) > 0 {
		found = append(found, plugins.Finding{Severity: plugins.Warn, Key: "path", Hint: "rename them, or add them to path",
			Text: fmt.Sprintf("names that begin with _ are hidden, so %s is not read", s.hidden[0])})
	}
	return found
}

const uploadHint = `start the job when the sender has finished; "allFiles": true reads such files too`

// LogLeftOut logs the warnings of LeftOut.
func (s *Source) LogLeftOut(log *slog.Logger) {
	for _, f := range s.LeftOut() {
		log.Warn(f.Text)
	}
}

// Opener returns the opener of the job's file systems. It does no I/O.
func (s *Source) Opener() (*fsys.Opener, error) {
	if s.opener != nil {
		return s.opener, nil
	}
	opener, err := s.Find(s.Settings)
	if err != nil {
		return nil, Fatal(plugins.ReasonConfig, "open source", "", err)
	}
	s.opener = opener
	return opener, nil
}

// find returns the file system of a file and the file's name there.
func (s *Source) find(ctx context.Context, f File) (fsys.FS, string, error) {
	opener, err := s.Opener()
	if err != nil {
		return nil, "", err
	}
	return opener.Open(ctx, f.Path())
}

// OpenFile opens a file from its start.
func (s *Source) OpenFile(ctx context.Context, f File) (fsys.File, error) {
	store, name, err := s.find(ctx, f)
	if err != nil {
		return nil, Classed("read "+f.Path(), err)
	}
	file, err := store.Open(ctx, name)
	return file, Classed("read "+f.Path(), err)
}

// Unchanged returns an error unless a file is still the one that was planned.
func (s *Source) Unchanged(ctx context.Context, f File) error {
	op := "read " + f.Path()
	store, name, err := s.find(ctx, f)
	if err != nil {
		return Classed(op, err)
	}
	info, err := store.Stat(ctx, name)
	if err != nil {
		return ClassedSource(op, err)
	}
	return f.FileVersion().Unchanged(FileVersion{Bytes: info.Size, ModTime: info.ModTime.UnixMilli()}, op, s.Run)
}
