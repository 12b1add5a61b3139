package hive

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"

	"github.com/weft-hadoop/weft/internal/files/filetarget"
	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// doRebuild gives the table its new columns within a commit. No query may read old files as new columns, also after a
// kill. So the table has no files at that moment, or it gets its new location in the same step. The data lists the
// entries that are switched.
const doRebuild = "rebuild"

// canRebuild reports whether the run replaces all rows of a table. A transactional table would be empty during its
// INSERT, so the run must ask for that. Spark keeps the columns of its own tables in their properties.
func (w *writer) canRebuild(ctx context.Context, d *definition, t *metastore.Table) (can bool, err error) {
	if w.config.mode != filetarget.Overwrite || isOfSpark(t) || t.Transactional() && !w.setup.Migration.Rebuild {
		return false, nil
	}
	d.Keys = t.PartitionKeys
	if d.Static, err = w.staticValues(d.Keys); err != nil || d.isDynamic() && !w.emptiesOthers(d) {
		return false, err
	}
	err = w.withMetastore(func(client *metastore.Client) (err error) {
		can, err = d.mayLoadAll(ctx, client, t)
		return err
	})
	return can, err
}

// mayLoadAll reports whether each partition has the static values.
func (d *definition) mayLoadAll(ctx context.Context, client *metastore.Client, t *metastore.Table) (bool, error) {
	names, err := partitionNames(ctx, client, t)
	return !slices.ContainsFunc(names, func(name string) bool { return !d.mayLoad(name) }), err
}

// switches says that the commit sets new locations. On an object store, old and new files would be visible together.
func (w *writer) switches(d *definition) bool {
	return !d.IsStaged && (w.config.Commit == commitSwitch || d.Way == byRebuild && isOnObjectStore(d.Location))
}

// planRebuild returns doRebuild, if the run needs it.
func (w *writer) planRebuild(ctx context.Context, entries []entry) ([]plugins.Op, error) {
	if w.planned.Way != byRebuild {
		return nil, nil
	}
	err := w.withUnalteredTable(ctx, func(client *metastore.Client, t *metastore.Table) error {
		return w.refuseOtherPartitions(ctx, client, t)
	})
	if err != nil {
		return nil, err
	}
	if !w.folder.Versioned {
		entries = nil
	}
	data, err := json.Marshal(entries)
	return []plugins.Op{{Do: doRebuild, Label: "change the columns of " + w.fullName(), IsLong: true, Data: data}}, err
}

func (w *writer) refuseOtherPartitions(ctx context.Context, client *metastore.Client, t *metastore.Table) error {
	if isWhole, err := w.planned.mayLoadAll(ctx, client, t); isWhole || err != nil {
		return err
	}
	return w.loadedMeanwhile("another partition")
}

func (w *writer) loadedMeanwhile(what string) error {
	return w.fatalWith(plugins.ReasonChanged, remedy.Hint("submit the job %s", remedy.Resubmit),
		"somebody else has loaded %s during the run, and those files do not have the new columns", what)
}

// rebuild applies doRebuild. switched are the partitions that get new locations.
func (w *writer) rebuild(ctx context.Context, client *metastore.Client, t *metastore.Table, switched []entry) error {
	if now := t.Storage.Columns; !sameColumns(now, w.planned.altered(now)) {
		if err := w.refuseOtherPartitions(ctx, client, t); err != nil {
			return err
		}
		if err := w.leaveOldFiles(ctx, client, t, switched); err != nil {
			return err
		}
		if err := w.alterTable(ctx, client, t); err != nil {
			return err
		}
	}
	w.declare(ctx)
	return nil
}

// leaveOldFiles makes sure that the altered table shows no old file. The metastore cannot change columns and the
// locations of partitions in one call, so switched partitions wait in empty folders.
func (w *writer) leaveOldFiles(ctx context.Context, client *metastore.Client, t *metastore.Table, switched []entry) error {
	if w.planned.IsStaged {
		return nil
	}
	stored, err := allPartitions(ctx, client, t)
	if err != nil {
		return err
	}
	var waiting []*metastore.Partition
	for _, e := range switched {
		if p := stored[e.Name]; p != nil && sameLocation(p.Storage.Location, e.Location) {
			p.Storage.Location = w.folder.Placeholder(e.Name)
			p.Parameters = metastore.WithoutRows(p.Parameters)
			waiting = append(waiting, p)
		}
	}
	for _, p := range stored {
		if found, err := w.hasRows(ctx, p); found || err != nil {
			return cmp.Or(err, w.loadedMeanwhile(p.Storage.Location))
		}
	}
	if err := w.folder.CheckOwner(ctx); err != nil {
		return err
	}
	if len(t.PartitionKeys) == 0 && waiting != nil {
		t.Storage.Location, t.Parameters = switched[0].Version, waiting[0].Parameters
		return nil
	}
	return alterPartitions(ctx, client, t, waiting)
}

// emptyingStatements come before those that rebuild a transactional table.
func (w *writer) emptyingStatements() []string {
	if !w.planned.IsStaged || w.planned.Way != byRebuild {
		return nil
	}
	return []string{"SET metaconf:" + metastore.TypeCheck + "=false", "TRUNCATE TABLE " + w.quotedName()}
}
