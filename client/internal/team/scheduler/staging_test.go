package scheduler

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"
)

// stagingWorld has the staging job p, and its child c.
func stagingWorld(t *testing.T, parent, child Facts) *world {
	w := newWorld(t, "2026-03-01 00:00")
	parent.IsStaging = true
	w.SetFacts("p", parent)
	w.SetFacts("c", child)
	w.schedule("p", "0 2 * * *", "UTC")
	w.child("c", "", "p")
	return w
}

func TestChildReadsEachDayOfAnOutage(t *testing.T) {
	for _, child := range []Facts{{IgnoresDate: true}, {}} {
		w := stagingWorld(t, Facts{}, child)
		w.restart(3 * day)
		w.runFor(time.Hour)
		w.want(&w.started, "p-at-20260301 c-at-20260301 p-at-20260302 c-at-20260302 p-at-20260303 c-at-20260303")
		w.want(&w.notices, "")
	}
}

func TestImportedChildReadsWhatItsParentMakesUp(t *testing.T) {
	w := newWorld(t, "2026-03-04 12:00")
	w.SetFacts("p", Facts{HasWindow: true, IsStaging: true})
	w.SetFacts("c", Facts{IgnoresDate: true})
	w.must(w.SetSchedule(w.now, "p", &Schedule{At: "0 2 * * *", Zone: "UTC", Since: w.now, Paused: true, LoadedUntil: at("2026-03-01 02:00")}))
	w.must(w.SetSchedule(w.now, "c", &Schedule{At: "0 2 * * *", Zone: "UTC", Since: w.now, Paused: true, After: []string{"p"}}))
	w.Pause(w.now, "p", "")
	w.runFor(day)
	w.want(&w.started, "p-at-20260304")
	w.wantWaits("p", "c:paused")
	if _, err := w.Reserve("p", "", nil); err == nil || !strings.Contains(err.Error(), "c has not read") {
		t.Errorf("a start by hand gets %v", err)
	}
	w.Pause(w.now, "c", "")
	w.runFor(time.Hour)
	w.want(&w.started, "c-at-20260304 p-at-20260305 c-at-20260305")
}

func TestChildReadsALoadByHand(t *testing.T) {
	w := stagingWorld(t, Facts{IgnoresDate: true}, Facts{IgnoresDate: true})
	w.runFor(12 * time.Hour)
	w.Watch(w.now, "p", nil, Run{ID: "by-hand", Kind: Manual})
	w.runFor(day)
	w.want(&w.started, "p-at-20260301 c-at-20260301 c-after-20260301t120000z p-at-20260302 c-at-20260302")
}

func TestTwoStagingParentsGoOnAfterARepair(t *testing.T) {
	w := stagingWorld(t, Facts{}, Facts{})
	w.SetFacts("q", Facts{IsStaging: true})
	w.schedule("q", "0 2 * * *", "UTC")
	w.now = w.now.Add(time.Second)
	w.child("c", "", "p", "q")
	w.look = failing("q-at-20260301")
	w.runFor(2 * day)
	w.want(&w.started, "p-at-20260301 q-at-20260301")
	w.look = failing()
	w.backFill("q", "2026-03-01", "2026-03-01")
	w.runFor(time.Hour)
	w.want(&w.started, "q-at-20260301 c-at-20260301 p-at-20260302 q-at-20260302 c-at-20260302")
}

// The model has the load that is in the staging table. Each load must be read once before the next one begins.
func TestEachLoadIsReadOnceThroughCrashes(t *testing.T) {
	for seed := range uint64(30) {
		random := rand.New(rand.NewPCG(seed, 2))
		w := stagingWorld(t, []Facts{{}, {HasWindow: true}, {IgnoresDate: true}}[seed%3], Facts{IgnoresDate: true})
		succeeded, isCalm := map[string]bool{}, false
		staged, loads, isUnread := "", 0, false
		w.look = func(r Run) Outcome {
			switch isLoad := r.ID[0] == 'p'; {
			case succeeded[r.ID]:
			case r.State.IsFinal():
				return Outcome{State: r.State}
			case isLoad == isUnread:
				t.Fatalf("seed %d: %s runs after %s, and its rows are unread: %v", seed, r.ID, staged, isUnread)
			case !isCalm && random.IntN(3) == 0:
				return Outcome{State: Failed, MayRetry: random.IntN(2) == 0, HasDied: random.IntN(4) == 0}
			case isLoad:
				staged, loads, isUnread = r.ID, loads+1, true
			default:
				isUnread = false
			}
			succeeded[r.ID] = true
			return Outcome{State: Succeeded}
		}
		for end := w.now.Add(8 * day); w.now.Before(end); {
			w.runFor(time.Duration(random.IntN(12)) * time.Minute)
			w.restart(time.Duration(random.IntN(900)) * time.Minute)
			switch file := []string{"p", "c"}[random.IntN(2)]; random.IntN(8) {
			case 0:
				w.Pause(w.now, file, "ada")
			case 1:
				w.Cancel(w.now, file)
			case 2, 3:
				w.Pause(w.now, file, "")
			}
			w.store()
		}
		isCalm = true
		w.Pause(w.now, "p", "")
		w.Pause(w.now, "c", "")
		w.runFor(5 * time.Minute)
		_, _ = w.BackFill(w.now, "p", Days{First: at("2026-03-01 00:00"), Last: w.now}) // a job without a date has none
		w.runFor(at("2026-03-13 12:00").Sub(w.now))
		if p := w.Job("p"); isUnread || loads == 0 || !succeeded["c-at-20260313"] || slices.ContainsFunc(p.Runs, p.IsOwed) {
			t.Errorf("seed %d: %d loads, the last is %s, and it is unread: %v", seed, loads, staged, isUnread)
		}
	}
}
