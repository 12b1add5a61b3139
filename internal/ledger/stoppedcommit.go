package ledger

import (
	"context"

	"github.com/weft-hadoop/weft/plugins"
)

// StoppedCommit is a commit that adds rows step by step, and has stopped halfway. It has left a mark in the target.
type StoppedCommit struct {
	// Run is the id of its run.
	Run string
	// Target names the folder or the table.
	Target string
	// Undo says how a person removes its rows and its mark.
	Undo string
	// WhyByHand says why weft cannot do that. It is empty if the writer is a CommitRemover.
	WhyByHand NoProof
	// HasEnded says that the mark is the receipt of a ReceiptKeeper. All rows have been delivered then.
	HasEnded bool
}

// ReceiptKeeper is a CommitFinder whose target has no ledger, but can keep a mark for each run id that has committed.
type ReceiptKeeper interface {
	// KeepReceipt lets the commit leave that mark, and lets FindStoppedCommit report that of an unknown try of the run id. It
	// reports whether other machines see the mark.
	KeepReceipt() (isShared bool)
	// LabelFile attaches a text to a target that is one file. It does nothing for any other target.
	LabelFile(ctx context.Context, text string) error
	// FileLabel returns that text; "" if there is none, or if the file has changed since.
	FileLabel(context.Context) string
}

// CommitFinder is a writer whose commits leave a mark in the target while they work. It gives facts, and refuses nothing.
type CommitFinder interface {
	// FindStoppedCommit returns a commit of another plan whose rows this run could double; nil if there is none. It may wait for
	// a commit that is alive. At the step AtCheck the writer has no plan, so it leaves out all commits of its own run id.
	FindStoppedCommit(context.Context, Step) (*StoppedCommit, error)
}

// CommitRemover is a CommitFinder that can take back the stopped commit of its own run. It needs the plan of that run.
type CommitRemover interface {
	// CountCommittedFiles returns how many of all files of a commit are visible. It fails with a NoProof unless their removal
	// gives the target its old rows. It changes nothing.
	CountCommittedFiles(context.Context, []plugins.Op) (visible, all int64, _ error)
	// RemoveCommit follows that proof. It removes the visible files, and then the staged ones and the mark.
	RemoveCommit(context.Context, []plugins.Op) error
}
