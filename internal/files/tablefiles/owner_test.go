package tablefiles

import (
	"errors"
	"io/fs"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/fsys/faulty"
	"github.com/weft-hadoop/weft/plugins"

	"github.com/google/go-cmp/cmp"
)

// overlapping is two runs that replace the same folder; the first has begun its commit, on a
// file system with faults.
type overlapping struct {
	*world
	config        *WriterConfig
	first, second *Writer
	ops           []plugins.Op // of the first
	units         []plugins.Manifest
}

func newOverlapping(t *testing.T, there bool, faults ...faulty.Rule) *overlapping {
	t.Helper()
	o := &overlapping{world: newWorld(t)}
	if there {
		o.put("/t/out/old", "old\n")
	}
	o.config = o.world.config("/t/out", func(c *WriterConfig) { c.WriteMode = "overwrite" })
	units := o.world.units(o.config)
	o.first = o.writerOn(faulty.Wrap(o.fs, faults...), o.config)
	o.run = "run-2"
	o.units = o.world.units(o.config)
	o.second = o.writer(o.config)
	var err error
	if o.ops, err = o.first.Plan(t.Context(), units); err != nil {
		t.Fatal(err)
	}
	o.apply(o.first, o.ops[:2])
	return o
}

func (o *overlapping) apply(w *Writer, ops []plugins.Op) {
	o.t.Helper()
	for _, op := range ops {
		if err := w.Apply(o.t.Context(), op); err != nil {
			o.t.Fatal(err)
		}
	}
}

// nothingElse: the rows of one run are visible, and nothing of the ownership is left.
func (o *overlapping) nothingElse() {
	o.t.Helper()
	if diff := cmp.Diff(eight, o.rows("/t/out")); diff != "" {
		o.t.Errorf("rows (-want +got):\n%s", diff)
	}
	for _, dir := range []string{"/t", "/t/out"} {
		entries, err := o.fs.List(o.t.Context(), dir)
		if err != nil {
			o.t.Fatal(err)
		}
		for _, e := range entries {
			if strings.HasPrefix(e.Name, ".weft-owner") {
				o.t.Errorf("%s is left in %s", e.Name, dir)
			}
		}
	}
}

// Two runs that overwrite one folder at the same time commit one after the other: the rows of
// the second are there, once.
func TestOverwritesDoNotOverlap(t *testing.T) {
	for name, there := range map[string]bool{"a folder": true, "a new folder": false} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				o := newOverlapping(t, there)
				planned := make(chan []plugins.Op)
				go func() {
					ops, err := o.second.Plan(t.Context(), o.units)
					if err != nil {
						t.Error(err)
					}
					planned <- ops
				}()
				select {
				case <-planned:
					t.Fatal("the second run began to commit before the first had ended")
				case <-time.After(20 * time.Second):
				}
				o.apply(o.first, o.ops[2:])
				o.apply(o.second, <-planned)
				o.nothingElse()
			})
		})
	}
}

// A commit that does not come to its end holds another one up for a minute or two; that one is
// refused then, and can be resumed.
func TestOverwriteBesideOneThatStands(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := newOverlapping(t, true)
		_, err := o.second.Plan(t.Context(), o.units)
		if !errors.Is(err, fsys.ErrLocked) || !strings.Contains(hintOf(err), "weft resume run-2") {
			t.Errorf("plan: %v, hint %q; want it refused with what to do", err, hintOf(err))
		}
		o.apply(o.first, o.ops[2:])
		o.nothingElse()
	})
}

// A run that gives no sign of life for a minute has lost the target: whoever comes next replaces
// what it has moved so far, and it moves nothing more when it wakes up.
func TestOverwriteAfterADeadOne(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := newOverlapping(t, true, faulty.Rule{Kinds: []faulty.Kind{faulty.Create}, Name: "beat-*"})
		ops, err := o.second.Plan(t.Context(), o.units)
		if err != nil {
			t.Fatal(err)
		}
		if err := o.first.Apply(t.Context(), o.ops[2]); plugins.ReasonOf(err) != plugins.ReasonFenced {
			t.Errorf("the dead one wakes up: %v, want it fenced", err)
		}
		o.apply(o.second, ops)
		o.nothingElse()
		o.run = "run-1"
		if err := o.writer(o.config).Foresee(t.Context(), o.ops); plugins.ReasonOf(err) != plugins.ReasonGone {
			t.Errorf("the first run is resumed: %v, want an error: gone", err)
		}
	})
}

// An overwrite stopped before it had moved anything, and another run has replaced the files
// since. Going on would leave the rows of both.
func TestOverwriteThatWasOvertaken(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := &overlapping{world: newWorld(t)}
		o.put("/t/out/old", "old\n")
		o.config = o.world.config("/t/out", func(c *WriterConfig) { c.WriteMode = "overwrite" })
		first := o.writer(o.config)
		ops, err := first.Plan(t.Context(), o.world.units(o.config))
		if err != nil {
			t.Fatal(err)
		}
		if err := errors.Join(first.Foresee(t.Context(), ops), first.Close()); err != nil {
			t.Errorf("nothing has happened: %v", err)
		}
		o.run = "run-2"
		o.commit(o.config, o.world.units(o.config))
		o.run = "run-1"
		if err := o.writer(o.config).Foresee(t.Context(), ops); plugins.ReasonOf(err) != plugins.ReasonChanged || !strings.Contains(hintOf(err), "new --run-id") {
			t.Errorf("overtaken: %v, hint %q", err, hintOf(err))
		}
	})
}

// Who may rename files in the target, but not mark it, commits as before.
func TestOverwriteWithoutOwnership(t *testing.T) {
	for _, cause := range []error{fs.ErrPermission, fsys.ErrNoSpace} {
		w := newWorld(t)
		w.put("/t/out/old", "old\n")
		c := w.config("/t/out", func(c *WriterConfig) { c.WriteMode = "overwrite" })
		units := w.units(c)
		wr := w.writerOn(faulty.Wrap(w.fs, faulty.Rule{Kinds: []faulty.Kind{faulty.Mkdir}, Name: ".weft-owner", Err: cause}), c)
		ops, err := wr.Plan(t.Context(), units)
		if err != nil {
			t.Fatalf("%v: %v", cause, err)
		}
		for _, op := range ops {
			if err := wr.Apply(t.Context(), op); err != nil {
				t.Fatal(err)
			}
		}
		w.expect(eight, cause.Error())
	}
}
