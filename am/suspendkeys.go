package am

import (
	"context"

	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/plugins"
)

// suspendKeys runs in each generation, because a run that fails restores the keys.
func (m *Master) suspendKeys(ctx context.Context) error {
	target, ok := plugins.As[plugins.KeySuspender](m.committer)
	if !ok || m.splitCount() == 0 {
		return nil
	}
	var later []string
	if m.loan != nil {
		later = m.loan.laterParents
	}
	return retry.Insist(ctx, m.o.Log, linkDeadline, "suspend foreign keys", func(ctx context.Context) error {
		if err := m.confirmCurrent(ctx); err != nil {
			return err
		}
		return target.SuspendKeys(ctx, later)
	})
}

// validateKeys validates the suspended keys of one table of the run.
func (m *Master) validateKeys(ctx context.Context, writer plugins.TableLinker) error {
	target, ok := plugins.As[plugins.KeySuspender](writer)
	if !ok {
		return nil
	}
	return retry.Insist(ctx, m.o.Log, linkDeadline, "validate foreign keys", target.ValidateKeys)
}

// restoreSyncedKeys follows a sync of which only some tables have succeeded.
func (m *Master) restoreSyncedKeys(ctx context.Context) {
	if m.tables.summary.sum.Changes == nil {
		return
	}
	for _, table := range m.activeTables() {
		if table.Refusal != "" { // it has never begun
			continue
		}
		err := m.withLinkerOf(table, func(writer plugins.TableLinker) error {
			if target, ok := plugins.As[plugins.SyncedKeyRestorer](writer); ok {
				return retry.Call(ctx, linkDeadline, "restore foreign keys", target.RestoreSyncedKeys)
			}
			return nil
		})
		if err != nil {
			m.o.Log.Warn("foreign keys may stay suspended: "+err.Error(), "table", table.Name, "hint", "the next sync that succeeds restores them")
		}
		if ctx.Err() != nil || plugins.ReasonOf(err) == plugins.ReasonUnreachable {
			return
		}
	}
}
