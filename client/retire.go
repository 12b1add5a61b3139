package client

import (
	"context"

	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/retirement"
	"github.com/weft-hadoop/weft/internal/migrate/retire"
)

// RetireOptions say which job is retired.
type RetireOptions struct {
	// Name is the name of the job. Its runs tell its source and its target.
	Name string
	// Job, if set, replaces Name. It also works after the runs were cleaned, and it has the current passwords.
	Job *Job
	// Backend and Staging are those of FindOptions.
	Backend Backend
	Staging string
	// Remove removes what is found. Otherwise nothing is changed.
	Remove bool
}

// Leftover is one thing that a job has left.
type Leftover = retire.Item

// Retirement says what Retire has found. Its JSON form is that of `weft retire -o json`.
type Retirement struct {
	// Job is the name of the job.
	Job string `json:"job"`
	// DryRun says that nothing was removed.
	DryRun bool `json:"dry_run"`
	// Items has all that the job has left.
	Items []Leftover `json:"items"`
	// Problems say why the list may be incomplete. The runs of the job then stay, so that the call can be repeated.
	Problems []string `json:"problems"`
}

// Retire lists all that a job has left in its source, in its target, in the schedulers of this machine and on disk. With
// Remove it ends the job and removes that. The rows of the target stay.
func (c *Client) Retire(ctx context.Context, o RetireOptions) (*Retirement, error) {
	result, err := retirement.Retire(ctx, c.env, o.internal())
	return (*Retirement)(result), exported(err)
}

func (o RetireOptions) internal() retirement.Options {
	return retirement.Options{Name: o.Name, Job: o.Job.internal(), Backend: operation.Backend(o.Backend),
		Staging: o.Staging, Remove: o.Remove}
}
