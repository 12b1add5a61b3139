package scheduler

import (
	"slices"
	"time"
)

// Job is the stored state of one job file.
type Job struct {
	File string `json:"file"`
	// FirstFile is set if the job was renamed. No new job of that name may get its run ids.
	FirstFile string `json:"first_file,omitempty"`
	// EarlierFiles has all names that the job had before, the oldest first. Its earlier versions may have one of them.
	EarlierFiles []string `json:"earlier_files,omitempty"`
	// IsDeleted says that the file is gone. The next file of that name may be another job; see Machine.Renew.
	IsDeleted bool `json:"deleted,omitempty"`
	// RunName, if set, begins the ids of the planned runs, whatever the file and the schedule say. It must never change.
	RunName string `json:"run_name,omitempty"`
	// Schedule is nil if only people start the job.
	Schedule *Schedule `json:"schedule,omitempty"`
	// Next is the first planned time that has no run yet.
	Next time.Time `json:"next,omitzero"`
	// PlannedUntil is the time of the newest planned run, or Schedule.LoadedUntil. The next window begins there.
	PlannedUntil time.Time `json:"planned_until,omitzero"`
	// PausedBy names who has paused the schedule; "" while it is active.
	PausedBy string `json:"paused_by,omitempty"`
	// IsNew says that the schedule has been paused since it began. Another tool may still load its days, so the planned
	// times of that pause get no runs, unless the schedule has LoadedUntil.
	IsNew bool `json:"new,omitempty"`
	// First is the first time that the schedule has planned. It is zero if it is unknown.
	First time.Time `json:"first,omitzero"`
	// ChildSince is when the schedule got its first parent. The job need not read their earlier loads.
	ChildSince time.Time `json:"child_since,omitzero"`
	// Followed is the end of the last start by hand of a parent that the job has dealt with. See byhand.go.
	Followed time.Time `json:"followed,omitzero"`
	// IsBroken says that the job has a schedule, but that its file does not load. So its next start will fail.
	IsBroken bool `json:"-"`
	// Fault says why the server has not taken over the schedule in the job file.
	Fault string `json:"-"`
	Facts
	// Runs are in the order in which they were added.
	Runs []*Run `json:"runs"`
}

// Facts are what the scheduler must know of the text of a job.
type Facts struct {
	// IgnoresDate says that the job is the same at each planned time. Its newest run then does the work of the earlier ones.
	IgnoresDate bool `json:"ignores_date,omitempty"`
	// HasWindow says that the job has ${previousStart}. See window.go.
	HasWindow bool `json:"has_window,omitempty"`
	// IsStaging says that each run reads other rows, and first empties the same target. See staging.go.
	IsStaging bool `json:"staging,omitempty"`
	// MayAppend says that a second run could add the same rows again.
	MayAppend bool `json:"may_append,omitempty"`
	// Digest is the same for job files that read the same rows and write them to the same place.
	Digest string `json:"digest,omitempty"`
	// Connections name the servers of its source and its target, each once.
	Connections []string `json:"connections,omitempty"`
}

// State is how far a run has come.
type State string

// The states. The last four are final.
const (
	Waiting   State = "waiting"
	Starting  State = "starting"
	Running   State = "running"
	Succeeded State = "succeeded"
	Failed    State = "failed"
	Killed    State = "killed"
	// Skipped says that a later run does its work, that a person has cancelled it, or that its day has rows.
	Skipped State = "skipped"
)

// IsActive reports whether the run may have a process.
func (s State) IsActive() bool { return s == Starting || s == Running }

// IsFinal reports whether only a person starts the run again.
func (s State) IsFinal() bool { return s != Waiting && !s.IsActive() }

// Kind says why there is a run.
type Kind string

// The kinds.
const (
	Scheduled Kind = "scheduled"
	BackFill  Kind = "back-fill"
	// Manual is a run that a person or a program has started through the server.
	Manual Kind = "manual"
	// Follower is a manual run that repeats itself until somebody kills it.
	Follower Kind = "follower"
)

// IsPlanned reports whether the server loads the job file for each try. It resumes the other runs from their folders.
func (k Kind) IsPlanned() bool { return k == Scheduled || k == BackFill }

// Run is one run with all its tries.
type Run struct {
	ID    string `json:"run_id"`
	Kind  Kind   `json:"kind"`
	State State  `json:"state"`
	// Planned is the logical date, in the zone of the schedule. A manual run has the time of its start.
	Planned time.Time `json:"planned"`
	// Previous is the value of ${previousStart}.
	Previous time.Time `json:"previous,omitzero"`
	// By names who has asked for the run; "" for the schedule.
	By        string `json:"by,omitempty"`
	OnCluster bool   `json:"on_cluster,omitempty"`
	// NeedsEmpty says that the run must not begin if its target has rows. Again, if set, repeats a run that has succeeded.
	NeedsEmpty bool   `json:"needs_empty,omitempty"`
	Again      string `json:"again,omitempty"`
	// WasEmpty says that the target had no rows when somebody asked for the run. See backfill.go.
	WasEmpty bool `json:"was_empty,omitempty"`
	// Repeats is the success whose place the run has taken, until the run ends. It is replaced, and never changed.
	Repeats *Run `json:"repeats,omitempty"`
	// ByHand says that a person has started the job, or a job that it follows. See byhand.go.
	ByHand bool `json:"by_hand,omitempty"`

	// Due is the earliest time of the next start.
	Due time.Time `json:"due,omitzero"`
	// Changed is when the state was set.
	Changed time.Time `json:"changed"`
	// Failures counts the tries that have failed, and Deaths those that have lost their process.
	Failures int `json:"failures,omitempty"`
	Deaths   int `json:"deaths,omitempty"`
	// HasBegun says that the run has a folder. Boot identifies the boot of the server's machine at its last start.
	HasBegun bool   `json:"begun,omitempty"`
	Boot     string `json:"boot,omitempty"`
	// IsLate says that the run has waited too long for its start.
	IsLate bool `json:"late,omitempty"`
	// IsStopped says that a person has asked for its end, so it gets no further try.
	IsStopped bool `json:"stopped,omitempty"`
	// Code and Cause describe the last failure, or why a success was not repeated. Cause may have values of rows.
	Code  string `json:"code,omitempty"`
	Cause string `json:"cause,omitempty"`
	// Details belong to that failure. They are replaced, and never changed.
	Details *Details `json:"details,omitempty"`
	// Tally is nil unless the run has succeeded.
	Tally *Tally `json:"tally,omitempty"`
	// Unsent is the notice that is due.
	Unsent Notice `json:"unsent,omitempty"`
	// IsWanted says that a person has asked for the run with Run now. A pause that has begun before does not hold it.
	IsWanted bool `json:"wanted,omitempty"`
	// IsLatest says that Run now has added the run, for the latest planned time.
	IsLatest bool `json:"latest,omitempty"`
	// Waits has the parents that hold a waiting run back. It is replaced, and never changed.
	Waits []Wait `json:"-"`

	spans  map[schedulePair]span // only the machine uses it
	held   time.Time             // when the run has last waited for a parent that goes on by itself
	isBusy bool                  // the caller has not answered an action yet
	looked time.Time             // when the caller has last answered
}

// Tally counts the changed and the dirty rows of a run. The list of a cluster lacks both.
type Tally struct {
	Rows  int64 `json:"rows"`
	Dirty int64 `json:"dirty,omitempty"`
	// IsOldDay says that the run has left its day as it was, because a later one was loaded before.
	IsOldDay bool `json:"old_day,omitempty"`
}

// Notice is a failure that the run cannot report by itself.
type Notice string

// The notices.
const (
	HasDied    Notice = "died"
	NotStarted Notice = "not-started"
)

func (j *Job) find(id string) *Run {
	for _, r := range j.Runs {
		if r.ID == id {
			return r
		}
	}
	return nil
}

// put adds a run in place of an earlier one with its id.
func (j *Job) put(r *Run) {
	j.Runs = slices.DeleteFunc(j.Runs, func(old *Run) bool { return old.ID == r.ID })
	j.Runs = append(j.Runs, r)
}

func (j *Job) count(state State) (n int) {
	for _, r := range j.Runs {
		if r.State == state {
			n++
		}
	}
	return n
}

// StillRunsIn returns Schedule.StillRunsIn; "" without a schedule.
func (j *Job) StillRunsIn() string {
	if j.Schedule == nil {
		return ""
	}
	return j.Schedule.StillRunsIn
}

// holdsByPause reports whether the pause of the job keeps a waiting run from starting.
func (j *Job) holdsByPause(r *Run) bool { return j.PausedBy != "" && r.Kind.IsPlanned() && !r.IsWanted }

// IsOwed reports whether the rows of a planned time are missing, and no later run brings them.
func (j *Job) IsOwed(r *Run) bool {
	return r.Kind.IsPlanned() && !j.IgnoresDate && (r.State == Failed || r.State == Killed)
}

// A job keeps its newest runs, one of each state for each recent day, and those whose rows are missing.
const (
	keptRuns = 30
	keptDays = 40
	keptOwed = 400
)

func (j *Job) forgetOldRuns(now time.Time) {
	var kept []*Run
	ended, owed := 0, 0
	hasDay := map[string]bool{}
	for _, r := range slices.Backward(j.Runs) {
		day := dayOf(r.Planned) + string(r.State)
		switch {
		case !r.State.IsFinal() || r.isBusy || r.Unsent != "":
		case ended < keptRuns:
			ended++
		case j.IsOwed(r) && owed < keptOwed:
			owed++
		case hasDay[day] || now.Sub(r.Planned) > keptDays*24*time.Hour:
			continue
		}
		hasDay[day] = true
		kept = append(kept, r)
	}
	slices.Reverse(kept)
	j.Runs = kept
}

// clone shares only the schedule and the facts, which are replaced and never changed.
func (j *Job) clone() *Job {
	copied := *j
	copied.Runs = make([]*Run, len(j.Runs))
	for i, r := range j.Runs {
		copied.Runs[i] = new(*r)
	}
	return &copied
}
