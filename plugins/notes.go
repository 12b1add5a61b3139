package plugins

import "context"

// NotebookUser is a Committer whose target cannot always tell which steps are done, such as a statement that
// commits by itself. The ApplicationMaster calls UseNotebook before any method of Committer.
type NotebookUser interface {
	UseNotebook(Notebook)
}

// Notebook holds notes: names that last as long as the run folder. All generations of a run share them, and a
// run that starts again has none. A name has only letters, digits, - and dots.
type Notebook interface {
	// Add stores a note durably. The error is fs.ErrExist if the note is there already.
	Add(ctx context.Context, name string) error
	// Has reports whether a note is there.
	Has(ctx context.Context, name string) (bool, error)
	// Remove removes a note, if it is there.
	Remove(ctx context.Context, name string) error
	// Path returns the empty file that is the note, for hints.
	Path(name string) string
}
