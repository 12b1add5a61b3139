package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"path/filepath"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/am/dirtytable"
	"github.com/weft-hadoop/weft/am/plan"
	"github.com/weft-hadoop/weft/internal/backend/yarn/submit"
	"github.com/weft-hadoop/weft/internal/engine/errcode"
	"github.com/weft-hadoop/weft/internal/engine/job"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/hadoop"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/yarnrpc/record"
	"github.com/weft-hadoop/weft/yarnrpc/rm"
)

// checkResult is the result of one check.
type checkResult struct {
	Severity plugins.Severity `json:"-"`
	Grade    string           `json:"grade"`
	job.Warning
}

// lineOf grades a warning.
func lineOf(severity plugins.Severity, w job.Warning) checkResult {
	return checkResult{severity, severity.String(), w}
}

// String formats the result as a line of `weft check`, and its hint as another.
func (l checkResult) String() string {
	text := fmt.Sprintf("%-4s  %-8s %s\n", l.Grade, l.Subject, strings.TrimPrefix(l.Code+" "+l.shownText(), " "))
	if l.Hint != "" {
		text += fmt.Sprintf("%-15s = %s\n", "", l.Hint)
	}
	return text
}

// shownText indents further lines of a problem, so that a name with a line end cannot look like another
// result. Notes contain statements to copy.
func (l checkResult) shownText() string {
	if l.Severity == plugins.Note {
		return l.Message
	}
	return strings.ReplaceAll(l.Message, "\n", "\n      ")
}

// jobCheck collects what `check` finds.
type jobCheck struct {
	env         *env
	path        string
	stateDir    string
	spec        *job.Spec   // nil if the job cannot be run
	run         string      // the run that is about to begin, or to continue; empty if there is none yet
	earlier     []time.Time // when the runs were planned that had this id and succeeded
	diagnostics []job.Diagnostic
	lines       []checkResult
}

func (c *jobCheck) add(severity plugins.Severity, code, subject, text, hint string) {
	c.lines = append(c.lines, lineOf(severity, job.Warning{Code: code, Subject: subject, Message: text, Hint: hint}))
}

func (c *jobCheck) addFinding(subject string, f plugins.Finding) {
	if f.Reason == plugins.ReasonUnfinished && c.run == "" {
		f.Severity = plugins.Warn // it may be the run that the user wants to resume
	}
	code := ""
	if f.Severity == plugins.Fail {
		code = errcode.OfReason(f.Reason)
	}
	c.add(f.Severity, code, subject, job.MessageOf(f), f.Hint)
}

func (c *jobCheck) addFailure(subject string, err error) {
	report := errcode.ReportOf(err)
	c.add(plugins.Fail, report.Code, subject, report.Message, report.Hint)
}

// graded returns the results of one severity.
func (c *jobCheck) graded(severity plugins.Severity) (list []job.Warning) {
	for _, l := range c.lines {
		if l.Severity == severity {
			list = append(list, l.Warning)
		}
	}
	return list
}

func (c *jobCheck) failed() bool {
	for _, l := range c.lines {
		if l.Severity == plugins.Fail {
			return true
		}
	}
	return job.Failed(c.diagnostics)
}

// withDeadline runs one part of a check and reports a timeout as a failure.
func (c *jobCheck) withDeadline(ctx context.Context, subject string, limit job.Duration, fn func(context.Context) error) {
	bound := time.Duration(limit)
	part, cancel := context.WithTimeout(ctx, bound)
	defer cancel()
	err := fn(part)
	if err != nil && part.Err() != nil && ctx.Err() == nil {
		c.add(plugins.Fail, errcode.Deadline, subject, fmt.Sprintf("no answer within %v (timeout.call): %v", bound, err), "")
		return
	}
	if err != nil {
		c.addFailure(subject, err)
	}
}

// checkPlugin creates a reader or writer and runs its checks.
func (c *jobCheck) checkPlugin(ctx context.Context, subject string, open *job.Spec, newEnd func() (io.Closer, error)) {
	c.withDeadline(ctx, subject, open.Setting.Timeout.Call, func(ctx context.Context) error {
		end, err := newEnd()
		if err != nil {
			return err
		}
		c.callChecker(ctx, subject, end)
		return end.Close()
	})
}

// callChecker calls the Checker of a reader or writer.
func (c *jobCheck) callChecker(ctx context.Context, subject string, end any) {
	checker, ok := plugins.As[plugins.Checker](end)
	if !ok {
		c.add(plugins.Note, "", subject, "nothing to check", "")
		return
	}
	for _, f := range checker.Check(ctx) {
		c.addFinding(subject, f)
	}
}

// checkPlan plans without running: columns of source and target, and splits.
func (c *jobCheck) checkPlan(ctx context.Context, open *job.Spec) {
	c.withDeadline(ctx, "plan", open.Setting.Timeout.Call, func(ctx context.Context) error {
		made, err := plan.Make(ctx, plan.Options{Spec: open, Run: "check", Registry: c.env.registry, Log: c.env.log})
		if err != nil {
			return err
		}
		for _, f := range made.Findings {
			c.addFinding("plan", f)
		}
		c.addDifferences(open.Dialect, made.Plan)
		c.add(plugins.OK, "", "plan", plural(len(made.Plan.Columns), "column")+", "+plural(len(made.Plan.Splits), "split"), "")
		return nil
	})
}

// checkLocal reports the job's local files, which containers may not find. relative is the severity
// of a relative path, which means another file in every container.
func (c *jobCheck) checkLocal(open *job.Spec, relative plugins.Severity) {
	const subject = "files"
	reader, err := open.NewReader(c.env.registry, "check", nil, c.env.log)
	if err != nil {
		c.addFailure(subject, err)
		return
	}
	writer, err := open.NewWriter(c.env.registry, "check", nil, c.env.log)
	if err != nil {
		c.addFailure(subject, errors.Join(err, reader.Close()))
		return
	}
	for _, end := range []io.Closer{reader, writer} {
		if local, ok := plugins.As[plugins.LocalFileNamer](end); ok {
			for _, name := range local.Local() {
				severity, code, text := min(relative, plugins.Warn), "", "%s is on this machine; with weft submit each container looks for it on its own"
				if !filepath.IsAbs(name) {
					severity, text = relative, "%s is relative to a folder of this machine; with weft submit no container finds it"
				}
				if severity == plugins.Fail {
					code = errcode.OfReason(plugins.ReasonConfig)
				}
				c.add(severity, code, subject, fmt.Sprintf(text, name), "use weft run, or an absolute path in a folder that all machines share, or HDFS")
			}
		}
		if err := end.Close(); err != nil {
			c.addFailure(subject, err)
		}
	}
}

// preflight finds what would make YARN refuse the run or leave it waiting;
// largest is its largest container.
func (c *jobCheck) preflight(ctx context.Context, client *rm.Client, user string, y job.YARN, size plan.Size, largest record.Resource) error {
	findings, err := submit.CheckCluster(ctx, client, submit.Requirements{User: user, Queue: y.Queue, Label: y.NodeLabel, Max: largest,
		Master:    record.Resource{MemoryMB: int64(size.MasterMiB), VCores: 1},
		Container: record.Resource{MemoryMB: int64(size.ContainerMiB), VCores: int32(size.VCores)}})
	if err != nil {
		return err
	}
	for _, f := range findings {
		if f.Severity == plugins.Fail && (f.Reason == plugins.ReasonNotFound || f.Reason == plugins.ReasonConfig) {
			c.add(f.Severity, errcode.BadRequest, "yarn", f.Text, f.Hint)
			continue
		}
		c.addFinding("yarn", f)
	}
	return nil
}

// checkStaging looks at the folder that runs will be kept in, or at the nearest
// one above that exists.
func (c *jobCheck) checkStaging(ctx context.Context, cluster *hadoop.Cluster, location string) error {
	uri, root, err := stagingRoot(ctx, cluster, cluster.User, location)
	if err != nil {
		return err
	}
	for dir := root.Dir; ; dir = path.Dir(dir) {
		info, err := root.FS.Stat(ctx, dir)
		switch {
		case errors.Is(err, fs.ErrNotExist) && dir != "/":
			continue
		case errors.Is(err, fs.ErrPermission):
			return stagingDenied(uri, root.Dir, cluster.User, err)
		case err != nil:
			return err
		case !info.Dir:
			return errcode.New(errcode.Config, "staging folder "+uri, fmt.Errorf("%s: %w", dir, fsys.ErrNotDir))
		}
		const writeAndEnter = 3
		err = fsys.Access(ctx, root.FS, dir, writeAndEnter)
		switch {
		case errors.Is(err, fs.ErrPermission):
			return stagingDenied(uri, root.Dir, cluster.User, err)
		case err != nil && !errors.Is(err, fsys.ErrUnsupported):
			return err
		case dir == root.Dir:
			c.add(plugins.OK, "", "staging", uri+" exists", "")
		default:
			c.add(plugins.OK, "", "staging", fmt.Sprintf("%s will be created in %s", uri, dir), "")
		}
		return nil
	}
}

// stagingDenied says that a user cannot keep runs in a staging folder, dir of uri.
func stagingDenied(uri, dir, user string, err error) error {
	problem := errcode.New(errcode.ClusterDenied, "staging folder "+uri, err)
	problem.Hint = fmt.Sprintf("if it does not exist, an administrator can create it: hdfs dfs -mkdir -p %[1]s && hdfs dfs -chown %[2]s %[1]s; or name another folder with -D yarn.staging=...", dir, user)
	return problem
}

// checkPlugins checks source, target and plan, as `weft check --connect` does.
func (c *jobCheck) checkPlugins(ctx context.Context, open *job.Spec) error {
	c.checkEnds(ctx, open)
	if !c.failed() {
		c.checkPlan(ctx, open)
	}
	return ctx.Err()
}

// checkEnds checks the source, the target and the place of dirty rows.
func (c *jobCheck) checkEnds(ctx context.Context, open *job.Spec) {
	run := cmp.Or(c.run, "check")
	c.checkPlugin(ctx, "reader", open, func() (io.Closer, error) { return open.NewReader(c.env.registry, run, nil, c.env.log) })
	c.checkPlugin(ctx, "writer", open, func() (io.Closer, error) {
		return open.NewWriter(c.env.registry, run, &job.Plan{Earlier: c.earlier}, c.env.log)
	})
	c.checkDirtyTable(ctx, open)
}

// addStoredPasswordHint explains how to replace a stored password that was refused.
func (c *jobCheck) addStoredPasswordHint(run string) {
	for i := range c.lines {
		if c.lines[i].Code == errcode.Auth {
			c.lines[i].Hint = "the run uses the password that it was submitted with: weft submit JOB --run-id " + run +
				" continues it with the one in the job"
		}
	}
}

// refuse prints warnings and failures on standard error. If there is a failure, it returns the exit
// code of the first one.
func (c *jobCheck) refuse() error {
	c.env.warn(c.graded(plugins.Warn)...)
	failures := c.graded(plugins.Fail)
	if len(failures) == 0 {
		return nil
	}
	first, exit := failures[0], errcode.ExitOf(failures[0].Code)
	var b strings.Builder
	for _, w := range failures {
		b.WriteString(lineOf(plugins.Fail, w).problem())
	}
	if _, err := c.env.mask.Writer(c.env.stderr).Write([]byte(b.String())); err != nil {
		return fmt.Errorf("print checks: %w", err)
	}
	var err error
	switch c.env.output {
	case "json":
		err = c.env.printJSON(map[string]any{"ok": false, "exit_code": exit, "checks": c.lines})
	case "properties":
		err = c.env.printFailure(exit, first.Code, first.Subject+": "+first.Message, first.Hint)
	}
	if err != nil {
		return err
	}
	return reportedExit(exit)
}

// problem formats a failure as an error message.
func (l checkResult) problem() string {
	word := "error"
	if l.Code != "" {
		word += "[" + l.Code + "]"
	}
	text := fmt.Sprintf("%s: %s: %s\n", word, l.Subject, l.shownText())
	if l.Hint != "" {
		text += "   = help: " + l.Hint + "\n"
	}
	return text
}

// checkDirtyTable checks the job's destination of dirty rows. It is only needed at the end of the
// run, so a failure now is a warning.
func (c *jobCheck) checkDirtyTable(ctx context.Context, open *job.Spec) {
	d := open.Setting.Dirty
	if !d.Wanted() {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, time.Duration(open.Setting.Timeout.Call))
	defer cancel()
	const subject = "dirty"
	if err := c.openDirtyTable(ctx, d); err != nil {
		c.add(plugins.Warn, errcode.ReportOf(err).Code, subject, fmt.Sprintf("the table of dirty rows is not available at the moment: %v", err), "")
		return
	}
	c.add(plugins.OK, "", subject, dirtyText(d), "")
}

func (c *jobCheck) openDirtyTable(ctx context.Context, d job.Dirty) error {
	for location, settings := range map[string]map[string]string{d.Location: nil, d.Path: d.HadoopConfig} {
		if location == "" {
			continue
		}
		files, _, err := c.env.openAnywhere(ctx, location, settings)
		if err != nil {
			return err
		}
		if _, err := files.Stat(ctx, "/"); err != nil {
			return err
		}
	}
	if d.Location == "" || d.Metastore == "" {
		return nil
	}
	database, _, err := dirtytable.SplitName(d.Table)
	if err != nil {
		return err
	}
	client, err := c.env.metastore(d.Metastore)
	if err != nil {
		return err
	}
	_, err = client.Database(ctx, database)
	return errors.Join(err, client.Close())
}
