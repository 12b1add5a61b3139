package tablesync

import (
	"context"
	"errors"
	"io/fs"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

// A sync may compare only one plugins.Part of a table, such as a day. The writer limits its rows to that part. This file
// gives each part its own record, which is in the ledger, and makes a series of the parts. So all rules for a partition of
// Hive hold for it. As there, the commit stores the record just before the rows.

// syncedPart takes the place of the writer in a Target.
type syncedPart struct {
	// SyncTarget has the record of the whole table.
	plugins.SyncTarget
	writer *abilities.Writer
	part   plugins.Part
}

// withRecordOfPart returns the writer itself unless it syncs a part, and has no series of its own.
func withRecordOfPart(writer *abilities.Writer) plugins.SyncTarget {
	if writer.SyncTarget == nil || writer.SeriesTarget != nil {
		return writer.SyncTarget
	}
	info := plugins.TargetInfoOf(writer)
	if !info.Sync.IsOn || len(info.Part) == 0 {
		return writer.SyncTarget
	}
	return &syncedPart{SyncTarget: writer.SyncTarget, writer: writer, part: info.Part}
}

func (t Target) part() (_ *syncedPart, isPart bool) {
	part, isPart := t.plugin.(*syncedPart)
	return part, isPart
}

// describe turns what the writer says about its table into the facts of the part.
func (p *syncedPart) describe(info plugins.SyncInfo) plugins.SyncInfo {
	info.Name = p.part.Of(info.Name)
	info.CommitsRecord, info.FencesRuns = true, false
	info.KeepIfEqual = nil
	return info
}

func (p *syncedPart) withLedger(ctx context.Context, use func(ledger.Ledger) error) (err error) {
	var home *ledger.Home
	if keeper := p.writer.LedgerKeeper; keeper != nil {
		home, err = keeper.LedgerHome(ctx)
	}
	if home != nil {
		err = use(ledger.Ledger{Store: home.Store, Table: home.Table})
	}
	if home == nil && err == nil {
		err = ledger.ErrUnusable
	}
	if errors.Is(err, ledger.ErrUnusable) {
		return fault.Fatal(plugins.ReasonConfig,
			remedy.Hint("docs/guide/16-guarantees.md says what a ledger needs. Or load the partition with %s", remedy.Command("copy", "--replace")),
			"a sync keeps the record of the partition %s in the ledger of its target: %v", p.part, err)
	}
	return err
}

// LoadRecord implements plugins.SyncTarget.
func (p *syncedPart) LoadRecord(ctx context.Context) (plugins.SyncRecord, error) {
	return p.loadRecordOf(ctx, p.part.String())
}

// SwapRecord implements plugins.SyncTarget.
func (p *syncedPart) SwapRecord(ctx context.Context, change plugins.RecordChange) error {
	return p.swapRecordOf(ctx, p.part.String(), change)
}

func (p *syncedPart) loadRecordOf(ctx context.Context, name string) (record plugins.SyncRecord, _ error) {
	err := p.withLedger(ctx, func(l ledger.Ledger) (err error) {
		record.Text, err = l.PartRecord(ctx, name)
		return err
	})
	return record, err
}

func (p *syncedPart) swapRecordOf(ctx context.Context, name string, change plugins.RecordChange) error {
	return p.withLedger(ctx, func(l ledger.Ledger) error { return l.SwapPartRecord(ctx, name, change) })
}

// apply does the operation with the changes. Once those are done, a later run may have replaced the record.
func (p *syncedPart) apply(ctx context.Context, op plugins.Op, notes plugins.Notebook, applyOwn func(plugins.Op) error) error {
	const noteDone = "part-synced"
	if isDone, err := notes.Has(ctx, noteDone); isDone || err != nil {
		return err
	}
	if err := p.SwapRecord(ctx, *op.Record); err != nil {
		return err
	}
	op.Record = nil // the writer would take it for that of the table
	if err := applyOwn(op); err != nil {
		return err
	}
	if err := notes.Add(ctx, noteDone); !errors.Is(err, fs.ErrExist) {
		return err
	}
	return nil
}

// series has the parts that syncs have written.
func (p *syncedPart) series() rowsync.Series {
	return rowsync.Series{Name: p.part.String(), List: p.list, LoadRecord: p.loadRecordOf, SwapRecord: p.swapRecordOf,
		HasStoppedCommit: p.hasStoppedCommit, Remove: p.remove,
		Folders: func(context.Context, string) ([]string, error) { return nil, nil }}
}

func (p *syncedPart) list(ctx context.Context, dir string) (names []string, _ error) {
	err := p.withLedger(ctx, func(l ledger.Ledger) (err error) {
		names, err = l.RecordedParts(ctx)
		return err
	})
	return rowsync.NamesBelow(names, dir), err
}

func (p *syncedPart) hasStoppedCommit(ctx context.Context, _, run string, planned time.Time) (hasStopped bool, _ error) {
	isStopped := func(l ledger.Load) bool {
		return l.Run == run && l.Planned.Equal(planned) && l.State == ledger.Committing
	}
	err := p.withLedger(ctx, func(l ledger.Ledger) error {
		head, err := l.Read(ctx)
		hasStopped = err == nil && slices.ContainsFunc(head.Loads, isStopped)
		return err
	})
	return hasStopped, err
}

// remove deletes the rows of another part, and then its record.
func (p *syncedPart) remove(ctx context.Context, name string, _ []string) error {
	if p.writer.PartRemover == nil {
		return contractError("a way to remove a part")
	}
	part, _, err := plugins.SplitPartition(strings.Split(name, "/"))
	if err != nil {
		return err
	}
	record, err := p.loadRecordOf(ctx, name)
	if err != nil {
		return err
	}
	if err := p.writer.PartRemover.RemovePart(ctx, part); err != nil {
		return err
	}
	return p.swapRecordOf(ctx, name, plugins.RecordChange{Old: record.Text})
}

// noteInTable says in the record of the whole table that it has parts. A sync without --partition would delete their rows.
// That record also passes the known columns from one day to the next.
func (p *syncedPart) noteInTable(ctx context.Context, plan syncPlan) error {
	return updateIn(ctx, p.SyncTarget, func(now *loadedRecord) error {
		if !now.exists {
			now.record = record{IsCopy: true, IsAppended: true, Source: plan.Source, Appends: now.Appends}
		}
		if now.IsCopy {
			now.HasParts, now.Columns = true, plan.Columns
		}
		return nil
	})
}

// tableRecord returns the place of the record of the whole table.
func (t Target) tableRecord() recordStore {
	if part, isPart := t.part(); isPart {
		return part.SyncTarget
	}
	return t.plugin
}
