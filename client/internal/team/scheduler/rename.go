package scheduler

import (
	"cmp"
	"fmt"
	"slices"
	"time"
)

// runID returns the id of the job's run for a planned time. The job must have a schedule.
func (j *Job) runID(planned time.Time) string {
	return j.Schedule.runID(j.runName(), planned)
}

// runName returns the beginning of the ids of the job's planned runs.
func (j *Job) runName() string {
	switch {
	case j.RunName != "":
		return j.RunName
	case j.Schedule == nil:
		return cmp.Or(j.NewRunName(), plainRunName(j.File))
	}
	return cmp.Or(j.Schedule.RunName, plainRunName(j.File))
}

// freeRunName returns Job.RunName for a new job. It is empty unless a renamed job still has the ids of that file name.
func (m *Machine) freeRunName(file string) string {
	isTaken := map[string]bool{}
	for _, j := range m.jobs {
		if j.FirstFile == file {
			isTaken[j.RunName] = true
		}
	}
	if len(isTaken) == 0 {
		return ""
	}
	for number := 2; ; number++ {
		name := plainRunName(fmt.Sprint(file, "-", number))
		if !isTaken[name] {
			return name
		}
	}
}

// Add makes a job known, unless it is.
func (m *Machine) Add(file string) { m.change(file) }

// IsInUse reports whether a job has an active run, an action without an answer, or a person who is starting it.
func (m *Machine) IsInUse(file string) bool {
	for place := range m.reserved {
		if place.File == file {
			return true
		}
	}
	j := m.jobs[file]
	return m.claimed[file] || j != nil && slices.ContainsFunc(j.Runs, func(r *Run) bool { return r.State.IsActive() || r.isBusy })
}

// Children returns the job files whose schedules wait for a job, in their order.
func (m *Machine) Children(file string) (children []string) {
	for _, j := range m.jobs {
		if j.Schedule != nil && slices.Contains(j.Schedule.After, file) {
			children = append(children, j.File)
		}
	}
	slices.Sort(children)
	return children
}

// Rename gives the state of a job to another file name. The job keeps its run ids, so no day is loaded again.
// It must not be in use. A second call changes nothing.
func (m *Machine) Rename(from, to string) {
	for _, child := range m.Children(from) {
		j := m.change(child)
		j.Schedule = j.Schedule.WithRenamedParent(from, to)
	}
	j := m.jobs[from]
	if j == nil {
		return
	}
	delete(m.jobs, from)
	delete(m.unstored, from)
	j.RunName, j.FirstFile = j.runName(), cmp.Or(j.FirstFile, from)
	j.File, j.EarlierFiles = to, append(slices.Clip(j.EarlierFiles), from)
	j.IsDeleted = false
	m.jobs[to] = j
	m.change(to)
}

// WithRenamedParent returns a copy of the schedule that has another name in After.
func (s *Schedule) WithRenamedParent(from, to string) *Schedule {
	copied := *s
	copied.After = slices.Clone(s.After)
	for i, name := range s.After {
		if name == from {
			copied.After[i] = to
		}
	}
	return &copied
}
