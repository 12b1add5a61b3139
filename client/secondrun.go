package client

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/start"
)

// RunThatMayBeDoubled returns the id of the newest run whose rows a new run of a job could add again. It is empty if
// the job keeps each row once, or if no run is known to have written any. That may be the run of a job with another name.
func (c *Client) RunThatMayBeDoubled(ctx context.Context, j *Job) (string, error) {
	if !jobload.MayAppend(c.env, j.internal().Spec) {
		return "", nil
	}
	runs, err := c.List(ctx, ListOptions{States: []State{Accepted, Running, Succeeded, Failed, Killed}})
	if err != nil {
		return "", err
	}
	others := map[Backend][]Summary{}
	for _, r := range runs {
		if r.Job != j.Name {
			others[Backend(r.Backend)] = append(others[Backend(r.Backend)], r)
		} else if c.mayHaveRowsOf(ctx, r, j.Spec()) {
			return r.RunID, nil
		}
	}
	for _, on := range slices.Sorted(maps.Keys(others)) {
		if id, err := c.runWithSameRows(ctx, j, on, others[on]); id != "" || err != nil {
			return id, err
		}
	}
	return "", nil
}

// runWithSameRows returns the first of some runs that has written rows of the job's source to its target.
func (c *Client) runWithSameRows(ctx context.Context, j *Job, on Backend, runs []Summary) (string, error) {
	ids := make([]string, len(runs))
	for i, r := range runs {
		ids[i] = r.RunID
	}
	hasSameRows, err := start.RunsWithSameRows(ctx, c.env, j.internal(), operation.Backend(on), ids)
	if err != nil {
		return "", err
	}
	for i, r := range runs {
		if hasSameRows[i] && c.mayHaveRowsOf(ctx, r, nil) {
			return r.RunID, nil
		}
	}
	return "", nil
}

// mayHaveRowsOf reports whether a listed run may have written rows that next would load again. It is true if the folder of
// the run cannot be read, as when another user owns it. next is nil if the load is the same.
func (c *Client) mayHaveRowsOf(ctx context.Context, listed Summary, next *Spec) bool {
	run, err := c.Find(ctx, listed.RunID, FindOptions{Backend: Backend(listed.Backend)})
	if err != nil {
		return true
	}
	if earlier, err := run.Spec(ctx); err == nil && next != nil && isOtherLoad(earlier, next) {
		return false
	}
	status, err := run.Status(ctx)
	return err != nil || status.Result == nil || status.RowsWritten > 0 || status.Result.Uncounted != ""
}

// isOtherLoad reports whether two runs have other targets, or other values for a variable of the reader or the writer.
// ${now} proves nothing, because it differs for each run.
func isOtherLoad(a, b *Spec) bool {
	_, earlier := a.Endpoints()
	if _, next := b.Endpoints(); next != earlier {
		return true
	}
	for name, value := range a.Variables {
		if other, has := b.Variables[name]; has && other != value && !strings.HasPrefix(name, "now") {
			return true
		}
	}
	return false
}
