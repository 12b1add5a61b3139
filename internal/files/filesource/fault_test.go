package filesource

import (
	"errors"
	"fmt"
	"io/fs"
	"testing"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/plugins"
)

func TestErrorsHaveClasses(t *testing.T) {
	for _, tt := range []struct {
		err    error
		class  plugins.Class
		reason plugins.Reason
	}{
		{fsys.ErrUnavailable, plugins.Transient, plugins.ReasonUnreachable},
		{errors.Join(fsys.ErrGaveUp, fsys.ErrUnavailable), plugins.Fatal, plugins.ReasonUnreachable},
		{fsys.ErrNoSpace, plugins.Fatal, plugins.ReasonSpace},
		{fsys.ErrLease, plugins.Permanent, plugins.ReasonFenced},
		{fs.ErrNotExist, plugins.Permanent, plugins.ReasonNotFound},
		{Fatal(plugins.ReasonChanged, "x", "", fs.ErrExist), plugins.Fatal, plugins.ReasonChanged},
	} {
		err := Classed("op", fmt.Errorf("layer: %w", tt.err))
		if plugins.ClassOf(err) != tt.class || plugins.ReasonOf(err) != tt.reason {
			t.Errorf("%v: class %v, reason %q; want %v, %q", tt.err, plugins.ClassOf(err), plugins.ReasonOf(err), tt.class, tt.reason)
		}
	}
}
