package plugins

import "context"

// Auditor is a Committer that can check that accepted output still exists. The ApplicationMaster of
// a resumed run calls it before it assigns work, unless the commit has begun. A run whose output
// was deleted then fails early.
type Auditor interface {
	// Audit returns an error with ReasonGone if accepted output, or something that Prepare
	// created, is missing. The error names it. Audit changes nothing.
	Audit(ctx context.Context, units []Manifest) error
}

// CommitChecker is a Committer that can check whether a commit plan can finish.
type CommitChecker interface {
	// Foresee returns an error with ReasonGone if something that the operations need is at neither its
	// old nor its new place. It is called before applying a plan that another process may have begun.
	// It changes nothing.
	Foresee(ctx context.Context, ops []Op) error
}

// IrreversibleWriter is a Committer that cannot remove sealed rows, such as rows committed to a table.
type IrreversibleWriter interface {
	// Keeps describes the rows that stay after Abort and that a restart would duplicate; "" if there
	// are none. It does no I/O.
	Keeps() string
}

// RerunChecker is a Committer that knows what happens if a run that has succeeded is run
// again under its id and reads the same rows.
type RerunChecker interface {
	// Doubled describes the rows in the target that another run would duplicate; "" if there are none.
	// ops is the commit plan of the successful run. It changes nothing.
	Doubled(ctx context.Context, ops []Op) (string, error)
}
