package sqlconn

import (
	"errors"
	"io/fs"
	"testing"

	"github.com/weft-hadoop/weft/plugins"
)

func TestWrapErrorKeepsTheChain(t *testing.T) {
	cause := &fs.PathError{Op: "open", Path: "f", Err: fs.ErrNotExist}
	sentinel := &plugins.Error{Class: plugins.Transient, Hint: "try again", Err: cause}
	err := WrapError("read t", sentinel, nil)

	if got, want := err.Error(), "read t: open f: file does not exist"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	if found, _ := errors.AsType[*fs.PathError](err); found != cause || !errors.Is(err, sentinel) || !errors.Is(err, fs.ErrNotExist) {
		t.Error("the result does not match the sentinel or its cause")
	}
	if plugins.ClassOf(err) != plugins.Transient || plugins.ReasonOf(err) != plugins.ReasonUnknown {
		t.Errorf("the result has the class %v and the reason %v", plugins.ClassOf(err), plugins.ReasonOf(err))
	}
	if outer, _ := errors.AsType[*plugins.Error](err); outer == sentinel || sentinel.Op != "" {
		t.Error("a caller that changes the result would change the sentinel")
	}
}
