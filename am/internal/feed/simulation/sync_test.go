package simulation

import (
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/internal/run/enginetest"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/transform"
	"github.com/weft-hadoop/weft/plugins"
)

const failOnGap = `"onGap": "fail"`

// says fails the test unless the outcome of the run has a text.
func (r *run) says(text string) {
	r.world.t.Helper()
	if !strings.Contains(r.outcome(), text) {
		r.world.t.Fatalf("the outcome of %s lacks %q: %s", r.name, text, r.outcome())
	}
}

// hasChanged fails the test unless the run has counted these rows.
func (r *run) hasChanged(inserted, updated, deleted int64) {
	r.world.t.Helper()
	if c := r.result.Changes; c == nil || c.Inserted != inserted || c.Updated != updated || c.Deleted != deleted {
		r.world.t.Fatalf("%s has counted %+v, want %d inserted, %d updated and %d deleted", r.name, c, inserted, updated, deleted)
	}
}

func (w *world) requireRows(table string, want int) {
	w.t.Helper()
	if got := len(w.store.Contents().Rows(table)); got != want {
		w.t.Fatalf("the target of %s has %d rows, want %d", table, got, want)
	}
}

func TestSyncAppliesTheLastChangeOfEachKey(t *testing.T) {
	for _, onlyTable := range []string{"", "t"} {
		inEachWorld(t, func(w *world) {
			w.onlyTable = onlyTable
			w.firstSync()
			w.put("t", 7, 7)
			w.put("t", 8, 8)
			w.put("t", 3, 30)
			w.commit("delete 1 and 7, and move 2 to 20", func(tx *tx) {
				tx.Delete("t", 1)
				tx.Delete("t", 7)
				tx.ChangeKey("t", 2, 20)
			})
			w.put("t", 3, 31)
			w.sync().hasChanged(2, 1, 2)
			w.sync().hasChanged(0, 0, 0)
		})
	}
}

func TestIdleTableHasNoRun(t *testing.T) {
	inEachWorld(t, func(w *world) {
		w.firstSync()
		described := w.count("source describe idle")
		for n := range int64(3) {
			w.put("t", 1, 10+n)
			for _, table := range w.sync().result.Tables {
				if table.Table == "idle" && !table.IsIdle {
					w.t.Errorf("the table is not reported as idle: %+v", table)
				}
			}
			if kept, end := w.source.Kept(), w.source.End(); kept != end {
				w.t.Fatalf("the source keeps its log from offset %d, and ends at %d", kept, end)
			}
		}
		if w.count("source describe idle") != described {
			w.t.Error("the idle table was planned")
		}
		w.put("idle", 1, 5)
		w.sync().hasChanged(0, 1, 0)
	})
}

func TestGapIsComparedUnlessTheJobFailsOnIt(t *testing.T) {
	change := func(change func(*tx)) func(*world) { return func(w *world) { w.commit("the gap", change) } }
	gaps := map[string]struct {
		make   func(*world)
		reason string
	}{
		"truncate":  {change(func(tx *tx) { tx.Truncate("t") }), "truncated"},
		"statement": {change(func(tx *tx) { tx.PutAsStatement("t", 1, row{"n": 9}) }), "a statement in place of its rows"},
		"rewrite":   {change(func(tx *tx) { tx.Convert("t", "n", func(n int64) int64 { return -n }) }), "rewritten"},
		"default":   {change(func(tx *tx) { tx.AddColumn("t", "added", new(int64(7))) }), "columns"},
		"unlogged for a while": {change(func(tx *tx) {
			tx.SetLogged("t", false)
			tx.Delete("t", 1)
			tx.SetLogged("t", true)
		}), "publication"},
		"emptied target": {func(w *world) {
			if err := w.store.Empty(w.t.Context(), "t"); err != nil {
				w.t.Fatal(err)
			}
		}, "the target is empty"},
	}
	for name, gap := range gaps {
		t.Run(name, func(t *testing.T) {
			inEachWorld(t, func(w *world) {
				w.settings = failOnGap
				w.firstSync()
				gap.make(w)
				w.put("t", 5, 5)
				w.put("idle", 5, 5)
				w.reading(func() { w.startSync().fails("must be compared").says(gap.reason) })
				w.requireEqual("idle")
				w.settings = ""
				w.sync("t")
				w.settings = failOnGap
				w.put("t", 5, 6)
				w.sync().hasChanged(0, 1, 0)
			})
		})
	}
}

func TestPurgedLogIsAGapOnlyIfItHadUnreadTransactions(t *testing.T) {
	inEachWorld(t, func(w *world) {
		w.firstSync()
		w.source.Purge()
		w.put("t", 1, 10)
		w.sync()
		w.put("t", 1, 11)
		w.source.Purge()
		w.sync("idle", "t").says("the log is purged")
	})
}

func TestUnloggedTableIsComparedInEachSync(t *testing.T) {
	inEachWorld(t, func(w *world) {
		w.firstSync()
		w.commit("t leaves the log", func(tx *tx) { tx.SetLogged("t", false) })
		for n := range int64(2) {
			w.put("t", 1, 10+n)
			w.sync("t").says("unlogged")
			if kept, end := w.source.Kept(), w.source.End(); kept != end {
				w.t.Fatalf("the source keeps its log from offset %d, and ends at %d", kept, end)
			}
		}
		w.commit("t joins the log", func(tx *tx) { tx.SetLogged("t", true) })
		w.sync("t")
		w.put("t", 1, 20)
		w.sync()
	})
}

func TestSchemaChangeThatKeepsAllValuesNeedsNoComparison(t *testing.T) {
	inEachWorld(t, func(w *world) {
		w.settings = failOnGap
		w.firstSync()
		for n, alter := range []func(*tx){
			func(tx *tx) { tx.AddColumn("t", "added", nil) },
			func(tx *tx) { tx.Vacuum("t") },
			func(tx *tx) { tx.DropColumn("t", "added") },
		} {
			w.put("t", 1, int64(10+n))
			w.commit("alter t", alter)
			w.commit("write the new column", func(tx *tx) { tx.Put("t", int64(2+n), row{"n": 0, "added": 1}) })
			w.sync()
		}
		// The target still has the values of the dropped column.
		w.settings = ""
		w.commit("add the column again", func(tx *tx) { tx.AddColumn("t", "added", nil) })
		w.sync("t")
	})
}

func TestSchemaChangeDuringASyncIsNoFailure(t *testing.T) {
	for _, onlyTable := range []string{"", "t"} {
		inEachWorld(t, func(w *world) {
			w.onlyTable = onlyTable
			for _, request := range []string{"log inspect", "log end", "log read", "source describe", "store prepare", "source scan", "log confirm"} {
				w.commit("add a column with a default", func(tx *tx) { tx.AddColumn("t", "added", new(int64(7))) })
				w.startSync().succeeds()
				w.commit("convert a column", func(tx *tx) { tx.Convert("t", "n", func(n int64) int64 { return n + 1 }) })
				w.once(request, func(*process) { w.commit("drop the column", func(tx *tx) { tx.DropColumn("t", "added") }) })
				w.startSync().succeeds()
				if columns, _ := w.source.TableAt("t", w.source.End()); len(columns) != 2 {
					w.t.Fatalf("the sync has not come to %q", request)
				}
				w.startSync().succeeds()
			}
		})
	}
}

func TestAnotherFilterIsCompared(t *testing.T) {
	inEachWorld(t, func(w *world) {
		w.firstSync()
		w.keepsEvenRows = true
		w.sync("idle", "t").hasChanged(0, 0, 4)
		w.put("t", 1, 4)
		w.put("t", 2, 5)
		w.sync().hasChanged(1, 0, 1)
		w.keepsEvenRows = false
		w.sync("idle", "t").says("the condition")
	})
}

func TestLoggedRowsAreMasked(t *testing.T) {
	inEachWorld(t, func(w *world) {
		spec := w.spec()
		spec.Transforms = []job.Transform{{Columns: []transform.Computed{{Name: "n", Expression: "n % 10"}}}}
		w.launch("", spec, nil).wait().hasChanged(6, 0, 0)
		w.put("t", 4, 1234)
		w.reading(func() { w.launch("", spec, nil).wait().hasChanged(1, 0, 0) })
		if got := w.store.Contents().Rows("t")[3]["n"]; got != 4 {
			w.t.Errorf("the target has %d", got)
		}
	})
}

func TestDirtyRowKeepsItsOldVersionAndThePosition(t *testing.T) {
	inEachWorld(t, func(w *world) {
		w.settings, w.store.Refuses = failOnGap, func(r row) bool { return r["n"] < 0 }
		w.firstSync()
		w.put("t", 1, -1)
		for n := range int64(2) {
			w.put("t", 2, 20+n)
			if r := w.sync(); r.result.RowsDirty != 1 {
				w.t.Errorf("%d rows are dirty", r.result.RowsDirty)
			}
			if first := w.store.Contents().Rows("t")[0]; first[enginetest.KeyColumn] != 1 || first["n"] != 1 {
				w.t.Errorf("the first row of the target is %v", first)
			}
		}
		w.store.Refuses = nil
		w.sync().hasChanged(0, 1, 0)
	})
}

func TestRestoredTargetGoesOnFromItsOwnPosition(t *testing.T) {
	inEachWorld(t, func(w *world) {
		w.firstSync()
		backup := w.store.Contents()
		restore := func() {
			if err := w.store.Restore(w.t.Context(), backup); err != nil {
				w.t.Fatal(err)
			}
		}
		w.put("t", 1, 10)
		w.onRequest(func(_ *process, op enginetest.Op) error {
			if op.Name == "log confirm" {
				return errRefused
			}
			return nil
		})
		w.startSync().wait()
		w.requireEqual("t")
		w.onRequest(nil)
		restore()
		w.sync().hasChanged(0, 1, 0)
		restore() // the source has removed that part of its log now
		w.sync("idle", "t").hasChanged(0, 1, 0)
	})
}

func TestFailoverIsAGapOnlyIfTheTargetMayHaveLostRows(t *testing.T) {
	inEachWorld(t, func(w *world) {
		w.firstSync()
		replicated := w.source.End()
		w.put("t", 1, 10) // no sync has seen it
		w.source.Failover(replicated)
		w.put("t", 2, 20)
		w.sync().hasChanged(0, 1, 0)

		replicated = w.source.End()
		w.put("t", 9, 9)
		w.sync()
		w.source.Failover(replicated)
		w.put("t", 3, 30)
		w.sync("idle", "t").hasChanged(0, 1, 1)
	})
}

// A comparison reads rows that are newer than its position. No later change would remove such a row.
func TestFailoverLosesARowThatAComparisonHasRead(t *testing.T) {
	inEachWorld(t, func(w *world) {
		w.onlyTable = "t"
		replicated := w.source.End()
		w.once("source scan", func(*process) { w.put("t", 9, 9) })
		w.startSync().wait()
		w.requireRows("t", 4)
		w.source.Failover(replicated)
		w.sync("t").says("failover")
	})
}

// A keyed store has the rows of a batch before its cursor, so that cursor cannot say which rows a failover may take back.
func TestFailoverLosesARowOfAnUnfinishedBatch(t *testing.T) {
	inEachWorld(t, func(w *world) {
		w.onlyTable = "t"
		w.firstSync()
		replicated := w.source.End()
		w.put("t", 9, 9)
		w.onRequest(func(_ *process, op enginetest.Op) error {
			if op.Name != "store write" || !op.IsAnswer {
				return nil
			}
			w.onRequest(nil)
			w.source.Failover(replicated)
			return errConnection
		})
		w.sync("t").says("failover")
	}, enginetest.KeyedStream)
}

// once calls a function before the next request with a name.
func (w *world) once(request string, do func(*process)) {
	var isDone atomic.Bool
	w.onRequest(func(p *process, op enginetest.Op) error {
		if op.Name == request && !isDone.Swap(true) {
			do(p)
		}
		return nil
	})
}

// freezeAt starts a process with begin, and returns when that hangs before a request. thaw lets it go on.
func (w *world) freezeAt(request string, begin func()) (thaw func()) {
	w.t.Helper()
	frozen, thawed := make(chan struct{}), make(chan struct{})
	w.once(request, func(p *process) {
		w.note("%s freezes before %s", p.name, request)
		close(frozen)
		select {
		case <-thawed:
		case <-p.alive.Done():
		}
	})
	begin()
	limit := time.NewTimer(time.Minute)
	defer limit.Stop()
	select {
	case <-frozen:
	case <-limit.C:
		w.t.Fatalf("no process has come to %q", request)
	}
	return func() { close(thawed) }
}

var errRefused = &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonPermission, Err: errors.New("permission denied")}

// refuseWrites lets each write of rows into a table fail.
func (w *world) refuseWrites(table string) {
	w.onRequest(func(_ *process, op enginetest.Op) error {
		if op.Table == table && (op.Name == "store write" || op.Name == "store stage") {
			return errRefused
		}
		return nil
	})
}

func TestTableThatKeepsFailingGivesUpTheLog(t *testing.T) {
	for name, c := range map[string]struct {
		failures int
		settings string
		compared []string
	}{
		"once":                   {failures: 1},
		"twice":                  {failures: 2, compared: []string{"t"}},
		"twice with on-gap fail": {failures: 2, settings: failOnGap},
	} {
		t.Run(name, func(t *testing.T) {
			inEachWorld(t, func(w *world) {
				w.settings = c.settings
				w.firstSync()
				w.refuseWrites("t")
				for n := range int64(c.failures) {
					w.put("t", 1, 10+n)
					w.put("idle", 1, 10+n)
					w.startSync().fails("permission denied")
					w.requireEqual("idle")
				}
				if isRemoved := w.source.Kept() == w.source.End(); isRemoved != (c.compared != nil) {
					w.t.Errorf("the source keeps its log from offset %d, and ends at %d", w.source.Kept(), w.source.End())
				}
				w.onRequest(nil)
				w.sync(c.compared...)
			})
		})
	}
}

func TestMassDeleteIsRefused(t *testing.T) {
	inEachWorld(t, func(w *world) {
		w.createTable("large", 1200)
		w.firstSync()
		w.deleteRows("large", 1, 600)
		w.sync().hasChanged(0, 0, 600)

		w.commit("fill it again", func(tx *tx) {
			for id := range int64(600) {
				tx.Put("large", id+1, row{"n": 0})
			}
		})
		w.sync()
		w.deleteRows("large", 1, 300)
		w.deleteRows("large", 301, 601)
		for range 2 {
			w.put("t", 1, int64(w.pick(1000)))
			w.startSync().fails("would delete 601 of the 1200 rows")
			w.requireRows("large", 1200)
			w.requireEqual("t")
		}
		w.settings = `"allowMassDelete": true`
		w.startSync().succeeds().hasChanged(0, 0, 601)
	})
}

func TestLogEmptiesNoSmallTableWithoutAnAnswer(t *testing.T) {
	inEachWorld(t, func(w *world) {
		w.createTable("small", 3)
		w.firstSync()
		w.deleteRows("small", 1, 2)
		w.sync().hasChanged(0, 0, 2)
		w.deleteRows("small", 3, 3)
		w.put("small", 4, 0)
		w.sync().hasChanged(1, 0, 1)
		w.deleteRows("small", 4, 4)
		w.startSync().fails("would delete 1 of the 1 rows")
		w.requireRows("small", 1)
		w.settings = `"allowMassDelete": true`
		w.startSync().succeeds()
		w.requireRows("small", 0)
	})
}

func (w *world) deleteRows(table string, first, last int64) {
	w.commit(fmt.Sprintf("delete %s %d to %d", table, first, last), func(tx *tx) {
		for id := first; id <= last; id++ {
			tx.Delete(table, id)
		}
	})
}

// A batch of the stream has about 7,000 of these changes. The first one alone is no mass delete.
func TestGuardJudgesAllBatchesOfARunTogether(t *testing.T) {
	inEachWorld(t, func(w *world) {
		w.onlyTable = "large"
		w.createTable("large", 20_000)
		w.firstSync()
		for first := int64(1); first < 14_000; first += 2000 {
			w.deleteRows("large", first, first+1999)
		}
		if code := w.startSync().fails("would delete 14000 of the 20000 rows").result.ExitCode; code != job.ExitUsage {
			w.t.Errorf("exit code %d", code)
		}
		w.requireRows("large", 20_000)
	}, streamingKinds...)
}

func TestTransactionOfSeveralBatchesIsOneInTheTarget(t *testing.T) {
	inEachWorld(t, func(w *world) {
		w.firstSync()
		w.commit("insert three batches of rows", func(tx *tx) {
			for id := range int64(16_000) {
				tx.Put("t", 100+id, row{"n": id})
			}
			tx.Put("idle", 4, row{"n": 4})
		})
		writes := w.count("store write t")
		w.onRequest(func(*process, enginetest.Op) error {
			stored := w.store.Contents()
			if t, idle := len(stored.Rows("t")), len(stored.Rows("idle")); (t != 3 || idle != 3) && (t != 16_003 || idle != 4) {
				w.t.Errorf("a reader sees %d and %d rows", t, idle)
			}
			return nil
		})
		w.sync()
		if batches := w.count("store write t") - writes; batches < 2 {
			w.t.Errorf("the transaction has had %d batches", batches)
		}
	}, enginetest.Transactional)
}

// The stream must leave out the changes that the comparison has seen, because it cannot apply them twice.
func TestTableWithoutAKeyGetsEachChangeOnce(t *testing.T) {
	inEachWorld(t, func(w *world) {
		w.commit("create keyless", func(tx *tx) { tx.CreateTable(keyless, "n") })
		w.once("source scan", func(*process) { w.put(keyless, 1, 5) })
		w.firstSync()
		w.put(keyless, 2, 5)
		w.sync().hasChanged(1, 0, 0)
		w.deleteRows(keyless, 1, 1)
		w.sync().hasChanged(0, 0, 1)
	}, enginetest.Transactional)
}

// Each request of the sync is the last one of its master once.
func TestKilledSyncNeedsNoComparison(t *testing.T) {
	for _, resumes := range []bool{true, false} {
		inEachWorld(t, func(w *world) {
			w.settings = failOnGap
			w.firstSync()
			for last := int64(1); last < 500; last++ {
				w.commit("move a row", func(tx *tx) {
					tx.Delete("t", 99+last)
					tx.Put("t", 100+last, row{"n": last})
				})
				var requests atomic.Int64
				w.onRequest(func(p *process, _ enginetest.Op) error {
					if requests.Add(1) == last {
						p.run.kill()
					}
					return nil
				})
				killed := w.startSync().wait()
				if killed.hasSucceeded() {
					return
				}
				w.onRequest(nil)
				if resumes {
					w.reading(func() { killed.resume().succeeds() })
				} else {
					w.sync()
				}
			}
			w.t.Error("the sync makes more and more requests")
		})
	}
}

// The first run dies before or after it has claimed the table. It would delete a row that has come back.
func TestSecondRunTakesOver(t *testing.T) {
	for _, request := range []string{"store prepare", "store list keys"} {
		inEachWorld(t, func(w *world) {
			w.firstSync()
			w.deleteRows("t", 1, 1)
			w.once(request, func(p *process) { p.run.kill() })
			first := w.startSync().fails(errDead.Error())
			w.put("t", 1, 10)
			w.sync()
			first.resume().fails("a later run has taken table t over")
			w.requireEqual("t")
			w.sync()
		}, enginetest.KeyedRuns)
	}
}

// Each step of a stream's transaction may be the one before which its process hangs.
func TestFencedStreamCommitsNothing(t *testing.T) {
	for _, request := range []string{"store begin", "store write", "store use records", "store commit"} {
		t.Run(request, func(t *testing.T) {
			inEachWorld(t, func(w *world) {
				w.commit("create keyless", func(tx *tx) { tx.CreateTable(keyless, "n") })
				w.firstSync()
				f := w.follow(time.Second, "")
				w.pass(10 * time.Second)
				thaw := w.freezeAt(request, func() {
					w.commit("two rows", func(tx *tx) {
						tx.Put(keyless, 1, row{"n": 1})
						tx.Put("t", 1, row{"n": 10})
					})
				})
				w.put("t", 1, 11)
				w.sync()
				w.onRequest(func(*process, enginetest.Op) error {
					if !w.isEqual("t") || !w.isEqual(keyless) {
						w.t.Error("the fenced stream has changed rows")
					}
					return nil
				})
				thaw()
				w.pass(10 * time.Second)
				f.stop()
			}, enginetest.Transactional)
		})
	}
}

// A keyed store cannot refuse the write of a fenced stream. That stream must notice it, and take the position away.
func TestLateWriteIntoAKeyedStoreIsRepaired(t *testing.T) {
	inEachWorld(t, func(w *world) {
		w.firstSync()
		w.put("t", 1, 10)
		var first *run
		thaw := w.freezeAt("store write", func() { first = w.startSync() })
		w.put("t", 1, 11)
		w.sync()
		w.reading(func() {
			thaw()
			first.wait()
			w.startSync().succeeds()
		}, "t")
	}, enginetest.KeyedStream)
}

func TestNewTableIsTheOnlyOneThatIsCompared(t *testing.T) {
	inEachWorld(t, func(w *world) {
		w.firstSync()
		w.createTable("later", 2)
		w.put("t", 1, 10)
		w.sync("later").hasChanged(2, 1, 0)
	})
}
