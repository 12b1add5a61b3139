package hive

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/weft-hadoop/weft/internal/files/filetarget"
	"github.com/weft-hadoop/weft/internal/hadoop/hiveserver"
	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/plugins"
)

// FindRows is plugins.TargetInfo.FindRows. It looks at the partitions that have the job's static values. Others may
// have filled even a table that the run has created.
func (w *writer) FindRows(ctx context.Context) (string, error) {
	if err := w.load(ctx); err != nil || w.planned.IsNew && !w.isSyncing {
		return "", err
	}
	d := w.planned
	if w.hasOnlyOtherPartitions(ctx) {
		return "", nil
	}
	var stored map[string]*metastore.Partition
	err := w.withTable(ctx, func(client *metastore.Client, t *metastore.Table) (err error) {
		stored, err = w.findPartitions(ctx, client, t, d.mayLoad)
		return err
	})
	if d.IsNew {
		err = unlessMissing(err)
	}
	if err != nil {
		return "", err
	}
	for _, name := range slices.Sorted(maps.Keys(stored)) {
		switch found, err := w.hasRows(ctx, stored[name]); {
		case err != nil:
			return "", err
		case found && name == "":
			return "table " + w.fullName(), nil
		case found:
			return "partition " + name + " of " + w.fullName(), nil
		}
	}
	return "", nil
}

// hasOnlyOtherPartitions reports whether the table has partitions, and the job loads none of them. That is the usual night,
// and the names cost the metastore far less than the table. It is false after an error, which the next call meets too.
func (w *writer) hasOnlyOtherPartitions(ctx context.Context) bool {
	d := w.planned
	if len(d.Keys) == 0 || d.IsNew || d.isDynamic() {
		return false
	}
	var names []string
	err := w.withMetastore(func(client *metastore.Client) (err error) {
		names, err = client.PartitionNames(ctx, &metastore.Table{Database: w.database, Name: w.name})
		return err
	})
	mayBeLoaded := func(name string) bool { return len(metastore.ValuesOf(name)) != len(d.Keys) || d.mayLoad(name) }
	return err == nil && len(names) > 0 && !slices.ContainsFunc(names, mayBeLoaded)
}

// mayLoad reports whether a partition has the static values.
func (d *definition) mayLoad(name string) bool {
	return len(d.Keys) == 0 || slices.EqualFunc(d.Static, canonicalValues(d.Keys, name), func(static, value string) bool { return static == "" || static == value })
}

// hasRows asks Hive about a transactional table, whose files may hold only deleted rows.
func (w *writer) hasRows(ctx context.Context, p *metastore.Partition) (found bool, err error) {
	if w.planned.IsStaged {
		err = w.inSession(ctx, whyStaged, func(s *hiveserver.Session) error {
			rows, err := w.countRows(ctx, s, w.planned.conditionOf(p.Values), 1)
			found = rows > 0
			return err
		})
		return found, err
	}
	folder := w.folder.Settings
	folder.Location = p.Storage.Location
	name, err := filetarget.New(folder).FindRows(ctx)
	return name != "", err
}

var _ plugins.MissingFinder = (*writer)(nil)

// FindMissing names the table if the run would create it.
func (w *writer) FindMissing(ctx context.Context) (string, error) {
	if !w.MayCreate() {
		return "", nil
	}
	err := w.withMetastore(func(client *metastore.Client) error {
		_, err := client.Table(ctx, w.database, w.name)
		return err
	})
	if errors.Is(err, metastore.ErrNotFound) {
		return "table " + w.fullName(), nil
	}
	return "", err
}
