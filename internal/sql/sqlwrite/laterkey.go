package sqlwrite

import (
	"context"
	"errors"
	"fmt"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// A server builds a key from all rows much faster than it maintains that key row by row. So the initial load of a large
// table takes these steps:
//
//	Prepare    creates the table with its key, and a staging table without one
//	the slots  fill the staging table
//	BuildKey   gives the staging table its key
//	the commit puts the staging table in the place of the empty table
//
// Other sessions thus never see the table without its key. If the rows do not fit the key, the master drops the staging
// table and plans again. The table exists then, so the rows are loaded with the key in place, and repeated keys are dirty rows.

// LaterKey is the answer of CanBuildKeyLater.
type LaterKey struct {
	// IsUseful says that the run creates a table whose rows would arrive faster before its key.
	IsUseful bool
	// Obstacle, if not empty, says why the table must have its key from the start all the same.
	Obstacle string
}

// CanBuildKeyLater finds out whether the run creates a table that could get its key after its rows. It follows Map.
func (w *Writer) CanBuildKeyLater(ctx context.Context) (LaterKey, error) {
	p, c := w.Migrator.Plan, w.Config
	isNewWithKey := p != nil && p.Creates && len(p.Design.Key) > 0 && p.Design.Partitioning == ""
	isPlainLoad := c.ExactlyOnce && !c.FindsRowsByKey() && len(c.PreSQL) == 0 && w.IsNativeJob() && len(c.Part()) == 0
	if w.System.KeyBuilder == nil || w.Setup.IsSmall || !isNewWithKey || !isPlainLoad {
		return LaterKey{}, nil
	}
	s, err := w.DB.Connect(ctx)
	if err != nil || !w.System.KeyBuilder.IsUsable(s) {
		return LaterKey{}, err
	}
	if c.Staging() {
		return LaterKey{IsUseful: true}, nil
	}
	obstacle, err := w.System.KeyBuilder.FindObstacle(ctx, s)
	return LaterKey{IsUseful: true, Obstacle: obstacle}, w.System.WrapError("look up table "+w.Target.String(), err)
}

// BuildKeyLater follows New if the plan of the run says so.
func (w *Writer) BuildKeyLater() { w.BuildsKeyLater = true }

// BuildKey gives the staging table its key. It may be repeated. Its error may wrap ErrKeyRefused.
func (w *Writer) BuildKey(ctx context.Context) error {
	p, err := w.Migrator.LoadPlan()
	if err != nil {
		return err
	}
	s, err := w.DB.Connect(ctx)
	if err != nil {
		return err
	}
	w.DB.TakeOverRun(ctx, s)
	err = w.System.KeyBuilder.AddKey(ctx, s, w.LoadTable(), p.Design)
	if errors.Is(err, sqldb.ErrKeyRefused) {
		return err
	}
	if row, isRowError := w.System.RefusedRow(err); isRowError { // the server's message may have values
		return fmt.Errorf("%w (%s)", sqldb.ErrKeyRefused, row.Code)
	}
	return w.DB.ExplainTakeOver(ctx, w.System.WrapError("build the key of "+w.Target.String(), err))
}

// addStagedRows is the swap of a job that only adds rows. Another session may have used or dropped the new table during the load.
func (w *Writer) addStagedRows(ctx context.Context, s sqldb.Session) error {
	d := w.DB.DDLOn(s)
	staging, replaced := w.StagingTables()
	p, err := w.Migrator.LoadPlan()
	if err != nil {
		return err
	}
	place, err := d.Locate(ctx, w.Target)
	if err == nil && place.Identity == "" {
		err = w.Migrator.Prepare(ctx, w.readsOnlyChanges())
	}
	if err != nil {
		return err
	}
	t, err := s.DescribeTable(ctx, staging)
	if err != nil {
		return err
	}
	approve := func(why string) error {
		w.reportRefill(why)
		return w.approveTarget(ctx, s, t)
	}
	swap := func() error {
		if err := w.System.KeyBuilder.SwapOrInsert(ctx, s, w.Target, staging, replaced, w.System.QuoteAll(t.WritableNames()), approve); err != nil {
			return err
		}
		if err := d.CreatedList().SetAfter(ctx, nil, p.Made); err != nil { // a later run knows weft's table by its identity
			return err
		}
		return w.DB.MarkApplied(ctx, s)
	}
	err = w.DB.PatientlyOn(ctx, s, func() error { return sqldb.WithTransaction(ctx, s, swap) })
	if row, isRowError := w.System.RefusedRow(err); isRowError {
		hint := remedy.Hint("the table has none of the rows of this run. "+
			"If a later run has loaded it, this run is no longer needed, and weft clean removes its staging table. "+
			"If the other rows are wrong, delete them, and then %s. Or keep them, and start a run with a new id and %s %s",
			remedy.Resume.Of(w.Setup.Run), remedy.Upsert, remedy.GiveUp.To(w.Setup.Run))
		return sqlconn.Fatal("", plugins.ReasonExists, hint, "somebody else has changed the table during the load, and now it refuses a row (%s)", row.Code)
	}
	return err
}
