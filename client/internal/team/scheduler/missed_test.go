package scheduler

import (
	"strings"
	"testing"
	"time"
)

func TestMissedTimesOfTheFirstPause(t *testing.T) {
	for _, c := range []struct {
		times, now           string
		skipMissed, isWindow bool
		want                 string
		skipped              int
	}{
		{"0 2 * * *", "2026-03-04 12:00", false, false, "a-at-20260302 a-at-20260303 a-at-20260304", 0},
		{"0 2 * * *", "2026-03-04 12:00", false, true, "a-at-20260304", 0},
		{"0 2 * * *", "2026-03-04 12:00", true, false, "a-at-20260304", 2},
		{"0 2 * * *", "2026-03-04 01:00", true, false, "", 2},
		{"0 2 * * *", "2026-03-04 01:00", true, true, "", 0},
		{"59 23 * * *", "2026-03-03 00:01", true, false, "a-at-20260302", 1},
		{"0 */6 * * *", "2026-03-01 19:00", true, false, "a-at-20260301t1800z", 2},
	} {
		w := newWorld(t, c.now)
		s := &Schedule{At: c.times, Zone: "UTC", Since: w.now, Paused: true, LoadedUntil: at("2026-03-01 02:00"), SkipMissed: c.skipMissed}
		w.SetFacts("a", Facts{HasWindow: c.isWindow})
		w.must(w.SetSchedule(w.now, "a", s))
		if runs, skipped := s.Missed(c.isWindow, w.now); runs != len(strings.Fields(c.want)) || skipped != c.skipped {
			t.Errorf("%+v: it counts %d runs, and %d skipped times", c, runs, skipped)
		}
		w.Pause(w.now, "a", "")
		w.runFor(50 * time.Minute)
		w.want(&w.started, c.want)
	}
}
