package hive

import (
	"context"

	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
)

// These functions treat a table without partition keys as its own only partition, with the name "".

func partitionNames(ctx context.Context, client *metastore.Client, t *metastore.Table) ([]string, error) {
	if len(t.PartitionKeys) == 0 {
		return []string{""}, nil
	}
	return client.PartitionNames(ctx, t)
}

func partitionsOf(ctx context.Context, client *metastore.Client, t *metastore.Table, names []string) (map[string]*metastore.Partition, error) {
	if len(t.PartitionKeys) == 0 {
		return map[string]*metastore.Partition{"": {Storage: t.Storage, Parameters: t.Parameters}}, nil
	}
	return client.Partitions(ctx, t, names)
}

func alterPartitions(ctx context.Context, client *metastore.Client, t *metastore.Table, partitions []*metastore.Partition) error {
	switch {
	case len(partitions) == 0:
		return nil
	case len(t.PartitionKeys) == 0:
		p := partitions[0]
		if p.Storage.Location != t.Storage.Location && t.Storage.Parameters["path"] != "" {
			t.Storage.Parameters["path"] = p.Storage.Location // Spark reads its own tables from there
		}
		t.Parameters, t.Storage.Location = p.Parameters, p.Storage.Location
		return client.AlterTable(ctx, t)
	}
	return client.AlterPartitions(ctx, t, partitions...)
}
