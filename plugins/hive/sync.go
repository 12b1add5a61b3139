package hive

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"

	"github.com/weft-hadoop/weft/internal/files/filetarget"
	"github.com/weft-hadoop/weft/internal/hadoop/hiveserver"
	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/syncconfig"
)

// A sync overwrites all partitions that have its static values, also those that get no rows. Package filetarget keeps its
// record in the folder of the table. acidsync.go has the way for transactional tables, and renew.go that of a sync by log.

// validateSync also lets a sync follow the columns of its source in any table.
func (c *WriterConfig) validateSync(f *fault.Findings) {
	sync, found := filetarget.ParseSync(c.WriteMode, c.Sync)
	c.sync, *f = sync, append(*f, found...)
	if sync != nil && c.SchemaChange == "" {
		c.SchemaChange, c.isChangeImplied = sqlddl.ChangeAdd, true
	}
}

// syncScope names the partitions that a sync replaces.
func (d *definition) syncScope() string { return fmt.Sprintf("%q", d.Static) }

var _ plugins.SyncTarget = (*writer)(nil)

// UseSync implements plugins.SyncTarget. A table needs nothing of the engine but Op.Record.
func (w *writer) UseSync(plugins.SyncRun) { w.isSyncing = true }

func (w *writer) syncInfo() plugins.SyncInfo {
	info := plugins.SyncInfo{SyncAbilities: filetarget.Abilities, IsOn: w.config.sync != nil, Name: "table " + w.fullName(),
		CommitsRecord: true, ListFiles: w.listFiles}
	if d := w.planned; d != nil {
		info.Table = plugins.SyncTable{IsNew: d.IsNew, IsAltered: d.Before != nil}
		if len(d.Keys) > 0 && !d.isDynamic() {
			info.Name = "partition " + d.staticName() + " of " + w.fullName()
		}
	}
	return info
}

// LoadRecord implements plugins.SyncTarget.
func (w *writer) LoadRecord(ctx context.Context) (plugins.SyncRecord, error) {
	if err := w.load(ctx); err != nil {
		return plugins.SyncRecord{}, err
	}
	if w.planned.IsStaged {
		return w.loadRecordProperty(ctx)
	}
	return w.folder.LoadRecord(ctx)
}

// SwapRecord implements plugins.SyncTarget.
func (w *writer) SwapRecord(ctx context.Context, change plugins.RecordChange) error {
	if stored, err := w.LoadRecord(ctx); err != nil || stored.Text != change.Old {
		return cmp.Or(err, plugins.ErrRecordChanged)
	}
	if !w.planned.IsStaged {
		return w.folder.SwapRecord(ctx, change)
	}
	return w.inSession(ctx, whyStaged, func(s *hiveserver.Session) error { return execAll(ctx, s, w.recordStatement(change.New)) })
}

// listFiles returns a digest of the files in the partitions that a sync would replace.
func (w *writer) listFiles(ctx context.Context) (string, error) {
	stored := w.registered
	if stored == nil || len(w.config.PostSQL) > 0 { // postSql may have moved the partition
		err := w.withTable(ctx, func(client *metastore.Client, t *metastore.Table) (err error) {
			stored, err = w.findPartitions(ctx, client, t, w.planned.mayLoad)
			return err
		})
		if err != nil {
			return "", err
		}
	}
	sum := sha256.New()
	for _, name := range slices.Sorted(maps.Keys(stored)) {
		folder := w.folder.Settings
		folder.Location = stored[name].Storage.Location
		files, err := filetarget.New(folder).ListFiles(ctx)
		if err != nil {
			return "", err
		}
		fmt.Fprintln(sum, files)
	}
	return fmt.Sprintf("%x", sum.Sum(nil)), nil
}

// addLostPartitions adds the partitions that the run must empty to those that get rows.
func (w *writer) addLostPartitions(ctx context.Context, loaded map[string]bool) error {
	if !w.emptiesOthers(w.planned) || !w.planned.isDynamic() {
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

var _ syncconfig.Config = (*WriterConfig)(nil)

// SyncSettings implements syncconfig.Config.
func (c *WriterConfig) SyncSettings() syncconfig.Settings { return c.Sync }

var _ plugins.SourceKeyUser = (*writer)(nil)

// NeedsSourceKey implements plugins.SourceKeyUser. A sync by log finds the changed rows by it.
func (w *writer) NeedsSourceKey() bool { return w.config.sync != nil && w.config.Sync.HasLog() }
