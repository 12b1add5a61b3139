package tablerun

import (
	"context"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/am/sched"
	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/plan"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/internal/support/weaker"
	"github.com/weft-hadoop/weft/internal/tablesync"
	"github.com/weft-hadoop/weft/plugins"
)

// momentDeadline is how long the splits wait for a moment that they can share. One connection can do without.
const momentDeadline = 30 * time.Second

// holdMoment chooses the moment as of which the splits are read. It follows the preparation of the target, whose
// preSql may change the source. It takes the first of these that the source has: the snapshot of the run, a snapshot of
// the table, the stamp of the table, and the view of one connection.
func (r *Run) holdMoment(ctx context.Context, state *checkpoint.State) {
	level := r.Spec.Setting.Consistency
	if level == plugins.ConsistencySnapshot || level == plugins.ConsistencyNone || r.plan.Logged != nil || r.plan.History != nil {
		return
	}
	reader, err := r.newReader()
	if err != nil { // each slot reports it
		return
	}
	ctx, cancel := context.WithTimeout(ctx, momentDeadline)
	defer cancel()
	if database := abilities.OfReader(reader).SQL; database != nil && r.chooseMoment(ctx, database.Shared(), state) {
		r.snapshotHolder = reader
	} else {
		_ = reader.Close() // it has only read
	}
}

// chooseMoment sets r.moments, and reports whether the reader holds a snapshot.
func (r *Run) chooseMoment(ctx context.Context, source *sqlread.Reader, state *checkpoint.State) (isHeld bool) {
	ofRun := sqlread.Moment(r.Spec.SnapshotOfRun(ctx))
	if r.plan.BlockSnapshot != "" {
		if source.UseSplitSnapshot(string(ofRun)); ofRun != "" && source.SplitSnapshot() != r.plan.BlockSnapshot {
			weaker.Report(r.Log, weaker.TablesApart)
		}
		return false
	}
	m := &r.moments
	m.insists = plan.KeepsMoments(r.Spec, r.Registry)
	m.isWatched, m.log = m.insists, r.Log
	if state.UnitCount() > 0 {
		for unit := range r.journal.EachUnit() {
			m.see(unit.Snapshot)
		}
	}
	if r.mayReadAgain(source, state) {
		m.repair = r.readAgain
	}
	unread := r.unreadSources(state)
	switch {
	case len(unread) == 0:
		return false
	case ofRun == "":
	case r.SplitCount() == 1 || source.CanJoinWith(ctx, ofRun, unread[0].split):
		m.shared, m.isOfRun = ofRun, true
		return false
	default:
		weaker.Report(r.Log, weaker.TablesApart)
	}
	// The only split has a view of its own. It needs more only to be divided, or to go on after a fault.
	isSmall := r.Spec.Table != nil && r.plannedRows() <= tablesync.SmallRows && state.UnitCount() == 0
	if r.SplitCount() == 1 && (!m.insists || isSmall || !source.HasPositions(unread[0].split)) {
		return false
	}
	if r.SplitCount() > 1 || r.mayDivide() {
		if err := source.HoldSplitSnapshot(ctx, r.Spec.Setting.Channel); err != nil {
			r.Log.Info("the splits share no snapshot", "err", err)
		}
	}
	if m.shared = source.Moment(); m.shared != "" {
		m.isWatched = true
		return true
	}
	if m.insists {
		r.takeStamps(ctx, source, unread)
	}
	return false
}

// unreadSource is a table or a query of the job, with the first of its splits that is not done.
type unreadSource struct {
	name  string
	split plugins.Split
}

// unreadSources also sets r.moments.hasManySources.
func (r *Run) unreadSources(state *checkpoint.State) (unread []unreadSource) {
	isListed := map[string]bool{}
	for id := range r.SplitCount() {
		split := r.splitOf(id)
		name := sqlread.SourceOf(split)
		if !isListed[name] && !state.Split(id).Done() {
			unread = append(unread, unreadSource{name, split})
		}
		isListed[name] = isListed[name] || !state.Split(id).Done()
	}
	r.moments.hasManySources = len(isListed) > 1
	return unread
}

// takeStamps gives each source its stamp. A resumed run goes on with that of its accepted units.
func (r *Run) takeStamps(ctx context.Context, source *sqlread.Reader, unread []unreadSource) {
	m := &r.moments
	m.stamps = map[string]sqlread.Moment{}
	isLarge := r.plannedRows() > tablesync.SmallRows
	for _, s := range unread {
		if earlier := m.seen[s.name]; earlier.IsStamp() {
			m.stamps[s.name] = earlier
			continue
		}
		hasUnits := m.seen[s.name] != ""
		stamp, err := steadyStamp(ctx, source, s.split, isLarge && !hasUnits && !m.hasManySources)
		// A large table that had no stamp under the last master was being written then.
		m.isWritten = m.isWritten || stamp.Text != "" && (stamp.Wait > 0 && (isLarge || hasUnits) || isLarge && hasUnits)
		switch {
		case err != nil:
			r.Log.Info("the source does not tell whether the table is written", "err", err)
		case stamp == sqlread.Stamp{}, stamp.Text == "" && !stamp.HasViews && r.SplitCount() > 1: // each night would report a loss
			m.isWatched, m.stamps = false, nil
			return
		case stamp.Moment() != "" && !hasUnits:
			m.stamps[s.name] = stamp.Moment()
			continue
		}
		if m.narrow(s.name); m.isNarrow && r.SplitCount() > 1 {
			source.ReportOneConnection(r.plannedRows())
		}
	}
}

// longestStampWait is how long a table waits to see whether its last write has been the last one.
const longestStampWait = 2 * time.Second

// steadyStamp asks a second time after a lost connection, and if it may wait for a table that has just been written.
// Without its stamp, one connection would read the whole table.
func steadyStamp(ctx context.Context, source *sqlread.Reader, split plugins.Split, mayWait bool) (sqlread.Stamp, error) {
	stamp, err := source.StampOf(ctx, split)
	switch {
	case err != nil && ctx.Err() == nil:
		source.Plugin().Disconnect()
	case err != nil || !mayWait || stamp.Wait <= 0 || stamp.Wait > longestStampWait || retry.Sleep(ctx, stamp.Wait) != nil:
		return stamp, err
	}
	return source.StampOf(ctx, split)
}

func (r *Run) plannedRows() (rows int64) {
	for id := range r.splits.Len() {
		rows += max(r.splits.Rows(id), 0)
	}
	return rows
}

// MomentOf returns the sqlread.Moment of a task that the machine has just assigned.
func (r *Run) MomentOf(task *job.Task) string { return string(r.moments.of(task.Split)) }

// AwaitsView reports whether a slot that has kept its view of the table shall read another split in it.
func (r *Run) AwaitsView(container string) bool {
	if !r.IsActive() || !r.isPlanned {
		return false
	}
	m := &r.moments
	isAwaited := m.want.Ready > 0 && slices.ContainsFunc(m.kept, func(v keptView) bool { return v.container == container })
	if !isAwaited {
		m.takeBack(container)
	}
	return isAwaited
}

// mayCut reports whether the parts of a running split would be read as of its moment. The reader is the master's.
func mayCut(ctx context.Context, reader plugins.Reader, split plugins.Split, moment sqlread.Moment) bool {
	if !moment.IsStamp() {
		return true
	}
	stamp, err := abilities.OfReader(reader).SQL.Shared().StampOf(ctx, split) // only such a reader has stamps
	return err == nil && stamp.Moment() == moment
}

// stepMoments is the Step of the machine, for a table that has its plan.
func (r *Run) stepMoments(now time.Time, ev sched.Event) []sched.Effect {
	m := &r.moments
	switch e := ev.(type) {
	case sched.AttemptEnded:
		ev = m.attemptEnded(now, e, r.sourceOf, r.mustGiveWay(now, e.Split))
	case sched.TaskRequested:
		if e.KeepsViewOf != "" {
			m.takeBack(e.Container)
		}
	case sched.LoansLost:
		m.kept = slices.DeleteFunc(m.kept, func(v keptView) bool { return v.container == e.Container })
	case sched.Tick:
		m.kept = slices.DeleteFunc(m.kept, func(v keptView) bool { return now.Sub(v.since) > viewPatience })
	}
	return m.limit(r.machine.Step(now, ev), r.machine.Attempts())
}

// sourceOf returns "" for a split of another plan.
func (r *Run) sourceOf(split int) string {
	if split < 0 || split >= r.SplitCount() {
		return ""
	}
	return sqlread.SourceOf(r.splitOf(split))
}
