package scheduler

import (
	"errors"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// A job with ${previousStart} loads a window in each run: from Run.Previous up to Run.Planned. Each window begins where the
// one before it ends, and never changes once its run has begun. So an outage, a pause or a new time leaves no gap and no overlap.

// takeLoadedUntil lets a job go on after the time up to which somebody else has loaded it. Once a run has begun, that time
// can only move forward.
func (m *Machine) takeLoadedUntil(j *Job, now time.Time) {
	s := j.Schedule
	until := s.LoadedUntil
	hasBegun := func(r *Run) bool { return r.HasBegun || r.State.IsActive() }
	if !slices.ContainsFunc(j.Runs, func(r *Run) bool { return r.Kind.IsPlanned() && (hasBegun(r) || r.isBusy) }) {
		j.Runs = slices.DeleteFunc(j.Runs, func(r *Run) bool { return r.Kind == Scheduled || j.HasWindow && r.Kind.IsPlanned() })
		j.PlannedUntil, j.Next = until, s.Next(until)
		j.First = j.Next
		return
	}
	if until.After(j.PlannedUntil) {
		j.PlannedUntil, j.Next = until, s.Next(until)
	}
	for _, r := range slices.Clone(j.Runs) {
		switch isMissing := r.State == Waiting || j.IsOwed(r); {
		case !r.Kind.IsPlanned() || !isMissing:
		case !r.Planned.After(until):
			r.Code, r.Cause = errcode.Exists, "the schedule says that this time is loaded"
			m.setState(j, r, Skipped, now)
		case !hasBegun(r) && r.Previous.Before(until):
			r.Previous = until
		}
	}
}

// planWindow adds one run for all planned times up to now. A failed window goes first: it gets a new try at each planned time.
func (m *Machine) planWindow(j *Job, now time.Time) {
	s := j.Schedule
	if j.Next.After(now) {
		return
	}
	m.repeatWindows(j, now, "", func(r *Run) bool { return j.IsOwed(r) && !s.Next(r.Changed).After(now) })
	if slices.ContainsFunc(j.Runs, func(r *Run) bool { return j.IsOwed(r) || r.Kind == BackFill && !r.State.IsFinal() }) ||
		j.count(Waiting) >= maxWaiting {
		return
	}
	m.change(j.File)
	planned := s.Last(now)
	if j.PlannedUntil.IsZero() {
		j.PlannedUntil = s.Last(j.Next.Add(-time.Second))
	}
	j.Next = s.Next(planned)
	id := j.runID(planned)
	if j.find(id) != nil || s.skips(planned, now) || !planned.After(j.PlannedUntil) { // the next window has this time
		return
	}
	j.Runs = append(j.Runs, &Run{ID: id, Kind: Scheduled, State: Waiting, Planned: planned, Previous: j.PlannedUntil, OnCluster: s.Submit,
		Due: now, Changed: now})
	j.PlannedUntil = planned
}

// repeatWindows lets the chosen runs load their windows again, and returns the new runs.
func (m *Machine) repeatWindows(j *Job, now time.Time, by string, isChosen func(*Run) bool) (repeated []*Run) {
	for _, old := range j.Runs {
		if old.Kind.IsPlanned() && old.State.IsFinal() && old.Unsent == "" && isChosen(old) {
			repeated = append(repeated, &Run{ID: old.ID, Kind: BackFill, State: Waiting, Planned: old.Planned, Previous: old.Previous, By: by,
				OnCluster: old.OnCluster, HasBegun: old.HasBegun, Again: old.Again, Repeats: old.asRepeated(), Due: now, Changed: now})
		}
	}
	for _, r := range repeated {
		m.change(j.File)
		j.put(r)
	}
	return repeated
}

// backFillWindows is BackFill for a job with windows. It repeats only known runs, because a new window would overlap them.
func (m *Machine) backFillWindows(j *Job, days Days, now time.Time) (int, error) {
	if !slices.ContainsFunc(j.Runs, func(r *Run) bool { return r.Kind.IsPlanned() && days.has(r.Planned) }) {
		return 0, job.RefusedNoPlannedTime.Mark(errors.New("these days have no run, and a job with ${previousStart} can only repeat its runs"))
	}
	repeated := m.repeatWindows(j, now, days.By, func(r *Run) bool {
		return days.has(r.Planned) && (j.IsOwed(r) || days.Replaces && r.State == Succeeded)
	})
	for _, r := range repeated {
		if days.Replaces {
			r.Again = now.UTC().Format(time.RFC3339Nano)
		}
	}
	return len(repeated) + m.addBackFill(j, nil, days, now), nil
}
