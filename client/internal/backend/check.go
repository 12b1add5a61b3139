package backend

import (
	"cmp"
	"context"
	"fmt"
	"runtime/debug"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/jobfile/jsonconfig"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/plugins"
)

// CheckResult is the result of one check. Grade is its severity as a word: OK, NOTE, WARN or FAIL.
type CheckResult struct {
	Severity plugins.Severity `json:"-"`
	// Grade is OK, NOTE, WARN or FAIL.
	Grade string `json:"grade"`
	job.Warning
	// Retry is set for a failure. It says whether the same command can pass the check later.
	Retry job.Retry `json:"retry,omitempty"`

	onlyInChecks bool // see plugins.Finding
}

// Grade grades a warning.
func Grade(severity plugins.Severity, w job.Warning) CheckResult {
	result := CheckResult{Severity: severity, Grade: severity.String(), Warning: w}
	if severity == plugins.Fail {
		result.Retry = job.RetryOf(errcode.ExitOf(w.Code), "", "")
	}
	return result
}

// Checks collects the results of the checks of a job or a site.
type Checks struct {
	*Session
	// RunID is the run that is about to begin, or to continue; empty if there is none yet.
	RunID string
	// Earlier says when the runs were planned that had this id and succeeded.
	Earlier []time.Time
	// Retry is the folder of the run, if that continues its own tries or those with another state folder. It need not exist.
	Retry *checkpoint.Folder
	// FindCopy looks for the record of a copy in earlier runs. It may be nil.
	FindCopy func(ctx context.Context, name string) (string, error)
	// Tables is the list of a run with many tables, if that has one already.
	Tables  []job.Table
	Results []CheckResult

	facts job.Facts // of the first failure
}

// Add adds a result, without secrets.
func (c *Checks) Add(severity plugins.Severity, code, subject, text, hint string) {
	c.add(severity, job.Warning{Code: code, Subject: subject, Message: text, Hint: hint})
}

func (c *Checks) add(severity plugins.Severity, w job.Warning) {
	if severity == plugins.Fail && !c.Failed() {
		c.facts = job.Facts{Side: sideOfSubject(w.Subject)}
	}
	c.Results = append(c.Results, Grade(severity, c.Masked(w)))
}

// sideOfSubject returns the side that a result is about; "" for neither.
func sideOfSubject(subject string) fault.Side {
	return map[string]fault.Side{"reader": fault.Source, "writer": fault.Target}[subject]
}

// AddFinding adds what a plugin has found.
func (c *Checks) AddFinding(subject string, f plugins.Finding) {
	if f.Reason == plugins.ReasonUnfinished && c.RunID == "" {
		f.Severity = plugins.Warn // it may be the run that the user wants to resume
	}
	code := ""
	if f.Severity == plugins.Fail {
		code = errcode.OfReason(f.Reason)
	}
	c.add(f.Severity, job.Warning{Code: code, Subject: subject, Message: job.MessageOf(f), Hint: f.Hint, Advice: f.Advice})
	c.Results[len(c.Results)-1].onlyInChecks = f.OnlyInChecks
	if f.Severity == plugins.Fail {
		c.Results[len(c.Results)-1].Retry = job.RetryOf(errcode.ExitOf(code), f.Reason, obstacleOf(f))
	}
}

// obstacleOf is job.ObstacleOf for a finding, which has no error.
func obstacleOf(f plugins.Finding) job.Obstacle {
	if f.Subject == filesource.SubjectFiles {
		return job.LateSource
	}
	return ""
}

// AddFailure adds an error.
func (c *Checks) AddFailure(subject string, err error) {
	report, isFirst := errcode.ReportOf(err), !c.Failed()
	c.add(plugins.Fail, job.Warning{Code: report.Code, Subject: subject, Message: report.Message, Hint: report.Hint, Advice: report.Advice})
	c.Results[len(c.Results)-1].Retry = errcode.RetryOf(err)
	if isFirst {
		c.noteFacts(err)
	}
}

// noteFacts takes the facts of the first failure from its error.
func (c *Checks) noteFacts(err error) {
	side := c.facts.Side
	c.facts = job.FactsOf(err)
	c.facts.Side = cmp.Or(c.facts.Side, side)
}

// AddAdvice is Add for a hint with remedies.
func (c *Checks) AddAdvice(severity plugins.Severity, code, subject, text string, hint plugins.Advice) {
	w := job.Warning{Code: code, Subject: subject, Message: text}
	w.Hint, w.Advice = hint.Fields()
	c.add(severity, w)
}

// Graded returns the results of one severity.
func (c *Checks) Graded(severity plugins.Severity) (list []job.Warning) {
	for _, l := range c.Results {
		if l.Severity == severity {
			list = append(list, l.Warning)
		}
	}
	return list
}

// WarnInRun reports the warnings that a run shows.
func (c *Checks) WarnInRun() {
	for _, r := range c.Results {
		if r.Severity == plugins.Warn && !r.onlyInChecks {
			c.Warn(r.Warning)
		}
	}
}

// Failed reports whether a check has failed.
func (c *Checks) Failed() bool { return len(c.Graded(plugins.Fail)) > 0 }

// WithDeadline runs one part of a check and reports a timeout or a panic as a failure.
func (c *Checks) WithDeadline(ctx context.Context, subject string, limit jsonconfig.Duration, fn func(context.Context) error) {
	bound := time.Duration(limit)
	part, cancel := context.WithTimeout(ctx, bound)
	defer cancel()
	defer func() {
		if value := recover(); value != nil {
			c.Log.Debug("a check panicked", "stack", string(debug.Stack()))
			c.AddFailure(subject, fmt.Errorf("panic: %v", value))
		}
	}()
	err := fn(part)
	if err != nil && retry.HasEnded(part) && ctx.Err() == nil {
		c.Add(plugins.Fail, errcode.Deadline, subject, fmt.Sprintf("no answer within %v (timeout.call): %v", bound, err),
			"if the server is only slow, allow more time, as with -D timeout.call=10m")
		return
	}
	if err != nil {
		c.AddFailure(subject, err)
	}
}

// Refuse reports the warnings. It returns a ChecksError if a check has failed.
func (c *Checks) Refuse() error {
	c.WarnInRun()
	if failures := c.Graded(plugins.Fail); len(failures) > 0 {
		return &ChecksError{First: failures[0], Results: c.Results, Facts: c.facts}
	}
	return nil
}

// ChecksError says that checks have failed. First is the first failure among Results, and Facts are about it.
type ChecksError struct {
	First   job.Warning
	Facts   job.Facts
	Results []CheckResult
}

// Retry says whether a retry can help. The run starts only when all checks pass, so one lasting failure decides.
func (e *ChecksError) Retry() job.Retry {
	for _, retry := range []job.Retry{job.RetryCannotHelp, job.RetryMayHelp} {
		if slices.ContainsFunc(e.Results, func(r CheckResult) bool { return r.Severity == plugins.Fail && r.Retry == retry }) {
			return retry
		}
	}
	return job.RetryNotNeeded
}

// Error implements error.
func (e *ChecksError) Error() string { return e.First.Subject + ": " + e.First.Message }
