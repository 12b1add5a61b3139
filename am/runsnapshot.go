package am

import (
	"context"
	"sync"
	"time"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/plan"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/support/weaker"
	"github.com/weft-hadoop/weft/plugins"
)

// runSnapshot is the snapshot that the tables of a run share by default, if the source has one that needs no lock. The first
// table that can use it takes it. Nothing stores it, and no run fails without it. It is safe for concurrent use.
type runSnapshot struct {
	m *Master

	mu sync.Mutex
	// isDecided says that the source has given a snapshot or has refused one, or that the run needs none any more.
	isDecided bool
	holder    plugins.Reader // nil for none
	moment    sqlread.Moment
	scope     string // see sqlread.Reader.SnapshotScope
	// isLate says that the run may have read some rows before it had this snapshot.
	isLate bool
}

// exportDeadline is how long the tables wait for the snapshot.
const exportDeadline = 10 * time.Second

// tokenFor is job.Spec.RunSnapshot.
func (s *runSnapshot) tokenFor(ctx context.Context, table *job.Spec) string {
	o := &s.m.o
	if !mayBeReadEarlier(table, o.Registry) {
		return ""
	}
	reader, err := table.NewReader(o.Registry, o.Run, nil, o.Log)
	if err != nil { // the table reports it
		return ""
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	defer func() {
		if reader != s.holder {
			_ = reader.Close() // it has only read
		}
	}()
	database := abilities.OfReader(reader).SQL
	if database == nil || !database.Shared().MayShareWithRun() {
		return ""
	}
	if !s.isDecided {
		s.take(ctx, reader, database.Shared())
	}
	if s.holder == nil || database.Shared().SnapshotScope() != s.scope {
		return ""
	}
	if s.isLate {
		s.isLate = false
		weaker.Report(o.Log, weaker.TablesApart)
	}
	return string(s.moment)
}

// mayBeReadEarlier reports whether a table may be read as of a moment before its plan. A position would pass rows that
// this moment lacks. The SQL of the job may fill the source, or wait for all snapshots as CREATE INDEX CONCURRENTLY does.
func mayBeReadEarlier(table *job.Spec, registry *plugins.Registry) bool {
	settings := plan.RecentSettings(table, registry)
	runsSQL := table.Reader.Plugin == table.Writer.Plugin && (table.Writer.Has("preSql") || table.Writer.Has("postSql"))
	return !settings.HasColumn() && !settings.HasLog() && !runsSQL
}

func (s *runSnapshot) take(ctx context.Context, reader plugins.Reader, source *sqlread.Reader) {
	ctx, cancel := context.WithTimeout(ctx, exportDeadline)
	defer cancel()
	err := source.HoldSplitSnapshot(ctx, s.m.o.Spec.Setting.Channel)
	if err != nil {
		s.m.o.Log.Info("the tables share no snapshot", "err", err)
	}
	if s.isDecided = err == nil || plugins.ClassOf(err) != plugins.Transient; !s.isDecided {
		s.isLate = true
	}
	if source.Moment() != "" {
		s.holder, s.moment, s.scope = reader, source.Moment(), source.SnapshotScope()
	}
}

// noteEarlierReads notes that an earlier master has read a part of the source.
func (s *runSnapshot) noteEarlierReads() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.isLate = true
}

// release lets the source clean up its old rows again.
func (s *runSnapshot) release() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.holder != nil {
		_ = s.holder.Close() // it has only read
	}
	s.isDecided, s.holder = true, nil
}
