package client

import (
	"context"
	"errors"
	"slices"

	"github.com/weft-hadoop/weft/internal/backend"
	"github.com/weft-hadoop/weft/internal/engine/job"
)

// cleanTables is clean for a run with many tables. One unfinished commit keeps all tables as they are, because the run
// must still be resumed.
func (t *targetCleaner) cleanTables(ctx context.Context, r *oldRun, list []job.Table) (found []CleanItem, refused string, err error) {
	open, why := t.spec(ctx, r)
	runs := make([]*oldRun, len(list))
	err = backend.EachTable(ctx, list, func(ctx context.Context, i int, table job.Table) error {
		id := job.TableRun(r.id, table.Name)
		progress, err := progressOfTable(ctx, r.folder.Table(id))
		if err != nil || !progress.begun {
			return err
		}
		if progress.committing {
			return errors.New(commitBegun)
		}
		one := &oldRun{id: id, folder: r.folder.Table(id), whyNoSpec: why}
		if progress.succeeded {
			one.result = &job.Result{State: job.StateSucceeded}
		}
		runs[i] = one
		return nil
	})
	if err != nil {
		return nil, "", err
	}
	items := make([][]CleanItem, len(list))
	err = backend.EachTable(ctx, list, func(ctx context.Context, i int, table job.Table) (err error) {
		one := runs[i]
		if one == nil {
			return nil
		}
		op := t.op
		if open != nil {
			if op, one.spec, err = t.op.forTable(open, table); err != nil {
				return err
			}
		}
		runs[i] = nil // its spec is not kept
		items[i], _, err = (&targetCleaner{op: op, yes: t.yes}).cleanOne(ctx, one)
		for n := range items[i] {
			items[i][n].Run, items[i][n].Table = r.id, table.Name
		}
		return err
	})
	return slices.Concat(items...), "", err
}
