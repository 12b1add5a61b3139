package scheduler

import (
	"slices"
	"time"
)

// A job with Schedule.After has planned times like any other job. Each of its runs waits until the parents have loaded the
// same date. That follows from the runs of the parents, so nothing else is stored, and a crash loses no trigger.

// Wait is a job that holds a run back. It is a parent, unless IsChild is set.
type Wait struct {
	// File is the job file of the parent. Planned is the planned time of its missing run; zero if it has no schedule.
	File    string
	Planned time.Time
	Reason  Reason
	// IsChild says that File is no parent, but a child that has not read the load of Planned. See staging.go.
	IsChild bool
}

// Reason says why the run of the awaited job is missing.
type Reason string

// The reasons. Only AwaitedIsComing ends without a person.
const (
	AwaitedIsComing Reason = "coming"
	// AwaitedHasFailed also stands for a run that was killed or cancelled.
	AwaitedHasFailed Reason = "failed"
	AwaitedIsPaused  Reason = "paused"
	// AwaitedIsHeld says that the job waits for a job which needs a person.
	AwaitedIsHeld Reason = "held"
	// AwaitedHasNoRun says that the job has no schedule, or that its schedule has begun after that time.
	AwaitedHasNoRun Reason = "missing"
)

// NeedsPerson reports whether a run waits for a parent that does not go on by itself.
func (r *Run) NeedsPerson() bool {
	return slices.ContainsFunc(r.Waits, func(w Wait) bool { return w.Reason != AwaitedIsComing })
}

// Waits returns the parents that hold runs of the job back. Each appears once for each reason, with the first run that it holds.
func (j *Job) Waits() (waits []Wait) {
	for _, r := range j.Runs {
		for _, w := range r.Waits {
			if !slices.ContainsFunc(waits, func(other Wait) bool { return other.File == w.File && other.Reason == w.Reason }) {
				waits = append(waits, w)
			}
		}
	}
	return waits
}

// span has the planned times of a parent that one run needs: those after from, up to and including until.
type span struct {
	from, until time.Time
	// last is the latest of these times. A run that is planned after beforeLast stands for it.
	last, beforeLast time.Time
}

// spanFor returns what a run of child needs of this parent: its latest time, and all since the previous time of child. A parent
// that starts at most once a day counts by its day, also if it starts later in the day than child.
func (s *Schedule) spanFor(child *Schedule, planned time.Time) span {
	sp := span{from: child.Last(planned.Add(-time.Second)), until: planned}
	if s.times.IsOncePerDay() {
		sp.from, sp.until = s.endOfDay(sp.from, 0), s.endOfDay(child.In(planned), 0)
	}
	sp.last = s.Last(sp.until)
	sp.beforeLast = sp.last.Add(-time.Second)
	if s.times.IsOncePerDay() { // the run of that day may have had another time
		sp.beforeLast = s.endOfDay(sp.last, -1)
	}
	if sp.beforeLast.Before(sp.from) {
		sp.from = sp.beforeLast
	}
	return sp
}

// endOfDay returns the last second of the calendar day of date in the zone of the schedule, after adding some days.
func (s *Schedule) endOfDay(date time.Time, days int) time.Time {
	end := time.Date(date.Year(), date.Month(), date.Day()+days, 23, 59, 59, 0, s.zone)
	if noon := time.Date(date.Year(), date.Month(), date.Day()+days, 12, 0, 0, 0, s.zone); end.Day() != noon.Day() {
		gap, _ := end.ZoneBounds() // the day has lost its last hour
		return gap.Add(-time.Second)
	}
	return end
}

// schedulePair is the key under which a run remembers a span. A schedule is replaced, and never changed.
type schedulePair struct{ parent, child *Schedule }

func (r *Run) spanOf(parent, child *Schedule) span {
	key := schedulePair{parent, child}
	if _, isKnown := r.spans[key]; !isKnown {
		if r.spans == nil {
			r.spans = map[schedulePair]span{}
		}
		r.spans[key] = parent.spanFor(child, r.Planned)
	}
	return r.spans[key]
}

// findWaits sets Run.Waits for the runs of a job.
func (m *Machine) findWaits(j *Job, now time.Time) {
	for _, r := range j.Runs {
		r.Waits = nil
		if j.Schedule == nil || r.State != Waiting || !r.Kind.IsPlanned() {
			continue
		}
		for _, file := range j.Schedule.After {
			w := Wait{File: file, Reason: AwaitedHasNoRun}
			switch parent := m.jobs[file]; {
			case parent == nil || parent.Schedule == nil:
			case r.ByHand && r.Kind == Scheduled && !m.takesTurns(j):
				w = parent.waitOfFollowing()
			default:
				sp := r.spanOf(parent.Schedule, j.Schedule)
				if j.HasWindow && r.Previous.Before(sp.from) { // the run stands for several planned times
					sp.from = r.Previous
				}
				w = parent.waitOf(r, sp, !j.Schedule.LoadedUntil.IsZero())
			}
			if w.Reason != "" {
				r.Waits = append(r.Waits, w)
			}
		}
		if len(r.Waits) > 0 && !r.NeedsPerson() {
			r.held = now
		}
	}
}

// waitOf says why the job holds a run of its child back. The Reason is empty if it does not. catchesUp says that the child
// may have runs from before its schedule. The first run of a job without a date is then enough.
func (j *Job) waitOf(child *Run, sp span, catchesUp bool) Wait {
	look := j.lookAtDates
	if j.IgnoresDate {
		look = j.lookAtLatest
	}
	w, hasLast := look(sp)
	awaitsFirst := catchesUp && j.IgnoresDate && sp.last.Before(j.First)
	switch {
	case hasLast || w.Reason != "", !sp.last.After(j.Schedule.LoadedUntil):
	case sp.last.Before(j.First) && !awaitsFirst:
		if child.Kind == Scheduled { // a back-fill may follow the runs of another tool
			w.Reason = AwaitedHasNoRun
		}
	case j.Next.After(sp.until) && !awaitsFirst: // the job forgets no run whose rows are missing
	case j.PausedBy != "":
		w.Reason = AwaitedIsPaused
	default:
		w.Reason = AwaitedIsComing
	}
	return w
}

// lookAtDates is for a job with a date, which needs each run of the span. A run that needs a person comes first.
func (j *Job) lookAtDates(sp span) (w Wait, hasLast bool) {
	w = Wait{File: j.File, Planned: sp.last}
	for _, r := range j.Runs {
		coversLast := j.HasWindow && r.Previous.Before(sp.last)
		if !r.Kind.IsPlanned() || !r.Planned.After(sp.from) || r.Planned.After(sp.until) && !coversLast {
			continue
		}
		hasLast = hasLast || r.Planned.After(sp.beforeLast)
		if reason := j.reasonOf(r); reason != "" && (w.Reason == "" || w.Reason == AwaitedIsComing) {
			w.Planned, w.Reason = r.Planned, reason
		}
	}
	return w, hasLast
}

// lookAtLatest is for a job without a date. One success is enough: of its last run in the span, or of any later run.
func (j *Job) lookAtLatest(sp span) (w Wait, hasLast bool) {
	w = Wait{File: j.File, Planned: sp.last}
	for _, r := range j.Runs {
		isPlanned := r.Kind.IsPlanned() && !r.ByHand && r.Planned.After(sp.beforeLast)
		isByHand := r.Kind == Manual || r.ByHand && r.State != Skipped
		if !isPlanned && (!isByHand || r.Planned.Before(sp.last)) {
			continue
		}
		hasLast = true
		reason := j.reasonOf(r)
		if reason == "" {
			return Wait{}, true
		}
		if w.Reason != AwaitedIsComing {
			w.Reason = reason
		}
	}
	return w, hasLast
}

// reasonOf says why a run holds those behind it; "" if its rows are there.
func (j *Job) reasonOf(r *Run) Reason {
	switch {
	case r.State == Succeeded, r.State == Skipped && r.Code != "":
		return ""
	case r.State.IsFinal():
		return AwaitedHasFailed
	case r.State.IsActive():
	case j.holdsByPause(r):
		return AwaitedIsPaused
	case r.NeedsPerson():
		return AwaitedIsHeld
	}
	return AwaitedIsComing
}
