package client

import (
	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// Error is the type of all errors of this package. Its texts have no secrets.
type Error struct {
	// Code is a code of docs/reference/codes.md, such as "E7004". ExitCode is what weft exits with.
	Code     string
	ExitCode int
	// Retry says whether the same call can help.
	Retry Retry
	// Message says what failed and why. Notes say more, and Hint says what to do.
	Message string
	Notes   []string
	Hint    string
	// Advice has the remedies of Hint as data.
	Advice plugins.Advice
	// Diagnostics are set if a job, its secrets or the site settings have mistakes.
	Diagnostics []Diagnostic
	// Checks are set if the checks before a submission have failed.
	Checks []CheckResult
	// Facts describe the cause as data, such as the name of a missing table.
	Facts Facts
	// IsTranslated says that a page of weft ui has written Message and Hint in the language of its user.
	IsTranslated bool

	cause error
}

// Facts are described in docs/reference/output-keys.md, under the key facts.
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

// Error returns the message.
func (e *Error) Error() string { return e.Message }

// Unwrap returns the cause, for errors.Is. The text of the cause may have secrets.
func (e *Error) Unwrap() error { return e.cause }

// exported returns the error of an internal package as an Error, or nil. Each error that leaves this package passes it.
func exported(err error) error {
	switch e := err.(type) { // an error that only wraps one of these needs its own message
	case nil, *Error: // the latter comes from a function of the caller
		return err
	case *apierror.Error:
		return new(publicError(*e))
	}
	return exported(apierror.From(err, nil))
}

// end ends an operation, and turns the error of its call into an Error.
func end(op *operation.Op, err *error) {
	op.End(err)
	*err = exported(*err)
}

func publicError(v apierror.Error) Error {
	return Error{Code: v.Code, ExitCode: v.ExitCode, Retry: v.Retry, Message: v.Message, Notes: v.Notes, Hint: v.Hint,
		Advice: v.Advice, Diagnostics: v.Diagnostics, Checks: v.Checks, Facts: v.Facts, IsTranslated: v.IsTranslated, cause: v.Cause}
}
