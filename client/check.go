package client

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/weft-hadoop/weft/internal/backend"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/ui/phrase"
	"github.com/weft-hadoop/weft/plugins"
)

// CheckResult is one line of a check: Severity, Grade (the severity as a word), Code, Subject, Message and Hint.
// Table is set if it is about one table of many.
type CheckResult = backend.CheckResult

// CheckOptions say how much is checked.
type CheckOptions struct {
	// Connect also asks the source, the target and the cluster.
	Connect bool
}

// CheckReport has all that a check has found.
type CheckReport struct {
	Checks []CheckResult `json:"checks"`
	// Diagnostics are those of the job file.
	Diagnostics []Diagnostic `json:"diagnostics"`
	// ExitCode is that of the first failure. OK says that there is none.
	ExitCode int  `json:"exit_code"`
	OK       bool `json:"ok"`
}

func reportOf(c *backend.Checks, diagnostics []Diagnostic) *CheckReport {
	r := &CheckReport{Checks: c.Results, Diagnostics: append([]Diagnostic{}, diagnostics...), OK: !c.Failed()}
	if !r.OK {
		r.ExitCode = errcode.ExitOf(c.Graded(plugins.Fail)[0].Code)
	}
	return r
}

// Check finds the problems of a job before it runs. It changes nothing. A problem is no error, but a result.
func (c *Client) Check(ctx context.Context, j *Job, o CheckOptions) (_ *CheckReport, err error) {
	op := c.begin("")
	defer op.end(&err)
	checks := &backend.Checks{Session: op.Session}
	spec, err := op.use(j)
	checks.Add(plugins.OK, "", "job", fmt.Sprintf("%s: %s job, %s -> %s", spec.Name, spec.Dialect, spec.Reader.Plugin, spec.Writer.Plugin), "")
	checks.Add(plugins.OK, "", "job", "error limit: "+phrase.ErrorLimit(spec.Setting.ErrorLimit), "")
	if limit := spec.Setting.BytesPerSecond; limit > 0 {
		checks.Add(plugins.Note, "", "job", phrase.ByteLimit(limit), phrase.ByteLimitHint(spec.Dialect))
	}
	if spec.Dialect != plugins.DialectNative {
		checks.Add(plugins.Note, "", "job", phrase.Values(spec.Dialect), "")
	}
	if err != nil {
		checks.AddFailure("job", err)
	}
	if !o.Connect {
		op.checkSecrets(ctx, checks, spec)
	} else if err := op.checkSystems(ctx, checks, spec, j.table); err != nil {
		return nil, err
	}
	return reportOf(checks, j.Diagnostics), nil
}

// checkSecrets reports missing secrets as notes, not failures: a job may be checked on a machine
// that does not have them.
func (op *operation) checkSecrets(ctx context.Context, c *backend.Checks, spec *job.Spec) {
	_, found := op.TryResolveSecrets(ctx, spec)
	for _, d := range found {
		c.Add(plugins.Note, "", "job", d.Text, cmp.Or(d.Hint, "run and submit need it"))
	}
}

// checkSystems checks source, target and cluster, each within a deadline. It continues after
// failures.
func (op *operation) checkSystems(ctx context.Context, c *backend.Checks, spec *job.Spec, table string) error {
	open, err := op.ResolveSecrets(ctx, spec)
	if err != nil {
		return err
	}
	c.FindCopy = op.copyFinder(open)
	if open.HasTables() {
		err = op.checkTables(ctx, c, open, table)
	} else if err = c.CheckPlugins(ctx, open); err == nil && !c.Failed() {
		op.checkPositions(ctx, c, open)
	}
	if err != nil {
		return err
	}
	clusters[op.client.Cluster()].Check(ctx, c, open)
	return ctx.Err()
}

// checkTables checks the rules of a job with many tables, and each table that the pattern selects.
func (op *operation) checkTables(ctx context.Context, c *backend.Checks, open *job.Spec, pattern string) error {
	list := c.CheckRules(ctx, open)
	if list == nil {
		return ctx.Err()
	}
	list, err := selectTables(list, "", pattern)
	if err != nil {
		return err
	}
	return c.CheckTables(ctx, open, list, op.checkPositions)
}

// checkPositions adds to a check where the next run of an incremental job starts.
func (op *operation) checkPositions(ctx context.Context, c *backend.Checks, open *job.Spec) {
	c.WithDeadline(ctx, "position", open.Setting.Timeout.Call, func(ctx context.Context) error {
		list, err := op.startPositions(ctx, open)
		if err != nil {
			return err
		}
		for _, b := range list {
			if b.err != nil {
				report := errcode.ReportOf(b.err)
				c.AddAdvice(plugins.Fail, report.Code, "position", "weft "+b.Verb+": "+report.Message, remedy.Of(report.Hint, report.Advice))
				continue
			}
			c.Add(plugins.OK, "", "position", "weft "+b.Verb+": "+b.Text, "")
			if b.start != nil {
				for _, w := range b.start.Warnings {
					c.AddAdvice(w.Severity, "", "position", w.Text, remedy.OfFinding(w))
				}
			}
		}
		if len(list) == 2 && list[0].err == nil && list[1].start != nil && list[0].Location != "" && list[1].Location == "" {
			c.Add(plugins.Warn, "", "position", fmt.Sprintf("weft submit reads all rows again: weft run has moved those up to %s, but its positions are on this machine", list[0].Location),
				"set startLocation for the first run on the cluster")
		}
		return nil
	})
}

// DoctorOptions say how a site is checked.
type DoctorOptions struct {
	// Container also starts one container, and checks from its node; on Kubernetes it executes a small run. Wait limits the wait for it, and has
	// no default: weft doctor allows 5 minutes.
	Container bool
	Wait      time.Duration
	// Version is the version of the program, for the first line of the report.
	Version string
}

// Doctor checks that this machine and its cluster are ready for weft. It creates the staging folder if that is missing.
func (c *Client) Doctor(ctx context.Context, o DoctorOptions) (_ *CheckReport, err error) {
	op := c.begin("")
	defer op.end(&err)
	checks := &backend.Checks{Session: op.Session}
	version := cmp.Or(o.Version, "library")
	if !o.Container && c.ClusterOrLocal() == Local {
		op.checkLocalSite(ctx, checks, version)
	} else {
		clusters[c.Cluster()].Doctor(ctx, checks, backend.DoctorOptions{Version: version, Container: o.Container, Wait: o.Wait, Try: c.try})
	}
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	return reportOf(checks, nil), nil
}
