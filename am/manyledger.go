package am

import (
	"cmp"
	"context"
	"log/slog"
	"slices"

	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/ledger/jobledger"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// The ledger of a run's first table records that the run has succeeded as a whole. Without that success, a retry with a new
// state folder replaces all tables again, so that their foreign keys hold. A new append is then refused.

func firstByName(list []job.Table) job.Table {
	return slices.MinFunc(list, func(a, b job.Table) int { return cmp.Compare(a.Name, b.Name) })
}

// chooseRecordingTable sets l.recordingTable if a later run may ask whether this one has succeeded.
func (l *manyTables) chooseRecordingTable(list []job.Table) {
	spec := l.m.o.Spec
	if spec.OnlySyncs() || len(list) == 0 {
		return
	}
	if spec.Start.IsNamed || len(list) > 1 && slices.ContainsFunc(list, l.addsWholeSource) {
		l.recordingTable = firstByName(list).Name
	}
}

// ledgerOptionsOf returns false for a table that the job refuses.
func (l *manyTables) ledgerOptionsOf(table job.Table) (_ jobledger.Options, ok bool) {
	t, err := l.tableOf(table)
	return jobledger.Options{Spec: t.Spec, Registry: t.Registry, Run: t.ID, Root: t.Root, Log: t.Log}, err == nil
}

func (l *manyTables) addsWholeSource(table job.Table) bool {
	o, ok := l.ledgerOptionsOf(table)
	return ok && o.AddsWholeSource()
}

// withLedger does not call use for a table that is refused, or has no ledger.
func (l *manyTables) withLedger(ctx context.Context, table job.Table, use func(*jobledger.Target) error) error {
	o, ok := l.ledgerOptionsOf(table)
	if !ok {
		return nil
	}
	o.Log = slog.New(slog.DiscardHandler) // the run of the table gives the same warnings
	return jobledger.With(ctx, o, use)
}

func (l *manyTables) withFirstLedger(ctx context.Context, use func(*jobledger.Target) error) error {
	return l.withLedger(ctx, firstByName(l.m.tables.list.Tables), use)
}

// recordSuccess is the last step of the commit.
func (l *manyTables) recordSuccess(ctx context.Context) error {
	if l.recordingTable == "" {
		return nil
	}
	return l.withFirstLedger(ctx, func(t *jobledger.Target) error { return t.RecordRunSuccess(ctx) })
}

// hasSucceeded is tablerun.Options.HasRunSucceeded.
func (l *manyTables) hasSucceeded(ctx context.Context, load *ledger.Load) (hasSucceeded bool, _ error) {
	err := l.withFirstLedger(ctx, func(t *jobledger.Target) error {
		head, err := t.Read(ctx)
		if err != nil {
			return err
		}
		first, err := t.Entry(ctx, head, t.Run)
		hasSucceeded = first != nil && first.HasRunSucceeded && first.Again == load.Again
		return err
	})
	return hasSucceeded, err
}
