package sched

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/run/umbilical"
	"github.com/weft-hadoop/weft/internal/support/testenv"
	"github.com/weft-hadoop/weft/plugins"
)

// TestAnyEventInAnyState steps the machine with events in no sensible order and
// checks what must hold whatever happens.
func TestAnyEventInAnyState(t *testing.T) {
	seed := testenv.Seed(t)
	for run := range uint64(300) {
		w := &wild{t: t, rng: rand.New(rand.NewPCG(seed, run)), accepted: map[[2]int]bool{}, now: time.Unix(0, 0)}
		w.run()
		if t.Failed() {
			t.Fatalf("seed %d, run %d", seed, run)
		}
	}
}

// wild plays one random life.
type wild struct {
	t        *testing.T
	rng      *rand.Rand
	m        *Machine
	now      time.Time
	id       uint64
	answered map[uint64]bool
	accepted map[[2]int]bool // journalled units
	queue    []Journalled
	finished int
	adopted  int
	fenced   bool
	commits  int
}

func (w *wild) run() {
	w.answered = map[uint64]bool{}
	w.m = New(Config{Run: "r", Generation: 2, Slots: 1 + w.rng.IntN(4), SlotsPerContainer: 1 + w.rng.IntN(3),
		Limit: job.ErrorLimit{Record: int64(w.rng.IntN(3)) - 1, Percentage: -1}})
	for range 400 {
		w.now = w.now.Add(time.Duration(w.rng.IntN(4000)) * time.Millisecond)
		ev := w.event()
		if _, ok := ev.(Fenced); ok && w.adopted > 0 {
			w.fenced = true
		}
		for _, e := range w.m.Step(w.now, ev) {
			w.check(e)
		}
		w.checkIndexes()
	}
}

func (w *wild) stamp() umbilical.Sender {
	st := umbilical.Sender{Run: "r", Generation: 1 + w.rng.Int64N(2), Container: w.container(), Split: w.rng.IntN(4), Attempt: 1 + w.rng.IntN(3)}
	if s := w.m.byID[st.Split]; s != nil && s.attempt != nil && w.rng.IntN(8) > 0 {
		st.Attempt, st.Container, st.Generation = s.attempt.number, s.attempt.container, s.attempt.generation
	}
	return st
}

func (w *wild) container() string { return string(rune('a' + w.rng.IntN(6))) }

func (w *wild) counters() plugins.Counters {
	read, dirty := int64(w.rng.IntN(20)), int64(0)
	if w.rng.IntN(30) == 0 {
		dirty = min(1, read)
	}
	return plugins.Counters{RowsRead: read, RowsDirty: dirty, RowsWritten: read - dirty}
}

func (w *wild) event() Event {
	w.id++
	switch n := w.rng.IntN(100); {
	case n < 4:
		return ContainerKept{Container: w.container(), Node: "n"}
	case n < 8:
		return Planned{Splits: []SplitStart{{ID: 0}, {ID: 1, Next: 1, From: "p"}, {ID: 2}}, VerifyTarget: w.rng.IntN(2) == 0}
	case n < 11:
		return Fenced{}
	case n < 20:
		return ContainerGranted{Container: w.container(), Node: "n"}
	case n < 40:
		return TaskRequested{ID: w.id, TaskRequest: umbilical.TaskRequest{Run: "r", Container: w.container()}}
	case n < 45:
		at := umbilical.UnitStart{Unit: w.rng.IntN(2)}
		if at.Unit == 1 {
			at.From = "p"
		}
		return Reported{ID: w.id, Progress: umbilical.Progress{Sender: w.stamp(), UnitStart: at, Accepted: at, Counters: w.counters()}}
	case n < 65:
		return w.offer()
	case n < 80 && len(w.queue) > 0:
		ev := w.queue[0]
		w.queue = w.queue[1:]
		return ev
	case n < 84:
		outcomes := []umbilical.Outcome{umbilical.OutcomeDone, umbilical.OutcomeDrained, umbilical.OutcomeFailed, umbilical.OutcomeStopped}
		return AttemptEnded{ID: w.id, AttemptEnd: umbilical.AttemptEnd{Sender: w.stamp(), Outcome: outcomes[w.rng.IntN(4)], Class: plugins.Class(w.rng.IntN(3))}}
	case n < 86:
		return endedOnYARN(w.container(), []int{0, 1, -100, -102, 137}[w.rng.IntN(5)], "")
	case n < 97:
		return ResourceManagerAnswered{}
	case n < 98:
		return []Event{TargetVerified{}, VerifyFailed{}, Committed{}, CommitFailed{}, StartFailed{Container: w.container()},
			Preempting{Strict: []string{w.container()}, Negotiable: []string{w.container()}}}[w.rng.IntN(6)]
	case n < 99 && w.rng.IntN(20) == 0:
		return []Event{Kill{}, CannotContinue{}}[w.rng.IntN(2)]
	}
	return Tick{}
}

func (w *wild) offer() Event {
	st := w.stamp()
	unit := w.rng.IntN(3)
	if s := w.m.byID[st.Split]; s != nil {
		unit = s.Next
	}
	return UnitOffered{ID: w.id, SealedUnit: umbilical.SealedUnit{Sender: st, Manifest: plugins.Manifest{Split: st.Split,
		Unit: plugins.Unit{Sequence: unit, Last: w.rng.IntN(3) == 0, Counters: w.counters()}}}}
}

func (w *wild) check(e Effect) {
	switch e := e.(type) {
	case Assign:
		w.answer(e.ID)
		if s := w.m.byID[e.Split]; s.Done || s.journalling {
			w.t.Errorf("split %d given out while done (%t) or being journalled (%t)", e.Split, s.Done, s.journalling)
		}
		if !w.fenced {
			w.t.Error("work is given out before the targets are fenced")
		}
	case Adopt:
		if w.adopted++; w.adopted > 1 {
			w.t.Error("adopted twice")
		}
		seen := map[int]bool{}
		for _, id := range e.Attempts {
			if id.Generation != 1 || seen[id.Split] {
				w.t.Errorf("adopted %v", e.Attempts)
			}
			seen[id.Split] = true
		}
	case AskAgain:
		w.answer(e.ID)
	case NoMoreWork:
		w.answer(e.ID)
	case Instruct:
		w.answer(e.ID)
	case AnswerOffer:
		w.answer(e.ID)
	case JournalUnit:
		if !w.fenced && w.m.phase != draining {
			w.t.Error("a unit is accepted before the targets are fenced")
		}
		key := [2]int{e.Manifest.Split, e.Manifest.Sequence}
		if w.accepted[key] {
			w.t.Errorf("unit %v is journalled twice", key)
		}
		w.accepted[key] = true
		w.queue = append(w.queue, Journalled{Split: key[0], Sequence: key[1]})
	case Commit:
		if w.commits++; w.commits > 1 || len(w.queue) > 0 {
			w.t.Errorf("commit number %d, with %d units not yet journalled", w.commits, len(w.queue))
		}
	case Finish:
		if w.finished++; w.finished > 1 {
			w.t.Error("finished twice")
		}
	}
	if n := w.m.running(); n > w.m.config.Slots {
		w.t.Errorf("%d attempts run in %d slots", n, w.m.config.Slots)
	}
}

// checkIndexes compares the counts and indexes of the machine with a scan of all splits, containers and calls.
func (w *wild) checkIndexes() {
	m := w.m
	var live plugins.Counters
	var open, ready, moving, journalling, leaving, idle int
	count := func(n *int, is bool) {
		if is {
			*n++
		}
	}
	for i, e := range m.splits.entries {
		s := m.byID[e.id]
		if s == nil {
			s = &split{SplitStart: m.splits.read(i)}
		}
		if s.attempt != nil {
			live.Add(s.attempt.live)
		}
		count(&open, !s.Done)
		count(&ready, m.mayStart(s))
		count(&moving, s.attempt != nil)
		count(&journalling, s.journalling)
	}
	for id, c := range m.containers {
		count(&leaving, c.leaving)
		count(&idle, c.leaving && len(m.idleSlots[id]) > 0)
	}
	got, want := [...]int{m.splits.open, len(m.moving), m.journalling, m.leaving}, [...]int{open, moving, journalling, leaving}
	if got != want || m.live != live || m.phase != finished && (m.splits.ready != ready || idle > 0) {
		w.t.Errorf("counts %v, live %+v, %d ready, %d leaving containers with calls; a scan gives %v, %+v, %d ready",
			got, m.live, m.splits.ready, idle, want, live, ready)
	}
	if u := m.Overview(0); len(u.Splits)+u.Unlisted.Waiting.Splits+u.Unlisted.Done.Splits != len(m.splits.entries) {
		w.t.Errorf("the overview %+v lacks some of %d splits", u, len(m.splits.entries))
	}
}

func (w *wild) answer(id uint64) {
	if w.answered[id] {
		w.t.Errorf("call %d answered twice", id)
	}
	w.answered[id] = true
}
