package scheduler

import (
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/run/errcode"
)

// The children of a job follow a start by hand, and their children follow them. Job.Followed is stored together with the run
// that follows, so a crash neither loses that run nor adds a second one.

// followParents gives a job a run if a parent has succeeded after a start by hand.
func (m *Machine) followParents(j *Job, now time.Time) {
	if j.Schedule == nil || len(j.Schedule.After) == 0 {
		return
	}
	lead := m.lastByHand(j.Schedule.After)
	if lead == nil || !lead.Changed.After(j.Followed) || lead.Changed.Before(j.ChildSince) {
		return
	}
	if slices.ContainsFunc(j.Runs, func(r *Run) bool { return r.State.IsActive() || r.isBusy }) { // that run may have read the old rows
		return
	}
	m.change(j.File)
	j.Followed = lead.Changed
	switch {
	case j.PausedBy != "", j.HasWindow, m.takesTurns(j): // a pause, the next window or staging.go decides
	case j.IgnoresDate:
		j.followWithNewRun(lead, now)
	default:
		j.followWithLatest(lead, now)
	}
}

// lastByHand returns the run of some jobs that has succeeded last after a start by hand; nil if there is none.
func (m *Machine) lastByHand(files []string) (last *Run) {
	for _, file := range files {
		if m.jobs[file] == nil {
			continue
		}
		for _, r := range m.jobs[file].Runs {
			if r.ByHand && r.State == Succeeded && (last == nil || r.Changed.After(last.Changed)) {
				last = r
			}
		}
	}
	return last
}

// takesTurns reports whether a job must read each load of some parent once.
func (m *Machine) takesTurns(j *Job) bool {
	return slices.ContainsFunc(j.Schedule.After, func(file string) bool { return j.takesTurnsWith(m.jobs[file]) })
}

// idAfter names the run of a job without a date that follows a start by hand.
func (j *Job) idAfter(start time.Time) string {
	return j.runName() + "-after-" + start.UTC().Format("20060102t150405z")
}

// followWithNewRun is for a job without a date. A run that waits already will read the new rows.
func (j *Job) followWithNewRun(lead *Run, now time.Time) {
	id := j.idAfter(lead.Changed)
	if j.find(id) != nil || slices.ContainsFunc(j.Runs, func(r *Run) bool { return r.Kind == Scheduled && r.State == Waiting && !r.HasBegun }) {
		return
	}
	r := &Run{ID: id, Kind: Scheduled, State: Waiting, Planned: j.Schedule.In(now), By: lead.By, ByHand: true, OnCluster: j.Schedule.Submit,
		Due: now, Changed: now}
	if j.MayAppend {
		r.State, r.Code, r.Cause = Skipped, errcode.Exists, "its parent was started by hand, but one more run could append the same rows again"
	}
	j.put(r)
}

// followWithLatest is for a job with a date. It repeats a day that has succeeded only if that doubles no row.
func (j *Job) followWithLatest(lead *Run, now time.Time) {
	latest := j.Schedule.Last(now)
	old := j.find(j.runID(latest))
	if old != nil && old.IsStopped || j.Schedule.skips(latest, now) {
		return
	}
	if r := j.backFillOf(latest, Days{By: lead.By, Replaces: old != nil && old.State == Succeeded && !j.MayAppend}, now); r != nil {
		r.IsLatest, r.ByHand = true, true
		j.put(r)
	}
}

// waitOfFollowing says why a job holds back a run that followWithNewRun has added to its child. That run has no planned
// time. It needs only a parent that is at rest, and whose last run was complete.
func (j *Job) waitOfFollowing() Wait {
	var last *Run
	for _, r := range j.Runs {
		if r.State.IsActive() || r.State == Waiting && (r.ByHand || r.HasBegun) {
			return Wait{File: j.File, Planned: r.Planned, Reason: j.reasonOf(r)}
		}
		if r.HasBegun && (last == nil || !r.Changed.Before(last.Changed)) {
			last = r
		}
	}
	if last == nil {
		return Wait{}
	}
	return Wait{File: j.File, Planned: last.Planned, Reason: j.reasonOf(last)}
}
