package sqldb_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	kit "github.com/weft-hadoop/weft/internal/sql/sqltarget/sqltargettest"
	"github.com/weft-hadoop/weft/plugins"
)

// begunRun is a run with its row in the checkpoint table. Each of its units inserts one row into table t.
type begunRun struct {
	sqldb.Checkpoints
	t       *testing.T
	session sqldb.Session
}

var planned = time.Date(2026, 3, 1, 8, 0, 0, 0, time.UTC)

// beginRun begins a run in generation 1.
func beginRun(t *testing.T, f *kit.File, id string) begunRun {
	t.Helper()
	f.Exec("CREATE TABLE IF NOT EXISTS t (v TEXT)")
	db := f.Database("t", kit.NewSetup(id))
	r := begunRun{Checkpoints: db.Checkpoints(), t: t, session: connect(t, db)}
	kit.Must(t, r.Create(t.Context(), r.session))
	kit.Must(t, r.Begin(t.Context(), r.session, planned, sqldb.RunOrigin{Table: "t"}))
	kit.Must(t, r.Fence(t.Context(), r.session, 1, nil))
	return r
}

func attemptOf(split int, generation int64, number int) plugins.Attempt {
	return plugins.Attempt{Split: plugins.Split{ID: split}, Generation: generation, Number: number}
}

func unitOf(a plugins.Attempt, sequence int) plugins.Manifest {
	return plugins.ManifestOf(a, plugins.Unit{Sequence: sequence})
}

func (r begunRun) tryClaim(a plugins.Attempt) error {
	_, _, err := r.Claim(r.t.Context(), r.session, a)
	return err
}

// commitUnit inserts a row, and advances the checkpoint in the same transaction.
func (r begunRun) commitUnit(a plugins.Attempt, sequence int, row string) error {
	ctx := r.t.Context()
	return sqldb.WithTransaction(ctx, r.session, func() error {
		if _, err := r.session.Exec(ctx, "INSERT INTO t VALUES (?)", row); err != nil {
			return err
		}
		return r.Advance(ctx, r.session, a, unitOf(a, sequence), sqldb.Progress{})
	})
}

func TestLaterAttemptContinuesAndFencesTheEarlierOne(t *testing.T) {
	f := kit.NewFile(t)
	r := beginRun(t, f, "run")
	first, second := attemptOf(0, 1, 1), attemptOf(0, 1, 2)
	kit.Must(t, r.tryClaim(first))
	kit.Must(t, r.commitUnit(first, 0, "first 0"))
	kit.Must(t, r.commitUnit(first, 1, "first 1"))

	newest, _, err := r.Claim(t.Context(), r.session, second)
	if err != nil || newest == nil || newest.Sequence != 1 {
		t.Fatalf("the second attempt continues after %+v, %v; want unit 1", newest, err)
	}
	kit.WantReason(t, r.commitUnit(first, 2, "first 2"), plugins.ReasonFenced)
	kit.WantReason(t, r.tryClaim(first), plugins.ReasonFenced)
	kit.Must(t, r.commitUnit(second, 2, "second 2"))
	f.Want("SELECT v FROM t", "first 0", "first 1", "second 2")
	f.Want("SELECT generation, attempt, sequence FROM _weft_checkpoint WHERE split = 0", "1|2|2")
}

func TestUnitIsNeitherRepeatedNorLeftOut(t *testing.T) {
	f := kit.NewFile(t)
	r, a := beginRun(t, f, "run"), attemptOf(0, 1, 1)
	kit.Must(t, r.tryClaim(a))
	kit.Must(t, r.commitUnit(a, 0, "once"))
	kit.WantReason(t, r.commitUnit(a, 0, "twice"), plugins.ReasonChanged)
	kit.WantReason(t, r.commitUnit(a, 2, "after a gap"), plugins.ReasonChanged)
	f.Want("SELECT v FROM t", "once")

	for sequence, want := range []bool{true, false} {
		if isCommitted, err := r.Committed(t.Context(), r.session, a, unitOf(a, sequence)); err != nil || isCommitted != want {
			t.Errorf("unit %d is committed: %t, %v", sequence, isCommitted, err)
		}
	}
	kit.Must(t, r.Complete(t.Context(), r.session, []plugins.Manifest{unitOf(a, 0)}))
	kit.WantReason(t, r.Complete(t.Context(), r.session, []plugins.Manifest{unitOf(a, 1)}), plugins.ReasonGone)
}

func TestFenceStopsAllButTheAdoptedAttempts(t *testing.T) {
	f := kit.NewFile(t)
	r := beginRun(t, f, "run")
	fenced, adopted := attemptOf(0, 1, 3), attemptOf(1, 1, 1)
	unopened, adoptedUnopened := attemptOf(2, 1, 1), attemptOf(3, 1, 1)
	kit.Must(t, r.tryClaim(fenced))
	kit.Must(t, r.tryClaim(adopted))

	kit.Must(t, r.Fence(t.Context(), r.session, 2, []plugins.Attempt{adopted, adoptedUnopened}))
	kit.WantReason(t, r.commitUnit(fenced, 0, "fenced"), plugins.ReasonFenced)
	kit.WantReason(t, r.tryClaim(unopened), plugins.ReasonFenced)
	kit.WantReason(t, r.Fence(t.Context(), r.session, 1, nil), plugins.ReasonFenced)

	successor := attemptOf(0, 2, 1) // the numbers of attempts begin again
	kit.Must(t, r.tryClaim(successor))
	kit.Must(t, r.tryClaim(adoptedUnopened))
	kit.Must(t, r.commitUnit(successor, 0, "successor"))
	kit.Must(t, r.commitUnit(adopted, 0, "adopted"))
	kit.Must(t, r.commitUnit(adoptedUnopened, 0, "adopted before its claim"))
	f.Want("SELECT v FROM t", "successor", "adopted", "adopted before its claim")
}

func TestEndedRunTakesNoMoreRows(t *testing.T) {
	f := kit.NewFile(t)
	long := strings.Repeat("r", 70) // the column has a shorter form
	ended, other, a := beginRun(t, f, long+"ended"), beginRun(t, f, "other"), attemptOf(0, 1, 1)
	kit.Must(t, ended.tryClaim(a))
	kit.Must(t, other.tryClaim(a))

	kit.Must(t, other.Of(long+"ended").Delete(t.Context(), other.session))
	kit.WantReason(t, ended.commitUnit(a, 0, "ended"), plugins.ReasonFenced)
	kit.WantReason(t, ended.tryClaim(attemptOf(1, 1, 1)), plugins.ReasonFenced)
	kit.Must(t, other.commitUnit(a, 0, "other"))
	f.Want("SELECT v FROM t", "other")
}

func TestBeginRefusesTheCheckpointsOfAnEarlierRunWithItsID(t *testing.T) {
	r, origin := beginRun(t, kit.NewFile(t), "run"), sqldb.RunOrigin{Table: "t"}
	kit.Must(t, r.Begin(t.Context(), r.session, planned, origin))
	kit.WantReason(t, r.Begin(t.Context(), r.session, planned.Add(time.Hour), origin), plugins.ReasonChanged)
}

func TestSealedSplitsAreThoseWithAUnit(t *testing.T) {
	f := kit.NewFile(t)
	r, other := beginRun(t, f, "run"), beginRun(t, f, "other")
	kit.Must(t, r.tryClaim(attemptOf(0, 1, 1)))
	for _, split := range []int{3, 1, 2} {
		kit.Must(t, r.tryClaim(attemptOf(split, 1, 1)))
		kit.Must(t, r.commitUnit(attemptOf(split, 1, 1), 0, "row"))
	}
	sealed := func(c sqldb.Checkpoints, limit int) (splits []int) {
		rows, err := c.SealedSplits(t.Context(), other.session, limit)
		kit.Must(t, err)
		for _, row := range rows {
			unit, err := row.NewestUnit()
			kit.Must(t, err)
			splits = append(splits, unit.Split)
		}
		slices.Sort(splits)
		return splits
	}
	got := fmt.Sprint(sealed(other.Of("run"), 0), sealed(other.Of("run"), 2), sealed(other.Checkpoints, 0))
	if want := "[1 2 3] [1 2] []"; got != want {
		t.Errorf("all splits, the first two, and those of the other run are %s; want %s", got, want)
	}
}

func TestRunOnceRepeatsOnlyAFailedStatement(t *testing.T) {
	ctx, f := t.Context(), kit.NewFile(t)
	r := beginRun(t, f, "run")
	run := func(number int, statements ...string) error {
		return r.RunOnce(ctx, r.session, number, func() error { return sqldb.ExecAll(ctx, r.session, statements...) })
	}
	kit.Must(t, run(0, "INSERT INTO t VALUES ('first')"))
	if err := run(1, "INSERT INTO t VALUES ('failed')", "no SQL"); err == nil {
		t.Error("a failed statement causes no error")
	}
	kit.Must(t, run(0, "INSERT INTO t VALUES ('first again')"))
	kit.Must(t, run(1, "INSERT INTO t VALUES ('second')"))
	f.Want("SELECT v FROM t", "first", "second")
}
