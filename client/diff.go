package client

import (
	"context"

	"github.com/weft-hadoop/weft/client/internal/diff"
	"github.com/weft-hadoop/weft/internal/check/rowdiff"
)

type (
	// DiffOptions are the arguments and flags of weft diff: Source, Target, Tables, Key and so on. Errors name them as flags.
	DiffOptions = diff.Options
	// DiffJobOptions say how many Rows DiffJob reports, and how long it waits. The fields mean what they do in DiffOptions.
	DiffJobOptions = diff.JobOptions
	// Diff is the result of a comparison. Its State is equal, different, or behind if only lagging Tables are not equal.
	Diff = diff.Result
	// TableDiff is the result for one table: its State, its counts, and some Rows that differ.
	TableDiff = diff.Table
	// DiffCounts are the numbers of rows of a TableDiff, which embeds them as Counts.
	DiffCounts = rowdiff.Counts
	// DiffRow is a row that differs.
	DiffRow = rowdiff.Row
)

// Diff compares the rows of two tables, databases or folders. It needs no run, and only reads.
func (c *Client) Diff(ctx context.Context, o DiffOptions) (*Diff, error) {
	return withError(diff.Compare(ctx, c.env, o))
}

// DiffJob compares the target of a job with the rows that the job makes of its source. It needs no run, and only reads.
func (c *Client) DiffJob(ctx context.Context, j *Job, o DiffJobOptions) (*Diff, error) {
	return withError(diff.CompareJob(ctx, c.env, j.loaded, o))
}
