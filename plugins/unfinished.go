package plugins

import "context"

// Unfinished is a Committer whose target records unfinished runs (a database's checkpoint table).
// An operator can manage such a run even without its run folder.
type Unfinished interface {
	// Remains describes the run's committed rows that are still in the target; "" if there are none.
	Remains(ctx context.Context) (string, error)
	// AcceptDeleted notes that rows of the run which are missing were deleted on purpose:
	// from then on Audit and Plan do not look for them.
	AcceptDeleted(ctx context.Context) error
	// GiveUp forgets another run that has not ended. Its rows stay in the target, its
	// attempts can write nothing more, and it cannot be resumed.
	GiveUp(ctx context.Context, run string) error
}
