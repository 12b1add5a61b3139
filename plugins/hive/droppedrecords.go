package hive

import (
	"context"
	"slices"

	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
)

// Each partition of a sync has its record in the folder of the table, so the record outlives a dropped partition.

// maxSearchedKeys limits the ways to divide the keys of a table into static and dynamic ones.
const maxSearchedKeys = 6

// removeDroppedRecords removes the records that belong to no partition, whichever job has written them. A failure only
// leaves some small files.
func (w *writer) removeDroppedRecords(ctx context.Context) {
	d := w.planned
	if w.config.sync == nil || d.versionName() == "" || len(d.Keys) > maxSearchedKeys {
		return
	}
	listed, err := w.versionNames(ctx)
	if err == nil {
		err = w.withTable(ctx, func(client *metastore.Client, t *metastore.Table) error {
			partitions, err := partitionNames(ctx, client, t)
			if err != nil {
				return err
			}
			var scopes []string
			for _, name := range partitions {
				scopes = append(scopes, recordScopesOf(d.Keys, name)...)
			}
			if d.isDynamic() { // a day without rows has no partition
				for _, name := range listed {
					scopes = append(scopes, d.ofVersion(name).recordScope())
				}
			}
			return w.folder.WithRecordOf(d.recordScope()).RemoveOtherRecords(ctx, scopes)
		})
	}
	if err != nil {
		w.setup.Log.Info("the records of dropped partitions stay", "table", w.fullName(), "why", err)
	}
}

// recordScopesOf returns the recordScope of each sync that could have written a partition.
func recordScopesOf(keys []metastore.Column, partition string) []string {
	values := canonicalValues(keys, partition)
	scopes := []string{partition, metastore.Directory(keys, values)}
	for dynamicKeys := 1; dynamicKeys < 1<<len(keys); dynamicKeys++ { // one bit for each key
		static := slices.Clone(values)
		for i := range static {
			if dynamicKeys&(1<<i) != 0 {
				static[i] = ""
			}
		}
		scopes = append(scopes, (&definition{Static: static}).syncScope())
	}
	return scopes
}
