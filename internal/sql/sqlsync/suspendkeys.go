package sqlsync

import (
	"context"
	"errors"
	"slices"

	"github.com/weft-hadoop/weft/internal/sql/sqlcatalog"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/plugins"
)

// Oracle cannot turn a foreign key off for one transaction, because DDL commits. If no order of the changes satisfies
// the keys, a sync suspends them before its transaction and restores them after it. The notes in SuspendedTable let the
// next sync do that after a kill. ValidateKeys removes them at the end of the run.

func (sy *Syncer) syncMaySuspend() bool {
	return sy.Config.Syncs() && sy.System.Suspender != nil && sy.System.Suspender.Blocking != nil
}

func (sy *Syncer) blockingKeys(ctx context.Context, s sqldb.Session) ([]sqldb.SuspendedKey, error) {
	if !sy.syncMaySuspend() {
		return nil, nil
	}
	return sy.System.Suspender.Blocking(ctx, s, sy.Target)
}

// withSuspendedKeys runs change in a transaction, while the blocking keys of some tables are suspended.
func withSuspendedKeys(ctx context.Context, s sqldb.Session, writers []*Syncer, change func() error) error {
	steps := []func() error{change}
	for _, sy := range writers {
		keys, err := sy.blockingKeys(ctx, s)
		if err != nil {
			return err
		}
		steps = append(steps, func() error { return sy.requireSuspended(ctx, s) })
		if len(keys) == 0 {
			continue
		}
		defer sy.restoreBlocking(ctx, s)
		if err := sy.suspendBlocking(ctx, s, keys); err != nil {
			return err
		}
	}
	return sqldb.WithTransaction(ctx, s, inOrder(steps...))
}

// suspendBlocking notes some keys, and then turns them off.
func (sy *Syncer) suspendBlocking(ctx context.Context, s sqldb.Session, keys []sqldb.SuspendedKey) error {
	var notes, drops []func() error
	for _, k := range keys {
		notes = append(notes, func() error { return sy.db.NoteSuspension(ctx, s, k) })
		drops = append(drops, func() error { return sy.System.Suspender.Drop(ctx, s, k.Owner(sy.Target), k) })
	}
	if err := sy.db.DDLOn(s).RepeatAfterConflict(ctx, func() error { return sy.db.CreateSuspendedTable(ctx, s) }); err != nil {
		return err
	}
	sy.db.HasSuspendedKeys = true
	if err := sqldb.WithTransaction(ctx, s, inOrder(notes...)); err != nil {
		return err
	}
	return inOrder(drops...)()
}

// restoreBlocking only warns, because the transaction may have committed. The end of the run tries again, and reports it.
func (sy *Syncer) restoreBlocking(ctx context.Context, s sqldb.Session) {
	if s.Broken() || ctx.Err() != nil {
		return
	}
	if err := sy.db.RestoreForeignKeys(ctx); err != nil {
		sy.Setup.Log.Warn("foreign keys are still suspended: " + err.Error())
	}
}

const bothSidesHint = "sync the tables on both sides of the key in one run"

// inOrder returns a function that does the steps until one fails.
func inOrder(steps ...func() error) func() error {
	return func() error {
		for _, step := range steps {
			if err := step(); err != nil {
				return err
			}
		}
		return nil
	}
}

// requireSuspended ends a transaction whose deletes may have cascaded. Its locks keep the keys as its statements found them.
func (sy *Syncer) requireSuspended(ctx context.Context, s sqldb.Session) error {
	keys, err := sy.blockingKeys(ctx, s)
	if err != nil || len(keys) == 0 {
		return err
	}
	return &plugins.Error{Class: plugins.Transient, Reason: plugins.ReasonChanged, Hint: "the table has its old rows; sync again",
		Err: errors.New("another session has restored the foreign key " + keys[0].Name)}
}

// suspendNextTime adds members to g.suspended, and reports whether one was missing there.
func (g *group) suspendNextTime(members []*groupTable) bool {
	before := len(g.suspended)
	for _, m := range members {
		if !slices.Contains(g.suspended, m.syncer) {
			g.suspended = append(g.suspended, m.syncer)
		}
	}
	return len(g.suspended) > before
}

// restoredForeignKeys restores the keys that an earlier try has left suspended, and returns all keys. Only its note says that
// all rows must satisfy such a key.
func (g *group) restoredForeignKeys(ctx context.Context) (sqlcatalog.ForeignKeys, error) {
	if !g.lead.syncMaySuspend() {
		return g.lead.db.ReadForeignKeys(ctx, g.session)
	}
	wasValid := map[string]bool{}
	for _, sy := range g.syncers {
		notes, err := sy.db.Suspensions(ctx)
		if err == nil && len(notes) > 0 {
			err = sy.db.RestoreForeignKeys(ctx)
		}
		if err != nil {
			return nil, err
		}
		for _, n := range notes {
			if n.Key.WasValidated() {
				wasValid[sqlcatalog.ForeignKey{Child: n.Key.Owner(sy.Target), Name: n.Key.Name}.ID()] = true
			}
		}
	}
	list, err := g.lead.db.ReadForeignKeys(ctx, g.session)
	for i, l := range list {
		if wasValid[l.ID()] {
			list[i].IsEnforced, list[i].MayBeViolated = true, true
		}
	}
	return list, err
}

// requireStillDisabled repeats a transaction if another session has enabled a key that the group has not checked.
// Deletes may have cascaded through it.
func (g *group) requireStillDisabled(ctx context.Context) error {
	if len(g.disabled) == 0 {
		return nil
	}
	list, err := g.lead.db.ReadForeignKeys(ctx, g.session)
	if slices.ContainsFunc(list, func(l sqlcatalog.ForeignKey) bool { return !l.IsDisabled && slices.Contains(g.disabled, l.ID()) }) {
		return errTryAgain
	}
	return err
}
