package backend

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/am"
	"github.com/weft-hadoop/weft/am/dirtytable"
	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/jobfile"
	"github.com/weft-hadoop/weft/internal/ledger/jobledger"
	"github.com/weft-hadoop/weft/internal/plan"
	"github.com/weft-hadoop/weft/internal/plan/increment"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/ui/phrase"
	"github.com/weft-hadoop/weft/plugins"
)

// CheckPlugins checks source, target and plan, as `weft check --connect` does. Of a job with many tables it
// checks only the rules and the connections; see CheckTables.
func (c *Checks) CheckPlugins(ctx context.Context, open *job.Spec) error {
	c.CheckEnds(ctx, open)
	if c.RunID != "" && !open.HasTables() {
		c.nameWhatIsMissing(ctx, open)
	}
	if !c.Failed() && !open.HasTables() {
		c.checkLog(ctx, open, nil)
		c.checkPlan(ctx, open)
	}
	if c.Failed() && c.Retry != nil && !open.HasTables() {
		c.leaveRetryToMaster(ctx, open)
	}
	return ctx.Err()
}

// nameWhatIsMissing gives a refused start the facts that its run would have had. A finding of a plugin has only words, but
// the error of a plan names the missing table, column or file as data.
func (c *Checks) nameWhatIsMissing(ctx context.Context, open *job.Spec) {
	if failures := c.Graded(plugins.Fail); len(failures) == 0 || failures[0].Code != errcode.NotFound {
		return
	}
	planned := &Checks{Session: c.Session, FindCopy: c.FindCopy}
	planned.checkPlan(ctx, open)
	if failures := planned.Graded(plugins.Fail); len(failures) > 0 && failures[0].Code == errcode.NotFound && planned.facts.Side == c.facts.Side {
		c.facts = planned.facts
	}
}

// CheckEnds checks the source, the target and the place of dirty rows.
func (c *Checks) CheckEnds(ctx context.Context, open *job.Spec) {
	if open.HasTables() {
		c.checkConnections(ctx, open)
	} else {
		c.checkSides(ctx, open)
	}
	c.checkDirtyTable(ctx, open)
}

// checkSides checks the reader and the writer of one table.
func (c *Checks) checkSides(ctx context.Context, open *job.Spec) {
	run := cmp.Or(c.RunID, "check")
	if !open.Setting.NewFiles { // only the plan knows which files count
		c.checkPlugin(ctx, "reader", open, func() (io.Closer, error) {
			reader, err := open.NewReader(c.Registry, run, nil, c.Log)
			if err == nil {
				jobledger.OfferMemory(jobledger.Options{Spec: open, Registry: c.Registry, Run: run, Log: c.Log}, reader)
			}
			return reader, err
		})
	}
	c.checkPlugin(ctx, "writer", open, func() (io.Closer, error) {
		return open.NewWriter(c.Registry, run, &job.Plan{Earlier: c.Earlier}, c.Log)
	})
	if open.Repeats() && !c.Failed() {
		c.WithDeadline(ctx, "every", open.Setting.Timeout.Call, func(ctx context.Context) error {
			return increment.CheckRepeatable(ctx, increment.Options{Spec: open, Run: run, Registry: c.Registry, Log: c.Log})
		})
	}
}

// checkPlugin creates a reader or writer and runs its checks.
func (c *Checks) checkPlugin(ctx context.Context, subject string, open *job.Spec, newEnd func() (io.Closer, error)) {
	c.WithDeadline(ctx, subject, open.Setting.Timeout.Call, func(ctx context.Context) error {
		end, err := newEnd()
		if err != nil {
			return err
		}
		defer time.AfterFunc(quietCheck, func() { c.reportWait(ctx, subject, newEnd) }).Stop()
		c.callChecker(ctx, subject, end)
		if writer, isWriter := end.(plugins.Writer); isWriter && !c.Failed() {
			c.checkStoppedCommits(ctx, writer)
		}
		return end.Close()
	})
}

// quietCheck is the time after which a check says what it waits for.
const quietCheck = 10 * time.Second

// reportWait asks the server on a second connection.
func (c *Checks) reportWait(ctx context.Context, subject string, newEnd func() (io.Closer, error)) {
	end, err := newEnd()
	if err != nil {
		return
	}
	defer end.Close()
	var what string
	if resources := plugins.ResourcesOf(end); len(resources) > 0 && resources[0].FindWait != nil {
		asking, cancel := context.WithTimeout(ctx, quietCheck/2)
		defer cancel()
		what, _ = resources[0].FindWait(asking) // the check itself reports a server that fails
	}
	if ctx.Err() == nil {
		c.Step("the check of the %s waits for %s", subject, cmp.Or(what, "its server, its files or a lock"))
	}
}

// callChecker calls the Checker of a reader or writer.
func (c *Checks) callChecker(ctx context.Context, subject string, end any) {
	checker := abilities.OfWriter(end).Checker
	if checker == nil {
		c.Add(plugins.Note, "", subject, "nothing to check", "")
		return
	}
	for _, f := range checker.Check(ctx) {
		c.AddFinding(subject, f)
	}
}

// leaveQuestionToMaster only notes a refusal, because weft accept needs the result of a run.
func (c *Checks) leaveQuestionToMaster(subject string, refusal error) {
	c.Add(plugins.Note, "", subject, "the run will ask before it changes anything: "+refusal.Error(), "")
}

const planTries = 4

// checkPlan plans without running: columns of source and target, and splits.
func (c *Checks) checkPlan(ctx context.Context, open *job.Spec) {
	c.WithDeadline(ctx, "plan", open.Setting.Timeout.Call, func(ctx context.Context) error {
		o := plan.Options{Spec: open, Run: "check", Registry: c.Registry, Origins: &plan.Origins{FindCopy: c.FindCopy}, Log: c.Log}
		made, err := plan.Make(ctx, o)
		// The servers have just answered, so a lost connection must not keep the run from starting.
		for try := 1; try < planTries && !c.Failed() && ctx.Err() == nil && plugins.ReasonOf(err) == plugins.ReasonUnreachable; try++ {
			made, err = plan.Make(ctx, o)
		}
		if question.Of(err) != nil && c.RunID != "" {
			c.leaveQuestionToMaster("plan", err)
			return nil
		}
		if err != nil {
			return err
		}
		for _, f := range made.Findings {
			c.AddFinding("plan", f)
		}
		c.addDifferences(open.Dialect, made.Plan)
		c.Add(plugins.OK, "", "plan", phrase.Plural(len(made.Plan.Columns), "column")+", "+phrase.Plural(len(made.Plan.Splits), "split"), "")
		return nil
	})
}

// checkLog checks the log of the source, if the job reads it.
func (c *Checks) checkLog(ctx context.Context, open *job.Spec, tables []job.Table) {
	check, err := am.NewLogCheck(open, tables, c.Registry, c.Log)
	if err != nil {
		c.AddFailure("log", err)
	}
	if check == nil {
		return
	}
	c.WithDeadline(ctx, "log", open.Setting.Timeout.Call, func(ctx context.Context) error {
		found, err := check(ctx)
		for _, f := range found {
			c.AddFinding("log", f)
		}
		return err
	})
}

// addDifferences names the cases in which the job's own tool would give other values.
func (c *Checks) addDifferences(dialect plugins.Dialect, plan *job.Plan) {
	if names := jobfile.Differences(dialect, plan.Columns, plan.Target); len(names) > 0 {
		c.Add(plugins.Note, "", "values", "these values may differ from those of the old tool: "+strings.Join(names, ", "),
			"docs/reference/differences.md explains each name")
	}
}

// CheckLocalFiles reports the job's local files, which containers may not find. relative is the severity
// of a relative path, which means another file in every container.
func (c *Checks) CheckLocalFiles(open *job.Spec, relative plugins.Severity) {
	const subject = "files"
	names, err := c.localFiles(open)
	for _, name := range names {
		severity, code, text := min(relative, plugins.Warn), "", "%s is on this machine; with weft submit each container looks for it on its own"
		if !filepath.IsAbs(name) {
			severity, text = relative, "%s is relative to a folder of this machine; with weft submit no container finds it"
		}
		if severity == plugins.Fail {
			code = errcode.OfReason(plugins.ReasonConfig)
		}
		c.Add(severity, code, subject, fmt.Sprintf(text, name), "use weft run, or an absolute path in a folder that all machines share, or HDFS")
	}
	if err != nil {
		c.AddFailure(subject, err)
	}
}

// localFiles returns the local files that reader and writer name.
func (c *Checks) localFiles(open *job.Spec) (names []string, err error) {
	if open.HasTables() {
		return c.localFilesOfRules(open), nil
	}
	reader, err := open.NewReader(c.Registry, "check", nil, c.Log)
	if err != nil {
		return nil, err
	}
	writer, err := open.NewWriter(c.Registry, "check", nil, c.Log)
	if err != nil {
		return nil, errors.Join(err, reader.Close())
	}
	names = slices.Concat(plugins.SourceInfoOf(reader).LocalFiles, plugins.TargetInfoOf(writer).LocalFiles)
	return names, errors.Join(reader.Close(), writer.Close())
}

// checkDirtyTable checks the job's destination of dirty rows. It is only needed at the end of the
// run, so a failure now is a warning.
func (c *Checks) checkDirtyTable(ctx context.Context, open *job.Spec) {
	d := open.Setting.Dirty
	if !d.Wanted() {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, time.Duration(open.Setting.Timeout.Call))
	defer cancel()
	const subject = "dirty"
	if err := c.openDirtyTable(ctx, d); err != nil {
		c.Add(plugins.Warn, errcode.ReportOf(err).Code, subject, fmt.Sprintf("the table of dirty rows is not available at the moment: %v", err), "")
		return
	}
	c.Add(plugins.OK, "", subject, phrase.DirtyPlace(d), "")
}

func (c *Checks) openDirtyTable(ctx context.Context, d job.Dirty) error {
	for location, settings := range map[string]map[string]string{d.Location: nil, d.Path: d.HadoopConfig} {
		if location == "" {
			continue
		}
		files, _, err := c.openAnywhere(ctx, location, settings)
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
	client, err := c.Metastore(d.Metastore)
	if err != nil {
		return err
	}
	_, err = client.Database(ctx, database)
	return errors.Join(err, client.Close())
}
