package web

import (
	"context"
	"net/http"
	"strconv"

	"github.com/weft-hadoop/weft/client/internal/runhandle"
	"github.com/weft-hadoop/weft/client/internal/start"
	"github.com/weft-hadoop/weft/client/internal/verification"
	"github.com/weft-hadoop/weft/plugins"
)

func (c *call) killRun() error {
	run, err := c.shownRun()
	if err != nil {
		return err
	}
	if _, err := c.kill(context.WithoutCancel(c.ctx), run.Run, "from weft ui"); err != nil {
		return err
	}
	return c.redirect(run.Link(""))
}

func (c *call) resumeRun() error {
	run, err := c.shownRun()
	if err != nil {
		return err
	}
	o, ok := resumeOptionsOf(runhandle.NextStep(c.r.PostFormValue("step")), c.r.PostFormValue("amount"), c.r.PostFormValue("unit"))
	if !ok {
		return c.refusal(http.StatusBadRequest, "run.badStep", "")
	}
	if err := c.needEditorUnlessEqual(o, start.ResumeOptions{}); err != nil {
		return err
	}
	var next *runhandle.Run
	if o == (start.ResumeOptions{}) && c.isFollower(run.Run) {
		next, err = c.continueWithRepair(run.Run)
	} else {
		next, err = c.resume(run.WithTable(c.r.PostFormValue("table")), o)
	}
	if err != nil {
		return err
	}
	return c.redirect(runLink(next.ID, run.Backend, ""))
}

// isFollower is false for an unreadable run. Its resume says why.
func (c *call) isFollower(run *runhandle.Run) bool {
	spec, err := run.Spec(c.ctx)
	return err == nil && spec.Setting.Every > 0
}

// resumeOptionsOf returns the options of a step; false if it is unknown, or lacks its amount.
func resumeOptionsOf(step runhandle.NextStep, amount, unit string) (o start.ResumeOptions, ok bool) {
	var err error
	switch step {
	case runhandle.StepResume:
	case runhandle.StepErrorLimit:
		if unit == "percent" {
			o.ErrorPercentage = new(float64)
			*o.ErrorPercentage, err = strconv.ParseFloat(amount, 64)
		} else {
			o.ErrorLimit = new(int64)
			*o.ErrorLimit, err = strconv.ParseInt(amount, 10, 64)
		}
	case runhandle.StepMemory:
		o.MemoryMiB, err = strconv.Atoi(amount)
	case runhandle.StepConsistency:
		o.Consistency = plugins.ConsistencySplit
	case runhandle.StepAcceptDeleted:
		o.AcceptDeleted = true
	case runhandle.StepFromScratch:
		o.FromScratch = true
	default:
		return o, false
	}
	return o, err == nil
}

func (c *call) verifyRun() error {
	run, err := c.shownRun()
	if err != nil {
		return err
	}
	v, err := verification.Verify(c.ctx, run.Run)
	if err != nil {
		return err
	}
	parts := v.Tables
	if len(parts) == 0 {
		parts = []verification.Table{{Result: *v}}
	}
	var findings []verification.Table
	for _, t := range parts {
		if t.Cause != "" || t.Report != nil && len(t.Mismatches) > 0 {
			findings = append(findings, t)
		}
	}
	const mostFindings = 50
	return c.pageOrFragment(run.ID, "run.verified", struct {
		shownRun
		*verification.Result
		Findings []verification.Table
		More     int
	}{run, v, findings[:min(len(findings), mostFindings)], max(len(findings)-mostFindings, 0)})
}
