package scheduler

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"
	_ "time/tzdata"
)

// world is a server on a false clock. Its disk outlasts a restart.
type world struct {
	*Machine
	t    *testing.T
	now  time.Time
	disk map[string][]byte
	// look answers the looks at runs. By default they succeed.
	look             func(Run) Outcome
	started, notices []string
}

func at(text string) time.Time {
	moment, _ := time.Parse("2006-01-02 15:04", text)
	return moment
}

func newWorld(t *testing.T, now string) *world {
	config := Config{MaxRuns: 3, MaxRunsPerConnection: 2, LateAfter: 30 * time.Minute, Boot: "first"}
	return &world{Machine: New(config, nil), t: t, now: at(now), disk: map[string][]byte{}, look: always(Outcome{State: Succeeded})}
}

func always(o Outcome) func(Run) Outcome { return func(Run) Outcome { return o } }

func (w *world) must(err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatal(err)
	}
}

func (w *world) schedule(file, times, zone string) {
	w.must(w.SetSchedule(w.now, file, &Schedule{At: times, Zone: zone, Since: w.now}))
	w.store()
}

func (w *world) store() {
	w.must(w.Store(func(j *Job) (err error) {
		w.disk[j.File], err = json.Marshal(j)
		return err
	}))
}

// restart loses all that is not stored.
func (w *world) restart(after time.Duration) {
	var jobs []*Job
	for _, data := range w.disk {
		j := new(Job)
		w.must(json.Unmarshal(data, j))
		if j.Schedule != nil {
			w.must(j.Schedule.Parse())
		}
		jobs = append(jobs, j)
	}
	w.Machine = New(w.config, jobs)
	w.now = w.now.Add(after)
}

func (w *world) runFor(d time.Duration) {
	for end := w.now.Add(d); w.now.Before(end); w.now = w.now.Add(time.Minute) {
		w.Advance(w.now)
		w.store()
		for _, a := range w.Actions(w.now) {
			var o Outcome
			switch a.Verb {
			case Start:
				w.started = append(w.started, a.Run.ID)
				o.State = Running
			case Look:
				o = w.look(a.Run)
			case Notify:
				w.notices = append(w.notices, a.Run.ID+":"+string(a.Run.Unsent))
			}
			w.Report(w.now, a, o)
		}
	}
}

// want compares a list with some words, and empties it.
func (w *world) want(list *[]string, words string) {
	w.t.Helper()
	if got := strings.Join(*list, " "); got != words {
		w.t.Fatalf("at %s: got %q, want %q", w.now, got, words)
	}
	*list = nil
}

const day = 24 * time.Hour

func TestSummerTimeNeitherDoublesNorLosesADay(t *testing.T) {
	for zone, times := range map[string]string{"Europe/Berlin": "30 2 * * *", "America/New_York": "30 1 * * *",
		"America/Santiago": "0 0 * * *", "America/Nuuk": "30 23 * * *", "Australia/Lord_Howe": "15 2 * * *"} {
		s := &Schedule{At: times, Zone: zone}
		if err := s.Parse(); err != nil {
			t.Fatal(err)
		}
		planned := s.firstOn(at("2026-01-01 00:00"))
		for date := at("2026-01-01 00:00"); date.Year() == 2026; date = date.Add(day) {
			if got, want := s.runID("a", planned), "a-at-"+dayOf(date); got != want {
				t.Fatalf("%s: the run %s is planned at %s, want %s", zone, got, planned, want)
			}
			planned = s.Next(planned)
		}
	}
}

func TestHourlyJobRunsInEachRealHour(t *testing.T) {
	for _, begin := range []string{"2026-03-28 12:30", "2026-10-24 12:30"} {
		w := newWorld(t, begin)
		w.schedule("a", "@hourly", "Europe/Berlin")
		w.runFor(day)
		if got := len(slices.Compact(w.started)); got != 24 {
			t.Errorf("24 hours from %s have had %d runs", begin, got)
		}
	}
}

func TestOutageIsMadeUp(t *testing.T) {
	w := newWorld(t, "2026-03-01 00:00")
	w.SetFacts("sync", Facts{IgnoresDate: true})
	w.schedule("days", "0 2 * * *", "Asia/Shanghai")
	w.schedule("sync", "0 2 * * *", "Asia/Shanghai")
	w.restart(3 * day)
	w.runFor(time.Hour)
	w.want(&w.started, "days-at-20260302 sync-at-20260304 days-at-20260303 days-at-20260304")

	w.restart(-2 * day) // the clock is set back
	w.runFor(2 * day)
	w.want(&w.started, "")
}

func TestLongOutageLosesNoTime(t *testing.T) {
	w := newWorld(t, "2026-03-01 00:30")
	w.config.LateAfter = day
	w.schedule("a", "@hourly", "UTC")
	w.restart(17 * day)
	w.runFor(day)
	if len(w.started) != 18*24 || !slices.IsSorted(w.started) {
		t.Errorf("18 days have had %d runs", len(w.started))
	}
	if kept := len(w.Job("a").Runs); kept > keptRuns+keptDays {
		t.Errorf("the job keeps %d runs", kept)
	}
}

func TestNewTimeOfDayNeitherDoublesNorLosesTheDay(t *testing.T) {
	for _, change := range [][2]string{{"0 2 * * *", "0 4 * * *"}, {"0 4 * * *", "0 2 * * *"}} {
		w := newWorld(t, "2026-03-01 00:00")
		w.schedule("a", change[0], "UTC")
		w.runFor(3 * time.Hour)
		w.schedule("a", change[1], "UTC")
		w.runFor(30 * time.Hour)
		w.want(&w.started, "a-at-20260301 a-at-20260302")
	}
}

func TestRetries(t *testing.T) {
	for name, c := range map[string]struct {
		outcome        Outcome
		tries, notices int
	}{
		"may help":    {Outcome{State: Failed, MayRetry: true}, 1 + len(retryPauses), 0},
		"cannot help": {Outcome{State: Failed}, 1, 0},
		"killed":      {Outcome{State: Killed, MayRetry: true}, 1, 0},
		"died":        {Outcome{State: Failed, HasDied: true}, 1 + maxDeaths, 1 + maxDeaths},
	} {
		w := newWorld(t, "2026-03-01 00:00")
		w.look = always(c.outcome)
		w.schedule("a", "0 2 * * *", "UTC")
		w.runFor(day)
		if j := w.Job("a"); len(w.started) != c.tries || len(w.notices) != c.notices || !j.IsOwed(j.Runs[0]) {
			t.Errorf("%s: %d tries, %d notices, and the run is %s", name, len(w.started), len(w.notices), j.Runs[0].State)
		}
		w.look = always(Outcome{State: Succeeded})
		w.runFor(10 * time.Minute)
		if state := w.Job("a").Runs[0].State; state != Succeeded {
			t.Errorf("%s: after a resume from a shell the run is %s", name, state)
		}
	}
}

func TestLimitsMakeRunsLate(t *testing.T) {
	w := newWorld(t, "2026-03-01 00:00")
	w.look = always(Outcome{State: Running})
	for file, server := range map[string]string{"a": "db1", "b": "db1", "c": "db1", "d": "db2", "e": "db3"} {
		w.SetFacts(file, Facts{Connections: []string{server}})
		w.schedule(file, "0 2 * * *", "UTC")
	}
	w.runFor(4 * time.Hour)
	w.want(&w.started, "a-at-20260301 b-at-20260301 d-at-20260301")
	w.want(&w.notices, "c-at-20260301:not-started e-at-20260301:not-started")
	if _, err := w.Reserve("f", "", nil); err == nil {
		t.Error("a person can exceed the limit")
	}
	w.look = always(Outcome{State: Succeeded})
	w.runFor(time.Hour)
	w.want(&w.started, "c-at-20260301 e-at-20260301")
}

func TestFrequentJobBehindAHangingRunIsLateOnce(t *testing.T) {
	w := newWorld(t, "2026-03-01 00:00")
	w.look = always(Outcome{State: Running})
	w.SetFacts("a", Facts{IgnoresDate: true})
	w.schedule("a", "*/5 * * * *", "UTC")
	w.runFor(3 * time.Hour)
	w.want(&w.started, "a-at-20260301t0005z")
	w.want(&w.notices, "a-at-20260301t0040z:not-started")
}

func TestFollowerStartsAgainAfterARebootUnlessStopped(t *testing.T) {
	w := newWorld(t, "2026-03-01 00:00")
	for _, id := range []string{"kept", "stopped"} {
		w.Watch(w.now, id, nil, Run{ID: id, Kind: Follower})
	}
	w.Stop(w.now, "stopped")
	w.store()
	w.config.Boot = "second"
	w.restart(time.Hour)
	w.look = always(Outcome{State: Killed}) // by the shutdown, and later by weft kill
	w.runFor(time.Hour)
	w.want(&w.started, "kept")
}

func TestPauseAndBackFill(t *testing.T) {
	w := newWorld(t, "2026-03-03 00:00")
	w.schedule("a", "0 2 * * *", "UTC")
	w.Pause(w.now, "a", "ada")
	w.runFor(2 * day)
	days := Days{First: at("2026-03-01 00:00"), Last: at("2026-03-09 00:00"), By: "ada"}
	w.want(&w.started, "")
	w.Pause(w.now, "a", "")
	added, err := w.BackFill(w.now, "a", days)
	w.must(err)
	for _, r := range w.Job("a").Runs {
		if r.NeedsEmpty != (r.Kind == BackFill) || added != 2 {
			t.Errorf("the back-fill has added %d runs, and one is %+v", added, r)
		}
	}
	w.runFor(time.Hour)
	w.want(&w.started, "a-at-20260303 a-at-20260304 a-at-20260301 a-at-20260302")
	w.want(&w.notices, "")

	if added, err := w.BackFill(w.now, "a", days); added != 0 || err != nil {
		t.Errorf("days that have succeeded get %d runs: %v", added, err)
	}
	days.Replaces = true
	if added, err := w.BackFill(w.now, "a", days); added != 4 || err != nil {
		t.Errorf("a replacement gets %d runs: %v", added, err)
	}
	days.First = at("2020-01-01 00:00")
	if _, err := w.BackFill(w.now, "a", days); err == nil {
		t.Error("six years can wait")
	}
}

func TestNothingStartsBeforeItIsStored(t *testing.T) {
	w := newWorld(t, "2026-03-01 00:00")
	w.schedule("a", "0 2 * * *", "UTC")
	w.Advance(w.now.Add(day))
	if actions := w.Actions(w.now); len(actions) > 0 {
		t.Errorf("a crash would lose %+v", actions)
	}
}

func TestEachNightSucceedsThroughCrashes(t *testing.T) {
	const jobs, nights = 5, 7
	for seed := range uint64(20) {
		random := rand.New(rand.NewPCG(seed, 0))
		w := newWorld(t, "2026-03-25 12:00")
		succeeded := map[string]bool{}
		w.look = func(r Run) Outcome {
			if !succeeded[r.ID] && r.Failures < 2 && r.Deaths < 2 && random.IntN(2) == 0 {
				return Outcome{State: Failed, MayRetry: true, HasDied: random.IntN(2) == 0}
			}
			succeeded[r.ID] = true
			return Outcome{State: Succeeded}
		}
		for i := range jobs {
			w.schedule(fmt.Sprint("job", i), "30 2 * * *", "Europe/Berlin")
		}
		for end := w.now.Add(nights * day); w.now.Before(end); {
			w.runFor(time.Duration(random.IntN(6)) * time.Minute)
			w.restart(time.Duration(random.IntN(300)) * time.Minute)
			if used := w.usedPlaces().all; used > w.config.MaxRuns {
				t.Fatalf("seed %d: %d runs are active", seed, used)
			}
		}
		w.runFor(5 * time.Hour)
		if len(succeeded) != jobs*nights {
			t.Errorf("seed %d: %d runs have succeeded", seed, len(succeeded))
		}
	}
}

func TestRunLatestRepeatsTheRunOfTheSchedule(t *testing.T) {
	for _, mayRetry := range []bool{false, true} {
		w := newWorld(t, "2026-03-01 01:00")
		w.schedule("a", "0 2 * * *", "UTC")
		w.look = always(Outcome{State: Failed, HasBegun: true, MayRetry: mayRetry})
		w.runFor(90 * time.Minute)
		w.started = nil
		w.look = always(Outcome{State: Succeeded})
		if !w.RunLatest(w.now, "a", "operator") {
			t.Fatal("the failed day gets no run")
		}
		w.runFor(2 * time.Minute)
		w.want(&w.started, "a-at-20260301")
		if w.RunLatest(w.now, "a", "operator") {
			t.Error("the successful day gets another run")
		}
		w.runFor(day)
		w.want(&w.started, "a-at-20260302")
	}
}

func TestScheduleThatWasReplacedDuringAnOutageGetsItsRuns(t *testing.T) {
	w := newWorld(t, "2026-03-03 12:00")
	s := &Schedule{At: "0 2 * * *", Zone: "UTC", Since: at("2026-03-02 12:00")}
	s.Replace(&Schedule{At: "0 23 * * *", Zone: "UTC", Since: at("2026-03-01 12:00")})
	w.must(w.SetSchedule(w.now, "a", s))
	w.runFor(time.Hour)
	w.want(&w.started, "a-at-20260301 a-at-20260302 a-at-20260303")
}

func TestBackFillOfAFrequentJobRepeatsItsFailures(t *testing.T) {
	w := newWorld(t, "2026-03-01 12:00")
	w.schedule("a", "* * * * *", "UTC")
	w.look = always(Outcome{State: Failed})
	w.runFor(4 * time.Minute)
	failed := w.Job("a").count(Failed)
	days := Days{First: at("2026-03-01 00:00"), Last: at("2026-03-01 00:00")}
	added, err := w.BackFill(w.now, "a", days)
	if err != nil || added != failed || failed == 0 {
		t.Errorf("%d of %d failed runs are repeated: %v", added, failed, err)
	}
	if _, err := w.BackFill(w.now, "a", days); err == nil {
		t.Error("a day with more than 400 times is back-filled")
	}
}

func TestBackFillEndsThePauseBeforeARetry(t *testing.T) {
	w := newWorld(t, "2026-03-01 01:59")
	w.schedule("a", "0 2 * * *", "UTC")
	w.look = always(Outcome{State: Failed, MayRetry: true})
	w.runFor(40 * time.Minute) // the last pause of an hour has begun
	w.started = nil
	w.look = always(Outcome{State: Succeeded})
	added, err := w.BackFill(w.now, "a", Days{First: at("2026-03-01 00:00"), Last: at("2026-03-01 00:00")})
	if added != 1 || err != nil {
		t.Errorf("the back-fill has %d runs: %v", added, err)
	}
	w.runFor(3 * time.Minute)
	w.want(&w.started, "a-at-20260301")
}

func TestScheduleThatBeginsPausedMakesUpNoDay(t *testing.T) {
	w := newWorld(t, "2026-03-01 00:00")
	set := func(isPaused bool) {
		w.must(w.SetSchedule(w.now, "a", &Schedule{At: "0 2 * * *", Zone: "UTC", Since: w.now, InFile: true, Paused: isPaused}))
	}
	set(true)
	w.runFor(2 * day)
	w.restart(0)
	w.Pause(w.now, "a", "")
	w.runFor(day)
	set(true) // another key has changed
	w.runFor(day)
	w.want(&w.started, "a-at-20260303 a-at-20260304")

	set(false)
	w.runFor(time.Minute)
	set(true)
	w.runFor(day)
	w.want(&w.started, "")
	set(false)
	w.runFor(time.Hour)
	w.want(&w.started, "a-at-20260305")
}

func TestRunLatestInAPause(t *testing.T) {
	w := newWorld(t, "2026-03-01 00:00")
	w.schedule("a", "0 2 * * *", "UTC")
	w.Pause(w.now, "a", "ada")
	w.runFor(2 * day)
	w.RunLatest(w.now, "a", "ada")
	w.runFor(day)
	w.want(&w.started, "a-at-20260301 a-at-20260302")
}
