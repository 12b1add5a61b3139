package follow

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/internal/tablesync"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// cursor is the position of the tables of one list that have joined at the same position.
type cursor struct {
	job.StreamCursor
	stored tablesync.StreamCursor
}

// transaction is the open transaction of the target.
type transaction struct {
	isBegun bool
	counts  map[*table]*job.StreamedCounts
	// hasRows has the tables whose last change has left a row.
	hasRows map[*table]bool
	oldest  time.Time
	// hasLookedUp says that it has rows from queries, which may be newer than its position.
	hasLookedUp bool

	// notBefore is the first offset at which all tables are in one state again, after some were compared.
	notBefore cdc.Offset
}

// take applies a batch, and commits if it may.
func (f *Follower) take(ctx context.Context, b *changelog.Batch) error {
	defer f.awaitAhead()
	prepare := f.prepare
	if len(b.Steps) > 0 && !b.IsLast && (b.Position == "" || !f.o.Task.IsEndless || b.Offset < f.open.notBefore) {
		prepare = f.prepareBeforeMore
	}
	if err := prepare(ctx, f.tablesOf(b)); err != nil {
		return err
	}
	if f.open.oldest.IsZero() {
		f.open.oldest = b.Oldest
	}
	if err := f.applySteps(ctx, b); err != nil {
		return err
	}
	switch {
	case b.Position == "" || b.Offset < f.open.notBefore || !b.IsLast && f.awaitsGuard():
		return nil
	case f.open.isBegun || b.IsLast || f.progress.isDueToStore(b.Position):
		if err := f.commit(ctx, b); err != nil {
			return err
		}
	}
	f.progress.reached = b.Position
	f.reach(b.Offset)
	return nil
}

// tablesOf includes those into which a delete may cascade.
func (f *Follower) tablesOf(b *changelog.Batch) []*table {
	found := map[*table]bool{}
	for _, s := range b.Steps {
		for i := range s.Changes {
			found[f.shards[i].table] = true
		}
		if s.Cascades {
			f.shards[s.Table].table.addDescendants(found, map[*table]bool{})
		}
	}
	return inOrder(found)
}

func inOrder[T any](tables map[*table]T) []*table {
	return slices.SortedFunc(maps.Keys(tables), func(a, b *table) int { return a.index - b.index })
}

func (f *Follower) begin(ctx context.Context) error {
	if f.open.isBegun {
		return nil
	}
	f.open.isBegun = true
	f.open.counts, f.open.hasRows = map[*table]*job.StreamedCounts{}, map[*table]bool{}
	return f.applier.Begin(ctx)
}

func (f *Follower) countsOf(t *table) *job.StreamedCounts {
	if f.open.counts[t] == nil {
		f.open.counts[t] = new(job.StreamedCounts)
	}
	return f.open.counts[t]
}

// count notes what the transaction has done to a table.
func (f *Follower) count(t *table, c plugins.Changes) {
	f.countsOf(t).Add(job.StreamedCounts{Changes: c})
	t.guarded = *t.guarded.Plus(&c)
	if written := c.Inserted + c.Updated + c.Unchanged; written+c.Deleted > 0 {
		f.open.hasRows[t] = written > 0
	}
}

// applySteps writes a batch. Beside a large one with only ordinary changes, it lets the next one be decoded.
func (f *Follower) applySteps(ctx context.Context, b *changelog.Batch) (err error) {
	if !isPlain(b) {
		for _, s := range b.Steps {
			if err := f.apply(ctx, s); err != nil {
				return err
			}
		}
		return nil
	}
	if err := f.begin(ctx); err != nil {
		return err
	}
	decoded := f.ahead.decoded
	f.ahead.decoded = nil
	if decoded == nil {
		if decoded, err = f.decodeStep(ctx, b.Steps[0], false); err != nil {
			return err
		}
	}
	if b.IsLarge() && !b.IsLast {
		f.decodeAhead(ctx)
	}
	return f.writeDecoded(ctx, decoded)
}

// apply writes one step.
func (f *Follower) apply(ctx context.Context, s *changelog.Step) error {
	if err := f.begin(ctx); err != nil {
		return err
	}
	if s.AltersPartitions {
		for _, c := range s.Changes[s.Table] {
			if err := f.followPartitions(ctx, f.shards[s.Table].table, &c); err != nil {
				return err
			}
		}
		return nil
	}
	decoded, err := f.decodeStep(ctx, s, false)
	if err != nil {
		return err
	}
	if s.Cascades {
		f.noteCascadeForAudit(f.shards[s.Table].table)
		if err := f.cascade(ctx, f.shards[s.Table].table, decoded.changed); err != nil {
			return err
		}
	}
	return f.writeDecoded(ctx, decoded)
}

func (f *Follower) writeDecoded(ctx context.Context, d *decodedStep) error {
	for t, counts := range d.counts {
		f.countsOf(t).Add(*counts)
	}
	if err := f.noteForAudit(ctx, d.changed); err != nil {
		return err
	}
	return f.write(ctx, d.changed)
}

// write sends some changes to the target, and counts them.
func (f *Follower) write(ctx context.Context, changed map[*table]*changelog.TableChanges) error {
	var list []*changelog.TableChanges
	for _, t := range inOrder(changed) {
		list = append(list, changed[t])
	}
	if err := f.applier.Apply(ctx, list); err != nil {
		return err
	}
	var bytes, rows int64
	for t, c := range changed {
		f.count(t, c.Changes)
		f.countsOf(t).BytesWritten += c.BytesWritten
		f.countsOf(t).Hash += c.Hash
		bytes, rows = bytes+c.BytesWritten, rows+c.Changes.Inserted+c.Changes.Updated
	}
	return retry.Sleep(ctx, f.o.Limiter.Book(bytes, rows))
}

// awaitsGuard reports whether a stream with an end has deleted so much that only its end can tell whether that is too much.
func (f *Follower) awaitsGuard() bool {
	return !f.o.Task.IsEndless && slices.ContainsFunc(f.tables, func(t *table) bool { return t.target != nil && t.mayBeMassDelete() })
}

func (t *table) mayBeMassDelete() bool {
	return tablesync.MayBeMassDelete(t.settings, t.guarded, t.hasKey())
}

// check precedes the commit of a table's changes.
func (f *Follower) check(ctx context.Context, t *table) error {
	hasRows, isChanged := f.open.hasRows[t]
	if isChanged && !hasRows {
		rows, err := t.target.CountRows(ctx, 1)
		if err != nil {
			return err
		}
		hasRows = rows > 0
	}
	if t.mayBeMassDelete() || isChanged && !hasRows && tablesync.MayEmpty(t.spec, t.settings, t.guarded) {
		rows, err := t.target.CountRows(ctx, 2*t.guarded.Deleted+t.guarded.Inserted)
		if err != nil {
			return err
		}
		oldRows := rows + t.guarded.Deleted - t.guarded.Inserted
		if tablesync.IsMassDelete(t.guarded, t.hasKey(), oldRows) {
			if err := tablesync.RefuseMassDelete(ctx, t.cursor.stored, t.Entry, oldRows); err != nil {
				return err
			}
		}
	}
	if !isChanged || t.isEmpty != nil && *t.isEmpty != hasRows {
		return nil
	}
	t.isEmpty = new(!hasRows)
	return tablesync.NoteEmptiness(ctx, t.cursor.stored, t.Entry, !hasRows)
}

// commit stores the position with the rows. The records of the changed tables and the entries of the cursors are the fence.
func (f *Follower) commit(ctx context.Context, b *changelog.Batch) error {
	if err := f.begin(ctx); err != nil {
		return err
	}
	if f.open.hasLookedUp {
		seen, err := f.control.End(ctx)
		if err != nil {
			return err
		}
		f.progress.seen = seen
	}
	if f.progress.seen == "" || f.offsetOf(f.progress.seen) < f.offsetOf(b.Position) {
		f.progress.seen = b.Position
	}
	entries := map[*cursor][]string{}
	for _, t := range inOrder(f.open.counts) {
		if err := f.check(ctx, t); err != nil {
			return blame(ctx, t, err)
		}
		entries[t.cursor] = append(entries[t.cursor], t.Entry)
	}
	if b.IsLast {
		if err := f.endMaintenance(ctx); err != nil {
			return err
		}
	}
	for _, c := range f.cursors {
		to := tablesync.LogCursor{At: string(b.Position), Job: c.Job, Seen: string(f.progress.seen), IsExact: true}
		if err := c.stored.Move(ctx, to, entries[c]); err != nil {
			return err
		}
	}
	hasStoredAll, err := f.applier.Commit(ctx)
	if err != nil {
		return err
	}
	if f.o.Task.Confirms && hasStoredAll {
		f.batcher.Confirm(b.Position)
	}
	f.committed(b.Position)
	return nil
}

// committed adds the transaction to the state.
func (f *Follower) committed(position cdc.Position) {
	done := f.open
	f.open = transaction{}
	f.progress.stored, f.progress.storedAt = position, time.Now()
	f.change(func(s *job.StreamState) {
		for t, counts := range done.counts {
			sum := s.Tables[t.Table.Name]
			sum.Add(*counts)
			sum.Planned = t.plan.Plan.SchemaChanges
			if sum.Plan == nil && f.o.Task.SendsPlans {
				sum.Plan = &job.Plan{Run: t.plan.Run, Columns: t.plan.Plan.Columns, Source: t.plan.Source, Target: t.plan.Target}
			}
			s.Tables[t.Table.Name] = sum
			t.hasNewRows = t.hasNewRows || counts.Changes.Inserted > 0
			if f.o.Task.IsEndless {
				t.guarded = plugins.Changes{}
			}
		}
		if s.Oldest.IsZero() {
			s.Oldest = done.oldest
		}
		if !done.oldest.IsZero() {
			s.DelayMillis = max(time.Since(done.oldest), 0).Milliseconds()
			f.progress.changedAt = time.Now()
		}
	})
}
