package hbase

import (
	"context"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/syncconfig"
)

const modeSync = "sync"

func (c *WriterConfig) syncs() bool { return strings.EqualFold(c.Mode, modeSync) }

func (c *WriterConfig) validateSync(f *fault.Findings) {
	*f = append(*f, c.Sync.ValidateMode("mode", c.syncs(), c.dialect)...)
	refuse := func(isSet bool, key, why string) {
		if isSet && c.syncs() {
			f.Fail(key, "", "%s: remove %s", why, key)
		}
	}
	refuse(c.Version != Version{}, "versionColumn", "a sync must choose timestamps above those of the table")
	refuse(c.TTL > 0, "ttl", "a sync does not renew unchanged cells, so they would expire")
	refuse(c.Truncate, "truncate", "a sync compares the rows that the table has")
	refuse(!c.WAL, "walFlag", "without the write-ahead log a synced table can lose rows")
}

var _ syncconfig.Config = (*WriterConfig)(nil)

// SyncSettings implements syncconfig.Config.
func (c *WriterConfig) SyncSettings() syncconfig.Settings { return c.Sync }

var _ plugins.KeyDeleter = (*writer)(nil)

// UseSync implements plugins.SyncTarget.
func (w *writer) UseSync(run plugins.SyncRun) { w.sync = run }

// subject names the target in messages.
func (w *writer) subject() string { return "table " + w.config.table.String() }

func (w *writer) syncInfo() plugins.SyncInfo {
	return plugins.SyncInfo{SyncAbilities: plugins.SyncAbilities{WithKey: plugins.SyncDifferences},
		TakesStream: true, PrunesColumns: w.config.syncs(), IsOn: w.config.syncs(), Name: w.subject(), Table: plugins.SyncTable{HasKey: true, Key: w.syncKey}}
}

var _ plugins.SourceKeyUser = (*writer)(nil)

// NeedsSourceKey asks the plan for Setup.Definition.
func (w *writer) NeedsSourceKey() bool {
	return w.takesSourceKey() || w.config.syncs() && len(w.config.Sync.By) > 0
}

func (w *writer) takesSourceKey() bool {
	c := w.config
	return c.key == nil && !c.writesVersions() && (c.syncs() || !c.isOld())
}

// useSourceKey joins the primary key of the source as --key does.
func (w *writer) useSourceKey() {
	if !w.takesSourceKey() || w.setup.Definition == nil {
		return
	}
	config := *w.config
	for i, name := range w.setup.Definition.Key {
		if i > 0 {
			config.sourceKey = append(config.sourceKey, keyTerm{literal: "_"})
		}
		config.sourceKey = append(config.sourceKey, keyTerm{name: name})
	}
	w.config = &config
}

func (w *writer) planSync(ctx context.Context, l *layout) error {
	if err := w.client.CheckRead(ctx, w.config.table, nil); err != nil {
		return err
	}
	if err := w.client.CheckRead(ctx, w.config.table, l.cellColumns()); err != nil { // Ranger may hide single columns
		return err
	}
	if _, err := w.markLayout(); err != nil {
		return err
	}
	l.findings = append(l.findings, plugins.Finding{Severity: plugins.Note, Key: "mode",
		Reason: rowsync.NoteCompares, Text: "the sync compares the rows of " + w.config.table.String() + " by their row keys"})
	w.syncKey = l.distinctKey()
	return w.noteStaleCells(ctx, l.source)
}
