package simulation

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/internal/run/enginetest"
)

// settledFollower returns a follower that has synced all tables, and has had the time to take them into its stream.
func (w *world) settledFollower(every time.Duration) *follower {
	w.t.Helper()
	f := w.follow(every, "")
	w.pass(5*every + 5*time.Second)
	w.requireEqual(w.tables()...)
	return f
}

// requireSuccess fails the test if a round has ended without success.
func (f *follower) requireSuccess() {
	f.world.t.Helper()
	for _, r := range f.allRounds() {
		select {
		case <-r.ended:
			if !r.hasSucceeded() {
				f.world.t.Fatalf("%s has failed: %s", r.name, r.outcome())
			}
		default:
		}
	}
}

func TestStreamDoesNotEndByItself(t *testing.T) {
	for _, onlyTable := range []string{"", "t"} {
		inEachWorld(t, func(w *world) {
			w.onlyTable = onlyTable
			f := w.settledFollower(time.Second)
			rounds, reads := len(f.allRounds()), w.count("log read")
			w.reading(func() {
				w.pass(time.Hour)
				w.put("t", 1, 10)
				w.awaitEqual(2*time.Second, "t")
			})
			if now := len(f.allRounds()); now != rounds || w.count("log read") != reads {
				w.t.Errorf("%d rounds and %d reads of the log have begun", now-rounds, w.count("log read")-reads)
			}
		}, streamingKinds...)
	}
}

// An unlogged table gives a follower with a stream a round at each interval too.
func TestRoundsDoNotOpenIdleTables(t *testing.T) {
	inEachWorld(t, func(w *world) {
		w.commit("t leaves the log", func(tx *tx) { tx.SetLogged("t", false) })
		f := w.settledFollower(3 * time.Second)
		w.pass(time.Minute) // after that, a table no longer counts as one that has changed lately
		rounds, loads, plans := len(f.allRounds()), w.count("store load record idle"), w.count("source describe idle")
		for n := range int64(18) {
			w.put("t", 1, 10+n)
			w.pass(10 * time.Second)
		}
		rounds, loads = len(f.allRounds())-rounds, w.count("store load record idle")-loads
		if rounds < 50 || loads > 12 || w.count("source describe idle") != plans {
			w.t.Errorf("%d rounds in three minutes have loaded the record of the idle table %d times, and asked %d times for its columns",
				rounds, loads, w.count("source describe idle")-plans)
		}
		f.requireSuccess()
	})
}

func TestFollowerLetsTheSourceRemoveItsLog(t *testing.T) {
	inEachWorld(t, func(w *world) {
		f := w.settledFollower(5 * time.Second)
		w.put("t", 1, 10)
		written := w.source.End()
		for n := range int64(6) {
			w.pass(15 * time.Second)
			w.put("t", 2, n)
		}
		if kept := w.source.Kept(); kept < written {
			w.t.Errorf("the source keeps its log from offset %d, although the target has had offset %d for a minute", kept, written)
		}
		f.stop()
		w.sync()
	})
}

// A follower stores the positions of idle tables later than it reaches them. The source must keep its log until then.
func TestKilledFollowerNeedsNoComparison(t *testing.T) {
	inEachWorld(t, func(w *world) {
		f := w.settledFollower(2 * time.Second)
		for n := range int64(3) {
			w.put("t", 1, 10+n)
			w.pass(5 * time.Second)
		}
		w.onRequest(func(p *process, _ enginetest.Op) error {
			p.run.kill()
			return nil
		})
		<-f.ended
		w.onRequest(nil)
		w.sync()
	})
}

func TestFollowerNoticesAnEmptiedTarget(t *testing.T) {
	inEachWorld(t, func(w *world) {
		w.settledFollower(10 * time.Second)
		if err := w.store.Empty(w.t.Context(), "idle"); err != nil {
			w.t.Fatal(err)
		}
		w.reading(func() { w.awaitEqual(11*time.Minute, "idle") }, "idle")
	})
}

func TestFollowerTriesADirtyRowAgainAfterAnHour(t *testing.T) {
	inEachWorld(t, func(w *world) {
		var isRefused atomic.Bool
		w.store.Refuses = func(r row) bool { return r["n"] < 0 && isRefused.Load() }
		w.settledFollower(30 * time.Second)
		isRefused.Store(true)
		w.reading(func() {
			w.put("t", 1, -1)
			w.pass(5 * time.Minute)
			if isRefused.Store(false); w.isEqual("t") {
				w.t.Error("the target has the dirty row")
			}
			w.awaitEqual(time.Hour, "t")
		})
	})
}

func TestFollowerMeetsSchemaChangesAndNewTables(t *testing.T) {
	for _, logsDDL := range []bool{false, true} {
		inEachWorld(t, func(w *world) {
			w.source.LogsDDL = logsDDL
			f := w.settledFollower(time.Second)
			catchUp := func() { w.awaitEqual(15*time.Second, w.tables()...) }
			w.commit("add a column", func(tx *tx) { tx.AddColumn("t", "added", nil) })
			w.commit("write it", func(tx *tx) { tx.Put("t", 1, row{"added": 1}) })
			w.reading(catchUp)
			w.pass(10 * time.Second)
			w.commit("convert a column", func(tx *tx) { tx.Convert("t", "n", func(n int64) int64 { return -n }) })
			w.reading(catchUp, "t")
			w.pass(10 * time.Second)
			w.createTable("later", 1)
			w.reading(catchUp, "later")
			f.requireSuccess()
		})
	}
}

func TestFollowerCrossesAFailover(t *testing.T) {
	inEachWorld(t, func(w *world) {
		w.settledFollower(time.Second)
		w.put("t", 1, 10)
		w.awaitEqual(5*time.Second, "t")
		w.pass(5 * time.Second)
		w.source.Failover(w.source.End())
		w.put("t", 1, 11)
		w.reading(func() { w.awaitEqual(15*time.Second, "t") })
	})
}

func TestFailingTableDoesNotHoldTheOthersBack(t *testing.T) {
	inEachWorld(t, func(w *world) {
		w.settledFollower(time.Second)
		w.refuseWrites("t")
		w.put("t", 1, 10)
		for n := range int64(10) {
			w.pass(17 * time.Second)
			w.put("idle", 1, 10+n)
			w.awaitEqual(5*time.Second, "idle")
		}
		w.onRequest(nil)
		w.awaitEqual(2*time.Minute, "t")
	}, streamingKinds...)
}

// The follower remembers positions that the other run has moved.
func TestFollowerGoesOnAfterAnotherRun(t *testing.T) {
	inEachWorld(t, func(w *world) {
		w.settledFollower(20 * time.Second)
		w.reading(func() {
			w.put("t", 1, 10)
			w.startSync().succeeds()
			w.put("t", 2, 20)
			w.put("idle", 2, 20)
			w.awaitEqual(time.Minute, "t", "idle")
		})
	}, enginetest.KeyedRuns, enginetest.Transactional)
}
