package scheduler

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/run/job"
)

// maxWaiting limits the waiting runs of a job. Later times of its schedule are planned when there is room.
const maxWaiting = 400

// SetFacts notes what the text of a job says now.
func (m *Machine) SetFacts(file string, f Facts) {
	if j := m.jobs[file]; j == nil || j.IgnoresDate != f.IgnoresDate || j.HasWindow != f.HasWindow || j.IsStaging != f.IsStaging ||
		j.MayAppend != f.MayAppend || j.Digest != f.Digest || !slices.Equal(j.Connections, f.Connections) {
		m.change(file).Facts = f
	}
}

// SetSchedule gives a job its schedule, unless it has that one. nil removes it, and cancels its waiting runs.
func (m *Machine) SetSchedule(now time.Time, file string, s *Schedule) error {
	var old *Schedule
	if j := m.jobs[file]; j != nil {
		old = j.Schedule
	}
	if old == nil && s == nil || old != nil && s != nil && old.Since.Equal(s.Since) {
		return nil
	}
	if s == nil {
		m.Cancel(now, file)
		j := m.change(file)
		j.Schedule = nil
		j.Next = time.Time{}
		j.PausedBy = ""
		j.IsNew = false
		return nil
	}
	if err := s.Parse(); err != nil {
		return fmt.Errorf("the schedule of %s: %w", file, err)
	}
	if s.Earlier != nil && (old == nil || s.Earlier.Since.After(old.Since)) {
		if err := m.SetSchedule(now, file, s.Earlier); err != nil {
			return err
		}
		old = s.Earlier
	}
	j := m.change(file)
	if !j.IsNew || old.LoadedUntil.IsZero() { // otherwise another tool may still load these times
		m.plan(j, s.Since) // the old schedule holds until then
	}
	next := s.Next(s.Since)
	if old != nil && old.times.IsOncePerDay() && s.times.IsOncePerDay() { // today's run may be owed, although its new time has passed
		next = slices.MinFunc([]time.Time{next, s.firstOn(j.Next)}, time.Time.Compare)
	} else if old != nil && j.Next.Before(s.Since) { // there was no room for all earlier times
		next = s.Next(j.Next.Add(-time.Second))
	}
	if len(s.After) > 0 && (old == nil || len(old.After) == 0) {
		j.ChildSince = s.Since
	}
	j.Schedule = s
	j.Next = next
	if old == nil {
		j.First = next
		j.IsNew = s.Paused || s.StillRunsIn != ""
	}
	if !s.LoadedUntil.IsZero() && (old == nil || !old.LoadedUntil.Equal(s.LoadedUntil)) {
		m.takeLoadedUntil(j, now)
	}
	switch wasPaused := old != nil && old.Paused; {
	case j.PausedBy == "" && (s.Paused && !wasPaused || s.StillRunsIn != ""):
		m.Pause(now, file, ByJobFile)
	case !s.Paused && j.PausedBy == ByJobFile:
		m.Pause(now, file, "")
	}
	return nil
}

// ByJobFile is the Job.PausedBy of a schedule that its job file has paused. No account can have that name.
const ByJobFile = "(job file)"

// Faults returns an error with each Job.Fault; nil if there is none.
func (m *Machine) Faults() (all error) {
	for _, file := range m.Files() {
		if fault := m.jobs[file].Fault; fault != "" {
			all = errors.Join(all, errors.New(fault))
		}
	}
	return all
}

// SetFault sets Job.Fault.
func (m *Machine) SetFault(file, fault string) {
	if m.jobs[file] == nil && fault != "" {
		m.change(file)
	}
	if j := m.jobs[file]; j != nil {
		j.Fault = fault
	}
}

// SetBroken sets Job.IsBroken.
func (m *Machine) SetBroken(file string, isBroken bool) {
	if j := m.jobs[file]; j != nil {
		j.IsBroken = isBroken
	}
}

// plan adds a run for each planned time up to now.
func (m *Machine) plan(j *Job, now time.Time) {
	s := j.Schedule
	if j.IsNew && s.LoadedUntil.IsZero() && !j.Next.After(now) {
		m.change(j.File)
		j.Next = s.Next(now)
		j.First = j.Next
	}
	if s != nil && j.HasWindow {
		m.planWindow(j, now)
		return
	}
	for s != nil && !j.Next.After(now) && j.count(Waiting) < maxWaiting {
		m.change(j.File)
		planned := j.Next
		j.Next = s.Next(planned)
		id := j.runID(planned)
		if j.IgnoresDate && !j.Next.After(now) || s.skips(planned, now) || j.find(id) != nil {
			continue
		}
		r := &Run{ID: id, Kind: Scheduled, State: Waiting, Planned: planned, Previous: j.PlannedUntil, OnCluster: s.Submit, Due: now, Changed: now}
		j.PlannedUntil = planned
		if j.IgnoresDate {
			m.takePlaceOfWaiting(j, r, now)
		}
		j.Runs = append(j.Runs, r)
	}
}

// takePlaceOfWaiting skips the runs whose work a new one does. A run that has begun must be completed first.
// A job with parents keeps its oldest run that can still start. Otherwise it would never run behind a slow parent.
func (m *Machine) takePlaceOfWaiting(j *Job, next *Run, now time.Time) {
	keepsOne := len(j.Schedule.After) > 0
	for _, old := range j.Runs {
		if old.Kind != Scheduled || old.State != Waiting || old.HasBegun {
			continue
		}
		if keepsOne && old.Failures == 0 && !old.NeedsPerson() {
			keepsOne = false
			continue
		}
		if old.Failures > 0 {
			m.setState(j, old, Failed, now)
			continue
		}
		next.Due = old.Due // so a job behind a hanging run still becomes late
		next.IsLate = old.IsLate
		next.held = old.held
		m.setState(j, old, Skipped, now)
	}
}

// skipOvertaken ends the earlier runs that still wait for a parent, because the run that starts does their work.
func (m *Machine) skipOvertaken(j *Job, started *Run, now time.Time) {
	for _, old := range j.Runs {
		if old.Kind == Scheduled && len(old.Waits) > 0 && !old.HasBegun && old.Planned.Before(started.Planned) {
			m.cancel(j, old, now)
		}
	}
}

// Days asks for a back-fill.
type Days struct {
	// First and Last are calendar days of planned times, in the zone of the schedule.
	First, Last time.Time
	By          string
	// Replaces also loads the days that have rows.
	Replaces bool
	// HasRows has what the caller has found in the targets of the runs from TryBackFill, by their ids. Those with rows are left out.
	HasRows map[string]bool
}

// BackFill adds a run for each planned time in some days, and starts their waiting retries. It returns the number of both.
func (m *Machine) BackFill(now time.Time, file string, days Days) (int, error) {
	j := m.jobs[file]
	if j == nil || j.Schedule == nil {
		return 0, job.RefusedNoSchedule.Mark(errors.New("the job has no schedule on this server"))
	}
	if j.IgnoresDate {
		return 0, job.RefusedNoDate.Mark(errors.New("the job has no ${today}, ${yesterday} or ${now}, so each day would get the same rows"))
	}
	m.plan(j, now) // the times of a pause belong to the schedule
	if j.HasWindow {
		return m.backFillWindows(j, days, now)
	}
	s := j.Schedule
	var added []*Run
	times := 0
	for planned := s.firstOn(days.First); dayOf(planned) <= dayOf(days.Last) && !planned.After(now); planned = s.Next(planned) {
		times++
		if times+j.count(Waiting) > maxWaiting {
			return m.repeatOwed(j, days, now)
		}
		if r := j.backFillOf(planned, days, now); r != nil {
			added = append(added, r)
		}
	}
	if times == 0 {
		return 0, job.RefusedNoPlannedTime.Mark(errors.New("these days have no planned time in the past"))
	}
	return m.addBackFill(j, added, days, now), nil
}

// addBackFill adds the runs, and ends the pauses before the retries of these days. It returns the number of both.
func (m *Machine) addBackFill(j *Job, added []*Run, days Days, now time.Time) int {
	m.change(j.File)
	retries := j.pausedRetries(days, now)
	for _, r := range retries {
		r.Due = now
	}
	added = slices.DeleteFunc(added, func(r *Run) bool { return days.HasRows[r.ID] })
	for _, r := range added {
		_, r.WasEmpty = days.HasRows[r.ID]
		j.put(r)
	}
	return len(added) + len(retries)
}

// pausedRetries returns the planned runs of some days that wait for the time of their next try.
func (j *Job) pausedRetries(days Days, now time.Time) (runs []*Run) {
	for _, r := range j.Runs {
		if r.Kind.IsPlanned() && r.State == Waiting && r.Due.After(now) && days.has(r.Planned) {
			runs = append(runs, r)
		}
	}
	return runs
}

func (d Days) has(planned time.Time) bool {
	return dayOf(d.First) <= dayOf(planned) && dayOf(planned) <= dayOf(d.Last)
}

// repeatOwed is BackFill for days with too many planned times, as a job has that runs each minute. It adds only the runs
// that have failed or were killed.
func (m *Machine) repeatOwed(j *Job, days Days, now time.Time) (int, error) {
	var added []*Run
	for _, old := range j.Runs {
		if !j.IsOwed(old) || !days.has(old.Planned) {
			continue
		}
		if r := j.backFillOf(old.Planned, days, now); r != nil {
			added = append(added, r)
		}
	}
	hasNoWork := len(added) == 0 && len(j.pausedRetries(days, now)) == 0
	if days.Replaces || hasNoWork || len(added)+j.count(Waiting) > maxWaiting {
		return 0, job.RefusedTooManyWaiting.Mark(fmt.Errorf("at most %d runs of a job can wait", maxWaiting))
	}
	return m.addBackFill(j, added, days, now), nil
}

// RunLatest loads the latest planned time of a job unless that has succeeded, and ends the pauses before its retries.
// In a pause it first starts the missed times, because an old day must not follow a newer one.
// It reports whether the job then has a run that has not ended.
func (m *Machine) RunLatest(now time.Time, file, by string) bool {
	j := m.change(file)
	if j.Schedule == nil {
		return false
	}
	m.plan(j, now)
	latest := j.Schedule.Last(now)
	if j.HasWindow {
		for _, r := range m.repeatWindows(j, now, by, j.IsOwed) {
			r.IsWanted, r.ByHand = true, true
		}
	} else if r := j.backFillOf(latest, Days{By: by}, now); r != nil {
		r.IsLatest, r.ByHand = true, true
		j.put(r)
	}
	latestID := j.runID(latest)
	for _, r := range j.Runs {
		if !r.State.IsFinal() && (r.Kind == Scheduled || r.ID == latestID) {
			r.IsWanted = true
		}
		if r.State == Waiting && r.Due.After(now) {
			r.Due = now
		}
	}
	return slices.ContainsFunc(j.Runs, func(r *Run) bool { return !r.State.IsFinal() })
}

// backFillOf returns nil if a planned time needs no further run. Somebody else may have loaded a time that the server has
// never planned, so its run needs an empty target.
func (j *Job) backFillOf(planned time.Time, days Days, now time.Time) *Run {
	r := &Run{ID: j.runID(planned), Kind: BackFill, State: Waiting, Planned: planned, By: days.By,
		OnCluster: j.Schedule.Submit, NeedsEmpty: true, Due: now, Changed: now}
	if old := j.find(r.ID); old != nil {
		if !old.State.IsFinal() || old.State == Succeeded && !days.Replaces {
			return nil
		}
		r.NeedsEmpty = old.NeedsEmpty || old.Again != ""
		r.Repeats = old.asRepeated()
		if old.HasBegun {
			r.HasBegun = true
			r.Planned = old.Planned
			r.OnCluster = old.OnCluster
		}
	}
	if days.Replaces {
		r.NeedsEmpty = false
		r.Again = now.UTC().Format(time.RFC3339Nano)
	}
	return r
}
