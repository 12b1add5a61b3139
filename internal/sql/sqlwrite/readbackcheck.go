package sqlwrite

import (
	"context"
	"fmt"

	"github.com/weft-hadoop/weft/internal/sql/sqlconfig"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/plugins"
)

// recordTarget records the identity of the loaded table, and whether it is empty, before the first
// row. The run's rows can be verified only in a table that was empty. A missing SELECT permission
// is not an error.
func (w *Writer) recordTarget(ctx context.Context, s sqldb.Session) error {
	before := sqldb.WasEmpty
	rows, err := s.Query(ctx, w.System.Limit("SELECT 1 FROM "+w.Quoted(w.LoadTable())+w.System.NoLockHint, 1))
	err = w.System.WrapError("look at "+w.LoadTable().String(), err)
	switch {
	case plugins.ReasonOf(err) == plugins.ReasonPermission:
		before = sqldb.WasUnreadable
	case err != nil:
		return err
	case len(rows) > 0:
		before = sqldb.WasFilled
	}
	identity := w.System.TableIdentity(ctx, s, w.LoadTable())
	err = w.DB.Checkpoints().UpdateRunRow(ctx, s, func(r *sqldb.RunRecord) { r.Before, r.Origin.Identity = before, identity })
	return w.System.WrapError("note how "+w.Target.String()+" is", err)
}

// requireOnlyOwnRows returns plugins.ErrNotReadable with a reason, unless the table holds exactly the rows
// of the run. It returns nil once the run's row is deleted, so the caller must keep the answer
// from before the commit.
func requireOnlyOwnRows(ctx context.Context, c sqldb.Checkpoints, conn sqldb.Conn) error {
	r, err := c.RunRow(ctx, conn)
	switch {
	case err != nil || r == nil || r.RunRecord().Before == sqldb.WasEmpty:
		return err
	case r.RunRecord().Before == sqldb.WasUnreadable:
		return notReadable("the account may not read the table")
	}
	return notReadable("other rows were in the table when the run began")
}

func notReadable(format string, args ...any) error {
	return fmt.Errorf(format+": %w", append(args, plugins.ErrNotReadable)...)
}

// Loaded returns the table that holds the rows of the run: the staging table, as
// long as there is one, else the target. An error with plugins.ErrNotReadable says
// why reading it would prove nothing.
func (w *Writer) Loaded(ctx context.Context) (sqlconn.Table, error) {
	s, err := w.DB.Connect(ctx)
	if err != nil {
		return w.Target, err
	}
	if w.IsStaged() { // a table of the run's own, without triggers
		_, err = w.DB.IfExists(s, w.LoadTable()).Query(ctx, "SELECT 1 FROM "+w.Quoted(w.LoadTable())+" WHERE 1 = 0")
	}
	t := w.LoadTable()
	if w.System.IsTableMissing(err) {
		t, err = w.Target, nil
	}
	if err == nil {
		err = w.readable(ctx, s)
	}
	return t, w.System.WrapError("read "+w.Target.String()+" back", err)
}

func (w *Writer) readable(ctx context.Context, s sqldb.Session) error {
	switch key, err := w.Migrator.ComparedKey(); {
	case err != nil:
		return err
	case key != nil, w.Migrator.Plan.Rebuilds() && !w.Config.Sync.Removes():
		return notReadable("a sync writes only the rows that differ; weft diff compares all")
	case w.Config.Writes() != sqlconfig.Insert:
		return notReadable("rows with equal keys take each other's place (writeMode %s)", w.Config.Writes())
	case !w.Config.ExactlyOnce:
		return notReadable("rows may be there twice (exactlyOnce is false)")
	case w.StagesFiles:
		if status, err := w.CommitStatus(ctx); status.IsStaged || err != nil {
			return err
		}
	case w.IsStaged():
		return nil
	}
	trigger, err := w.System.FindTrigger(ctx, s, w.Target)
	if err == nil && trigger != "" {
		return notReadable("trigger %s may change rows", trigger)
	}
	if err != nil {
		return err
	}
	return w.explainMissingCheckpoints(requireOnlyOwnRows(ctx, w.DB.Checkpoints(), s))
}
