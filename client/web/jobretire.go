package web

import (
	"context"
	"slices"

	"github.com/weft-hadoop/weft/client/internal/retirement"
	"github.com/weft-hadoop/weft/internal/migrate/retire"
)

// retirementView lists what a job has left, or what was removed.
type retirementView struct {
	*retirement.Report
	// File and Digest identify the text of the job that the user has seen.
	File, Digest string
	More         int
}

// someLeftovers limits the list of a job with many runs. Those come last.
const someLeftovers = 30

func (c *call) listLeftovers() error { return c.showRetirement(c.ctx, false) }

// retireJob goes on if the browser leaves.
func (c *call) retireJob() error { return c.showRetirement(context.WithoutCancel(c.ctx), true) }

func (c *call) showRetirement(ctx context.Context, removes bool) error {
	j, err := c.seenJob()
	if err != nil {
		return err
	}
	report, err := retirement.Retire(ctx, c.client, retirement.Options{Job: j, Remove: removes})
	if err != nil {
		return err
	}
	hasHadSchedule := slices.ContainsFunc(report.Items, func(item retire.Item) bool { return item.Where == "scheduler" })
	isComplete := len(report.Problems) == 0 && !slices.ContainsFunc(report.Items, func(item retire.Item) bool { return item.Stays != "" })
	if removes && c.team != nil {
		if err := c.team.dispatcher.ReadSchedules(); err != nil {
			c.team.OnProblem(err) // the job is retired all the same
		}
	}
	if removes && hasHadSchedule && isComplete { // the open page still shows the schedule
		return c.redirect(jobLink(c.r.PostFormValue("file")) + "&retired")
	}
	more := max(len(report.Items)-someLeftovers, 0)
	report.Items = report.Items[:len(report.Items)-more]
	file := c.r.PostFormValue("file")
	seen := c.r.PostFormValue("seen")
	if removes { // the file may have lost its schedule
		seen = c.listFile(file, listedFile{}).Digest
	}
	return c.fragment("job.retirement", retirementView{report, file, seen, more})
}
