package sqldb

import (
	"context"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
)

// Scratch implements plugins.ScratchTarget.
func (db *Database) Scratch(ctx context.Context, _ string) (func(context.Context) error, error) {
	s, err := db.Connect(ctx)
	if err != nil {
		return nil, err
	}
	var missing []sqlconn.Table
	for _, name := range []string{db.Config.CheckpointTable, CreatedTable, SyncedTable, SuspendedTable} {
		exists, err := db.HasTable(ctx, s, db.OwnTable(name))
		if err != nil {
			return nil, db.System.WrapError("look for "+name, err)
		}
		if !exists {
			missing = append(missing, db.OwnTable(name))
		}
	}
	db.ReleaseSession()
	return func(ctx context.Context) error {
		return db.System.WrapError("remove table "+db.Target.String(), db.removeScratch(ctx, missing))
	}, nil
}

func (db *Database) removeScratch(ctx context.Context, ownTables []sqlconn.Table) error {
	s, err := db.Connect(ctx)
	if err != nil {
		return err
	}
	runs, err := db.OtherRuns(ctx, s)
	if err != nil {
		return err
	}
	for _, other := range runs {
		if other.IsOriginUnknown {
			continue
		}
		if err := db.DropRun(ctx, s, other.Run); err != nil {
			return err
		}
	}
	notes, err := db.Suspensions(ctx)
	if err == nil && len(notes) > 0 {
		err = db.ForgetSuspensions(ctx, notes)
	}
	if err != nil {
		return err
	}
	if err := db.DropTable(ctx, db.Target.Name); err != nil {
		return err
	}
	head := db.Checkpoints().Of(ledgerPrefix + db.watch().Ledger.HeadName())
	if err := head.Delete(ctx, db.session); err != nil && !db.System.IsTableMissing(err) {
		return err
	}
	for _, t := range ownTables {
		if err := db.dropIfEmpty(ctx, db.session, t); err != nil && !db.System.IsTableMissing(err) {
			return err
		}
	}
	return nil
}
