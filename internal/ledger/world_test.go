package ledger

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/internal/support/question"
)

// memoryStore is a Store that counts what is read and written.
type memoryStore struct {
	texts        map[string]string
	revisions    map[string]int64
	calls, bytes int
}

func newMemoryStore() *memoryStore {
	return &memoryStore{texts: map[string]string{}, revisions: map[string]int64{}}
}

func (s *memoryStore) Place() string { return "memory" }

func (s *memoryStore) Get(_ context.Context, name string) (string, int64, error) {
	s.calls++
	s.bytes += len(s.texts[name])
	return s.texts[name], s.revisions[name], nil
}

func (s *memoryStore) Put(_ context.Context, name, text string, revision int64) error {
	if s.revisions[name] != revision {
		return ErrChanged
	}
	s.calls++
	s.bytes += len(text)
	s.texts[name] = text
	s.revisions[name]++
	return nil
}

// world is a target with its ledger. It carries out verdicts as a master does, without rows or servers.
type world struct {
	t    *testing.T
	head Head
	now  time.Time
	// tries are the run folders, by "RUN@MACHINE".
	tries map[string]*try
	// visible has the rows of the target, in the order of their arrival.
	visible []rows
	// backup has the ledger and the rows of an earlier time.
	backup *world
	// marked is the run whose commit has left a mark in the target; "" if there is none.
	marked string
	// stamp lies with the rows; nil if no load has left one. isClosed says that the state folder has the ledger.
	stamp    *Stamp
	isClosed bool
}

// rows stands for those of one plan.
type rows struct {
	run     string
	planned time.Time
	isWhole bool
}

// try is one run folder, and its master while that is alive.
type try struct {
	Request
	isAlive bool
}

func newWorld(t *testing.T) *world {
	return &world{t: t, now: time.Date(2026, 3, 1, 0, 0, 0, 0, time.UTC), tries: map[string]*try{}}
}

func (w *world) tick() time.Time {
	w.now = w.now.Add(time.Minute)
	return w.now
}

// configure applies words such as "replace reads=monday.csv" to a request.
func (w *world) configure(r *Request, words []string) {
	switches := map[string]*bool{"direct": &r.IsDirect, "doubles": &r.DoublesRows, "sqoop": &r.RefillsEmptied, "unnamed": &r.SupersedesTwins,
		"database": &r.CanAbortCommits, "recorded": &r.WasRecorded, "whole": &r.AddsWholeSource, "stamps": &r.NeedsEarlierLoads,
		"closed": &w.isClosed}
	for _, word := range words {
		switch key, value, _ := strings.Cut(word, "="); key {
		case "copy", "append", "upsert", "replace", "sync":
			r.Mode = Mode(key)
		case "permits":
			r.Permitted = r.With(question.Kind(value))
		case "reads":
			r.Reads = value
		case "live":
			r.HasFiles = false
		case "content":
			r.Local = LocalSource{Host: r.Owner, Sample: value}
		case "part":
			r.Part = value
		case "first-table":
			r.FirstTable = value
		case "again":
			r.Again = value
		case "masked":
			r.Writes = key
		case "date":
			r.LogicalDate, _ = time.Parse(time.DateOnly, value) // a wrong date changes the transcript
		case "repairs":
			r.RepairsAt = Newest(w.head.Loads, value).Planned
		case "fast-clock":
			r.FirstTry = r.FirstTry.Add(24 * time.Hour)
		default:
			*switches[key] = true
		}
	}
	r.IsNamed = !r.SupersedesTwins
	r.IsRepeatable = r.Mode == Sync
	if !r.AddsRows() || !r.RepairsAt.IsZero() {
		r.Respects = []string{AllRowsOf(r.Part)}
	}
	if r.Mode == Upsert {
		r.Respects = []string{SomeRowsOf(r.Part, "series")}
	}
	if !r.AddsRows() {
		r.Overwrites = r.Respects
	}
}

func (w *world) plan(t *try) {
	t.Planned = w.tick()
	t.IsNewPlan = true
	t.HasCommit = false
	t.Seen = w.head.Number
	t.FoundEmpty = len(w.visible) == 0
}

// begin starts a master. It resumes the plan of its folder, if that has one.
func (w *world) begin(name string, words ...string) string {
	t := w.tries[name]
	if t == nil {
		run, _, _ := strings.Cut(name, "@")
		t = &try{Request: Request{Load: Load{ID: run, Run: run, Owner: name, HasFiles: true, FirstTry: w.tick()}}}
		w.tries[name] = t
		w.plan(t)
	}
	w.configure(&t.Request, words)
	t.Generation++
	t.Step = AtBegin
	t.isAlive = true
	return w.settle(t)
}

// retry is begin after the client has removed an outdated plan.
func (w *world) retry(name string, words ...string) string {
	steps := w.begin(name, words...)
	if strings.Contains(steps, string(ReadAgain)) {
		w.plan(w.tries[name])
		steps += ", " + w.begin(name)
	}
	return steps
}

func (w *world) commit(t *try) string {
	t.Step = AtCommit
	steps := w.settle(t)
	t.HasCommit = t.HasCommit || strings.HasSuffix(steps, string(Proceed))
	return steps
}

func (w *world) find(planned time.Time) int {
	return slices.IndexFunc(w.visible, func(r rows) bool { return r.planned.Equal(planned) })
}

// write makes some rows of a plan visible, or all of them.
func (w *world) write(t *try, isWhole bool) {
	if i := w.find(t.Planned); i >= 0 {
		w.visible[i].isWhole = w.visible[i].isWhole || isWhole
		return
	}
	if t.Mode == Replace || t.Mode == Sync {
		w.visible = nil
	}
	w.visible = append(w.visible, rows{t.Run, t.Planned, isWhole})
}

// finish ends a commit.
func (w *world) finish(t *try) {
	w.write(t, true)
	entry := *Newest(w.head.Loads, t.ID)
	entry.State = Committed
	entry.HasRows = true
	w.head.Put(entry, w.tick())
	w.head.ID = cmp.Or(w.head.ID, w.now.String())
	if t.NeedsEarlierLoads {
		w.stamp = new(w.head.Stamp())
	}
	t.isAlive = false
}

func (w *world) answer(t *try, v Verdict) bool {
	about := cmp.Or(v.Other, &t.Load)
	holder := w.tries[about.Owner]
	isAlive := holder != nil && holder.isAlive && holder != t
	switch v.Question.Kind {
	case IsRunning:
		return isAlive
	case HasStopped:
		return !isAlive
	case IsTargetEmpty:
		return len(w.visible) == 0
	case HasLostLoads:
		return w.stamp != nil && !w.head.Stamp().Follows(*w.stamp)
	case HasStoppedCommit:
		return w.marked != ""
	case IsStaged:
		return t.CanAbortCommits && w.find(about.Planned) < 0
	}
	return w.find(about.Planned) >= 0
}

func (w *world) decide(t *try) Verdict {
	t.Saved = ""
	if t.Writes != "masked" {
		t.Saved = "plan"
	}
	facts := Facts{Now: w.tick(), Loads: w.head.Loads, Answers: map[Question]bool{}, Stopped: &StoppedCommit{Run: w.marked},
		IsClosed: w.isClosed}
	for {
		v := Decide(t.Request, facts)
		if v.Action != Ask {
			return v
		}
		facts.Answers[v.Question] = w.answer(t, v)
	}
}

func describe(t *try, v Verdict) string {
	text := string(v.Action)
	if v.Reason != "" {
		text += " (" + string(v.Reason) + ")"
	}
	if v.Other != nil && v.Other.ID != t.ID {
		text += " " + v.Other.Run
	}
	return text
}

// askAsClient returns the verdict for a client, which changes nothing. A check has always found rows in the target.
func (w *world) askAsClient(name string, step Step, words []string) string {
	run, _, _ := strings.Cut(name, "@")
	t := *cmp.Or(w.tries[name], &try{Request: Request{Load: Load{ID: run, Run: run}}})
	w.configure(&t.Request, words)
	t.Step = step
	t.HasObjection = step == AtCheck
	t.HasRows = true
	return describe(&t, w.decide(&t))
}

// settle carries out verdicts until the master goes on, waits or ends. It returns them in words.
func (w *world) settle(t *try) string {
	var steps []string
	for len(steps) < 50 {
		v := w.decide(t)
		steps = append(steps, describe(t, v))
		switch v.Action {
		case Replan:
			w.plan(t)
			t.Generation = max(t.Generation, v.Other.Generation) + 1
			t.Earlier = v.Entry.Earlier
			if v.Entry.Saved != "" {
				t.Planned = v.Other.Planned
			}
		case Abort, Adopt:
			w.takeOver(t, v)
		case Proceed:
			w.head.Put(v.Entry, w.now)
			t.IsNewPlan = false
			return strings.Join(steps, ", ")
		default:
			t.isAlive = v.Action == Wait && t.Step == AtCommit
			return strings.Join(steps, ", ")
		}
	}
	w.t.Fatalf("the verdicts form a loop: %q", steps)
	return ""
}

func (w *world) takeOver(t *try, v Verdict) {
	entry := *v.Other
	if entry.ID == t.ID {
		entry.Owner = t.Owner
		entry.Generation = t.Generation
	}
	if v.Action == Abort {
		entry.State = Aborted
	} else {
		t.IsNewPlan = false
		t.HasCommit = entry.State == Committing
	}
	w.head.Put(entry, w.now)
}

// complete takes a run through all its steps, as far as it may go.
func (w *world) complete(name string, words ...string) string {
	steps := w.retry(name, words...)
	t := w.tries[name]
	if !t.isAlive {
		return steps
	}
	if atCommit := w.commit(t); atCommit != string(Proceed) {
		steps += "; at the commit: " + atCommit
	}
	if strings.HasSuffix(steps, string(Proceed)) {
		w.finish(t)
	}
	t.isAlive = false
	return steps
}
