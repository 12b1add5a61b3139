package scheduler

import (
	"cmp"
	"maps"
	"slices"
	"time"
)

// Config has the limits of a Machine.
type Config struct {
	// MaxRuns and MaxRunsPerConnection limit the active runs. Followers do not count, because they never end.
	MaxRuns, MaxRunsPerConnection int
	// LateAfter is how long a scheduled run may wait for its start.
	LateAfter time.Duration
	// Boot identifies the current boot of the machine.
	Boot string
}

// Machine has the state of all jobs. It is not safe for concurrent use.
type Machine struct {
	config   Config
	jobs     map[string]*Job
	unstored map[string]bool
	// reserved has the jobs that people are starting.
	reserved map[*Job]bool
	// claimed has the files for which Claim has not been released.
	claimed map[string]bool
}

// New returns a machine that continues with the stored jobs. Their schedules must be parsed.
func New(c Config, stored []*Job) *Machine {
	m := &Machine{config: c, jobs: map[string]*Job{}, unstored: map[string]bool{}, reserved: map[*Job]bool{}, claimed: map[string]bool{}}
	for _, j := range stored {
		m.jobs[j.File] = j
	}
	return m
}

// change returns a job that the caller is going to change. It adds an unknown one.
func (m *Machine) change(file string) *Job {
	if m.jobs[file] == nil {
		m.jobs[file] = &Job{File: file, RunName: m.freeRunName(file)}
	}
	m.unstored[file] = true
	return m.jobs[file]
}

// Store passes each job that has changed to store. After an error, the next call passes the rest again.
func (m *Machine) Store(store func(*Job) error) error {
	for file := range m.unstored {
		if err := store(m.jobs[file]); err != nil {
			return err
		}
		delete(m.unstored, file)
	}
	return nil
}

// Files returns the known job files in their order.
func (m *Machine) Files() []string { return slices.Sorted(maps.Keys(m.jobs)) }

// Job returns a copy of the state of a job, which is empty for an unknown one.
func (m *Machine) Job(file string) *Job { return cmp.Or(m.jobs[file], &Job{File: file}).clone() }

// Verb says what the caller must do for a run.
type Verb int

// The verbs. The caller answers each with Machine.Report.
const (
	// Start starts or continues the run, unless it is active.
	Start Verb = iota + 1
	// Look asks for its state.
	Look
	// Notify sends Run.Unsent.
	Notify
)

// Action is work for the caller. A run has one at a time.
type Action struct {
	Verb     Verb
	File     string
	Schedule *Schedule
	Run      Run
}

// The pauses between two looks at a run. Somebody may resume a failed run from a shell.
const (
	lookAtLocal   = time.Second
	lookAtCluster = 5 * time.Second
	lookAtFailed  = 5 * time.Minute
	lookBackAt    = 7 * 24 * time.Hour
)

// Advance plans the runs that are due, and gives the free places to those that have waited longest.
func (m *Machine) Advance(now time.Time) {
	type candidate struct {
		job *Job
		run *Run
	}
	var ready []candidate
	for _, file := range m.Files() {
		j := m.jobs[file]
		if j.PausedBy == "" {
			m.plan(j, now)
		}
		m.followParents(j, now)
	}
	turns := m.unreadLoads()
	for _, t := range turns {
		m.addReader(t, now)
	}
	for _, file := range m.Files() {
		m.findWaits(m.jobs[file], now)
	}
	m.takeTurns(turns, now)
	for _, file := range m.Files() {
		j := m.jobs[file]
		for _, r := range j.readyRuns(now) {
			ready = append(ready, candidate{j, r})
		}
	}
	slices.SortStableFunc(ready, func(a, b candidate) int { return compareUrgency(a.run, b.run) })
	used := m.usedPlaces()
	for _, c := range ready {
		if c.run.Kind != Follower {
			if used.jobs[c.job.File] || used.check(m.config, c.job.Connections) != nil {
				continue
			}
			used.add(c.job)
		}
		m.setState(c.job, c.run, Starting, now)
		if c.job.IgnoresDate && c.run.Kind == Scheduled {
			m.skipOvertaken(c.job, c.run, now)
		}
	}
	for _, j := range m.jobs {
		m.markLate(j, now)
	}
}

// readyRuns returns the runs of a job that may start. The planned ones keep their order, so a retry holds the later ones back.
// A run that waits for a parent holds no other back, as a failed run does not.
func (j *Job) readyRuns(now time.Time) (ready []*Run) {
	var first *Run
	for _, r := range j.Runs {
		switch {
		case r.State != Waiting, len(r.Waits) > 0, j.holdsByPause(r):
		case !r.Kind.IsPlanned():
			ready = append(ready, r)
		case first == nil || compareUrgency(r, first) < 0:
			first = r
		}
	}
	if first != nil {
		ready = append(ready, first)
	}
	return slices.DeleteFunc(ready, func(r *Run) bool { return r.Due.After(now) })
}

// compareUrgency puts back-fills last, so that they delay no night.
func compareUrgency(a, b *Run) int {
	switch {
	case a.Kind == BackFill && b.Kind != BackFill:
		return 1
	case b.Kind == BackFill && a.Kind != BackFill:
		return -1
	}
	return a.Planned.Compare(b.Planned)
}

func (m *Machine) markLate(j *Job, now time.Time) {
	for _, r := range j.Runs {
		isOverdue := min(now.Sub(r.Due), now.Sub(r.held)) > m.config.LateAfter
		if r.Kind == Scheduled && r.State == Waiting && !r.IsLate && j.PausedBy == "" && isOverdue {
			m.change(j.File)
			r.IsLate = true
			r.Unsent = NotStarted
		}
	}
}

func (m *Machine) setState(j *Job, r *Run, state State, now time.Time) {
	m.change(j.File)
	r.State = state
	r.Changed = now
	r.Waits, r.spans = nil, nil
	if r.HasBegun {
		j.trustTarget()
	}
	if state.IsFinal() {
		r.Repeats = nil
		j.forgetOldRuns(now)
	}
}

// Actions returns the work that is due. A job has none until it is stored.
func (m *Machine) Actions(now time.Time) (actions []Action) {
	for _, file := range m.Files() {
		j := m.jobs[file]
		for _, r := range j.Runs {
			if verb := r.nextVerb(now); verb != 0 && !m.unstored[file] {
				r.isBusy = true
				actions = append(actions, Action{verb, file, j.Schedule, *r})
			}
		}
	}
	return actions
}

// nextVerb returns 0 if nothing is to do.
func (r *Run) nextVerb(now time.Time) Verb {
	pause := lookAtLocal
	if r.OnCluster {
		pause = lookAtCluster
	}
	mayBeResumed := (r.State == Failed || r.State == Killed) && r.HasBegun && now.Sub(r.Changed) < lookBackAt
	switch since := now.Sub(r.looked); {
	case r.isBusy:
	case r.Unsent != "":
		return Notify
	case r.State == Starting:
		return Start
	case r.State == Running && since >= pause, mayBeResumed && since >= lookAtFailed:
		return Look
	}
	return 0
}
