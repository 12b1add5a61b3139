package am_test

import (
	"context"
	"errors"
	"io/fs"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/fsys/mem"
	"github.com/weft-hadoop/weft/internal/run/enginetest"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/run/umbilical"
	"github.com/weft-hadoop/weft/plugins"
)

// viewed returns a life of a job that asks for one view of its source.
func viewed(t *testing.T, fixture *enginetest.Fixture, loss job.SnapshotLoss) *life {
	t.Helper()
	spec := fixture.Spec(2)
	spec.Setting.Consistency, spec.Setting.OnSnapshotLoss = plugins.ConsistencySnapshot, loss
	spec.Setting.UnitBytes = 3 * 16
	return newLife(t, fixture, spec, mem.New(mem.Options{}))
}

func viewFixture() *enginetest.Fixture {
	return &enginetest.Fixture{Dir: "/out", Splits: 6, Rows: 20, BatchRows: 2}
}

func TestAllSplitsAreReadInOneView(t *testing.T) {
	for _, late := range []bool{false, true} {
		bubble(func(t *testing.T) {
			fixture := viewFixture()
			fixture.Views.Late = late
			result := mustSucceed(t, viewed(t, fixture, job.LossFail))
			if rows := fixture.Views.Rows(); len(rows) != 1 || rows["view-1"] < 120 {
				t.Errorf("rows by view: %v, want all in the first", rows)
			}
			if result.Consistency != "snapshot" || result.Snapshot != "moment 1" || result.Degraded != "" {
				t.Errorf("result %q %q %q", result.Consistency, result.Snapshot, result.Degraded)
			}
			if fixture.Views.Early() > 0 || fixture.Views.Held() {
				t.Errorf("%d rows were read while the source was held; held at the end: %t", fixture.Views.Early(), fixture.Views.Held())
			}
		})(t)
	}
}

// A slot that lost its view leaves its split, behind what was accepted, to one
// that still has it.
func TestSplitMovesToASlotWithTheView(t *testing.T) {
	for _, late := range []bool{false, true} {
		bubble(func(t *testing.T) {
			fixture := viewFixture()
			fixture.Views.Late = late
			var lost atomic.Bool
			fixture.Views.Lose = func(id int64) bool { return id == enginetest.SplitStride+11 && lost.CompareAndSwap(false, true) }
			result := mustSucceed(t, viewed(t, fixture, job.LossFail))
			if rows := fixture.Views.Rows(); len(rows) != 1 || !lost.Load() {
				t.Errorf("rows by view: %v, lost %t", rows, lost.Load())
			}
			if result.Consistency != "snapshot" {
				t.Errorf("consistency %q", result.Consistency)
			}
		})(t)
	}
}

func TestLossOfEveryView(t *testing.T) {
	for _, loss := range []job.SnapshotLoss{job.LossFail, job.LossDegrade} {
		bubble(func(t *testing.T) {
			fixture := viewFixture()
			fixture.Views.Lose = func(id int64) bool { return id >= 2*enginetest.SplitStride }
			l := viewed(t, fixture, loss)
			if loss == job.LossDegrade {
				result := mustSucceed(t, l)
				if rows := fixture.Views.Rows(); rows["view-1"] == 0 || rows[""] == 0 {
					t.Errorf("rows by view: %v, want some in none", rows)
				}
				if result.Consistency != "split" || result.Degraded == "" {
					t.Errorf("result %q %q", result.Consistency, result.Degraded)
				}
				if len(result.Weaker) != 1 || result.Weaker[0].Code != "snapshot_lost" {
					t.Errorf("the weaker guarantees are %v", result.Weaker)
				}
				return
			}
			result, err := l.run(t.Context())
			if err != nil || result.State != job.StateFailed || result.Reason != plugins.ReasonSnapshotLost ||
				!strings.Contains(result.Hint, "from-scratch") {
				t.Errorf("ended as %+v, %v", result, err)
			}
			if rows := fixture.Views.Rows(); rows[""] > 0 {
				t.Errorf("rows by view: %v: read outside of the view", rows)
			}
		})(t)
	}
}

// A snapshot ends with the containers that have it: a later generation goes on
// only if the job allows it, or if nothing was accepted yet.
func TestNextGenerationHasNoView(t *testing.T) {
	for _, loss := range []job.SnapshotLoss{job.LossFail, job.LossDegrade} {
		bubble(func(t *testing.T) {
			second := secondLife(t, plugins.ConsistencySnapshot, loss)
			if loss == job.LossDegrade {
				result := mustSucceed(t, second)
				if result.Consistency != "split" || !strings.Contains(result.Degraded, "the master") {
					t.Errorf("result %q %q", result.Consistency, result.Degraded)
				}
				return
			}
			result, err := second.run(t.Context())
			if err != nil || result.Reason != plugins.ReasonSnapshotLost || !strings.Contains(result.Hint, "--consistency split") {
				t.Errorf("ended as %+v, %v", result, err)
			}
		})(t)
	}
}

// secondLife is what follows a life that died when units of some splits were
// accepted.
func secondLife(t *testing.T, c plugins.Consistency, loss job.SnapshotLoss) *life {
	t.Helper()
	fixture := viewFixture()
	first := viewed(t, fixture, loss)
	first.spec.Setting.Consistency = c
	return first.diesAt(enginetest.SplitStride + 15)
}

// diesAt lives until a row is read, and returns the next life.
func (l *life) diesAt(row int64) *life {
	l.host.t.Helper()
	ctx, die := context.WithCancelCause(l.host.t.Context())
	l.fixture.BeforeRow = func(reading context.Context, id int64) error {
		if id == row {
			die(errors.New("killed"))
			<-reading.Done()
		}
		return context.Cause(reading)
	}
	if result, err := l.run(ctx); err == nil && result.State == job.StateSucceeded {
		l.host.t.Fatal("this life was to end early")
	}
	l.fixture.BeforeRow = nil
	return newLife(l.host.t, l.fixture, l.spec, l.fs)
}

// Whoever resumes a run that has lost its view may ask for less; the result says
// so, also when one more life ends it.
func TestResumedWithoutTheView(t *testing.T) {
	for _, c := range []plugins.Consistency{plugins.ConsistencySplit, plugins.ConsistencyNone} {
		bubble(func(t *testing.T) {
			second := secondLife(t, plugins.ConsistencySnapshot, job.LossFail)
			second.spec.Setting.Consistency = c
			result := mustSucceed(t, second.diesAt(enginetest.SplitStride+17))
			if result.Consistency != string(c) || result.Snapshot != "moment 1" || !strings.Contains(result.Degraded, "resumed with consistency "+string(c)) {
				t.Errorf("result %q %q %q", result.Consistency, result.Snapshot, result.Degraded)
			}
		})(t)
	}
}

// One view cannot be had for rows that were accepted without.
func TestViewAskedForTooLate(t *testing.T) {
	bubble(func(t *testing.T) {
		second := secondLife(t, plugins.ConsistencySplit, job.LossFail)
		second.spec.Setting.Consistency = plugins.ConsistencySnapshot
		result, err := second.run(t.Context())
		if err != nil || result.Reason != plugins.ReasonSnapshotLost || !strings.Contains(result.Cause, "accepted before consistency: snapshot was set") {
			t.Errorf("ended as %+v, %v", result, err)
		}
	})(t)
}

// All was accepted when the view was asked for: the run ends, and says what it is.
func TestViewAskedForAtTheCommit(t *testing.T) {
	bubble(func(t *testing.T) {
		fixture := viewFixture()
		first := viewed(t, fixture, job.LossFail)
		first.spec.Setting.Consistency = plugins.ConsistencySplit
		ctx, die := context.WithCancelCause(t.Context())
		fixture.BeforeOp = func(ctx context.Context, _ plugins.Op) error {
			die(errors.New("killed"))
			<-ctx.Done()
			return context.Cause(ctx)
		}
		if result, err := first.run(ctx); err == nil && result.State == job.StateSucceeded {
			t.Fatal("the first life was to end early")
		}
		fixture.BeforeOp = nil
		first.spec.Setting.Consistency = plugins.ConsistencySnapshot
		result := mustSucceed(t, newLife(t, fixture, first.spec, first.fs))
		if result.Consistency != "split" || !strings.Contains(result.Degraded, "accepted before consistency: snapshot was set") {
			t.Errorf("result %q %q", result.Consistency, result.Degraded)
		}
	})(t)
}

func TestSourceThatCannotStandStill(t *testing.T) {
	bubble(func(t *testing.T) {
		fixture := viewFixture()
		fixture.Views.Refuse = &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonPermission, Hint: "grant RELOAD", Err: errors.New("denied")}
		result, err := viewed(t, fixture, job.LossDegrade).run(t.Context())
		if err != nil || result.Reason != plugins.ReasonPermission || result.Hint != "grant RELOAD" || result.RowsRead > 0 {
			t.Errorf("ended as %+v, %v", result, err)
		}
	})(t)
}

// viewedYard has containers that outlive their master, of a job that asks for one view.
func viewedYard(t *testing.T, late bool, unitRows int64) (*yard, *enginetest.Fixture) {
	t.Helper()
	fixture, _, spec := slowFixture()
	fixture.Database = &enginetest.Database{}
	fixture.Views.Late = late
	spec.Setting.Consistency, spec.Setting.OnSnapshotLoss = plugins.ConsistencySnapshot, job.LossFail
	spec.Setting.UnitBytes = 16 * unitRows
	return newYard(t, fixture, spec), fixture
}

// The master dies when its view is taken and no unit is accepted yet. Its containers, which
// have the view, go on in it; without them the next master takes one of its own.
func TestViewOfAMasterThatAcceptedNothing(t *testing.T) {
	for _, late := range []bool{false, true} {
		for _, keep := range []bool{false, true} {
			bubble(func(t *testing.T) {
				y, fixture := viewedYard(t, late, 2000)
				y.keep = keep
				first := y.start(fixture, nil)
				<-time.After(2 * time.Second)
				first.die()
				result := y.finish(y.start(fixture, nil))
				view, moment, views := "view-2", "moment 2", 2
				if keep {
					view, moment, views = "view-1", "moment 1", 1
				}
				if rows := fixture.Views.Rows(); rows["view-1"] == 0 || rows[view] != 5000 || len(rows) != views || result.Snapshot != moment {
					t.Errorf("late %t, keep %t: rows by view: %v, want all in %s; the result says %q", late, keep, rows, view, result.Snapshot)
				}
			})(t)
		}
	}
}

// unheard is a link on which no unit is accepted until somebody hears.
type unheard struct {
	umbilical.Link
	heard *atomic.Bool
}

func (u unheard) Sealed(ctx context.Context, s umbilical.SealedUnit) (umbilical.Verdict, error) {
	if u.heard.Load() {
		return u.Link.Sealed(ctx, s)
	}
	return "", errNoMaster
}

// The target has taken units when the master dies before its first journal entry of one.
// The containers still have the snapshot: the next master accepts them.
func TestUnitsBeforeTheFirstAcceptance(t *testing.T) {
	for _, late := range []bool{false, true} {
		bubble(func(t *testing.T) {
			y, fixture := viewedYard(t, late, 200)
			var heard atomic.Bool
			y.of = func(string) (*enginetest.Fixture, umbilical.Link) { return fixture, unheard{y, &heard} }
			first := y.start(fixture, nil)
			<-time.After(3 * time.Second)
			first.die()
			heard.Store(true)
			result := y.finish(y.start(fixture, nil))
			if rows := fixture.Views.Rows(); len(rows) != 1 || result.Snapshot != "moment 1" || result.Consistency != "snapshot" {
				t.Errorf("late %t: rows by view: %v; the result says %q, %q", late, rows, result.Consistency, result.Snapshot)
			}
		})(t)
	}
}

// The same when the containers are gone: what the target took in the old view cannot be
// taken back, so the run ends, and goes on as somebody decides.
func TestUnitOfAnEarlierView(t *testing.T) {
	bubble(func(t *testing.T) {
		y, fixture := viewedYard(t, false, 200)
		y.keep = false
		y.of = func(string) (*enginetest.Fixture, umbilical.Link) { return fixture, unheard{y, new(atomic.Bool)} }
		first := y.start(fixture, nil)
		<-time.After(3 * time.Second)
		first.die()
		y.of = nil
		second := y.start(fixture, nil)
		<-second.ended
		if r := second.result; r == nil || r.Reason != plugins.ReasonSnapshotLost || !strings.Contains(r.Cause, "in an earlier one") {
			t.Fatalf("%+v, %v; want the snapshot lost", r, second.err)
		}
		second.die()
		y.spec.Setting.Consistency = plugins.ConsistencySplit
		y.finish(y.start(fixture, nil))
	})(t)
}

// journalHook calls before ahead of each write to the journal.
type journalHook struct {
	fsys.FS
	before func()
}

func (h journalHook) CreateExclusive(ctx context.Context, name string, perm fs.FileMode) (fsys.File, error) {
	if strings.HasSuffix(name, ".j") {
		h.before()
	}
	return h.FS.CreateExclusive(ctx, name, perm)
}

// All adopted containers die while the first unit is being journalled. That unit was read in
// the old snapshot, so the rest must not be read in a new one.
func TestSnapshotLostWhileTheFirstUnitIsJournalled(t *testing.T) {
	bubble(func(t *testing.T) {
		y, fixture := viewedYard(t, false, 2000)
		fixture.Database = nil
		var sealed atomic.Bool
		fixture.AfterSeal = func(context.Context, plugins.Unit) error {
			sealed.Store(true)
			return nil
		}
		// The containers share this fixture, so its files must survive the master.
		first := y.start(fixture, func(*attempt, fsys.FS) fsys.FS { return y.store.Client() })
		<-time.After(2 * time.Second)
		first.die()
		killContainers := sync.OnceFunc(func() {
			y.mu.Lock()
			for _, end := range y.living {
				end(errors.New("killed"))
			}
			y.mu.Unlock()
			<-time.After(3 * time.Second)
		})
		second := y.start(bigFixture(), func(_ *attempt, files fsys.FS) fsys.FS {
			return journalHook{files, func() {
				if sealed.Load() {
					killContainers()
				}
			}}
		})
		<-second.ended
		y.running.Wait()
		if r := second.result; r == nil || r.Reason != plugins.ReasonSnapshotLost || !strings.Contains(r.Cause, "with its containers") {
			t.Errorf("%+v, %v; want the old snapshot lost, and no new one", r, second.err)
		}
	})(t)
}
