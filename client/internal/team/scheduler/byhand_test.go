package scheduler

import (
	"testing"
	"time"
)

// familyWorld has the job p without a date, and its child c. Both have had their first night.
func familyWorld(t *testing.T, child Facts) *world {
	w := newWorld(t, "2026-03-01 00:00")
	w.SetFacts("p", Facts{IgnoresDate: true})
	w.SetFacts("c", child)
	w.schedule("p", "0 2 * * *", "UTC")
	w.child("c", "", "p")
	w.runFor(12 * time.Hour)
	w.want(&w.started, "p-at-20260301 c-at-20260301")
	return w
}

func (w *world) startByHand(file string) {
	w.Watch(w.now, file, nil, Run{ID: file + "-by-hand-" + dayOf(w.now), Kind: Manual, By: "ada"})
}

func TestChildrenFollowAStartByHandOnce(t *testing.T) {
	w := familyWorld(t, Facts{IgnoresDate: true})
	w.SetFacts("g", Facts{IgnoresDate: true})
	w.child("g", "", "p", "c")
	w.startByHand("p")
	for range 10 {
		w.runFor(time.Minute)
		w.store()
		w.restart(0)
	}
	w.want(&w.started, "c-after-20260301t120000z g-after-20260301t120000z")
	w.runFor(day)
	w.want(&w.started, "p-at-20260302 c-at-20260302 g-at-20260302")
}

func TestFollowingRunDoesNotStandForTheNight(t *testing.T) {
	w := familyWorld(t, Facts{IgnoresDate: true})
	w.SetFacts("g", Facts{IgnoresDate: true})
	w.child("g", "", "c")
	w.runFor(13 * time.Hour)
	w.startByHand("p")
	w.look = failing("c-at-20260302")
	w.runFor(3 * time.Hour)
	w.want(&w.started, "c-after-20260302t010000z g-after-20260302t010200z p-at-20260302 c-at-20260302")
	w.wantWaits("g", "c:failed")
}

func TestWhichChildrenFollow(t *testing.T) {
	for name, c := range map[string]struct {
		child Facts
		want  string
	}{
		"an append without a date":  {Facts{IgnoresDate: true, MayAppend: true}, ""},
		"an append of a loaded day": {Facts{MayAppend: true}, ""},
		"a replacement of a day":    {Facts{}, "c-at-20260301"},
		"a window":                  {Facts{HasWindow: true}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			w := familyWorld(t, c.child)
			w.startByHand("p")
			w.runFor(time.Hour)
			w.want(&w.started, c.want)
		})
	}
}

func TestNoChildFollowsAFailureOrInAPause(t *testing.T) {
	w := familyWorld(t, Facts{IgnoresDate: true})
	w.look = always(Outcome{State: Failed})
	w.startByHand("p")
	w.runFor(time.Hour)
	w.Pause(w.now, "c", "ada")
	w.look = always(Outcome{State: Succeeded}) // somebody resumes the run
	w.runFor(time.Hour)
	w.want(&w.started, "")
}
