package scheduler

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"
)

// child schedules a job after others, as the server does for a job file. Without times it gets those of the first parent.
func (w *world) child(file, times string, parents ...string) {
	w.t.Helper()
	stored := map[string]*Schedule{}
	for name, j := range w.jobs {
		stored[name] = j.Schedule
	}
	s := &Schedule{At: times, Zone: stored[parents[0]].Zone, After: parents, InFile: true}
	changes, faults := Resolve(stored, map[string]*Schedule{file: s}, w.now)
	if len(faults) > 0 {
		w.t.Fatal(faults)
	}
	w.must(w.SetSchedule(w.now, file, changes[file]))
	w.store()
}

func failing(ids ...string) func(Run) Outcome {
	return func(r Run) Outcome {
		if slices.Contains(ids, r.ID) {
			return Outcome{State: Failed}
		}
		return Outcome{State: Succeeded}
	}
}

func (w *world) wantWaits(file, want string) {
	w.t.Helper()
	var got []string
	for _, wait := range w.Job(file).Waits() {
		got = append(got, wait.File+":"+string(wait.Reason))
	}
	w.want(&got, want)
}

func (w *world) backFill(file, first, last string) {
	w.t.Helper()
	_, err := w.BackFill(w.now, file, Days{First: at(first + " 00:00"), Last: at(last + " 00:00")})
	w.must(err)
}

func TestFailedJobHoldsThoseBehindItUntilItsRepair(t *testing.T) {
	w := newWorld(t, "2026-03-01 00:00")
	w.schedule("c", "0 2 * * *", "UTC")
	w.child("b", "", "c")
	w.child("a", "", "b")
	w.look = failing("c-at-20260301")
	w.runFor(2 * day)
	w.want(&w.started, "c-at-20260301 c-at-20260302 b-at-20260302 a-at-20260302")
	slices.Sort(w.notices)
	w.want(&w.notices, "a-at-20260301:not-started b-at-20260301:not-started")
	w.wantWaits("b", "c:failed")
	w.wantWaits("a", "b:held")

	w.restart(0)
	w.look = failing()
	w.backFill("c", "2026-03-01", "2026-03-02")
	w.runFor(time.Hour)
	w.want(&w.started, "c-at-20260301 b-at-20260301 a-at-20260301")
	w.wantWaits("a", "")
}

func TestJobWaitsForEachParentAndIsNotLate(t *testing.T) {
	w := newWorld(t, "2026-03-01 00:00")
	w.schedule("early", "0 2 * * *", "UTC")
	w.schedule("late", "0 22 * * *", "UTC")
	w.child("both", "", "early", "late")
	w.runFor(12 * time.Hour)
	w.wantWaits("both", "late:coming")
	w.runFor(12 * time.Hour)
	w.want(&w.started, "early-at-20260301 late-at-20260301 both-at-20260301")
	w.want(&w.notices, "")
}

func TestDailyJobNeedsEachRunOfAFrequentParent(t *testing.T) {
	w := newWorld(t, "2026-03-01 05:00")
	w.schedule("p", "0 */12 * * *", "UTC")
	w.child("each", "", "p")
	w.child("daily", "0 4 * * *", "p")
	w.look = failing("p-at-20260301t1200z")
	w.runFor(day)
	w.want(&w.started, "p-at-20260301t1200z p-at-20260302t0000z each-at-20260302t0000z")
	w.look = failing()
	w.backFill("p", "2026-03-01", "2026-03-01")
	w.runFor(time.Hour)
	w.want(&w.started, "p-at-20260301t0000z p-at-20260301t1200z daily-at-20260302 each-at-20260301t1200z")
}

func TestAnyLaterSuccessRepairsAParentWithoutADate(t *testing.T) {
	w := newWorld(t, "2026-03-01 00:00")
	w.SetFacts("p", Facts{IgnoresDate: true})
	w.schedule("p", "0 2 * * *", "UTC")
	w.child("c", "", "p")
	w.look = failing("p-at-20260301", "p-at-20260303")
	w.runFor(3 * day)
	w.want(&w.started, "p-at-20260301 p-at-20260302 c-at-20260301 c-at-20260302 p-at-20260303")
	w.Watch(w.now, "p", nil, Run{ID: "by-hand", Kind: Manual})
	w.runFor(time.Hour)
	w.want(&w.started, "c-at-20260303")
}

func TestJobWithoutADateRunsBehindASlowParent(t *testing.T) {
	w := newWorld(t, "2026-03-01 00:00")
	for _, file := range []string{"p", "c"} {
		w.SetFacts(file, Facts{IgnoresDate: true})
	}
	w.schedule("p", "*/5 * * * *", "UTC")
	w.child("c", "", "p")
	w.look = func(r Run) Outcome {
		if r.ID[0] == 'p' && w.now.Sub(r.Changed) < 12*time.Minute {
			return Outcome{State: Running}
		}
		return Outcome{State: Succeeded}
	}
	w.runFor(3 * time.Hour)
	if c := w.Job("c"); c.count(Succeeded) < 6 || c.count(Waiting) > 2 || len(w.notices) > 0 {
		t.Errorf("%d runs have succeeded, %d wait, and the notices are %q", c.count(Succeeded), c.count(Waiting), w.notices)
	}
}

func TestParentWithoutARunOfTheDay(t *testing.T) {
	w := newWorld(t, "2026-03-02 03:00")
	w.schedule("p", "0 2 * * *", "UTC")
	w.child("c", "0 4 * * *", "p")
	w.runFor(2 * time.Hour)
	w.wantWaits("c", "p:missing")
	w.backFill("c", "2026-03-01", "2026-03-01")
	w.runFor(time.Hour)
	w.want(&w.started, "c-at-20260301")
	w.RunLatest(w.now, "p", "ada")
	w.runFor(time.Hour)
	w.want(&w.started, "p-at-20260302 c-at-20260302")

	w.Pause(w.now, "p", "ada")
	w.runFor(day)
	w.wantWaits("c", "p:paused")
	w.must(w.SetSchedule(w.now, "p", nil))
	w.runFor(time.Hour)
	w.wantWaits("c", "p:missing")
	w.want(&w.started, "")
}

func TestEndOfEachDay(t *testing.T) {
	for _, zone := range []string{"America/Santiago", "America/Nuuk", "America/Havana", "Europe/Berlin"} {
		s := &Schedule{At: "30 23 * * *", Zone: zone}
		if err := s.Parse(); err != nil {
			t.Fatal(err)
		}
		for planned := s.Next(at("2026-01-02 00:00")); planned.Year() == 2026; planned = s.Next(planned) {
			if sp := s.spanFor(s, planned); !sp.last.Equal(planned) || !sp.from.Before(planned) {
				t.Fatalf("%s: the run of %s needs %+v", zone, planned, sp)
			}
		}
	}
}

// Each job has some of the earlier jobs as its parents. Failures are repaired at random times.
func TestNoRunStartsBeforeItsParentsThroughCrashes(t *testing.T) {
	const jobs, nights = 6, 5
	for seed := range uint64(20) {
		random := rand.New(rand.NewPCG(seed, 1))
		w := newWorld(t, "2026-03-26 22:00")
		names := random.Perm(jobs)
		var files []string
		for _, name := range names {
			file := fmt.Sprint("job", name)
			parents := slices.DeleteFunc(slices.Clone(files), func(string) bool { return random.IntN(2) == 0 })
			times := fmt.Sprintf("30 %d * * *", 1+random.IntN(4))
			if files = append(files, file); len(parents) == 0 {
				w.schedule(file, times, "Europe/Berlin")
			} else {
				w.child(file, []string{"", times}[random.IntN(2)], parents...)
			}
		}
		succeeded, isCalm := map[string]bool{}, false
		w.look = func(r Run) Outcome {
			file, date, _ := strings.Cut(r.ID, "-at-")
			for _, parent := range w.jobs[file].Schedule.After {
				if !succeeded[parent+"-at-"+date] {
					t.Fatalf("seed %d: %s runs before %s", seed, r.ID, parent)
				}
			}
			if !succeeded[r.ID] && (r.State.IsFinal() || !isCalm && random.IntN(3) == 0) {
				return Outcome{State: Failed, MayRetry: random.IntN(2) == 0, HasDied: random.IntN(4) == 0}
			}
			succeeded[r.ID] = true
			return Outcome{State: Succeeded}
		}
		repair := func(file string) {
			_, _ = w.BackFill(w.now, file, Days{First: at("2026-03-27 00:00"), Last: w.now}) // no time may have passed yet
			w.store()
		}
		for end := w.now.Add(nights*day - 10*time.Hour); w.now.Before(end); {
			w.runFor(time.Duration(random.IntN(12)) * time.Minute)
			w.restart(time.Duration(random.IntN(200)) * time.Minute)
			switch file := files[random.IntN(jobs)]; random.IntN(8) {
			case 0:
				repair(file)
			case 1:
				w.Pause(w.now, file, "ada")
			case 2:
				w.Cancel(w.now, file)
			case 3, 4:
				w.Pause(w.now, file, "")
			}
		}
		isCalm = true
		w.runFor(5 * time.Minute)
		for _, file := range files {
			w.Pause(w.now, file, "")
			repair(file)
		}
		w.runFor(4 * time.Hour)
		if len(succeeded) != jobs*nights {
			t.Errorf("seed %d: only %q have succeeded", seed, slices.Sorted(maps.Keys(succeeded)))
		}
	}
}

func TestResolveRefusesCirclesAndMissingParents(t *testing.T) {
	after := func(parents ...string) *Schedule { return &Schedule{After: parents, InFile: true} }
	daily := func(parents ...string) *Schedule {
		return &Schedule{At: "0 2 * * *", Zone: "UTC", After: parents, InFile: true}
	}
	type files = map[string]*Schedule
	for name, c := range map[string]struct {
		stored, inFiles  files
		changed, refused string
	}{
		"a chain":              {nil, files{"a": after("b"), "b": after("c"), "c": daily()}, "a b c", ""},
		"no change":            {files{"a": daily()}, files{"a": daily()}, "", ""},
		"a removed key":        {files{"a": daily(), "b": {At: "@daily"}}, files{"a": nil, "b": nil}, "a", ""},
		"itself":               {nil, files{"a": daily("a")}, "", "a"},
		"a circle":             {nil, files{"a": after("b"), "b": daily("c"), "c": after("a"), "d": after("a")}, "", "a b c d"},
		"a new circle":         {files{"a": daily(), "b": daily("a")}, files{"a": daily("b"), "b": daily("a")}, "", "a b"},
		"by a broken file":     {files{"a": daily(), "b": daily("a")}, files{"a": daily("b")}, "", "a"},
		"a reversed order":     {files{"a": daily(), "b": daily("a")}, files{"a": daily("b"), "b": daily()}, "a b", ""},
		"a missing parent":     {nil, files{"a": after("b"), "b": nil}, "", "a"},
		"a parent that ends":   {files{"a": daily("b"), "b": daily()}, files{"a": daily("b"), "b": nil}, "b", "a"},
		"the zone of a parent": {nil, files{"a": {Zone: "Asia/Shanghai", After: []string{"b"}}, "b": daily()}, "b", "a"},
	} {
		changes, faults := Resolve(c.stored, c.inFiles, at("2026-03-01 00:00"))
		changed, refused := strings.Join(slices.Sorted(maps.Keys(changes)), " "), strings.Join(slices.Sorted(maps.Keys(faults)), " ")
		if changed != c.changed || refused != c.refused {
			t.Errorf("%s: %q has changed, and the faults are %q", name, changed, faults)
		}
	}
}
