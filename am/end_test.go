package am_test

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/weft-hadoop/weft/am"
	"github.com/weft-hadoop/weft/am/sched"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/fsys/mem"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// A run folder that cannot be gone on with fails the run at once, with a reason
// that has a code: the next app attempt would find the same.
func TestUnusableRunFolderEndsTheRun(t *testing.T) {
	for name, tt := range map[string]struct {
		file, text string
		reason     plugins.Reason
		stored     bool
	}{
		"a plan without its journal": {"plan.json", "{}", job.ReasonCheckpoint, true},
		"a newer version":            {"format.json", `{"format": 99}`, job.ReasonVersion, false},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				fixture := bigFixture()
				store := mem.New(mem.Options{})
				folder := checkpoint.Folder{FS: store, Dir: "/weft/runs/r1"}
				if err := folder.Create(t.Context()); err != nil {
					t.Fatal(err)
				}
				if err := folder.PutSpec(t.Context(), fixture.Spec(1)); err != nil {
					t.Fatal(err)
				}
				if err := fsys.WriteAndRename(t.Context(), store, folder.Dir+"/"+tt.file, []byte(tt.text), 0o600, store.Rename); err != nil {
					t.Fatal(err)
				}
				l := newLife(t, fixture, fixture.Spec(1), store)
				result, err := l.run(t.Context())
				if err != nil || result.State != job.StateFailed || result.Reason != tt.reason || result.Hint == "" {
					t.Errorf("result %+v, %v", result, err)
				}
				if l.host.final == nil || l.host.final.State != job.StateFailed {
					t.Errorf("the ResourceManager was told %+v", l.host.final)
				}
				if _, err := folder.Result(t.Context()); (err == nil) != tt.stored {
					t.Errorf("stored result: %v, want one: %t", err, tt.stored)
				}
			})
		})
	}
}

// A master that was replaced leaves the result to its successor, whatever else would
// have ended it: a deadline that passed while it was frozen, a commit whose files the
// successor has moved.
func TestReplacedMasterStoresNoResult(t *testing.T) {
	replaced := fmt.Errorf("heartbeat: %w", am.ErrNotCurrent)
	for name, end := range map[string]func(l *life){
		"amid its last minute": func(l *life) {
			l.fixture.BeforeWrite = func(ctx context.Context, _ int64) error {
				l.master.Kill(job.ReasonRunTimeout, "it took too long", time.Minute)
				l.host.say(replaced)
				<-ctx.Done()
				return ctx.Err()
			}
		},
		"woken up in its commit": func(l *life) {
			l.fixture.BeforeOp = func(context.Context, plugins.Op) error {
				l.host.say(errors.New("frozen"))
				<-time.After(2 * sched.CommitWindow)
				l.host.say(replaced)
				return &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonChanged, Err: errors.New("the file is not there")}
			}
		},
	} {
		t.Run(name, bubble(func(t *testing.T) {
			fixture := bigFixture()
			l := newLife(t, fixture, fixture.Spec(1), mem.New(mem.Options{}))
			end(l)
			result, err := l.run(t.Context())
			if !errors.Is(err, am.ErrNotCurrent) || result != nil || l.host.final != nil {
				t.Errorf("run: %+v, %v, told %+v", result, err, l.host.final)
			}
			if r, err := (checkpoint.Root{FS: l.fs, Dir: "/weft"}).Run("r1").Result(t.Context()); err == nil {
				t.Errorf("it stored a result: %+v", r)
			}
		}))
	}
}

// Values that a writer changed are counted once for each row that was written,
// whoever died on the way and whichever units were redone.
func TestAdjustedValuesAreCountedOnce(t *testing.T) {
	for _, keep := range []bool{true, false} {
		for at := 400 * time.Millisecond; at < 8*time.Second; at += 1900 * time.Millisecond {
			t.Run(at.String(), bubble(func(t *testing.T) {
				fixture, _, spec := slowFixture()
				fixture.Adjusted = func(id int64) bool { return id%10 == 0 }
				fixture.Refused = func(id int64) bool { return id%100 == 0 }
				spec.Setting.ErrorLimit.Record, spec.Setting.ErrorLimit.Percentage = -1, 100
				y := newYard(t, fixture, spec)
				y.keep = keep
				first := y.start(bigFixture(), nil)
				<-time.After(at)
				first.die()
				result := y.finish(y.start(bigFixture(), nil))
				if result.AdjustedValues != 450 || len(result.Adjusted) != 1 || result.Adjusted[0].String() != "name changed (row-10 -> new)" {
					t.Errorf("%d values adjusted: %v, want 450 in one change", result.AdjustedValues, result.Adjusted)
				}
				if result.RowsDirty != 50 || result.DirtyExamples[plugins.RowFormat] == "" {
					t.Errorf("%d dirty rows, examples %v", result.RowsDirty, result.DirtyExamples)
				}
			}))
		}
	}
}
