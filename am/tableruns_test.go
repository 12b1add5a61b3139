package am_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/fsys/mem"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/enginetest"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

func tablesFixture(tables int) *enginetest.Fixture {
	fixture := &enginetest.Fixture{Dir: "/out", Splits: 2, Rows: 50, BatchRows: 10}
	for i := range tables {
		fixture.Tables = append(fixture.Tables, fmt.Sprintf("t%02d", i))
	}
	return fixture
}

func mustRun(t *testing.T, l *life) *job.Result {
	t.Helper()
	result, err := l.run(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return result
}

// tablesIn returns the names of the tables in one state.
func tablesIn(r *job.Result, state job.State) (names []string) {
	for _, table := range r.Tables {
		if table.State == state {
			names = append(names, table.Table)
		}
	}
	return names
}

func TestTablesShareTheSlots(t *testing.T) {
	bubble(func(t *testing.T) {
		fixture := tablesFixture(20)
		var reading, most atomic.Int64
		fixture.BeforeRow = func(ctx context.Context, _ int64) error {
			now := reading.Add(1)
			defer reading.Add(-1)
			if now > most.Load() {
				most.Store(now)
			}
			return wait(ctx, 10*time.Millisecond)
		}
		spec := fixture.Spec(3)
		spec.Setting.YARN.Slots = 2
		l := newLife(t, fixture, spec, mem.New(mem.Options{}))
		result := mustRun(t, l)
		checkTarget(t, l, nil)
		if result.State != job.StateSucceeded || result.RowsWritten != 2000 || result.Splits != 40 || result.Attempts != 40 || result.Verify != "conserved" {
			t.Errorf("result: %+v", result)
		}
		if most.Load() != 3 || l.host.granted != 2 {
			t.Errorf("%d splits at a time in %d containers, want 3 in 2", most.Load(), l.host.granted)
		}
		if p := l.master.Snapshot(); p.Percent != 100 || p.Tables.Succeeded != 20 || p.RowsWritten != 2000 {
			t.Errorf("progress: %+v", p)
		}
	})(t)
}

func TestSpeedLimitIsForAllTables(t *testing.T) {
	bubble(func(t *testing.T) {
		fixture := tablesFixture(10)
		spec := fixture.Spec(4)
		spec.Setting.RowsPerSecond = 20
		if result := mustRun(t, newLife(t, fixture, spec, mem.New(mem.Options{}))); result.DurationMillis < 40_000 {
			t.Errorf("1000 rows at 20 a second took %d ms", result.DurationMillis)
		}
	})(t)
}

// failing makes the named tables fail, and records which tables were planned.
func failing(fixture *enginetest.Fixture, reason plugins.Reason, names ...string) (planned func() []string) {
	var mu sync.Mutex
	seen := map[string]bool{}
	fixture.BeforeDescribe = func(table string) error {
		mu.Lock()
		defer mu.Unlock()
		if seen[table] = true; slices.Contains(names, table) {
			return &plugins.Error{Class: plugins.Fatal, Reason: reason, Err: errors.New("broken " + table)}
		}
		return nil
	}
	return func() []string { return slices.Sorted(maps.Keys(seen)) }
}

func TestFailedTablesAreRepeatedAlone(t *testing.T) {
	bubble(func(t *testing.T) {
		fixture, files := tablesFixture(12), mem.New(mem.Options{})
		failing(fixture, plugins.ReasonSchema, "t01", "t07")
		result := mustRun(t, newLife(t, fixture, fixture.Spec(2), files))
		if result.ExitCode != job.ExitFailed || result.Cause != "2 of 12 tables failed: t01, t07" || len(tablesIn(result, job.StateSucceeded)) != 10 ||
			!strings.Contains(result.Tables[7].Cause, "broken t07") {
			t.Fatalf("result: %+v", result)
		}

		fixture.Tables = append(fixture.Tables, "later") // the run keeps its list
		planned := failing(fixture, "")
		l := newLife(t, fixture, fixture.Spec(2), files)
		result = mustRun(t, l)
		fixture.Tables = fixture.Tables[:12]
		checkTarget(t, l, nil)
		if result.State != job.StateSucceeded || result.RowsWritten != 1200 || !slices.Equal(planned(), []string{"t01", "t07"}) {
			t.Errorf("planned %v; result: %+v", planned(), result)
		}
	})(t)
}

func TestSomeFailuresBeginNoFurtherTable(t *testing.T) {
	for name, c := range map[string]struct {
		reason plugins.Reason
		policy job.TableError
		code   int
	}{
		"onTableError is stop":                {plugins.ReasonGone, job.StopTables, job.ExitFailed},
		"they need the same server and login": {plugins.ReasonUnreachable, "", job.ExitTemporary},
	} {
		t.Run(name, bubble(func(t *testing.T) {
			fixture := tablesFixture(40)
			failing(fixture, c.reason, "t00")
			fixture.BeforeRow = func(ctx context.Context, _ int64) error { return wait(ctx, time.Millisecond) }
			spec := fixture.Spec(2)
			spec.Setting.OnTableError = c.policy
			result := mustRun(t, newLife(t, fixture, spec, mem.New(mem.Options{})))
			waiting := len(tablesIn(result, job.StateAccepted))
			if result.ExitCode != c.code || !strings.HasSuffix(result.Cause, fmt.Sprint(waiting, " did not begin, because ", name)) ||
				waiting < 28 || len(tablesIn(result, job.StateSucceeded)) != 39-waiting { // at most 12 are active
				t.Errorf("result: %+v", result)
			}
		}))
	}
}

func TestEachTableHasItsOwnErrorLimit(t *testing.T) {
	bubble(func(t *testing.T) {
		fixture := tablesFixture(5)
		fixture.Refused = func(id int64) bool { return id < 2 }
		spec := fixture.Spec(2)
		spec.Setting.ErrorLimit.Record = 2
		l := newLife(t, fixture, spec, mem.New(mem.Options{}))
		if result := mustRun(t, l); result.State != job.StateSucceeded || result.RowsDirty != 10 || result.DirtyReasons[plugins.RowFormat] != 10 {
			t.Errorf("result: %+v", result)
		}
		checkTarget(t, l, fixture.Refused)
	})(t)
}

func TestKilledTablesContinue(t *testing.T) {
	bubble(func(t *testing.T) {
		fixture, files := tablesFixture(10), mem.New(mem.Options{})
		first := newLife(t, fixture, fixture.Spec(2), files)
		var read atomic.Int64
		fixture.BeforeRow = func(ctx context.Context, _ int64) error {
			if read.Add(1) == 325 {
				first.master.Kill(job.ReasonKilled, "by the test", time.Minute)
			}
			return wait(ctx, 10*time.Millisecond)
		}
		killed := mustRun(t, first)
		if killed.ExitCode != job.ExitKilled || killed.RowsWritten <= 200 || len(tablesIn(killed, job.StateKilled)) == 0 {
			t.Fatalf("result: %+v", killed)
		}
		second := newLife(t, fixture, fixture.Spec(2), files)
		if result := mustRun(t, second); result.State != job.StateSucceeded || result.RowsWritten != 1000 {
			t.Errorf("result: %+v", result)
		}
		checkTarget(t, second, nil)
	})(t)
}

func TestOneSnapshotCoversAllTables(t *testing.T) {
	for _, late := range []bool{false, true} {
		t.Run(fmt.Sprint("late ", late), bubble(func(t *testing.T) {
			fixture := tablesFixture(15)
			fixture.Views.Late = late
			spec := fixture.Spec(3)
			spec.Setting.Consistency, spec.Setting.YARN.Slots = plugins.ConsistencySnapshot, 1
			l := newLife(t, fixture, spec, mem.New(mem.Options{}))
			result := mustRun(t, l)
			checkTarget(t, l, nil)
			if rows := fixture.Views.Rows(); !maps.Equal(rows, map[string]int64{"view-1": 1500}) || fixture.Views.Early() > 0 || fixture.Views.Held() {
				t.Errorf("rows by snapshot: %v", rows)
			}
			if result.Consistency != "snapshot" || result.Snapshot != "moment 1" || result.DurationMillis > 10_000 {
				t.Errorf("result: %+v", result)
			}
		}))
	}
}

func TestResumeTakesNoSecondSnapshotForTheRemainingTables(t *testing.T) {
	bubble(func(t *testing.T) {
		fixture, files := tablesFixture(4), mem.New(mem.Options{})
		spec := fixture.Spec(2)
		spec.Setting.Consistency = plugins.ConsistencySnapshot
		failing(fixture, plugins.ReasonSchema, "t02")
		mustRun(t, newLife(t, fixture, spec, files))
		failing(fixture, "")
		if result := mustRun(t, newLife(t, fixture, spec, files)); result.Reason != plugins.ReasonSnapshotLost {
			t.Fatalf("result: %+v", result)
		}
		spec.Setting.Consistency = plugins.ConsistencySplit
		l := newLife(t, fixture, spec, files)
		if result := mustRun(t, l); result.State != job.StateSucceeded || result.Degraded == "" {
			t.Errorf("result: %+v", result)
		}
		checkTarget(t, l, nil)
	})(t)
}

func TestNextRunReportsNewAndVanishedTables(t *testing.T) {
	bubble(func(t *testing.T) {
		fixture := tablesFixture(3)
		var files fsys.FS = mem.New(mem.Options{})
		if result := mustRun(t, newLife(t, fixture, fixture.Spec(2), files)); result.NewTables != nil {
			t.Errorf("the first run has the new tables %v", result.NewTables)
		}
		for _, dir := range []string{(checkpoint.Root{Dir: "/weft"}).Run("r1").Dir, fixture.Dir} {
			if err := files.RemoveAll(t.Context(), dir); err != nil {
				t.Fatal(err)
			}
		}
		fixture.Tables = []string{"t00", "t02", "young"}
		result := mustRun(t, newLife(t, fixture, fixture.Spec(2), files))
		if !slices.Equal(result.NewTables, []string{"young"}) || !slices.Equal(result.VanishedTables, []string{"t01"}) {
			t.Errorf("result: %+v", result)
		}
	})(t)
}
