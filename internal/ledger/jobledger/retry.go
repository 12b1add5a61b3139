package jobledger

import (
	"context"
	"math"
	"slices"

	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// A client asks the ledger before it starts a master for a run id that exists. It gives the facts of the run folder.

// requestOfFolder describes the run as its next master would.
func (t *Target) requestOfFolder(ctx context.Context) (ledger.Request, error) {
	r, err := t.NewRequest(ctx)
	r.Generation = math.MaxInt64
	return r, err
}

// RequestToResume describes an unfinished run. hasCommit says that its folder has a commit plan.
func (t *Target) RequestToResume(ctx context.Context, hasCommit bool) (ledger.Request, error) {
	r, err := t.requestOfFolder(ctx)
	r.HasCommit = hasCommit
	t.AddPartitions(&r, func(yield func(plugins.Manifest) bool) {
		if state, err := checkpoint.ReadState(ctx, t.Root.Run(t.Run)); err == nil { // the run reports a damaged journal
			slices.Values(state.Units(math.MaxInt32))(yield)
		}
	})
	return r, err
}

// RequestToReport describes a run that has written rows, and whose folder has the result of a success.
func (t *Target) RequestToReport(ctx context.Context, result *job.Result) (ledger.Request, error) {
	r, err := t.requestOfFolder(ctx)
	r.Step = ledger.AtReport
	r.WasRecorded = t.IsInTarget && result.Ledger == job.LedgerInTarget
	r.HasRows = !t.Spec.Writer.Has("postSql") && !t.Plan.IsByLog
	return r, err
}

// RequestToStart describes a run in whose target the check has found rows, or an unfinished run. It needs no plan.
func (t *Target) RequestToStart(hasCommit bool) ledger.Request {
	return ledger.Request{Load: ledger.Load{ID: t.idOf(t.Run), Run: t.Run}, Step: ledger.AtCheck, HasCommit: hasCommit, HasObjection: true}
}

// DecideNow is Decide for the newest head.
func (t *Target) DecideNow(ctx context.Context, r ledger.Request) (ledger.Verdict, error) {
	head, err := t.Read(ctx)
	if err != nil {
		return ledger.Verdict{}, err
	}
	return t.Decide(ctx, head, r)
}

// CommittingIncrements returns the ids of the incremental runs with the settings of this one whose commits have not ended,
// and which any state folder can complete.
func (t *Target) CommittingIncrements(ctx context.Context) (runs []string, _ error) {
	head, err := t.Read(ctx)
	if err != nil {
		return nil, err
	}
	own := t.jobDigests()
	for _, l := range head.Loads {
		if l.State == ledger.Committing && l.IsIncremental && l.Saved != "" && l.Job == t.Spec.Name && l.HasJobOf(own) {
			runs = append(runs, job.WithoutTableRuns(l.Run))
		}
	}
	return runs, nil
}
