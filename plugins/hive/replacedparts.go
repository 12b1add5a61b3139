package hive

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/internal/run/oldrows"
	"github.com/weft-hadoop/weft/plugins"
)

var _ oldrows.PartitionReplacer = (*writer)(nil)

// ReplacedParts implements oldrows.PartitionReplacer.
func (w *writer) ReplacedParts(ctx context.Context, newRows map[string]int64) (parts []oldrows.Part, _ error) {
	if err := w.load(ctx); err != nil || w.planned.IsNew {
		return nil, err
	}
	var stored map[string]*metastore.Partition
	err := w.withTable(ctx, func(client *metastore.Client, t *metastore.Table) (err error) {
		stored, err = w.findPartitions(ctx, client, t, func(name string) bool { return newRows[name] > 0 })
		return err
	})
	for _, name := range slices.Sorted(maps.Keys(stored)) {
		parts = append(parts, oldrows.Part{Name: "partition " + name + " of " + w.fullName(), NewRows: newRows[name],
			Expected: metastore.StatisticsOf(stored[name].Parameters).Rows,
			Count: func(ctx context.Context, most int64) (int64, error) {
				return w.countPartition(ctx, stored[name].Values, most)
			}})
	}
	return parts, err
}

// countPartition counts up to most rows. It asks Hive about a transactional table, whose files may hold deleted rows.
func (w *writer) countPartition(ctx context.Context, values []string, most int64) (int64, error) {
	if w.planned.IsStaged {
		return w.count(ctx, w.planned.conditionOf(values), most)
	}
	var conditions []string
	for i, value := range values {
		if key := w.planned.Keys[i].Name; value == metastore.DefaultPartition {
			conditions = append(conditions, quoteName(key)+" IS NULL")
		} else {
			conditions = append(conditions, equalsCondition(key, value))
		}
	}
	newReader := func(setup plugins.Setup) (plugins.Reader, error) {
		return w.newPartitionReader(setup, strings.Join(conditions, " and ")), nil
	}
	return oldrows.Count(ctx, newReader, w.setup, most)
}
