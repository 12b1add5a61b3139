package sqlsync

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"

	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

// noteSynced says that rowsync.OpSync is done. The target cannot tell: a later sync also removes the staging table.
const noteSynced = "synced"

// syncData is the data of the operation rowsync.OpSync.
type syncData struct {
	// Units name the files with the keys of a sync.
	Units []plugins.Manifest `json:"units,omitempty"`
	// IsNoted says that a finished swap has left a trace in the target. Otherwise a missing trace proves nothing.
	IsNoted bool `json:"noted,omitempty"`
}

// PlanChanges implements SyncSteps.
func (sy *Syncer) PlanChanges(ctx context.Context, s sqldb.Session, units []plugins.Manifest) (op plugins.Op, err error) {
	key, err := sy.migrator.ComparedKey()
	if err != nil {
		return op, err
	}
	d := syncData{IsNoted: true}
	if key != nil {
		d.Units = rowsync.ForKeys(units)
	}
	if err := sy.findDifference(ctx, s, d.Units); err != nil {
		return op, err
	}
	if err := sy.migrator.RefuseDirtyLoss(ctx, units); err != nil {
		return op, err
	}
	changes := sy.difference.Changes
	data, err := json.Marshal(d)
	return plugins.Op{Do: rowsync.OpSync, Label: "apply the changes to " + sy.Target.String(), Output: sy.Target.String(), IsLong: true, Changes: &changes, Data: data}, err
}

// ApplyChanges implements SyncSteps.
func (sy *Syncer) ApplyChanges(ctx context.Context, s sqldb.Session, op plugins.Op) error {
	var d syncData
	if len(op.Data) > 0 {
		if err := json.Unmarshal(op.Data, &d); err != nil {
			return fmt.Errorf("%s: %w", op.Label, err)
		}
	}
	return sy.explainConstraint(sy.System.WrapError(op.Label, sy.applySync(ctx, s, d)))
}

// applySync changes the rows unless an earlier try has done so, and drops the staging table.
func (sy *Syncer) applySync(ctx context.Context, s sqldb.Session, d syncData) error {
	key, err := sy.migrator.ComparedKey()
	if err != nil {
		return err
	}
	isDone, err := sy.writer.Notebook.Has(ctx, noteSynced)
	if err != nil {
		return err
	}
	if !isDone {
		if err := sy.migrator.PublishRelaxing(ctx, func() error { return sy.changeRows(ctx, s, key != nil, d) }); err != nil {
			return sy.db.ExplainTakeOver(ctx, err)
		}
		if err := sy.writer.Notebook.Add(ctx, noteSynced); err != nil && !errors.Is(err, fs.ErrExist) {
			return err
		}
	}
	staging, _ := sy.StagingTables()
	if err := sy.db.DropIfExists(ctx, s, staging); err != nil || sy.Setup.Table != "" {
		return err
	}
	if !sy.Config.Syncs() && sy.System.HasBlockingKeys() {
		return sy.writer.CheckRefilled(ctx)
	}
	return sqldb.WithHint(sy.db.ValidateKeys(ctx), "the table has its new rows; "+bothSidesHint)
}

func (sy *Syncer) changeRows(ctx context.Context, s sqldb.Session, isCompared bool, d syncData) error {
	isApplied, err := sy.isAppliedInGroup(ctx, s)
	switch {
	case err != nil || isApplied:
	case sy.migrator.Plan.Rebuilds():
		err = sy.writer.SwapOnce(ctx, s, d.IsNoted, func() error { return sy.migrator.Rebuild(ctx, s) })
	case sy.appends():
		err = sy.appendRows(ctx, s)
	case isCompared || sy.migrator.ComparesContents() || sy.syncsPart():
		err = sy.mergeRows(ctx, s, d.Units)
	default:
		err = sy.writer.SwapOnce(ctx, s, d.IsNoted, func() error { return sy.replaceSynced(ctx, s) })
	}
	if err != nil {
		return err
	}
	if sy.Setup.Table == "" { // Link looks when all tables have their rows
		sy.writer.WarnOfOrphans(ctx)
	}
	return sy.db.RequireOwnRow(ctx, s)
}

// explainConstraint gives a hint to the failure of a sync whose changes violate a constraint.
func (sy *Syncer) explainConstraint(failure error) error {
	classed, ok := errors.AsType[*plugins.Error](failure)
	if !ok || classed.Hint != "" || sy.migrator.Plan.Rebuilds() {
		return failure
	}
	if sy.System.IsViolation(failure) && sy.syncsPart() {
		classed.WithAdvice(remedy.Hint("the table has its old rows. Give it a partition for %s if it needs one, or correct the constraint", sy.Config.Part()))
	} else if sy.System.IsViolation(failure) {
		classed.WithAdvice(remedy.Hint("the table has its old rows. %s", sy.LostConstraintAdvice()))
		if advice := sy.writer.RepeatedMaskAdvice(nil, failure.Error()); advice != "" {
			classed.WithAdvice(remedy.Hint("the table has its old rows. %s", advice))
		}
	}
	return failure
}
