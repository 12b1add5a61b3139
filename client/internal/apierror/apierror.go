// Package apierror gives an error the form in which commands, pages and package client get it: with a code, a hint, and no secret.
//
// Each function of client/internal that they call returns such an Error. Most get it from operation.Op.End.
package apierror

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/builtjob"
	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/support/secretmask"
	"github.com/weft-hadoop/weft/plugins"
)

// Error is an error with all that a user needs to know about it. Its texts have no secrets.
type Error struct {
	// Code is a code of docs/reference/codes.md, such as "E7004". ExitCode is what weft exits with.
	Code     string
	ExitCode int
	// Retry says whether the same call can help.
	Retry job.Retry
	// Message says what failed and why. Notes say more, and Hint says what to do.
	Message string
	Notes   []string
	Hint    string
	// Advice has the remedies of Hint as data.
	Advice plugins.Advice
	// Diagnostics are set if a job, its secrets or the site settings have mistakes.
	Diagnostics []diag.Diagnostic
	// Checks are set if the checks before a submission have failed.
	Checks []backend.CheckResult
	// Facts describe the cause as data, such as the name of a missing table.
	Facts job.Facts
	// IsTranslated says that a page of weft ui has written Message and Hint in the language of its user.
	IsTranslated bool

	// Cause is what Unwrap returns.
	Cause error `json:"-"`
}

// Error returns the message.
func (e *Error) Error() string { return e.Message }

// Unwrap returns the cause, for errors.Is. The text of the cause may have secrets.
func (e *Error) Unwrap() error { return e.Cause }

// Usage refuses what the caller has asked for.
func Usage[H remedy.Text](subject string, hint H, format string, args ...any) error {
	problem := errcode.New(errcode.Usage, subject, fmt.Errorf(format, args...))
	problem.Hint, problem.Advice = remedy.AsAdvice(hint).Fields()
	return problem
}

// From returns err as an Error, or nil. mask is nil if no secret is known yet.
func From(err error, mask *secretmask.Masker) error {
	if err == nil {
		return nil
	}
	mask = cmp.Or(mask, new(secretmask.Masker))
	if mistakes, ok := errors.AsType[*backend.DiagnosticsError](err); ok {
		mistakes.List = builtjob.SpellDiagnostics(mistakes.List)
	}
	r := errcode.ReportOf(err)
	e := &Error{Code: r.Code, ExitCode: r.Exit, Retry: errcode.RetryOf(err), Message: mask.Text(r.Message), Cause: err}
	e.Facts = job.FactsOf(err).Brief().Masked(mask.Text)
	if mistakes, ok := errors.AsType[*backend.DiagnosticsError](err); ok {
		e.Code, e.ExitCode, e.Diagnostics = mistakes.First().Code, errcode.ExitUsage, mistakes.List
		e.Retry = job.RetryCannotHelp
		r.Hint, r.Advice = mistakes.First().Hint, mistakes.First().Advice
	}
	if checks, ok := errors.AsType[*backend.ChecksError](err); ok {
		e.Code, e.ExitCode, e.Checks = checks.First.Code, errcode.ExitOf(checks.First.Code), checks.Results
		e.Retry, e.Facts = checks.Retry(), checks.Facts.Brief().Masked(mask.Text)
		r.Hint, r.Advice = checks.First.Hint, checks.First.Advice
	}
	e.Hint, e.Advice = remedy.Masked(r.Hint, r.Advice, mask.Text)
	for _, note := range r.Notes {
		e.Notes = append(e.Notes, mask.Text(note))
	}
	return e
}

// Of returns err itself if it is an Error, and else makes one of it. err must not be nil.
func Of(err error) *Error {
	if e, ok := err.(*Error); ok { // an error that only wraps one needs its own message
		return e
	}
	return From(err, nil).(*Error)
}

// OfSession returns err as an Error without the secrets of a session, and with the hint in the words of its front end.
func OfSession(err error, s *backend.Session) error {
	err = From(err, s.Mask)
	if e, ok := errors.AsType[*Error](err); ok {
		e.Hint, e.Advice = s.FrontEnd().Respell(e.Hint, e.Advice)
	}
	return err
}

// Refusal returns the Error that refuses what the caller has asked for. It needs no operation, so its texts must have no
// secret.
func Refusal(subject, hint, why string) error {
	return From(Usage(subject, hint, "%s", why), nil)
}
