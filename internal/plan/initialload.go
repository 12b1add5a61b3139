package plan

import (
	"context"
	"fmt"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/sql/sqltarget"
	"github.com/weft-hadoop/weft/internal/sql/sqlwrite"
	"github.com/weft-hadoop/weft/internal/support/weaker"
	"github.com/weft-hadoop/weft/plugins"
)

// The initial load of a large table can leave two costs out: the target builds the key after the rows, and the source reads
// its blocks in the order of its file. Both may fail late, so the run must be able to read its source again.

var (
	_ job.LaterKeyWriter = (*sqltarget.Writer)(nil)
	_ job.BlockReader    = (*sqlread.Reader)(nil)
)

// laterKeyRows is the size from which a staging table costs less than the key.
const laterKeyRows = 100_000

// canBuildKeyLater asks the writer, after Map.
func canBuildKeyLater(ctx context.Context, o Options, plan *job.Plan, writer *abilities.Writer) (sqlwrite.LaterKey, error) {
	target := writer.LaterKeyBuilder
	readsTable := plan.History == nil && plan.Logged == nil && o.Spec.Setting.Limit == 0 && !o.Spec.Setting.CurrentRows
	if !o.MayLoadAgain || target == nil || !readsTable || o.Start != nil {
		return sqlwrite.LaterKey{}, nil
	}
	return target.CanBuildKeyLater(ctx)
}

// planInitialLoad follows the splits. It may replace them, and set Result.SnapshotHolder.
func planInitialLoad(ctx context.Context, o Options, made *Result, key sqlwrite.LaterKey) (err error) {
	plan, setting := made.Plan, o.Spec.Setting
	var rows int64
	for _, s := range plan.Splits {
		rows += s.Rows
	}
	if !key.IsUseful || rows < laterKeyRows || plan.KeepsOrder {
		return nil
	}
	if key.Obstacle != "" {
		weaker.ReportSlower(o.Log, "the new table is loaded with its key in place, because "+key.Obstacle)
		return nil
	}
	reader, err := o.Spec.NewReader(o.Registry, o.Run, plan, o.Log)
	if err != nil {
		return err
	}
	defer func() {
		if made.SnapshotHolder == nil {
			job.Close("reader", reader, &err)
		}
	}()
	source := databaseOf(reader)
	if source == nil || source.MayHaveEffects() {
		return nil
	}
	_, readsBlocks := source.Plugin().(sqlread.SnapshotSharer)
	if setting.Consistency == plugins.ConsistencySnapshot && !readsBlocks { // no slot can join the snapshot of another system later
		return nil
	}
	plan.BuildsKeyLater = true
	isSlowedDown := setting.BytesPerSecond+setting.RowsPerSecond > 0
	if !readsBlocks || isSlowedDown || setting.Consistency == plugins.ConsistencyNone {
		return nil
	}
	source.PreferBlocks()
	source.PreferSnapshotOfRun(o.Spec.SnapshotOfRun(ctx))
	keepMoments(o, abilities.OfReader(reader))
	splitter := abilities.OfReader(reader).Splitter // each database is one
	if plan.Splits, err = splitter.Splits(ctx, wantedSplits(setting)); err != nil {
		return fmt.Errorf("split the source: %w", err)
	}
	plan.BlockSnapshot = source.BlockSnapshot()
	if plan.BlockSnapshot != "" && plan.BlockSnapshot != sqlread.SnapshotOfRun {
		made.SnapshotHolder = reader
	}
	return nil
}
