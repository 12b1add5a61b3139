package am_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/am"
	"github.com/weft-hadoop/weft/am/sched"
	"github.com/weft-hadoop/weft/internal/fsys/mem"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/enginetest"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// A master that reaches neither its target nor the ResourceManager may have been
// replaced, and its successor may have moved all rows and ended, when the network is
// back. To prepare the target then would delete them.
func TestTargetIsNotPreparedByAMasterThatWasReplaced(t *testing.T) {
	bubble(func(t *testing.T) {
		fixture := &enginetest.Fixture{Splits: 1, Rows: 5, Database: &enginetest.Database{}}
		l := newLife(t, fixture, fixture.Spec(1), mem.New(mem.Options{}))
		fixture.BeforePrepare = func(context.Context) error {
			l.host.say(errors.New("no route"))
			<-time.After(2 * sched.CommitWindow)
			time.AfterFunc(time.Minute, func() { l.host.say(fmt.Errorf("heartbeat: %w", am.ErrNotCurrent)) })
			return &plugins.Error{Class: plugins.Lost, Err: errors.New("no route")}
		}
		if _, err := l.run(t.Context()); !errors.Is(err, am.ErrNotCurrent) {
			t.Errorf("the master ended with %v", err)
		}
		if n := fixture.Prepared.Load(); n != 1 {
			t.Errorf("the target was prepared %d times, want only before the network was gone", n)
		}
	})(t)
}

// A run of an incremental job failed, and the next one read its rows, too. Who
// resumes the first one then gets none of them twice.
func TestRunThatWasOvertakenIsNotResumed(t *testing.T) {
	bubble(func(t *testing.T) {
		fixture := &enginetest.Fixture{Splits: 1, Rows: 5, Database: &enginetest.Database{}}
		fixture.BeforeRow = func(context.Context, int64) error { return errors.New("the source is ill") }
		l := newLife(t, fixture, fixture.Spec(1), mem.New(mem.Options{}))
		if result, err := l.run(t.Context()); err != nil || result.State != job.StateFailed {
			t.Fatalf("%+v, %v", result, err)
		}
		fixture.BeforeRow = nil
		root := checkpoint.Root{FS: l.fs, Dir: "/weft"}
		folder := root.Run("r1")
		plan, err := folder.Plan(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		plan.SourceKey, plan.StartLocation, plan.Until = "orders.id", "7", "9"
		err = errors.Join(l.fs.Remove(t.Context(), folder.Dir+"/plan.json"), folder.PutPlan(t.Context(), plan),
			root.SetPosition(t.Context(), l.spec.Name, plan.SourceKey, checkpoint.Position{Location: "12", Run: "r2"}))
		if err != nil {
			t.Fatal(err)
		}
		result, err := newLife(t, fixture, l.spec, l.fs).run(t.Context())
		if err != nil || result.State != job.StateFailed || !strings.Contains(result.Cause, "run r2 has moved") || result.RowsRead != 0 {
			t.Errorf("%+v, %v; want it refused", result, err)
		}
	})(t)
}

// A journal without its plan is an error that names itself: a new plan would
// give the splits another meaning. Nothing is removed.
func TestLostPlanIsNoNewBeginning(t *testing.T) {
	bubble(func(t *testing.T) {
		store := mem.New(mem.Options{})
		fixture := bigFixture()
		fixture.BeforeOp = func(_ context.Context, op plugins.Op) error {
			return &plugins.Error{Class: plugins.Permanent, Err: errors.New("not today")}
		}
		if result, err := newLife(t, fixture, fixture.Spec(2), store.Client()).run(t.Context()); err != nil || result.State != job.StateFailed {
			t.Fatalf("the first life: %+v, %v", result, err)
		}
		if err := store.Client().Remove(t.Context(), "/weft/runs/r1/plan.json"); err != nil {
			t.Fatal(err)
		}
		reads := 0
		fixture.BeforeOp, fixture.BeforeRow = nil, func(context.Context, int64) error { reads++; return nil }
		result, err := newLife(t, fixture, fixture.Spec(2), store.Client()).run(t.Context())
		if err != nil || result.State != job.StateFailed || result.Reason != job.ReasonCheckpoint || result.Hint == "" || reads > 0 {
			t.Errorf("without its plan the run ended %+v, %v, after %d rows", result, err, reads)
		}
		if _, err := store.Client().Stat(t.Context(), "/out/.weft-r1"); err != nil {
			t.Errorf("what was accepted is gone: %v", err)
		}
	})(t)
}
