package fault

import (
	"errors"

	"github.com/weft-hadoop/weft/plugins"
)

// MayComeFromFile is false for an error that may pass by itself, or that each file of a source would have.
func MayComeFromFile(err error) bool {
	class, reason := plugins.ClassOf(err), plugins.ReasonOf(err)
	return class != plugins.Transient && class != plugins.Lost && reason != plugins.ReasonAuth && reason != plugins.ReasonUnreachable
}

// OfFile returns an error with the same text as err, in which BadFile finds the path of a source file. The content of that
// file has caused the error, so other files may still be read.
func OfFile(path string, err error) error { return &fileError{err, path} }

// BadFile returns the path that OfFile has put into the chain of an error; "" if there is none.
func BadFile(err error) string {
	if marked, ok := errors.AsType[*fileError](err); ok {
		return marked.path
	}
	return ""
}

type fileError struct {
	error
	path string
}

func (e *fileError) Unwrap() error { return e.error }
