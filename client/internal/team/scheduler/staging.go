package scheduler

import (
	"fmt"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// A job with Facts.IsStaging removes the rows of its last run, and no later run brings them again. So it takes turns with the
// children that have its times: each of its loads is read once, and only then the next load starts. That follows from the
// runs of both jobs, as the waits of after.go do.

// turn is a load of a staging job that a child has not read.
type turn struct {
	parent *Job
	load   *Run
	child  *Job
}

// takesTurnsWith reports whether a job must read each load of one of its parents.
func (j *Job) takesTurnsWith(parent *Job) bool {
	return parent != nil && parent.IsStaging && parent.Schedule != nil &&
		parent.Schedule.At == j.Schedule.At && parent.Schedule.Zone == j.Schedule.Zone
}

// unreadLoads returns the turns of all jobs, in the order of the children and of their parents.
func (m *Machine) unreadLoads() (turns []turn) {
	for _, file := range m.Files() {
		child := m.jobs[file]
		if child.Schedule == nil {
			continue
		}
		for _, name := range child.Schedule.After {
			parent := m.jobs[name]
			if !child.takesTurnsWith(parent) {
				continue
			}
			if t := (turn{parent, parent.lastLoad(), child}); t.load != nil && !t.isRead() {
				turns = append(turns, t)
			}
		}
	}
	return turns
}

// lastLoad returns the run whose rows are in the target; nil if none has succeeded.
func (j *Job) lastLoad() (last *Run) {
	for _, r := range j.Runs {
		if r.State == Succeeded && (last == nil || !r.Changed.Before(last.Changed)) {
			last = r
		}
	}
	return last
}

func (t turn) isRead() bool {
	if t.load.Changed.Before(t.child.ChildSince) {
		return true
	}
	if !t.child.IgnoresDate {
		isPlanned := t.load.Kind == Manual || t.child.Next.After(t.load.Planned)
		return isPlanned && t.reader() == nil
	}
	return slices.ContainsFunc(t.child.Runs, func(r *Run) bool {
		began := r.Changed // the two jobs take turns, so the end of a planned run says as much as its start
		if r.Kind == Manual {
			began = r.Planned
		}
		return r.State == Succeeded && (began.After(t.load.Changed) || r.ID == t.readerID())
	})
}

// readerID names the run of a child without a date that reads the load.
func (t turn) readerID() string {
	if t.load.Kind.IsPlanned() {
		return t.child.runID(t.load.Planned)
	}
	return t.child.idAfter(t.load.Planned)
}

// reader returns a run of the child that still needs the load; nil if there is none.
func (t turn) reader() *Run {
	if t.child.IgnoresDate {
		return t.child.find(t.readerID())
	}
	for _, r := range t.child.Runs {
		if r.Kind.IsPlanned() && (!r.State.IsFinal() || t.child.IsOwed(r)) && t.isNeededBy(r) {
			return r
		}
	}
	return nil
}

// isNeededBy reports whether a run of a child with a date has a planned time of the load.
func (t turn) isNeededBy(r *Run) bool {
	beginsInTime := !r.Planned.After(t.load.Planned) || t.child.HasWindow && r.Previous.Before(t.load.Planned)
	switch {
	case t.parent.IgnoresDate: // its run has done the work of all earlier ones
		return beginsInTime
	case t.parent.HasWindow:
		return beginsInTime && r.Planned.After(t.load.Previous)
	}
	return beginsInTime && !r.Planned.Before(t.load.Planned)
}

// addReader gives a child without a date the run that reads a load. A failed one gets a new try at each planned time.
func (m *Machine) addReader(t turn, now time.Time) {
	j := t.child
	if !j.IgnoresDate || j.PausedBy != "" {
		return
	}
	r := &Run{ID: t.readerID(), Kind: Scheduled, State: Waiting, Planned: j.Schedule.In(t.load.Planned), OnCluster: j.Schedule.Submit,
		ByHand: t.load.ByHand && !t.load.Kind.IsPlanned(), Due: now, Changed: now}
	if old := t.reader(); old != nil {
		hasTried := !old.Changed.Before(t.load.Changed) && j.Schedule.Next(old.Changed).After(now)
		if !old.State.IsFinal() || old.isBusy || old.Unsent != "" || hasTried {
			return
		}
		r.HasBegun = old.HasBegun
	}
	m.change(j.File)
	j.put(r)
}

// takeTurns changes the waits that findWaits has set, for the staging jobs and their children.
func (m *Machine) takeTurns(turns []turn, now time.Time) {
	readers := map[*Job]string{}
	for _, t := range turns {
		if readers[t.child] == "" {
			readers[t.child] = t.readerID()
		}
		if t.child.IgnoresDate {
			t.letOnlyReaderStart(readers[t.child])
		}
	}
	for _, t := range turns {
		w := Wait{File: t.child.File, Planned: t.load.Planned, Reason: AwaitedIsComing, IsChild: true}
		if r := t.reader(); r != nil {
			w.Reason = t.child.reasonOf(r)
		} else if t.child.PausedBy != "" {
			w.Reason = AwaitedIsPaused
		}
		for _, r := range t.parent.Runs {
			if r.State == Waiting && r.Kind.IsPlanned() {
				r.addWait(w, now)
			}
		}
	}
	for _, j := range m.jobs {
		if j.Schedule != nil && len(j.Schedule.After) > 1 {
			m.keepParentsInOrder(j, now)
		}
		if j.Schedule != nil && j.IgnoresDate && readers[j] == "" {
			m.skipSecondReads(j, now)
		}
	}
}

func (r *Run) addWait(w Wait, now time.Time) {
	r.Waits = append(r.Waits, w)
	if !r.NeedsPerson() {
		r.held = now
	}
}

func (t turn) letOnlyReaderStart(id string) {
	for _, r := range t.child.Runs {
		switch {
		case r.ID == id:
			r.Waits = slices.DeleteFunc(r.Waits, func(w Wait) bool { return w.File == t.parent.File })
		case r.State == Waiting && r.Kind.IsPlanned() && len(r.Waits) == 0:
			r.Waits = []Wait{{File: t.parent.File, Planned: r.Planned, Reason: AwaitedIsComing}}
		}
	}
}

// keepParentsInOrder lets no staging parent of a job pass a failed day. It would then wait for a child that needs the same
// day of its other parents, which wait for the child too.
func (m *Machine) keepParentsInOrder(child *Job, now time.Time) {
	for _, name := range child.Schedule.After {
		parent := m.jobs[name]
		if !child.takesTurnsWith(parent) {
			continue
		}
		var oldest *Run
		for _, r := range parent.Runs {
			isMissing := parent.IsOwed(r) || r.Kind == BackFill && !r.State.IsFinal()
			if isMissing && !r.Planned.Before(parent.First) && (oldest == nil || r.Planned.Before(oldest.Planned)) {
				oldest = r
			}
		}
		for _, r := range parent.Runs {
			if oldest != nil && r.State == Waiting && r.Kind.IsPlanned() && r.Planned.After(oldest.Planned) {
				r.addWait(Wait{File: name, Planned: oldest.Planned, Reason: parent.reasonOf(oldest)}, now)
			}
		}
	}
}

// skipSecondReads ends the runs of a child without a date that would read the same loads again.
func (m *Machine) skipSecondReads(j *Job, now time.Time) {
	parents := j.Schedule.After
	if len(parents) == 0 || slices.ContainsFunc(parents, func(name string) bool { return !j.takesTurnsWith(m.jobs[name]) }) {
		return
	}
	for _, r := range slices.Clone(j.Runs) {
		if r.Kind == Scheduled && r.State == Waiting && len(r.Waits) == 0 && !r.HasBegun {
			r.Code, r.Cause = errcode.Exists, "the job has read the last load of its parent already"
			m.setState(j, r, Skipped, now)
		}
	}
}

// checkIsRead refuses a start by hand that would remove rows before a child has read them.
func (m *Machine) checkIsRead(file string) error {
	for _, t := range m.unreadLoads() {
		if t.parent.File == file {
			return job.RefusedUnreadRows.Mark(fmt.Errorf("it would empty its target, and %s has not read the rows of run %s yet", t.child.File, t.load.ID))
		}
	}
	return nil
}
