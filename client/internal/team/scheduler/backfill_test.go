package scheduler

import (
	"testing"
	"time"
)

func TestBackFillDoesNotCountItsOwnRows(t *testing.T) {
	w := newWorld(t, "2026-03-05 00:00")
	w.schedule("a", "0 2 * * *", "UTC")
	days := Days{First: at("2026-03-01 00:00"), Last: at("2026-03-03 00:00")}
	unchecked, added, err := w.TryBackFill(w.now, "a", days)
	if len(unchecked) != 3 || added != 3 || err != nil || len(w.Job("a").Runs) > 0 {
		t.Fatalf("the trial has %d of %d runs, and has left %d: %v", len(unchecked), added, len(w.Job("a").Runs), err)
	}
	days.HasRows = map[string]bool{"a-at-20260301": false, "a-at-20260302": true, "a-at-20260303": false}
	_, err = w.BackFill(w.now, "a", days)
	w.must(err)
	for _, want := range []bool{true, false} {
		if _, last := w.Find("a-at-20260303"); last.NeedsEmpty != want {
			t.Errorf("after the starts %q the last day is %+v", w.started, last)
		}
		w.runFor(time.Minute)
	}
	w.runFor(time.Hour)
	w.want(&w.started, "a-at-20260301 a-at-20260303")
}

func TestLoadedDayOutlastsARepetitionThatChangesNothing(t *testing.T) {
	for _, isCancelled := range []bool{false, true} {
		w := newWorld(t, "2026-03-01 00:00")
		w.schedule("a", "0 2 * * *", "UTC")
		w.look = always(Outcome{State: Succeeded, Tally: &Tally{Rows: 7}})
		w.runFor(3 * time.Hour)
		before := w.Job("a").Runs[0]
		_, err := w.BackFill(w.now, "a", Days{First: w.now, Last: w.now, Replaces: true})
		w.must(err)
		w.store()
		w.restart(time.Minute)
		if isCancelled {
			w.Cancel(w.now, "a")
		}
		w.look = always(Outcome{State: Skipped, Code: "E7003"})
		w.runFor(time.Hour)
		r := w.Job("a").Runs[0]
		if r.State != Succeeded || r.Tally.Rows != 7 || !r.Changed.Equal(before.Changed) || (r.Code == "") != isCancelled {
			t.Errorf("the day is %+v", r)
		}
	}
}

func TestOldDayOfAChildNeedsTheLoadOfItsStagingParent(t *testing.T) {
	w := newWorld(t, "2026-03-05 00:00")
	w.schedule("parent", "0 2 * * *", "UTC")
	w.SetFacts("parent", Facts{IsStaging: true})
	w.must(w.SetSchedule(w.now, "child", &Schedule{At: "0 2 * * *", Zone: "UTC", Since: w.now, After: []string{"parent"}}))
	_, err := w.BackFill(w.now, "parent", Days{First: at("2026-03-02 00:00"), Last: at("2026-03-02 00:00")})
	w.must(err)
	runs, _, err := w.TryBackFill(w.now, "child", Days{First: at("2026-03-01 00:00"), Last: at("2026-03-02 00:00")})
	if err != nil || len(runs) != 2 || !runs[0].IsUnplanned || runs[1].IsUnplanned {
		t.Errorf("the runs are %+v: %v", runs, err)
	}
}
