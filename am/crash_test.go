package am_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/weft-hadoop/weft/internal/fsys/faulty"
	"github.com/weft-hadoop/weft/internal/fsys/mem"
	"github.com/weft-hadoop/weft/internal/run/enginetest"
	"github.com/weft-hadoop/weft/internal/run/job"
)

var errDead = errors.New("the process died here")

// crashFixture is small, yet has several splits, units, files and a commit.
func crashFixture() *enginetest.Fixture {
	return &enginetest.Fixture{Dir: "/out", Splits: 2, Rows: 7, BatchRows: 2}
}

// TestCrashAtEveryStep kills the process before and after each durable operation
// of a run, on a disk and on HDFS, and lets another one go on: the target must
// have each row once, whatever was under way.
func TestCrashAtEveryStep(t *testing.T) {
	for _, leases := range []bool{false, true} {
		golden := faulty.Wrap(mem.New(mem.Options{Leases: leases}))
		fixture := crashFixture()
		spec := fixture.Spec(1)
		spec.Setting.UnitBytes = 3 * 16
		synctest.Test(t, func(t *testing.T) { mustSucceed(t, newLife(t, fixture, spec, golden)) })
		steps := golden.Durable()
		if steps < 20 {
			t.Fatalf("only %d durable operations: the run is not what this test is about", steps)
		}
		for k := 1; k <= steps; k++ {
			for _, when := range []faulty.When{faulty.Before, faulty.After} {
				t.Run(fmt.Sprintf("leases=%t/%d/%v", leases, k, when), func(t *testing.T) {
					synctest.Test(t, func(t *testing.T) { crashAt(t, leases, k, when) })
				})
			}
		}
	}
}

// TestTablesCrashAtEveryStep is TestCrashAtEveryStep for tables that share the writes of their journals. The order of their steps
// varies, so a step of the last run may not exist in this one.
func TestTablesCrashAtEveryStep(t *testing.T) {
	newFixture := func() *enginetest.Fixture {
		fixture := crashFixture()
		fixture.Tables = []string{"a", "b", "c"}
		return fixture
	}
	golden := faulty.Wrap(mem.New(mem.Options{Leases: true}))
	synctest.Test(t, func(t *testing.T) {
		fixture := newFixture()
		mustRun(t, newLife(t, fixture, fixture.Spec(2), golden))
	})
	if !slices.ContainsFunc(golden.Trace(), func(op faulty.Op) bool { return isShared(op.To) }) {
		t.Fatal("the tables have shared no write")
	}
	for k := 1; k <= golden.Durable(); k++ {
		for _, when := range []faulty.When{faulty.Before, faulty.After} {
			t.Run(fmt.Sprintf("%d/%v", k, when), bubble(func(t *testing.T) {
				fixture := newFixture()
				spec := fixture.Spec(2)
				l := newLife(t, fixture, spec, afterTwoDeaths(t, fixture, spec, true, k, when))
				if result := mustRun(t, l); result.State != job.StateSucceeded || result.RowsWritten != 3*2*7 {
					t.Errorf("result: %+v", result)
				}
				checkTarget(t, l, nil)
			}))
		}
	}
}

func crashAt(t *testing.T, leases bool, k int, when faulty.When) {
	fixture := crashFixture()
	spec := fixture.Spec(1)
	spec.Setting.UnitBytes = 3 * 16
	result := mustSucceed(t, newLife(t, fixture, spec, afterTwoDeaths(t, fixture, spec, leases, k, when)))
	if result.MasterAttempts < 1 || result.Attempts < fixture.Splits {
		t.Errorf("result %+v does not count what happened", result)
	}
}

// afterTwoDeaths dies at step k, and then once more at step k of the second life, so that recovering is interrupted as well. It
// returns the file system of the third life.
func afterTwoDeaths(t *testing.T, fixture *enginetest.Fixture, spec *job.Spec, leases bool, k int, when faulty.When) *mem.FS {
	store := mem.New(mem.Options{Leases: leases, RecoverPolls: 0,
		Keep: func(_ string, durable, written int64) int64 { return (durable + written) / 2 }})
	for range 2 {
		victim := store.Client()
		f := faulty.Wrap(victim)
		f.Add(faulty.Rule{DurableNth: k, When: when, Err: errDead, Dead: true, Do: victim.Crash})
		ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
		result, err := newLife(t, fixture, spec, f).run(ctx)
		cancel()
		if ctx.Err() != nil && errors.Is(context.Cause(ctx), context.DeadlineExceeded) {
			t.Fatalf("a dying process did not end: %+v, %v", result, err)
		}
	}
	return store.Client()
}
