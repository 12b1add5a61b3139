package client

import (
	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// Error is the type of all errors of this package. It has a Code of docs/reference/codes.md, the ExitCode of the command,
// a Message, a Hint, and Retry. Diagnostics lists the mistakes of a job file, and Checks has the checks that have refused a
// run. These have no secrets, but the cause that Unwrap returns may have some.
type Error = apierror.Error

// Facts describe a cause as data, such as the name of a missing table. An Error and a Result have them.
type Facts = job.Facts

// Retry tells a scheduler what the same call would achieve after a failure. An Error and a Result have it.
type Retry = job.Retry

const (
	// RetryMayHelp says that the cause can end by itself, as an outage, an overlap or a late source does.
	RetryMayHelp = job.RetryMayHelp
	// RetryCannotHelp says that a person must first change the job, the data or a privilege.
	RetryCannotHelp = job.RetryCannotHelp
	// RetryNotNeeded says that nothing is left to do, as when a newer load has replaced the rows of the run.
	RetryNotNeeded = job.RetryNotNeeded
)

// asError returns err as an Error, or nil. Each error that leaves this package passes it.
func asError(err error) error {
	if err == nil {
		return nil
	}
	return apierror.Of(err)
}

// withError is asError for a call that also returns a value.
func withError[T any](value T, err error) (T, error) { return value, asError(err) }
