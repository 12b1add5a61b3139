package hive

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/hadoop/hiveserver"
	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
)

// dayRemover removes the old days of a sync with keepDays. It asks the metastore once for all partitions.
type dayRemover struct {
	w *writer
	// partitions is nil until the first use. It loses those that are dropped.
	partitions map[string]*metastore.Partition
}

// partitionsOf returns the partitions of a day by their names.
func (r *dayRemover) partitionsOf(ctx context.Context, day string) (map[string]*metastore.Partition, error) {
	if r.partitions == nil {
		err := r.w.withTable(ctx, func(client *metastore.Client, t *metastore.Table) (err error) {
			r.partitions, err = allPartitions(ctx, client, t)
			return err
		})
		if err != nil {
			return nil, err
		}
	}
	version := r.w.planned.ofVersion(day)
	found := map[string]*metastore.Partition{}
	for name, p := range r.partitions {
		if version.mayLoad(name) {
			found[name] = p
		}
	}
	return found, nil
}

// folders is rowsync.Series.Folders. Hive itself removes the files of a transactional table.
func (r *dayRemover) folders(ctx context.Context, day string) (locations []string, _ error) {
	if r.w.planned.IsStaged {
		return nil, nil
	}
	partitions, err := r.partitionsOf(ctx, day)
	for _, p := range partitions {
		locations = append(locations, p.Storage.Location)
	}
	slices.Sort(locations)
	return locations, err
}

// remove is rowsync.Series.Remove. The partitions go before their files, so that no query finds half a day.
func (r *dayRemover) remove(ctx context.Context, day string, folders []string) error {
	version := r.w.planned.ofVersion(day)
	if version.IsStaged {
		return r.removeByStatements(ctx, version)
	}
	partitions, err := r.partitionsOf(ctx, day)
	if err != nil {
		return err
	}
	err = r.w.withTable(ctx, func(client *metastore.Client, t *metastore.Table) error {
		for name, p := range partitions {
			if err := client.DropPartition(ctx, t, p); err != nil {
				return err
			}
			delete(r.partitions, name)
		}
		return nil
	})
	if err != nil {
		return err
	}
	unused := slices.DeleteFunc(slices.Clone(folders), r.isUsed)
	if err := r.w.folder.RemoveFolders(ctx, unused); err != nil {
		return err
	}
	return r.w.folder.WithRecordOf(version.recordScope()).RemoveRecord(ctx)
}

// isUsed reports whether a remaining partition has files in a folder. Users point partitions such as dt=latest at a day.
func (r *dayRemover) isUsed(folder string) bool {
	dir := pathOf(folder) + "/"
	for _, p := range r.partitions {
		other := pathOf(p.Storage.Location) + "/"
		if strings.HasPrefix(other, dir) || strings.HasPrefix(dir, other) {
			return true
		}
	}
	return false
}

// removeByStatements drops a day of a transactional table, and the properties with its record.
func (r *dayRemover) removeByStatements(ctx context.Context, version *definition) error {
	w := r.w
	keys, values := version.versionKeys()
	var conditions []string
	for i, key := range keys {
		if partitionLiteral(values[i]) == "" {
			return badSettings("", "weft cannot write the name of that partition in a statement")
		}
		conditions = append(conditions, quoteName(key.Name)+"="+partitionLiteral(values[i]))
	}
	statements := []string{"ALTER TABLE " + w.quotedName() + " DROP IF EXISTS PARTITION (" + strings.Join(conditions, ", ") + ")"}
	err := w.withTable(ctx, func(_ *metastore.Client, t *metastore.Table) error {
		var names []string
		for _, name := range slices.Sorted(maps.Keys(t.Parameters)) {
			if strings.HasPrefix(name, version.syncProperty()) {
				names = append(names, quoteText(name))
			}
		}
		if names != nil {
			statements = append(statements, "ALTER TABLE "+w.quotedName()+" UNSET TBLPROPERTIES IF EXISTS ("+strings.Join(names, ", ")+")")
		}
		return nil
	})
	if err != nil {
		return err
	}
	return w.inSession(ctx, whyStaged, func(s *hiveserver.Session) error { return execAll(ctx, s, statements...) })
}
