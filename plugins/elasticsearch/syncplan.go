package elasticsearch

import (
	"context"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/syncconfig"
)

func (c *WriterConfig) syncs() bool { return c.WriteMode == modeSync }

func (c *WriterConfig) validateSync(f *fault.Findings) {
	*f = append(*f, c.Sync.ValidateMode("writeMode", c.syncs(), c.dialect)...)
	if !c.syncs() {
		return
	}
	f.Refuse(c.name.dated(), "index", "a sync needs one index, not a name with a date", "")
	f.Refuse(c.Pipeline != "", "pipeline", "a sync cannot compare documents that a pipeline changes", "use a transform")
	f.Refuse(len(c.URLParams) > 0, "urlParams", "a sync cannot tell what urlParams do to its documents", "remove it")
	f.Refuse(c.Cleanup, "cleanup", "cleanup deletes the documents that a sync compares", "remove it")
	f.Refuse(c.Replace, "replace", "replace deletes the documents that a sync compares", "remove it")
	f.Refuse(c.FastLoad, "fastLoad", "fastLoad would rebuild all replicas in each sync", "remove it")
}

var _ syncconfig.Config = (*WriterConfig)(nil)

// SyncSettings implements syncconfig.Config.
func (c *WriterConfig) SyncSettings() syncconfig.Settings { return c.Sync }

var _ plugins.KeyDeleter = (*writer)(nil)

// UseSync implements plugins.SyncTarget.
func (w *writer) UseSync(run plugins.SyncRun) { w.sync = run }

// subject names the target in messages.
func (w *writer) subject() string { return "index " + w.jobIndex }

func (w *writer) syncInfo() plugins.SyncInfo {
	return plugins.SyncInfo{SyncAbilities: plugins.SyncAbilities{WithKey: plugins.SyncDifferences},
		TakesStream: true, PrunesColumns: w.config.syncs(), IsOn: w.config.syncs(), Name: w.subject(), Table: plugins.SyncTable{HasKey: true, Key: w.syncKey}}
}

func (w *writer) planSync(ctx context.Context, found *fault.Findings, l *layout, x *index) error {
	if err := w.checkComparable(ctx, x); err != nil {
		return err
	}
	w.noteStaleFields(l, x)
	if _, err := w.markField(x); err != nil {
		return err
	}
	*found = append(*found, plugins.Finding{Severity: plugins.Note, Reason: rowsync.NoteCompares, Key: "writeMode",
		Text: "the sync compares the documents of " + x.name + " by their ids"})
	if l.source >= 0 {
		found.Report(plugins.Note, "column", "the sync copies whole documents; to keep fields that only the target has, name the reader's columns")
	}
	return nil
}

// checkComparable refuses an index that would not return the documents as they were sent.
func (w *writer) checkComparable(ctx context.Context, x *index) error {
	const hint = "sync into another index, or use weft copy"
	for _, setting := range []string{"default_pipeline", "final_pipeline"} {
		if name := x.settings.Get(setting).Str; name != "" && name != "_none" {
			return fault.Fatal(plugins.ReasonConfig, hint, "a sync cannot compare index %s: its %s changes the documents", x.name, setting)
		}
	}
	if x.changesSource() || x.rebuildsDocuments() {
		return fault.Fatal(plugins.ReasonConfig, hint, "a sync cannot compare index %s: its _source does not keep documents as they were sent", x.name)
	}
	if x.name == w.config.Index {
		return nil
	}
	_, err := w.checkWholeAlias(ctx, w.config.Index)
	return err
}

// prepareSync looks at the index again, because the plan does not see all that a new one gets.
func (w *writer) prepareSync(ctx context.Context) error {
	x, err := w.preparedIndex(ctx)
	if err != nil {
		return err
	}
	return w.checkComparable(ctx, x)
}
