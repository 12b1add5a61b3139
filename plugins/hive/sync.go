package hive

import (
	"cmp"
	"context"
	"fmt"

	"github.com/weft-hadoop/weft/internal/files/filetarget"
	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/plugins"
)

// A sync overwrites all partitions that have its static values, also those that get no rows. Package filetarget keeps its
// mark in the folder of the table. acidsync.go has the way for transactional tables.

// validateSync also lets a sync follow the columns of its source in any table.
func (c *WriterConfig) validateSync(f *findings) {
	sync, found := filetarget.ParseSync(c.WriteMode, c.Sync)
	c.sync, *f = sync, append(*f, found...)
	if sync != nil {
		c.SchemaChange = cmp.Or(c.SchemaChange, sqlddl.ChangeAdd)
	}
}

// syncScope names the partitions that a sync replaces.
func (d *definition) syncScope() string { return fmt.Sprintf("%q", d.Static) }

// checkSyncOwner refuses rows that no sync has written. The preview of its folder does so for one plain partition.
func (w *writer) checkSyncOwner(ctx context.Context) error {
	switch d := w.planned; {
	case w.config.sync == nil, d.IsNew, !d.IsStaged && !d.isDynamic():
		return nil
	case d.IsStaged:
		_, err := w.syncedRows(ctx)
		return err
	}
	if filled, err := w.FindRows(ctx); filled == "" {
		return err
	}
	return w.folder.CheckSyncOwner(ctx)
}

// addLostPartitions adds the partitions that a sync must empty to those that get rows.
func (w *writer) addLostPartitions(ctx context.Context, loaded map[string]bool) error {
	if w.config.sync == nil || !w.planned.isDynamic() {
		return nil
	}
	return w.withUnalteredTable(ctx, func(client *metastore.Client, t *metastore.Table) error {
		stored, err := w.findPartitions(ctx, client, t, w.planned.mayLoad)
		for name := range stored {
			loaded[name] = true
		}
		return err
	})
}

var _ plugins.ReplacedDiscarder = (*writer)(nil)

// DiscardReplaced removes the old files after a sync. Those of a switch stay for the queries that still read them.
func (w *writer) DiscardReplaced(ctx context.Context, ops []plugins.Op) error {
	if err := w.load(ctx); err != nil || w.folder.Versioned {
		return err
	}
	return w.folder.DiscardReplaced(ctx, ops)
}
