package backend

import (
	"cmp"
	"context"
	"slices"

	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/ledger/jobledger"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/plugins"
)

// A check knows no plan, so it cannot tell the rows of an earlier try from those of others. It gives what it has found to
// ledger.Decide, and refuses no retry by itself.

// checkStoppedCommits reports the commit of another run that would keep this one from starting.
func (c *Checks) checkStoppedCommits(ctx context.Context, writer plugins.Writer) {
	err := jobledger.AdmitWithoutEntry(ctx, cmp.Or(c.RunID, "check"), writer, ledger.AtCheck)
	switch {
	case err == nil:
	case c.RunID == "": // a finding only warns of an unfinished run, which the user may want to resume
		c.AddFinding("writer", plugins.FindingOf("", err))
	case question.Of(err) != nil:
		c.leaveQuestionToMaster("writer", err)
	default:
		c.AddFailure("writer", err)
	}
}

// leaveRetryToMaster removes the failures that do not count for a load which has begun.
func (c *Checks) leaveRetryToMaster(ctx context.Context, open *job.Spec) {
	_, err := c.Retry.Commit(ctx)
	hasCommit := err == nil
	if hasCommit { // the commit reads no source, and makes no plan
		c.dropFailures(func(r CheckResult) bool { return r.Subject == "reader" || r.Subject == "plan" })
	}
	isAboutRows := func(r CheckResult) bool { return r.Code == errcode.Exists || r.Code == errcode.Unfinished }
	if !slices.ContainsFunc(c.Results, isAboutRows) {
		return
	}
	ctx, cancel := TargetDeadline(ctx, open)
	defer cancel()
	o := jobledger.Options{Spec: open, Registry: c.Registry, Run: c.RunID, Root: c.Retry.Root(), Log: c.Log}
	err = jobledger.With(ctx, o, func(t *jobledger.Target) error {
		v, err := t.DecideNow(ctx, t.RequestToStart(hasCommit))
		if err == nil && v.Action == ledger.Proceed {
			c.dropFailures(isAboutRows)
		}
		return err
	})
	if err != nil { // the ledger may know the run, so its error comes first
		c.dropFailures(isAboutRows)
		c.AddFailure("writer", err)
	}
}

func (c *Checks) dropFailures(matches func(CheckResult) bool) {
	c.Results = slices.DeleteFunc(c.Results, func(r CheckResult) bool { return r.Severity == plugins.Fail && matches(r) })
}
