package client

import (
	"context"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/jobload"
)

// RunThatMayBeDoubled returns the id of the newest run whose rows a new run of a job could add again. It is empty if
// the job keeps each row once, or if no run of it is known to have written any.
func (c *Client) RunThatMayBeDoubled(ctx context.Context, j *Job) (string, error) {
	if !jobload.MayAppend(c.env, j.internal().Spec) {
		return "", nil
	}
	runs, err := c.List(ctx, ListOptions{States: []State{Accepted, Running, Succeeded, Failed, Killed}})
	if err != nil {
		return "", err
	}
	for _, r := range runs {
		if r.Job == j.Name && c.mayHaveRowsOf(ctx, r, j.Spec()) {
			return r.RunID, nil
		}
	}
	return "", nil
}

// mayHaveRowsOf is true for a run whose folder cannot be read, as that of another user.
func (c *Client) mayHaveRowsOf(ctx context.Context, listed Summary, next *Spec) bool {
	run, err := c.Find(ctx, listed.RunID, FindOptions{Backend: Backend(listed.Backend)})
	if err != nil {
		return true
	}
	if earlier, err := run.Spec(ctx); err == nil && isOtherLoad(earlier, next) {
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
