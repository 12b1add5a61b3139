package filesource

import (
	"context"
	"encoding/json"

	"github.com/weft-hadoop/weft/internal/support/checksum"
)

// A job reads new files each night. This file has the interfaces by which the engine tells a reader of the earlier nights.

// Rememberer is a reader that infers how its files are written, and lets earlier files decide what is ambiguous.
type Rememberer interface {
	// UseMemory gives the reader a function that returns Memory.Data of the last load, or nil. It calls that only if it infers.
	UseMemory(recall func(context.Context) (json.RawMessage, error))
	// Memory follows plugins.Describer.Describe. It is zero if the reader has inferred nothing.
	Memory() Memory
}

// Memory is what a reader has found out about the files of a job. It has no values of rows, and no names of columns.
type Memory struct {
	Data json.RawMessage
	// IsNeeded says that a later file may be refused or misread without it.
	IsNeeded bool
}

// Chooser is a reader that can leave out some of the files that its paths select.
type Chooser interface {
	// ListFiles returns the files that the reader would read.
	ListFiles(context.Context) (*FileList, error)
	// ReadOnly leaves out all other files.
	ReadOnly(isChosen func(path string) bool)
	// ReadContent reads at most limit unpacked bytes of a listed file. Several calls may overlap.
	ReadContent(ctx context.Context, f File, limit int64) (checksum.Content, error)
	// IsMissing reports whether nothing is at a location on the server of a listed file.
	IsMissing(ctx context.Context, location string) (bool, error)
	// IsOpen reports whether a sender has a listed file open for writing. Only HDFS can tell. Several calls may overlap.
	IsOpen(ctx context.Context, f File) (bool, error)
}

// ReadOnly implements Chooser.
func (s *Source) ReadOnly(isChosen func(path string) bool) { s.isChosen = isChosen }
