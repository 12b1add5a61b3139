package scheduler

import "time"

// Pause keeps the planned runs of a job from starting. With an empty name it ends the pause, which then counts as an outage.
// The pause of a job that another tool still runs does not end.
func (m *Machine) Pause(now time.Time, file, by string) {
	j := m.change(file)
	if by == "" && j.StillRunsIn() != "" {
		return
	}
	if by == "" && j.IsNew {
		m.plan(j, now)
		j.IsNew = false
	}
	j.PausedBy = by
	for _, r := range j.Runs {
		r.IsWanted = r.IsWanted && by == ""
		if r.State == Waiting && r.Due.Before(now) { // the pause does not make it late
			r.Due = now
		}
	}
}

// Cancel ends the waiting runs of a job.
func (m *Machine) Cancel(now time.Time, file string) {
	j := m.change(file)
	for _, r := range j.Runs {
		if r.State == Waiting {
			m.cancel(j, r, now)
		}
	}
}

func (m *Machine) cancel(j *Job, r *Run, now time.Time) {
	switch {
	case r.Failures+r.Deaths > 0:
		m.setState(j, r, Failed, now)
	case r.Repeats != nil:
		m.keepSuccess(j, r, Outcome{})
	case r.Kind == Scheduled && !j.IgnoresDate, r.HasBegun, j.HasWindow: // its rows may be missing
		m.setState(j, r, Killed, now)
	default:
		m.setState(j, r, Skipped, now)
	}
}

// Stop precedes the kill of a run. It does nothing for an unknown id.
func (m *Machine) Stop(now time.Time, id string) {
	j, r := m.findRun(id)
	if r == nil {
		return
	}
	m.change(j.File)
	r.IsStopped = true
	if r.State == Waiting {
		m.cancel(j, r, now)
	}
}

// Watch notes that a person has started or resumed a run. started has its id, kind, user and back end. A known run keeps its own.
func (m *Machine) Watch(now time.Time, file string, connections []string, started Run) {
	j, r := m.findRun(started.ID)
	if r == nil {
		j = m.change(file)
		j.Connections = connections
		r = &started
		r.Planned, r.ByHand = now, r.Kind == Manual
		j.Runs = append(j.Runs, r)
	}
	r.Failures = 0
	r.Deaths = 0
	r.IsStopped = false
	m.markRunning(j, r, now)
}

// Find returns a copy of a run and of its job. Both are nil for an unknown id.
func (m *Machine) Find(id string) (*Job, *Run) {
	j, _ := m.findRun(id)
	if j == nil {
		return nil, nil
	}
	copied := j.clone()
	return copied, copied.find(id)
}

func (m *Machine) findRun(id string) (*Job, *Run) {
	for _, j := range m.jobs {
		if r := j.find(id); r != nil {
			return j, r
		}
	}
	return nil, nil
}
