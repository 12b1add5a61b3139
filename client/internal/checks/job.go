package checks

import (
	"cmp"
	"context"
	"fmt"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/openrun"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/position"
	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/ui/phrase"
	"github.com/weft-hadoop/weft/plugins"
)

// Options say how much is checked.
type Options struct {
	// Connect also asks the source, the target and the cluster.
	Connect bool
}

// Report has all that a check has found.
type Report struct {
	// Checks has the outcome of each check.
	Checks []backend.CheckResult `json:"checks"`
	// Diagnostics are those of the job file.
	Diagnostics []diag.Diagnostic `json:"diagnostics"`
	// ExitCode is that of the first failure. OK says that there is none.
	ExitCode int  `json:"exit_code"`
	OK       bool `json:"ok"`
}

// ReportOf sums up the results of a check.
func ReportOf(c *backend.Checks, diagnostics []diag.Diagnostic) *Report {
	r := &Report{Checks: c.Results, Diagnostics: append([]diag.Diagnostic{}, diagnostics...), OK: !c.Failed()}
	if !r.OK {
		r.ExitCode = errcode.ExitOf(c.Graded(plugins.Fail)[0].Code)
	}
	return r
}

// Job finds the problems of a job before it runs. It changes nothing. A problem is no error, but a result.
func Job(ctx context.Context, env *operation.Env, j *jobload.Job, o Options) (_ *Report, err error) {
	op := env.Begin("")
	defer op.End(&err)
	checks := &backend.Checks{Session: op.Session}
	spec, err := jobload.Use(op, j)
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
		checkSecrets(ctx, op, checks, spec)
	} else if err := checkSystems(ctx, op, checks, spec, j.Table); err != nil {
		return nil, err
	}
	return ReportOf(checks, j.Diagnostics), nil
}

// checkSecrets looks for the secrets of a job. A missing one is a note, because a job may be checked on a machine that does
// not have them.
func checkSecrets(ctx context.Context, op *operation.Op, c *backend.Checks, spec *job.Spec) {
	_, found := op.TryResolveSecrets(ctx, spec)
	for _, d := range found {
		c.Add(plugins.Note, "", "job", d.Text, cmp.Or(d.Hint, "run and submit need it"))
	}
}

// checkSystems checks source, target and cluster, each within a deadline. It continues after
// failures.
func checkSystems(ctx context.Context, op *operation.Op, c *backend.Checks, spec *job.Spec, table string) error {
	open, err := op.ResolveSecrets(ctx, spec)
	if err != nil {
		return err
	}
	c.FindCopy = op.CopyFinder(open)
	if open.HasTables() {
		err = checkTables(ctx, op, c, open, table)
	} else if err = c.CheckPlugins(ctx, open); err == nil && !c.Failed() {
		position.Check(ctx, op, c, open)
	}
	if err != nil {
		return err
	}
	operation.Clusters[op.Env.Cluster()].Check(ctx, c, open)
	return ctx.Err()
}

// checkTables checks the rules of a job with many tables, and each table that the pattern selects.
func checkTables(ctx context.Context, op *operation.Op, c *backend.Checks, open *job.Spec, pattern string) error {
	list := c.CheckRules(ctx, open)
	if list == nil {
		return ctx.Err()
	}
	list, err := openrun.SelectTables(list, "", pattern)
	if err != nil {
		return err
	}
	return c.CheckTables(ctx, open, list, func(ctx context.Context, c *backend.Checks, table *job.Spec) {
		position.Check(ctx, op, c, table)
	})
}
