package hive

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/files/filetarget"
	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/internal/run/oldrows"
	"github.com/weft-hadoop/weft/plugins"
)

var _ oldrows.PartitionReplacer = (*writer)(nil)

// ReplacedParts implements oldrows.PartitionReplacer. A table without partitions is one part.
func (w *writer) ReplacedParts(ctx context.Context, a plugins.Attempt, rows plugins.RowBatches) (parts []oldrows.Part, _ error) {
	if err := w.load(ctx); err != nil || w.planned.IsNew {
		return nil, err
	}
	counts, err := w.countByPartition(ctx, a, rows)
	if err != nil {
		return nil, err
	}
	var stored map[string]*metastore.Partition
	err = w.withTable(ctx, func(client *metastore.Client, t *metastore.Table) (err error) {
		stored, err = w.findPartitions(ctx, client, t, func(name string) bool {
			_, isLoaded := counts[name]
			return isLoaded
		})
		return err
	})
	for _, name := range slices.Sorted(maps.Keys(stored)) {
		part := oldrows.Part{Name: "table " + w.fullName(), NewRows: counts[name], Count: func(ctx context.Context, most int64) (int64, error) {
			return w.countPartition(ctx, stored[name].Values, most)
		}}
		if name != "" {
			part.Name = "partition " + name + " of " + w.fullName()
		}
		parts = append(parts, part)
	}
	return parts, err
}

// countByPartition returns the number of new rows in each partition that the run loads.
func (w *writer) countByPartition(ctx context.Context, a plugins.Attempt, rows plugins.RowBatches) (map[string]int64, error) {
	d := w.planned
	if !d.isDynamic() {
		var count int64
		err := rows(ctx, func(b *plugins.Batch) error {
			count += int64(b.Rows)
			return nil
		})
		return map[string]int64{d.staticName(): count}, err
	}
	a, err := d.withDefaults(a)
	if err != nil {
		return nil, err
	}
	partitioner, err := w.newPartitioner()
	if err != nil {
		return nil, err
	}
	withDefaults := func(ctx context.Context, visit func(*plugins.Batch) error) error {
		return rows(ctx, func(b *plugins.Batch) error { return d.passWithDefaults(b, visit) })
	}
	return filetarget.CountByPartition(ctx, w.files.Format(), partitioner, a, withDefaults)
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
