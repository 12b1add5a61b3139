package commitstatus

import "context"

// Reporter is a writer that knows where the rows of its commit are. It has the plan and the notebook of the run.
type Reporter interface {
	// CommitStatus changes nothing.
	CommitStatus(context.Context) (Status, error)
}

// Status describes a commit that has begun. The zero value says that rows may still have to reach the target, and that the
// commit cannot be given up.
type Status struct {
	// IsPublished says that all rows have reached the target. The rest of the commit adds and removes none.
	IsPublished bool
	// IsStaged says that the rows wait in staging tables, which Abort removes.
	IsStaged bool
}
