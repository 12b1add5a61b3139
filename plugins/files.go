package plugins

import (
	"context"
	"errors"
)

// ErrNoRows is wrapped by the error of a Describer that takes its columns from the rows, and has
// none. A job of FlinkX or DataX then gets as many columns as its writer takes.
var ErrNoRows = errors.New("no file has a row")

// FileReader is a Reader that names its files, so that a job that writes into its own source can be
// refused. Its methods do no I/O. Locations include scheme and authority.
type FileReader interface {
	// Files returns the locations of a split's files.
	Files(s Split) ([]string, error)
	// Reads says whether a file at the location, if there were one, would be read.
	Reads(location string) (bool, error)
}

// FileWriter is a Writer whose folder may contain other files.
type FileWriter interface {
	// Place returns the common prefix of the full locations of the run's visible files. An overwrite
	// removes other files with this prefix. Place changes nothing.
	Place(ctx context.Context) (string, error)
}

// LocalFileNamer is a Reader or Writer that may use local files, which differ between the nodes of a
// cluster. `weft submit` refuses a relative path. It warns of an absolute one, which may be a
// shared folder.
type LocalFileNamer interface {
	// Local names these files and folders as the job does; nil if there are none. It
	// does no I/O.
	Local() []string
}
