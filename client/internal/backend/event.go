package backend

import (
	"fmt"
	"log/slog"
	"slices"

	"github.com/weft-hadoop/weft/am/tracker"
	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// Event is something that the user should hear while weft works.
type Event struct {
	// Run is the run id; empty if the call is about no run.
	Run  string
	Kind EventKind
	// Warning has the text, without secrets. A step has only a Message.
	job.Warning
	// IsNewRun is set for the step that announces a run without a past.
	IsNewRun bool
	// Diagnostics are set for EventDiagnostics.
	Diagnostics []diag.Diagnostic
}

// EventKind says what an Event is.
type EventKind string

// The kinds of events. The package client describes them.
const (
	EventStep        EventKind = "step"
	EventNote        EventKind = "note"
	EventWarning     EventKind = "warning"
	EventDiagnostics EventKind = "diagnostics"
)

func (s *Session) notify(e Event) {
	if s.Notify != nil {
		e.Run = job.WithoutTableRuns(s.Run)
		s.Notify(e)
	}
}

// Step reports a step in the life of the run.
func (s *Session) Step(format string, args ...any) {
	s.notify(Event{Kind: EventStep, Warning: job.Warning{Message: s.Mask.Text(fmt.Sprintf(format, args...))}})
}

// Warn reports the warnings that are new, and keeps them for the result.
func (s *Session) Warn(list ...job.Warning) {
	for _, w := range list {
		if w = s.Masked(w); s.Warnings.Add(w) {
			s.notify(Event{Kind: EventWarning, Warning: w})
		}
	}
}

// Masked returns a warning without secrets, and in the words of the job's front end.
func (s *Session) Masked(w job.Warning) job.Warning {
	return w.Masked(s.Mask.Text).Spelled(s.FrontEnd())
}

// UseFrontEndOf lets the session spell hints for the user of a job.
func (s *Session) UseFrontEndOf(spec *job.Spec) {
	if s.frontEnd != nil {
		s.frontEnd.Store(spec.FrontEnd())
	}
}

// FrontEnd returns the way in which the user has described the job; "" if the session has no job yet.
func (s *Session) FrontEnd() (f remedy.FrontEnd) {
	if s.frontEnd != nil {
		f, _ = s.frontEnd.Load().(remedy.FrontEnd)
	}
	return f
}

// NewLog returns a log that turns the records of at least level into events. Config.Handler and more
// get all records. None of them gets a secret.
func (s *Session) NewLog(level slog.Level, more ...slog.Handler) *slog.Logger {
	events := job.WarningHandler{Level: level, Found: func(level slog.Level, w job.Warning) {
		if level < slog.LevelWarn {
			s.notify(Event{Kind: EventNote, Warning: w.Spelled(s.FrontEnd())})
			return
		}
		s.Warn(w)
	}}
	handlers := append([]slog.Handler{events}, more...)
	if s.Handler != nil {
		handlers = append(handlers, s.Handler)
	}
	return slog.New(s.Mask.Handler(slog.NewMultiHandler(handlers...)))
}

// DiagnosticsError is a file or a setting with at least one mistake.
type DiagnosticsError struct {
	// What names the file or the settings.
	What string
	List []diag.Diagnostic
}

// First returns the first mistake.
func (e *DiagnosticsError) First() diag.Diagnostic {
	return e.List[slices.IndexFunc(e.List, func(d diag.Diagnostic) bool { return d.Severity == plugins.Fail })]
}

// Error implements error.
func (e *DiagnosticsError) Error() string { return e.First().Error() }

// Diagnose returns a DiagnosticsError if list has a mistake. Otherwise it reports the list.
func (c *Config) Diagnose(run, what string, list []diag.Diagnostic) error {
	if diag.Failed(list) {
		return &DiagnosticsError{What: what, List: list}
	}
	if len(list) > 0 && c.Notify != nil {
		c.Notify(Event{Run: run, Kind: EventDiagnostics, Diagnostics: list})
	}
	return nil
}

// KeepWarnings keeps the warnings among diagnostics for the result.
func (s *Session) KeepWarnings(list []diag.Diagnostic) {
	for _, w := range WarningsOf(list) {
		s.Warnings.Add(s.Masked(w))
	}
}

// WarningsOf returns the warnings among diagnostics.
func WarningsOf(list []diag.Diagnostic) (warnings []job.Warning) {
	for _, d := range list {
		if d.Severity == plugins.Warn {
			warnings = append(warnings, job.Warning{Code: d.Code, Subject: "job", Message: d.Error(), Hint: d.Hint, Advice: d.Advice})
		}
	}
	return warnings
}

// MaskedProgress returns progress without secrets.
func (s *Session) MaskedProgress(p tracker.Snapshot) tracker.Snapshot {
	p.Warnings = slices.Clone(p.Warnings)
	for i, w := range p.Warnings {
		p.Warnings[i] = s.Masked(w)
	}
	if slices.ContainsFunc(p.Detail, func(d tracker.Split) bool { return d.Cause != "" }) { // there may be very many splits
		p.Detail = slices.Clone(p.Detail)
		for i := range p.Detail {
			p.Detail[i].Cause = s.Mask.Text(p.Detail[i].Cause)
		}
	}
	return p
}
