package am_test

import (
	"context"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/fsys/faulty"
	"github.com/weft-hadoop/weft/internal/fsys/mem"
	"github.com/weft-hadoop/weft/internal/run/enginetest"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/run/umbilical"
	"github.com/weft-hadoop/weft/plugins"
)

// unevenRun is a run of 64 splits on 8 nodes with 2 slots each. The plan takes all splits for equal.
type unevenRun struct {
	// length is the time that the rows take if all slots are busy.
	length time.Duration
	// isSkewed puts half of all rows into one split. hasSlowNode makes one node ten times slower.
	isSkewed, hasSlowNode bool
	tables                int
	change                func(*job.Spec)
}

// measure returns the time of the run on a virtual clock. Sealing a unit takes 0.2 s, and dividing a split 0.5 s.
func (u unevenRun) measure(t *testing.T) (took time.Duration, result *job.Result) {
	const slots, splits, rows, batch = 16, 64, 630, 2
	synctest.Test(t, func(t *testing.T) {
		newFixture := func() *enginetest.Fixture {
			f := &enginetest.Fixture{Dir: "/out", Splits: splits, Rows: rows, BatchRows: batch, Divides: true, Tables: tablesFixture(u.tables).Tables,
				BeforeDivide: func(ctx context.Context) error { return wait(ctx, 500*time.Millisecond) }}
			if u.isSkewed {
				f.Rows, f.LastRows = rows*splits/2/(splits-1), rows*splits/2
			}
			return f
		}
		fixture := newFixture()
		spec := fixture.Spec(slots)
		if spec.Setting.YARN.Slots = 2; u.change != nil {
			u.change(spec)
		}
		y := newYard(t, fixture, spec)
		y.of = func(id string) (*enginetest.Fixture, umbilical.Link) {
			f, slowness := newFixture(), time.Duration(1)
			if u.hasSlowNode && id == "c1" {
				slowness = 10
			}
			f.FS = fixture.FS
			f.BeforeRow = func(ctx context.Context, _ int64) error {
				return wait(ctx, slowness*u.length*slots/(splits*rows))
			}
			f.BeforeSeal = func(ctx context.Context, _ plugins.Unit) error { return wait(ctx, slowness*200*time.Millisecond) }
			return f, y
		}
		start := time.Now()
		a := y.start(newFixture(), nil)
		<-a.ended
		took, result = time.Since(start), y.finish(a)
	})
	return took, result
}

// TestUnevenRunsEndLikeEvenOnes gives the figures of docs/topics/benchmarks.md with -v.
func TestUnevenRunsEndLikeEvenOnes(t *testing.T) {
	for _, length := range []time.Duration{2 * time.Minute, 10 * time.Minute} {
		even, result := unevenRun{length: length}.measure(t)
		if result.Divided > 0 {
			t.Errorf("an even run of %s has divided %d splits", length, result.Divided)
		}
		for name, u := range map[string]unevenRun{"skew": {length: length, isSkewed: true}, "slow node": {length: length, hasSlowNode: true}} {
			took, result := u.measure(t)
			ratio := took.Seconds() / even.Seconds()
			t.Logf("%s, even run of %s: ratio %.2f, %d splits, %d divided", name, even, ratio, result.Splits, result.Divided)
			if ratio > 1.3 || result.Splits > 2*64 {
				t.Errorf("%s: %.2f times the %s of an even run, with %d splits", name, ratio, even, result.Splits)
			}
			if length > 2*time.Minute {
				continue
			}
			u.change = func(s *job.Spec) { s.Setting.KeepSplits = true }
			took, result = u.measure(t)
			if t.Logf("%s without divisions: ratio %.2f", name, took.Seconds()/even.Seconds()); result.Divided > 0 {
				t.Errorf("%s: %d splits were divided although the job forbids it", name, result.Divided)
			}
		}
	}
}

func TestTablesShareIdleSlots(t *testing.T) {
	even, _ := unevenRun{length: time.Minute, tables: 2}.measure(t)
	took, result := unevenRun{length: time.Minute, tables: 2, isSkewed: true}.measure(t)
	if ratio := took.Seconds() / even.Seconds(); ratio > 1.3 || result.Divided < 2 {
		t.Errorf("%.2f times the %s of an even run, with %d divided splits", ratio, even, result.Divided)
	}
}

func TestSpeedLimitIsNoReasonToDivide(t *testing.T) {
	_, result := unevenRun{length: time.Second, isSkewed: true, change: func(s *job.Spec) { s.Setting.RowsPerSecond = 1000 }}.measure(t)
	if result.Divided > 0 {
		t.Errorf("%d splits were divided", result.Divided)
	}
}

// longSplit is one split that takes 22 s.
func longSplit(toDatabase bool) *enginetest.Fixture {
	f := &enginetest.Fixture{Dir: "/out", Splits: 1, Rows: 44, BatchRows: 1, Divides: true,
		BeforeRow: func(ctx context.Context, _ int64) error { return wait(ctx, 500*time.Millisecond) }}
	if toDatabase {
		f.Database = new(enginetest.Database)
	}
	return f
}

// TestCrashAroundADivision kills the process before and after each durable operation of a run that divides its split.
func TestCrashAroundADivision(t *testing.T) {
	live := func(t *testing.T, fixture *enginetest.Fixture, files fsys.FS) *life {
		l := newLife(t, fixture, fixture.Spec(3), files)
		l.host.options.ReportEvery = time.Second
		return l
	}
	for _, toDatabase := range []bool{false, true} {
		golden := faulty.Wrap(mem.New(mem.Options{}))
		synctest.Test(t, func(t *testing.T) {
			if result := mustSucceed(t, live(t, longSplit(toDatabase), golden)); result.Divided != 1 || result.Splits != 4 {
				t.Fatalf("%d splits, %d divided", result.Splits, result.Divided)
			}
		})
		for k := 1; k <= golden.Durable(); k++ {
			for _, when := range []faulty.When{faulty.Before, faulty.After} {
				t.Run(fmt.Sprintf("database=%t/%d/%v", toDatabase, k, when), bubble(func(t *testing.T) {
					store, fixture := mem.New(mem.Options{}), longSplit(toDatabase)
					victim := store.Client()
					files := faulty.Wrap(victim)
					ctx, die := context.WithCancel(t.Context())
					defer die()
					files.Add(faulty.Rule{DurableNth: k, When: when, Err: errDead, Dead: true, Do: func() { victim.Crash(); die() }})
					_, _ = live(t, fixture, files).run(ctx) // it dies
					mustSucceed(t, live(t, fixture, store.Client()))
				}))
			}
		}
	}
}
