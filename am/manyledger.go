package am

import (
	"cmp"
	"context"
	"slices"

	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/ledger/jobledger"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// A retry with a new state folder replaces all tables again, so that their foreign keys hold. It must not do that if the
// earlier try has succeeded as a whole. The ledger of the run's first table records that success.

func (l *manyTables) withFirstLedger(ctx context.Context, use func(*jobledger.Target) error) error {
	first := slices.MinFunc(l.m.tables.list.Tables, func(a, b job.Table) int { return cmp.Compare(a.Name, b.Name) })
	t, err := l.tableOf(first)
	if err != nil {
		return nil // no run with a refused table has succeeded
	}
	return jobledger.With(ctx, jobledger.Options{Spec: t.Spec, Registry: t.Registry, Run: t.ID, Root: t.Root, Log: t.Log}, use)
}

// recordSuccess is the last step of the commit.
func (l *manyTables) recordSuccess(ctx context.Context) error {
	spec := l.m.o.Spec
	if !spec.Start.IsNamed || spec.OnlySyncs() || len(l.m.tables.list.Tables) == 0 {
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
