package simulation

import (
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/internal/cdc/audit"
	"github.com/weft-hadoop/weft/internal/run/enginetest"
)

const day = 24 * time.Hour

// edit damages a row of the target. A nil row deletes it.
func (w *world) edit(table string, id int64, r row) {
	w.t.Helper()
	if err := w.store.Edit(w.t.Context(), table, id, r); err != nil {
		w.t.Fatal(err)
	}
	w.note("target: %s %d becomes %v", table, id, r)
}

// damage gives the table t a changed, a missing and an extra row.
func (w *world) damage() {
	w.edit("t", 1, row{"n": -1})
	w.edit("t", 2, nil)
	w.edit("t", 9999, row{"n": 0})
}

// makeOlder removes the audit from all records, which is how weft 0.5.0 has left them.
func (w *world) makeOlder() {
	w.t.Helper()
	for _, table := range w.tables() {
		err := w.store.EditRecord(w.t.Context(), table, func(text string) string {
			var record map[string]json.RawMessage
			if json.Unmarshal([]byte(text), &record) != nil || record["audit"] == nil {
				w.t.Errorf("the record has no audit: %s", text)
			}
			delete(record, "audit")
			older, _ := json.Marshal(record) // it was JSON before
			return string(older)
		})
		if err != nil {
			w.t.Fatal(err)
		}
	}
}

var reportLine = regexp.MustCompile(`drift in (\w+): \d+ \w+ rows?, with the key id = ([-\d, ]+)`)

// reported returns the keys that the audit has logged, such as "t 7".
func (w *world) reported() []string {
	w.mu.Lock()
	defer w.mu.Unlock()
	keys := map[string]bool{}
	for _, line := range w.history {
		if match := reportLine.FindStringSubmatch(line); match != nil {
			for id := range strings.SplitSeq(match[2], ", ") {
				keys[match[1]+" "+id] = true
			}
		}
	}
	return slices.Sorted(maps.Keys(keys))
}

func (w *world) requireReported(keys ...string) {
	w.t.Helper()
	if got := w.reported(); !slices.Equal(got, keys) {
		w.t.Fatalf("the audit has reported %q, want %q", got, keys)
	}
}

// auditOf waits for the run, and returns the status of a table.
func (r *run) auditOf(table string) audit.Status {
	r.world.t.Helper()
	if !r.wait().hasSucceeded() {
		r.world.t.Fatalf("%s has not succeeded: %s", r.name, r.outcome())
	}
	return *r.result.Log.AuditOf(table)
}

// nights runs a sync each day, and returns the last one.
func (w *world) nights(count int) (last *run) {
	for range count {
		w.pass(day)
		last = w.startSync().wait()
	}
	return last
}

func TestNightlyRunsShareTheAudit(t *testing.T) {
	inEachWorld(t, func(w *world) {
		w.createTable("large", 14_000)
		w.firstSync()
		w.damage()
		w.edit("large", 13_999, nil)
		var checked []int64
		w.reading(func() {
			for range 7 {
				checked = append(checked, w.nights(1).auditOf("large").Run.Checked)
			}
		})
		w.requireEqual(w.tables()...)
		w.requireReported("large 13999", "t 1", "t 2", "t 9999")
		if slices.Max(checked) > 11_000 || checked[0] == 0 {
			w.t.Errorf("the nights have checked %v rows", checked)
		}
		status := w.sync().auditOf("t")
		if age := time.Since(status.Proved); status.Repaired != 3 || status.Method != audit.ByRanges || status.IsOverdue || age > 7*day {
			w.t.Errorf("the status is %+v", status)
		}
	}, streamingKinds...)
}

func TestRunWithAPeriodFinishesALatePass(t *testing.T) {
	for onlyTable, listedAs := range map[string]string{"": "t", "t": ""} {
		inEachWorld(t, func(w *world) {
			w.onlyTable = onlyTable
			w.firstSync()
			w.damage()
			w.settings = `"compareEvery": "1ms"`
			r := w.sync()
			r.hasChanged(1, 1, 1)
			if status := r.auditOf(listedAs); status.Run.Repaired != 3 {
				w.t.Errorf("the status is %+v", status)
			}
		}, streamingKinds...)
	}
}

func TestTablesWithoutRangesTakeTurns(t *testing.T) {
	inEachWorld(t, func(w *world) {
		for n := range 12 {
			w.createTable(fmt.Sprint("more", n), 1)
		}
		w.firstSync()
		w.damage()
		turns, busiest := map[string]int{}, 0
		for range 14 {
			compared := w.scansOf(func() { w.nights(1) })
			busiest = max(busiest, len(compared))
			for _, table := range compared {
				turns[table]++
			}
		}
		w.requireEqual(w.tables()...)
		if len(turns) != 14 || slices.Max(slices.Collect(maps.Values(turns))) != 2 || busiest > 7 {
			w.t.Errorf("two weeks have had the comparisons %v, and %d in one night", turns, busiest)
		}
	}, enginetest.KeyedRuns)
}

func TestFollowerComparesATableWithoutAKey(t *testing.T) {
	inEachWorld(t, func(w *world) {
		w.commit("create notes", func(tx *tx) { tx.CreateTable("notes", "n") })
		w.settings = `"compareEvery": "5m"`
		f := w.settledFollower(10 * time.Second)
		w.commit("a secret note", func(tx *tx) { tx.Secretly(func() { tx.Put("notes", 1, row{"n": 1}) }) })
		w.reading(func() { w.awaitEqual(5*time.Minute, "notes") }, "notes")
		f.requireSuccess()
	}, enginetest.Transactional)
}

func TestAuditCanBeOff(t *testing.T) {
	for _, settings := range []string{`"compareEvery": "never"`, failOnGap} {
		inEachWorld(t, func(w *world) {
			w.settings = settings
			w.firstSync()
			w.damage()
			w.reading(func() {
				if status := w.nights(15).auditOf("t"); status.Method != audit.Off || w.count("source range") > 0 || w.isEqual("t") {
					w.t.Errorf("the status is %+v after %d ranges", status, w.count("source range"))
				}
			})
		})
	}
}

func TestOlderMirrorOnlyReports(t *testing.T) {
	inEachWorld(t, func(w *world) {
		w.firstSync()
		w.makeOlder()
		w.damage()
		w.pass(100 * day)
		before := w.stored("t")
		var status audit.Status
		w.reading(func() {
			if w.startSync().wait(); w.count("source range") > 0 {
				w.t.Error("the upgrade has read rows")
			}
			status = w.nights(8).auditOf("t")
		})
		if !maps.Equal(before, w.stored("t")) {
			w.t.Error("the audit has changed rows")
		}
		if w.store.Kind == enginetest.KeyedRuns {
			if status.Method != audit.Off || !strings.Contains(status.Because, "--compare-every") {
				w.t.Errorf("the status is %+v", status)
			}
		} else if w.requireReported("t 1", "t 2", "t 9999"); status.Differing != 3 || !status.OnlyReports || time.Since(status.Proved) < 100*day {
			w.t.Errorf("the status is %+v", status)
		}
		w.settings = `"compareEvery": "168h"`
		if status := w.startSync().succeeds().auditOf("t"); status.Differing != 0 || time.Since(status.Proved) > time.Hour {
			w.t.Errorf("the status is %+v", status)
		}
	})
}

func TestAuditLeavesAMassDeleteToTheGuard(t *testing.T) {
	inEachWorld(t, func(w *world) {
		w.createTable("large", 1200)
		w.settings = `"compareEvery": "1h"`
		w.firstSync()
		w.commit("empty large in secret", func(tx *tx) { tx.Secretly(func() { tx.Truncate("large") }) })
		w.pass(2 * time.Hour)
		w.startSync().fails("would delete 1200 of the 1200")
		if rows := len(w.stored("large")); rows != 1200 {
			w.t.Errorf("the target has %d rows left", rows)
		}
	}, streamingKinds...)
}

func TestAuditLeavesANewDirtyRowToAComparison(t *testing.T) {
	inEachWorld(t, func(w *world) {
		w.store.Refuses = func(r row) bool { return r["n"] < 0 }
		w.settings = `"compareEvery": "5m", ` + failOnGap
		f := w.settledFollower(time.Second)
		w.commit("a secret dirty row", func(tx *tx) { tx.Secretly(func() { tx.Put("t", 1, row{"n": -1}) }) })
		w.reading(func() { w.pass(6 * time.Minute) }, "t")
		w.reading(func() { w.pass(20 * time.Minute) }) // now it is known
		w.requireReported("t 1")
		f.requireSuccess()
	}, streamingKinds...)
}

func TestAuditKeepsItsBudget(t *testing.T) {
	inEachWorld(t, func(w *world) {
		w.settings = `"compareEvery": "1s", "auditBudget": 2`
		w.settledFollower(time.Second)
		const queryTime = 300 * time.Millisecond
		w.onRequest(func(_ *process, op enginetest.Op) error {
			if op.Name == "source range" && !op.IsAnswer {
				w.pass(queryTime)
			}
			return nil
		})
		before := w.count("source range")
		w.pass(10 * time.Minute)
		if share := float64(w.count("source range")-before) * queryTime.Seconds() / 600; share > 0.02 || share < 0.01 {
			w.t.Errorf("the audit has read for %.1f %% of the time", 100*share)
		}
	}, streamingKinds...)
}

// An unlogged table ends each round of a follower at once.
func TestFollowerWithShortRoundsAudits(t *testing.T) {
	inEachWorld(t, func(w *world) {
		w.commit("idle leaves the log", func(tx *tx) { tx.SetLogged("idle", false) })
		w.settings = `"compareEvery": "3m"`
		f := w.settledFollower(3 * time.Second)
		w.damage()
		w.reading(func() { w.awaitEqual(4*time.Minute, "t") }, "idle")
		w.requireReported("t 1", "t 2", "t 9999")
		f.requireSuccess()
	}, streamingKinds...)
}

// busyWorld has writers that never pause, and kills its follower.
type busyWorld struct {
	*world
	follower *follower
	// damaged has the keys that the audit may report. The value is false once a logged write has followed the damage.
	damaged map[string]bool
	// written has the time of the last logged change of each key.
	written map[string]time.Time
}

const busyRows, hotRows = 300, 5

// write changes a few rows. Half of its writes hit the same ones, and their values often change back.
func (w *busyWorld) write() {
	id := int64(w.pick([]int{hotRows, busyRows}[w.pick(2)]))
	isDelete, n := w.pick(4) == 0, int64(w.pick(3))
	key := "t " + strconv.FormatInt(id, 10)
	_, hasRow := w.wanted("t", w.source.End())[strconv.FormatInt(id, 10)]
	w.source.Commit(func(tx *tx) {
		if isDelete {
			tx.Delete("t", id)
		} else {
			tx.Put("t", id, row{"n": n})
		}
	})
	w.written[key] = time.Now()
	if _, isDamaged := w.damaged[key]; isDamaged && (hasRow || !isDelete) {
		w.damaged[key] = false
	}
}

// damageOne changes one row on one side in secret.
func (w *busyWorld) damageOne() {
	id := int64(w.pick(busyRows + 20))
	text, key := strconv.FormatInt(id, 10), fmt.Sprint("t ", id)
	wanted := w.wanted("t", w.source.End())[text]
	if _, isDamaged := w.damaged[key]; isDamaged {
		return
	}
	// A change that is on its way may repair the row, even if it has the same values. So may one that is applied again after a kill.
	isSettled := wanted == w.stored("t")[text] && time.Since(w.written[key]) > 10*time.Second
	switch kind := w.pick(4); {
	case kind == 0 && wanted != "":
		w.edit("t", id, nil)
	case kind == 1 && wanted != "":
		w.commit("secret delete of "+key, func(tx *tx) { tx.Secretly(func() { tx.Delete("t", id) }) })
	case kind%2 == 0:
		w.edit("t", id, row{"n": 100})
	default:
		w.commit("secret write of "+key, func(tx *tx) { tx.Secretly(func() { tx.Put("t", id, row{"n": 200}) }) })
	}
	w.damaged[key] = isSettled && id >= hotRows
}

// live lets a time pass, with a kill about once in killEvery seconds, unless that is 0.
func (w *busyWorld) live(d time.Duration, damages bool, killEvery int) {
	for end := time.Now().Add(d); time.Now().Before(end); w.pass(w.below(200 * time.Millisecond)) {
		w.write()
		if damages && w.pick(20) == 0 {
			w.damageOne()
		}
		if killEvery > 0 && w.pick(10*killEvery) == 0 {
			rounds := w.follower.allRounds()
			rounds[len(rounds)-1].kill()
			w.follower.cancel()
			<-w.follower.ended
			w.follower = w.follow(time.Second, "")
			w.pass(time.Millisecond) // its first round begins
		}
	}
}

func TestAuditBesideBusyWritersAndKills(t *testing.T) {
	const period = 40 * time.Second
	for _, kind := range streamingKinds {
		for seed := range uint64(3) {
			t.Run(fmt.Sprint(kind, seed), func(t *testing.T) {
				inWorld(t, kind, seed, func(plain *world) {
					w := &busyWorld{world: plain, damaged: map[string]bool{}, written: map[string]time.Time{}}
					w.source.OmitsValues, w.settings = seed%2 == 1, `"compareEvery": "40s", "auditBudget": 50`
					w.createTable("t", busyRows)
					w.follower = w.settledFollower(time.Second)
					w.reading(func() {
						w.live(3*period, false, 15)
						w.requireReported()
						if w.count("source range") < 3 || w.count("store compare") <= w.count("source range") {
							w.t.Errorf("%d ranges have not tested the checks", w.count("source range"))
						}
						w.live(2*period, true, 15)
						w.live(period+5*time.Second, false, 0)
						w.awaitEqual(3*time.Second, "t")
					})
					reported := w.reported()
					for _, key := range reported {
						if _, isDamaged := w.damaged[key]; !isDamaged {
							w.t.Errorf("%s is a false difference", key)
						}
					}
					for key, isLeft := range w.damaged {
						if isLeft && !slices.Contains(reported, key) {
							w.t.Errorf("%s was not reported", key)
						}
					}
					if len(reported) < 10 {
						w.t.Errorf("only %q of %d damaged keys were reported", reported, len(w.damaged))
					}
				})
			})
		}
	}
}

func TestAuditDeletesNoEditedRowThatALookUpMisses(t *testing.T) {
	inEachWorld(t, func(w *world) {
		w.firstSync()
		w.source.MissedKey = 1
		w.edit("t", 1, row{"n": -1})
		w.nights(8)
		w.requireEqual(w.tables()...)
		w.requireReported()
	}, enginetest.Transactional)
}
