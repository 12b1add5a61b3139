package metastore

import (
	"context"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/fsys/faultpoint"
	"github.com/weft-hadoop/weft/internal/hadoop/metastore/thrift"
)

// TypeCheck is the setting by which a metastore refuses types as which it could not read old files. Since Hive 3 each
// client may change it for its own connection.
const TypeCheck = "hive.metastore.disallow.incompatible.col.type.changes"

// typeCheckText is in the error of that check.
const typeCheckText = "types incompatible with the existing columns"

// cutProperty has the columns of a table while Hive has only the first of them.
const cutProperty = "weft.cut"

// AlterColumns is AlterTable, and gives every partition the table's columns in the same transaction. It takes any
// types, so the caller must see to it that the files fit them.
//
// Hive 2 takes some types only for a new column. There a first step removes the columns from the first changed one on.
// It changes nothing else, so a Client sees the old table until the second step is done.
func (c *Client) AlterColumns(ctx context.Context, t *Table) error {
	defer c.Close() // that ends the setting
	// Hive 3 has added the second name. The declared exception only says that the server lacks one.
	for _, key := range []string{TypeCheck, strings.TrimPrefix(TypeCheck, "hive.")} {
		r, err := c.call(ctx, "set "+key, method{name: "setMetaConf"}, thrift.Struct{{ID: 1, Value: key}, {ID: 2, Value: "false"}})
		if err != nil && !r.Has(1) && !isRefusal(err) {
			return err
		}
	}
	err := c.alterWithPartitions(ctx, t)
	if err == nil || !strings.Contains(err.Error(), typeCheckText) { // the words of Hive
		return err
	}
	if err := c.cutColumns(ctx, t); err != nil {
		return err
	}
	faultpoint.At("alter.cut.after")
	return c.alterWithPartitions(ctx, t)
}

func (c *Client) alterWithPartitions(ctx context.Context, t *Table) error {
	if len(t.PartitionKeys) == 0 {
		return c.AlterTable(ctx, t)
	}
	names, err := c.PartitionNames(ctx, t)
	if err != nil {
		return err
	}
	m := method{"alter_table_with_cascade", []string{invalidOperation, metaException}}
	_, err = c.callWithin(ctx, c.timeFor(len(names)), "alter table "+t.String()+" and its partitions", m,
		thrift.Struct{{ID: 1, Value: t.Database}, {ID: 2, Value: t.Name}, {ID: 3, Value: t.encode()}, {ID: 4, Value: true}})
	return err
}

// cutColumns leaves a table the first columns that have the same types in next. Its partitions keep all.
func (c *Client) cutColumns(ctx context.Context, next *Table) error {
	t, err := c.Table(ctx, next.Database, next.Name)
	if err != nil {
		return err
	}
	old, kept := t.Storage.Columns, 0
	for kept < min(len(old), len(next.Storage.Columns)) && old[kept].Type == next.Storage.Columns[kept].Type {
		kept++
	}
	data, err := json.Marshal(old)
	if err != nil {
		return err
	}
	maps.Copy(t.Parameters, LongProperty(cutProperty, data))
	t.Storage.Columns = old[:kept]
	return c.AlterTable(ctx, t)
}

// restoreColumns undoes cutColumns in t, unless somebody has given the table other columns since.
func (t *Table) restoreColumns() {
	if t.Parameters[cutProperty] == "" {
		return
	}
	var all []Column
	kept := t.Storage.Columns
	err := json.Unmarshal(ReadLongProperty(t.Parameters, cutProperty), &all)
	if t.IsCut = err == nil && len(kept) < len(all) && slices.Equal(kept, all[:len(kept)]); t.IsCut {
		t.Storage.Columns = all
	}
	maps.DeleteFunc(t.Parameters, func(key, _ string) bool { return key == cutProperty || strings.HasPrefix(key, cutProperty+".") })
}
