package scheduler

import (
	"slices"
	"time"
)

// Repeat gives the failed and killed planned runs of a job a new try under their ids, and ends the pauses before its retries.
// It leaves out the days before since. It returns the number of runs that it has made ready.
func (m *Machine) Repeat(now time.Time, file, by string, since time.Time) (ready int) {
	j := m.change(file)
	for i, r := range j.Runs {
		hasEndedBadly := j.Schedule != nil && r.Kind.IsPlanned() && (r.State == Failed || r.State == Killed)
		isMissing := j.IsOwed(r) && !r.Planned.Before(since) || j.IgnoresDate && i == len(j.Runs)-1
		switch {
		case r.State == Waiting && r.Failures+r.Deaths > 0:
			r.Due = now
		case hasEndedBadly && isMissing:
			j.Runs[i] = j.retryOf(r, by, now)
		default:
			continue
		}
		ready++
	}
	return ready
}

// RepeatOldRun gives a failed or killed planned run a new try, also in a pause. It returns false for any other run, and for
// those that RunLatest repeats.
func (m *Machine) RepeatOldRun(now time.Time, file, id, by string) bool {
	j, r := m.findRun(id)
	if r == nil || j.File != file || j.Schedule == nil || j.HasWindow || !r.Kind.IsPlanned() || id == j.runID(j.Schedule.Last(now)) {
		return false
	}
	if j.IsOwed(r) {
		i := slices.Index(j.Runs, r)
		r = j.retryOf(r, by, now)
		j.Runs[i] = r
	}
	if r.State == Waiting {
		m.change(file)
		r.Due, r.IsWanted = now, true
	}
	return !r.State.IsFinal()
}

// retryOf returns a new try of a run. It replaces no rows, even if an editor has asked the last try for that.
func (j *Job) retryOf(old *Run, by string, now time.Time) *Run {
	r := &Run{ID: old.ID, Kind: BackFill, State: Waiting, Planned: old.Planned, Previous: old.Previous, By: by, OnCluster: old.OnCluster,
		HasBegun: old.HasBegun, NeedsEmpty: old.NeedsEmpty || old.Again != "", WasEmpty: old.WasEmpty, IsLatest: old.IsLatest,
		ByHand: old.ByHand, Due: now, Changed: now}
	if j.IgnoresDate {
		r.Kind = Scheduled
	}
	if !old.HasBegun {
		r.OnCluster = j.Schedule.Submit
	}
	return r
}
