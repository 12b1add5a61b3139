package jobledger

import (
	"context"

	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// RequestToAppend describes a table of a new run that has only listed its tables. It needs no plan.
func (t *Target) RequestToAppend() ledger.Request {
	digests := t.jobDigests()
	return ledger.Request{Step: ledger.AtList, Load: ledger.Load{
		ID: t.idOf(t.Run), Run: t.Run, Job: t.Spec.Name, Part: t.Part, Mode: ledger.Append,
		Reads: digests.Reads, Series: digests.Series,
		LogicalDate: t.Spec.Start.OrderingDate(), Local: ledger.LocalSource{Host: ThisHost()},
	}}
}

// maxSelectionBytes keeps the entries of a table with very many files or shards small.
const maxSelectionBytes = 4 << 10

// JoinRun marks the load as one table of a run with many. The ledger of firstTable records whether that run succeeds.
func (t *Target) JoinRun(l *ledger.Load, firstTable string) {
	l.FirstTable = firstTable
	selection := t.Spec.SourceComparer(t.Registry, t.Run, nil, t.Log).SelectedRows()
	if len(selection) <= maxSelectionBytes {
		l.Selection = selection
	}
}

// FindRunSuccess reports whether the run of a load has succeeded as a whole. t is the target of load.FirstTable.
func (t *Target) FindRunSuccess(ctx context.Context, load *ledger.Load) (hasSucceeded, isKnown bool, _ error) {
	head, err := t.Read(ctx)
	if err != nil {
		return false, false, err
	}
	first, err := t.Entry(ctx, head, job.TableRun(job.WithoutTableRuns(load.Run), load.FirstTable))
	if first != nil {
		return first.HasRunSucceeded, true, err
	}
	// The archive drops the entries of runs without a chosen id.
	isKnown = head.Archived == 0
	for _, l := range head.Loads {
		isKnown = isKnown || l.State == ledger.Committed && l.Changed.Before(load.FirstTry)
	}
	return false, isKnown, err
}
