package client

import (
	"context"
	"fmt"
	"slices"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/internal/run/errcode"
)

// Summary is one run of a list: RunID, Job, State, Percent (-1 if unknown), Started, ElapsedSeconds, User, Backend,
// and on a cluster Queue, ApplicationID and TrackingURL. RowsWritten and RowsDirty are 0 while the cluster remembers the run.
// On Kubernetes the Queue is the namespace, and the application is the Job.
type Summary = backend.Summary

// ListOptions select runs.
type ListOptions struct {
	// Backend, if set, is the only one that is listed.
	Backend Backend
	// States are the states to list; default Accepted and Running.
	States []State
	// User, if set, selects the runs of this user.
	User string
}

// List returns the runs of this machine, and those of the site's cluster if there is one, the newest first. There each
// application of a run is listed. A run that has lost its process counts as failed.
func (c *Client) List(ctx context.Context, o ListOptions) (rows []Summary, err error) {
	op := c.env.Begin("")
	defer end(op, &err)
	if len(o.States) == 0 {
		o.States = []State{Accepted, Running}
	}
	known := []State{Accepted, Running, Succeeded, Failed, Killed}
	for _, state := range o.States {
		if !slices.Contains(known, state) {
			return nil, errcode.New(errcode.Usage, "--state "+string(state), fmt.Errorf("want some of %v", known))
		}
	}
	all := []Backend{Local, c.Cluster()}
	if o.Backend != "" {
		all = []Backend{o.Backend}
	}
	rows = []Summary{}
	for _, on := range all {
		err := op.WithBackend(operation.Place{Backend: operation.Backend(on)}, func(b backend.Backend) error {
			found, err := b.List(ctx, backend.Filter{Ended: slices.ContainsFunc(o.States, State.Final), User: o.User})
			rows = append(rows, found...)
			return err
		})
		switch {
		case err == nil || o.Backend == "" && op.HasNoCluster(err):
		case o.Backend == "" && on == Local: // the home folder of a scheduler may be closed to its jobs
			op.Log.Warn("local runs are not listed", "err", err)
		default:
			return nil, err
		}
	}
	rows = slices.DeleteFunc(rows, func(r Summary) bool { return !slices.Contains(o.States, r.State) })
	slices.SortStableFunc(rows, func(a, b Summary) int { return b.Started.Compare(a.Started) })
	return rows, nil
}
