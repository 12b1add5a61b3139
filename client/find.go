package client

import (
	"context"
	"time"

	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/runhandle"
)

// FindOptions say where to look for a run.
type FindOptions struct {
	// Backend, if set, is the only place to look.
	Backend Backend
	// Staging is the run's staging folder on the cluster, if it is not that of the site. It selects the cluster.
	Staging string
	// ClusterFirst takes the run of the cluster if this machine has one with the same id. Otherwise that is an error.
	ClusterFirst bool
	// Wait is how long to wait for an unknown run on the cluster. Its client may still be checking the job, and
	// creates the run folder only after that.
	Wait time.Duration
	// OrJob takes an id that no run has for the name of a job, and finds the newest run of that job.
	OrJob bool
	// ActiveFirst lets OrJob find the job's active run, also if a newer one has ended. Several active runs are an error.
	ActiveFirst bool
}

// Find returns a run by its id, or by the id of one of its applications. It also finds a run that its cluster has
// forgotten, as long as that has its folder. The code of an unknown run is E6004, or E2205 if the cluster
// had to be asked and none is configured. The id of a table's run finds its parent, as with [Run.WithTable].
func (c *Client) Find(ctx context.Context, id string, o FindOptions) (*Run, error) {
	result, err := runhandle.Find(ctx, c.env, id, o.internal())
	return publicRun(result), exported(err)
}

func (o FindOptions) internal() runhandle.FindOptions {
	return runhandle.FindOptions{Backend: operation.Backend(o.Backend), Staging: o.Staging,
		ClusterFirst: o.ClusterFirst, Wait: o.Wait, OrJob: o.OrJob, ActiveFirst: o.ActiveFirst}
}
