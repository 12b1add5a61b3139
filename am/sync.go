package am

import (
	"context"
	"sync"

	"github.com/weft-hadoop/weft/am/internal/feed/loghistory"
	"github.com/weft-hadoop/weft/internal/tablesync"
	"github.com/weft-hadoop/weft/plugins"
)

// sharedSyncs is what the syncs of a run's tables share.
type sharedSyncs struct {
	servers   tablesync.Servers
	histories loghistory.Standings

	formatLock sync.Mutex
	hasFormat  bool
}

// whole returns the master of the whole run.
func (m *Master) whole() *Master {
	if m.loan != nil {
		return m.loan.lender
	}
	return m
}

// attachSync applies the rules of a sync to a writer of this master.
func (m *Master) attachSync(writer plugins.Writer) (*tablesync.Run, error) {
	return tablesync.Attach(writer, tablesync.Options{Spec: m.o.Spec, Registry: m.o.Registry, Plan: m.plan, Folder: m.folder,
		LoggedKeys: m.changedKeys, Log: m.o.Log})
}

// distrustKept keeps the next run from failing on the same earlier rows.
func (m *Master) distrustKept(ctx context.Context) {
	ctx, cancel := m.shutdownContext(ctx)
	defer cancel()
	if err := m.syncRun.DistrustKept(ctx); err != nil {
		m.o.Log.Warn("the next sync may read the same rows again: "+err.Error(), "subject", "writer", "hint", "sync once without --by")
	}
}

// raiseFormatForSync keeps older releases from continuing the run. The first of its tables does that.
func (m *Master) raiseFormatForSync(ctx context.Context) error {
	m.syncs.formatLock.Lock()
	defer m.syncs.formatLock.Unlock()
	if m.syncs.hasFormat {
		return nil
	}
	err := m.folder.RaiseFormatForSync(ctx)
	m.syncs.hasFormat = err == nil
	return err
}
