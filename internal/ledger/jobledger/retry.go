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

// UnfinishedIncrements are the runs of a job that may keep its next incremental run from going on, the oldest first.
type UnfinishedIncrements struct {
	// Committing have the settings of this run, and a commit that any state folder can complete.
	Committing []string
	// Adding may have left some of their rows in the target.
	Adding []AddingRun
}

// AddingRun is the unfinished run of one table that adds its rows directly.
type AddingRun struct {
	Run string
	// Plan is nil unless the run has the settings of this one, and any state folder can continue it.
	Plan *job.Plan
}

// FindUnfinishedIncrements does not ask whether these runs are alive.
func (t *Target) FindUnfinishedIncrements(ctx context.Context) (found UnfinishedIncrements, _ error) {
	head, err := t.Read(ctx)
	if err != nil {
		return found, err
	}
	own := t.jobDigests()
	for _, l := range head.Loads {
		switch {
		case !l.IsIncremental || l.Job != t.Spec.Name:
		case l.State == ledger.Committing && l.Saved != "" && l.HasJobOf(own):
			found.Committing = append(found.Committing, job.WithoutTableRuns(l.Run))
		case l.State == ledger.Open && l.IsDirect && l.AddsRows():
			adding := AddingRun{Run: l.Run}
			if saved, err := ReadSaved(l.Saved); err == nil && l.HasJobOf(own) { // the master reports a damaged entry
				adding.Plan = saved.Plan
			}
			found.Adding = append(found.Adding, adding)
		}
	}
	return found, nil
}
