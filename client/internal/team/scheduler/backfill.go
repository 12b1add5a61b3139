package scheduler

import (
	"slices"
	"time"
)

// A back-fill must not add to the rows that somebody else has loaded. So the caller looks at the targets of all its days
// before the first one starts. Later it could not tell those rows from the ones of the back-fill itself.

// TriedRun is a run that a back-fill would add.
type TriedRun struct {
	Run
	// IsUnplanned says that the schedule has not planned the run, and that its source has moved on to a later time.
	IsUnplanned bool
}

// TryBackFill changes nothing. It returns what BackFill would return, and the runs that it would add.
func (m *Machine) TryBackFill(now time.Time, file string, days Days) (runs []TriedRun, added int, _ error) {
	j := m.Job(file)
	added, err := New(m.config, []*Job{j}).BackFill(now, file, days)
	if err != nil {
		return nil, 0, err
	}
	for _, r := range j.Runs {
		old := m.jobs[file].find(r.ID)
		if r.Kind != BackFill || r.State != Waiting || old != nil && !old.State.IsFinal() {
			continue
		}
		isOld := (old == nil || old.State == Skipped) && r.Planned.Before(j.Schedule.Last(now))
		runs = append(runs, TriedRun{Run: *r, IsUnplanned: isOld && !m.isStagedFor(j, r)})
	}
	return runs, added, nil
}

// isStagedFor reports whether a parent has put the rows of a run into its staging table, or is about to.
func (m *Machine) isStagedFor(child *Job, r *Run) bool {
	return slices.ContainsFunc(child.Schedule.After, func(file string) bool {
		parent := m.jobs[file]
		if !child.takesTurnsWith(parent) {
			return false
		}
		load := parent.find(parent.runID(r.Planned))
		return load != nil && (!load.State.IsFinal() || load == parent.lastLoad())
	})
}

// trustTarget is called when a run has begun. From then on, the rows in a target that was empty may be those of this job.
func (j *Job) trustTarget() {
	for _, r := range j.Runs {
		if r.WasEmpty {
			r.NeedsEmpty, r.WasEmpty = false, false
		}
	}
}

// asRepeated returns the value of Run.Repeats for a run that takes the place of this one.
func (r *Run) asRepeated() *Run {
	if r.State != Succeeded {
		return nil
	}
	copied := *r
	copied.Code, copied.Cause, copied.Details = "", "", nil
	return &copied
}

// keepSuccess ends a repetition that has changed nothing. Its day is still loaded, since the same time as before.
func (m *Machine) keepSuccess(j *Job, r *Run, refusal Outcome) {
	m.change(j.File)
	*r = *r.Repeats
	r.Code, r.Cause, r.Details = refusal.Code, refusal.Cause, refusal.Details
}
