package hive

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/weft-hadoop/weft/internal/hadoop/hiveserver"
	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

var _ rowsync.SeriesTarget = (*writer)(nil)

// Series implements rowsync.SeriesTarget. Its days are the versions that have a partition in the metastore, so the record
// of a dropped day does not count.
func (w *writer) Series(ctx context.Context) (rowsync.Series, error) {
	if err := w.load(ctx); err != nil {
		return rowsync.Series{}, err
	}
	d := w.planned
	var table *metastore.Table
	var versions []string
	ask := sync.OnceValue(func() error {
		return unlessMissing(w.withTable(ctx, func(client *metastore.Client, t *metastore.Table) error {
			names, err := partitionNames(ctx, client, t)
			if err != nil {
				return err
			}
			listed, err := w.versionsWithoutPartitions(ctx, t)
			table, versions = t, append(d.versionsOf(names), listed...)
			return err
		}))
	})
	list := func(_ context.Context, dir string) ([]string, error) {
		err := ask()
		return rowsync.NamesBelow(versions, dir), err
	}
	load := func(ctx context.Context, name string) (plugins.SyncRecord, error) {
		other := d.ofVersion(name)
		switch err := ask(); {
		case err != nil || other == nil || !slices.Contains(versions, name):
			return plugins.SyncRecord{}, err
		case d.IsStaged:
			return plugins.SyncRecord{Text: recordIn(table, other.syncProperty())}, nil
		}
		return w.folder.WithRecordOf(other.recordScope()).LoadRecord(ctx)
	}
	swap := func(ctx context.Context, name string, change plugins.RecordChange) error {
		return w.swapRecordOf(ctx, d.ofVersion(name), change)
	}
	remover := &dayRemover{w: w}
	return rowsync.Series{Name: d.versionName(), List: list, LoadRecord: load, SwapRecord: swap,
		HasStoppedCommit: w.hasStoppedCommit, Folders: remover.folders, Remove: remover.remove}, nil
}

// swapRecordOf replaces the record of any version of the table.
func (w *writer) swapRecordOf(ctx context.Context, version *definition, change plugins.RecordChange) error {
	if !version.IsStaged {
		return w.folder.WithRecordOf(version.recordScope()).SwapRecord(ctx, change)
	}
	err := w.withTable(ctx, func(_ *metastore.Client, t *metastore.Table) error {
		if recordIn(t, version.syncProperty()) != change.Old {
			return plugins.ErrRecordChanged
		}
		return nil
	})
	if err != nil {
		return err
	}
	statement := w.propertyStatement(metastore.LongProperty(version.syncProperty(), []byte(change.New)))
	return w.inSession(ctx, whyStaged, func(s *hiveserver.Session) error { return execAll(ctx, s, statement) })
}

// versionsOf returns the name of the version to which each partition belongs.
func (d *definition) versionsOf(partitions []string) (names []string) {
	keys, _ := d.versionKeys()
	for _, partition := range partitions {
		var static []string
		for i, value := range canonicalValues(d.Keys, partition) {
			if d.Static[i] != "" {
				static = append(static, value)
			}
		}
		names = append(names, metastore.Directory(keys, static))
	}
	return names
}

// versionsWithoutPartitions returns the days of the job that may have got no rows. With dynamic keys the metastore lacks them.
func (w *writer) versionsWithoutPartitions(ctx context.Context, t *metastore.Table) ([]string, error) {
	switch {
	case !w.planned.isDynamic():
		return nil, nil
	case w.planned.IsStaged:
		return []string{string(metastore.ReadLongProperty(t.Parameters, w.emptyVersionProperty()))}, nil
	}
	return w.versionNames(ctx)
}

// hasStoppedCommit is rowsync.Series.HasStoppedCommit. The commits of all days work in the folder of the table. A
// transactional table gets its rows in one transaction.
func (w *writer) hasStoppedCommit(ctx context.Context, _, run string, planned time.Time) (bool, error) {
	if w.planned.IsStaged {
		return false, nil
	}
	return w.folder.HasStoppedCommit(ctx, run, planned)
}
