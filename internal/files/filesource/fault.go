package filesource

import (
	"context"
	"errors"
	"io/fs"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// Classed adds class, reason and operation to an error of a file system. It returns nil and errors
// that have a class unchanged.
func Classed(op string, err error) error {
	var known *plugins.Error
	if err == nil || errors.As(err, &known) {
		return err
	}
	e := &plugins.Error{Op: op, Err: err}
	switch {
	case errors.Is(err, context.Canceled), errors.Is(err, context.DeadlineExceeded):
		e.Class, e.Reason = plugins.Transient, plugins.ReasonTimeout
	case errors.Is(err, fsys.ErrGaveUp):
		e.Class, e.Reason = plugins.Fatal, plugins.ReasonUnreachable
		e.Hint = "resume the run when the file system takes calls again: what was accepted is kept"
	case errors.Is(err, fsys.ErrUnavailable):
		e.Class, e.Reason = plugins.Transient, plugins.ReasonUnreachable
	case errors.Is(err, fsys.ErrOutcomeUnknown):
		e.Class = plugins.Transient
	case errors.Is(err, fsys.ErrLogin):
		e.Class, e.Reason = plugins.Fatal, plugins.ReasonAuth
	case errors.Is(err, fs.ErrPermission):
		e.Class, e.Reason = plugins.Fatal, plugins.ReasonPermission
	case errors.Is(err, fsys.ErrNoSpace):
		e.Class, e.Reason = plugins.Fatal, plugins.ReasonSpace
		e.Hint = "make room or raise the quota, then resume the run: what is sealed stays"
	case errors.Is(err, fsys.ErrLease):
		e.Reason = plugins.ReasonFenced
	case errors.Is(err, fsys.ErrNotDir):
		e.Class, e.Reason = plugins.Fatal, plugins.ReasonConfig
		e.Hint = "a file stands where a folder must be"
	case errors.Is(err, fs.ErrNotExist):
		e.Reason = plugins.ReasonNotFound
	case errors.Is(err, fs.ErrExist):
		e.Reason = plugins.ReasonExists
	case errors.Is(err, fsys.ErrUnsupported):
		e.Class, e.Reason = plugins.Fatal, plugins.ReasonConfig
	}
	return e
}

// Fatal returns an error that fails the job without a retry.
func Fatal[H remedy.Text](reason plugins.Reason, op string, hint H, err error) error {
	return (&plugins.Error{Class: plugins.Fatal, Reason: reason, Op: op, Err: err}).WithAdvice(remedy.AsAdvice(hint))
}

// ClassedSource is Classed for what a job reads: a file or folder that does not exist is fatal.
func ClassedSource(op string, err error) error {
	if errors.Is(err, fs.ErrNotExist) && !errors.As(err, new(*plugins.Error)) {
		return Fatal(plugins.ReasonNotFound, op, "", err)
	}
	return Classed(op, err)
}

// blameFile marks an error that another try would meet again in the same file. err may be nil.
func blameFile(f File, err error) error {
	if err == nil || !fault.MayComeFromFile(err) {
		return err
	}
	return fault.OfFile(f.Path(), err)
}
