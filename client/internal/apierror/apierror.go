// Package apierror gives an error the form in which it leaves package client: with a code, a hint, and no secret.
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

// Error is an error as a caller of package client sees it. Its fields are those of client.Error.
type Error struct {
	Code         string
	ExitCode     int
	Retry        job.Retry
	Message      string
	Notes        []string
	Hint         string
	Advice       plugins.Advice
	Diagnostics  []diag.Diagnostic
	Checks       []backend.CheckResult
	Facts        job.Facts
	IsTranslated bool

	Cause error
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
