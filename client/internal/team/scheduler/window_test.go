package scheduler

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"
)

// imported installs the paused schedule that an import writes.
func (w *world) imported(file, times, loadedUntil string, facts Facts, after ...string) {
	s := &Schedule{At: times, Zone: "UTC", Since: w.now, Paused: true, After: after}
	if loadedUntil != "" {
		s.LoadedUntil = at(loadedUntil)
	}
	w.SetFacts(file, facts)
	w.must(w.SetSchedule(w.now, file, s))
	w.store()
}

func TestWindowsLeaveNoGapAndNoOverlap(t *testing.T) {
	for seed := range uint64(20) {
		random := rand.New(rand.NewPCG(seed, 0))
		w := newWorld(t, "2026-03-01 12:00")
		windows := map[string]Run{}
		isBroken := false
		w.look = func(r Run) Outcome {
			if isBroken {
				return Outcome{State: Failed, HasBegun: true, MayRetry: seed%2 == 0, HasDied: seed%3 == 0}
			}
			if _, isLoaded := windows[r.ID]; isLoaded {
				t.Fatalf("seed %d: %s has run twice", seed, r.ID)
			}
			windows[r.ID] = r
			return Outcome{State: Succeeded, HasBegun: true}
		}
		w.imported("a", "0 2 * * *", "2019-01-01 00:07", Facts{HasWindow: true})
		for range 40 {
			switch random.IntN(8) {
			case 0:
				w.restart(time.Duration(random.IntN(72)) * time.Hour)
			case 1:
				w.Pause(w.now, "a", "ada")
			case 2:
				w.Pause(w.now, "a", "")
			case 3:
				isBroken = !isBroken
			case 4:
				w.imported("a", []string{"0 1 * * *", "30 22 * * *", "10 */4 * * *"}[random.IntN(3)], "2019-01-01 00:07", Facts{HasWindow: true})
			case 5:
				w.Cancel(w.now, "a")
			case 6:
				w.RunLatest(w.now, "a", "ada")
			case 7:
				_, _ = w.BackFill(w.now, "a", Days{First: w.now.Add(-9 * day), Last: w.now}) // these days may have no run
			}
			w.runFor(time.Duration(1+random.IntN(600)) * time.Minute)
			w.store()
		}
		isBroken = false
		w.Pause(w.now, "a", "")
		w.runFor(3 * day)
		var loaded []Run
		for _, r := range windows {
			loaded = append(loaded, r)
		}
		slices.SortFunc(loaded, func(a, b Run) int { return a.Planned.Compare(b.Planned) })
		end := at("2019-01-01 00:07")
		for _, r := range loaded {
			if !r.Previous.Equal(end) {
				t.Fatalf("seed %d: %s begins at %s, and the window before it ends at %s", seed, r.ID, r.Previous, end)
			}
			end = r.Planned
		}
		if w.now.Sub(end) > day+time.Hour {
			t.Fatalf("seed %d: at %s the job has come to %s", seed, w.now, end)
		}
	}
}

func TestSecondImportMovesThePosition(t *testing.T) {
	w := newWorld(t, "2026-03-01 12:00")
	w.imported("days", "0 2 * * *", "2026-03-01 02:00", Facts{})
	w.imported("window", "0 2 * * *", "2026-03-01 02:00", Facts{HasWindow: true})
	w.runFor(2 * day)
	w.imported("days", "0 2 * * *", "2026-03-03 02:01", Facts{})
	w.imported("window", "0 2 * * *", "2026-03-03 02:01", Facts{HasWindow: true})
	w.runFor(2 * day)
	w.Pause(w.now, "days", "")
	w.Pause(w.now, "window", "")
	w.runFor(time.Hour)
	w.want(&w.started, "days-at-20260304 window-at-20260305 days-at-20260305")
	if got := w.Job("window").Runs[0].Previous; !got.Equal(at("2026-03-03 02:01")) {
		t.Errorf("the first window begins at %s", got)
	}
}

func TestLaterLoadedUntilGivesUpAFailedWindow(t *testing.T) {
	w := newWorld(t, "2026-03-01 12:00")
	w.imported("a", "0 2 * * *", "2026-03-01 02:00", Facts{HasWindow: true})
	w.Pause(w.now, "a", "")
	w.look = always(Outcome{State: Failed, HasBegun: true})
	w.runFor(2 * day)
	w.want(&w.started, "a-at-20260302 a-at-20260302")
	w.look = always(Outcome{State: Succeeded})
	w.imported("a", "0 2 * * *", "2026-03-02 02:00", Facts{HasWindow: true})
	w.runFor(time.Hour)
	w.want(&w.started, "a-at-20260303")
}

func TestMissedDaysOfAChildWaitForItsParent(t *testing.T) {
	for want, parent := range map[string]Facts{
		"parent-at-20260303 child-at-20260302 child-at-20260303":                   {HasWindow: true},
		"parent-at-20260304 child-at-20260302 child-at-20260303 child-at-20260304": {IgnoresDate: true},
	} {
		w := newWorld(t, "2026-03-01 12:00")
		loadedUntil, wait := "2026-03-01 02:00", time.Hour
		if parent.IgnoresDate {
			loadedUntil, wait = "", day
		}
		w.imported("parent", "0 2 * * *", loadedUntil, parent)
		w.imported("child", "0 2 * * *", "2026-03-01 02:05", Facts{}, "parent")
		w.runFor(2 * day)
		w.Pause(w.now, "child", "")
		w.runFor(time.Hour)
		w.want(&w.started, "")
		w.Pause(w.now, "parent", "")
		w.runFor(wait)
		w.want(&w.started, want)
	}
}

func TestRenamedJobKeepsItsWindowsAndItsRunIDs(t *testing.T) {
	w := newWorld(t, "2026-03-01 12:00")
	w.imported("a", "0 2 * * *", "2026-03-01 02:00", Facts{HasWindow: true})
	w.Pause(w.now, "a", "")
	w.runFor(day)
	w.Rename("a", "shop/b")
	w.look = always(Outcome{State: Failed, HasBegun: true})
	w.runFor(day)
	w.Repeat(w.now, "shop/b", "ada", time.Time{})
	w.runFor(time.Hour)
	w.want(&w.started, "a-at-20260302 a-at-20260303 a-at-20260303")
	if got := w.Job("shop/b").Runs[1].Previous; !got.Equal(at("2026-03-02 02:00")) {
		t.Errorf("the repeated window begins at %s", got)
	}
}
