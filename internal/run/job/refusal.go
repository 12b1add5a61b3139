package job

import "errors"

// Refusal says why weft has not started a job. The code of such an error says only that the request is wrong.
type Refusal string

// The refusals.
const (
	// RefusedContinuous is a schedule for a job with the setting every.
	RefusedContinuous Refusal = "continuous"
	// RefusedNoDate is a back-fill of a job without a date variable.
	RefusedNoDate Refusal = "no date"
	// RefusedNoWindow is a start of a job with ${previousStart} that no schedule has planned.
	RefusedNoWindow Refusal = "no window"
	// RefusedSameDate is a schedule whose starts would append the rows of one date twice.
	RefusedSameDate Refusal = "same date"
	// RefusedLoaded is a planned time whose rows a run of another schedule has appended.
	RefusedLoaded Refusal = "loaded"
	// RefusedUnknownRows is a start that needs an empty target, whose writer cannot tell that.
	RefusedUnknownRows Refusal = "unknown rows"
	// RefusedNoSchedule is a back-fill of a job without a schedule.
	RefusedNoSchedule Refusal = "no schedule"
	// RefusedNoPlannedTime is a back-fill of days in which the schedule has nothing to run.
	RefusedNoPlannedTime Refusal = "no planned time"
	// RefusedTooManyWaiting is a back-fill that would let too many runs of a job wait.
	RefusedTooManyWaiting Refusal = "too many waiting"
	// RefusedTooManyActive is a start beyond the limit of active runs, of a server or of a connection.
	RefusedTooManyActive Refusal = "too many active"
	// RefusedUnreadRows is a start that would empty a staging table before a child has read it.
	RefusedUnreadRows Refusal = "unread rows"
)

// Mark returns an error with the same text as err, in which RefusalOf finds the refusal.
func (r Refusal) Mark(err error) error { return &refusedError{err, r} }

// RefusalOf returns the refusal of an error; "" if it has none.
func RefusalOf(err error) Refusal {
	if refused, ok := errors.AsType[*refusedError](err); ok {
		return refused.refusal
	}
	return ""
}

type refusedError struct {
	error
	refusal Refusal
}

func (e *refusedError) Unwrap() error { return e.error }
