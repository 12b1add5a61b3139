package web

import "github.com/weft-hadoop/weft/internal/run/job"

// rounds returns the state of a run with the setting every, or nil for any other run.
func (v *runView) rounds() *job.Rounds {
	if v.Active() {
		return v.Status.Rounds
	}
	return v.Status.Result.Rounds
}

// Repeats reports whether the run has the setting every.
func (v *runView) Repeats() bool { return v.rounds() != nil }

// HasRepeated reports whether such a run is past its first round. Its chart and its timeline show only the newest round
// then, so the page leaves them out.
func (v *runView) HasRepeated() bool { return v.Repeats() && v.rounds().Last != nil }

// FailedRound returns the last round of an active run if that has failed, and otherwise nil.
func (v *runView) FailedRound() *job.RoundEnd {
	if v.Active() && v.HasRepeated() && v.rounds().Last.State == job.StateFailed {
		return v.rounds().Last
	}
	return nil
}

// FailedConstraint returns the name of the constraint that has failed the FailedRound, or "".
func (v *runView) FailedConstraint() string {
	return constraintOf(v.FailedRound().Failure(), v.FailedRound().Cause)
}

// HidesTables reports whether the stored results of the tables would mislead. They are those of the last round that has
// ended, and the stream of a follower has gone on since then. They stay while they explain a failure.
func (v *runView) HidesTables() bool {
	if !v.HasRepeated() || v.rounds().Last.State == job.StateFailed {
		return false
	}
	if v.Active() {
		return v.Status.LogReport() != nil && (v.Status.Tables == nil || v.Status.Tables.Failed == 0)
	}
	return v.rounds().Last.Log != nil && v.Status.Result.State == job.StateKilled
}
