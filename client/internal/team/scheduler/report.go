package scheduler

import (
	"time"

	"github.com/weft-hadoop/weft/internal/run/job"
)

// Outcome is what the caller has learned by an action.
type Outcome struct {
	// State is Running or a final state. It is empty if a Look has had no answer, and after Notify.
	State State
	// HasBegun says that the run has a folder.
	HasBegun bool
	// HasDied says that a failed run has no result. MayRetry says that the cause of its failure can end by itself.
	HasDied, MayRetry bool
	Code, Cause       string
	Tally             *Tally
	Details           *Details
}

// Details say without any value of a row why a run has failed.
type Details struct {
	// Table is the first failed table of a run with many.
	Table string    `json:"table,omitempty"`
	Facts job.Facts `json:"facts,omitzero"`
}

// retryPauses precede the tries after a failure. A follower repeats the last one.
var retryPauses = []time.Duration{time.Minute, 5 * time.Minute, 15 * time.Minute, time.Hour}

// A run that has lost its process starts again soon, with doubling pauses.
const (
	maxDeaths         = 10
	firstDeathPause   = time.Second
	longestDeathPause = 5 * time.Minute
	// steadyAfter is how long a follower must run until its earlier failures no longer count.
	steadyAfter = 10 * time.Minute
)

// Report answers an action.
func (m *Machine) Report(now time.Time, a Action, o Outcome) {
	j := m.jobs[a.File]
	r := j.find(a.Run.ID)
	if r == nil {
		return
	}
	r.isBusy = false
	r.looked = now
	switch isOutdated := r.State != a.Run.State || !r.Changed.Equal(a.Run.Changed); {
	case a.Verb == Notify:
		m.change(j.File)
		r.Unsent = ""
	case isOutdated, o.State == "", o.State == r.State:
	case o.State == Running:
		m.markRunning(j, r, now)
	case r.State.IsFinal() && o.State != Succeeded: // nobody has resumed it
	case o.State == Skipped && r.Repeats != nil:
		m.keepSuccess(j, r, o)
	default:
		if j.HasWindow && o.State == Skipped && r.Again == "" { // no other run loads its window
			o.State = Failed
		}
		r.HasBegun = r.HasBegun || o.HasBegun
		r.Code = o.Code
		r.Cause = o.Cause
		r.Details = o.Details
		r.Tally = o.Tally
		m.setState(j, r, m.stateAfter(r, o, now), now)
	}
}

func (m *Machine) markRunning(j *Job, r *Run, now time.Time) {
	r.HasBegun = true
	r.Boot = m.config.Boot
	m.setState(j, r, Running, now)
}

// stateAfter decides whether a run that has ended gets another try.
func (m *Machine) stateAfter(r *Run, o Outcome, now time.Time) State {
	if r.IsStopped {
		return o.State
	}
	isFollower := r.Kind == Follower
	if isFollower && r.State == Running && now.Sub(r.Changed) > steadyAfter {
		r.Failures = 0
		r.Deaths = 0
	}
	wasShutDown := o.State == Killed && !r.OnCluster && r.Boot != m.config.Boot // a shutdown sends the signal of a kill
	switch {
	case o.HasDied || wasShutDown:
		r.Unsent = HasDied
		r.Due = now.Add(min(firstDeathPause<<min(r.Deaths, maxDeaths), longestDeathPause))
		r.Deaths++
		if r.Deaths > maxDeaths && !isFollower {
			return Failed
		}
		return Waiting
	case o.State != Failed || !o.MayRetry:
		return o.State
	case r.Kind == Manual && r.Deaths == 0: // whoever has started it decides
		return Failed
	}
	r.Due = now.Add(retryPauses[min(r.Failures, len(retryPauses)-1)])
	r.Failures++
	if r.Failures > len(retryPauses) && !isFollower {
		return Failed
	}
	return Waiting
}
