package sqlread

import (
	"context"
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/weaker"
	"github.com/weft-hadoop/weft/plugins"
)

// SplitSnapshotHolder is a Database with snapshots that any connection can join, and that need no lock. Its BeginSplit
// joins SplitSnapshot, or fails with RefuseMoment.
type SplitSnapshotHolder interface {
	// ExportForSplits takes a snapshot for so many slots. It lives until the reader is closed, which must read nothing.
	// The token is "" if this kind of server has none. An error says why this server should hold none.
	ExportForSplits(ctx context.Context, slots int) (token string, _ error)
}

// MayShareSnapshot reports whether the source is fit for a shared snapshot. A table looks empty in a snapshot that is
// older than its TRUNCATE. So the reader must be able to check each table that the source reads, and a function or a
// subquery in a column would hide one. Each querySql is a source of its own.
func (r *Reader) MayShareSnapshot() bool {
	_, canHold := r.db.(SplitSnapshotHolder)
	return canHold && !r.Job.HasQueries() && len(r.Job.Endpoints) == 1 && !r.MayHaveEffects() &&
		!strings.Contains(strings.ToLower(r.Job.SelectedExpressions()), "select")
}

// SnapshotExpirer is a SplitSnapshotHolder whose server drops an old snapshot, although somebody still needs it.
type SnapshotExpirer interface{ SnapshotsExpire() }

// MayShareWithRun is MayShareSnapshot for the snapshot of all tables. One that expires would tear the last tables of a long run.
func (r *Reader) MayShareWithRun() bool {
	_, expires := r.db.(SnapshotExpirer)
	return !expires && r.MayShareSnapshot() && r.Grows() == ""
}

// HoldSplitSnapshot takes a shared snapshot, if the source is fit for one. Moment then returns it. The error says why
// this server has none.
func (r *Reader) HoldSplitSnapshot(ctx context.Context, slots int) error {
	if !r.MayShareSnapshot() {
		return nil
	}
	token, err := r.db.(SplitSnapshotHolder).ExportForSplits(ctx, slots)
	if token != "" {
		r.moment = Moment(sharedPrefix + token)
	}
	return r.db.WrapError("take a snapshot", err)
}

// SnapshotScope is equal for the readers that can join the same snapshots.
func (r *Reader) SnapshotScope() string {
	e := r.Job.Endpoints[0]
	return fmt.Sprint(e.Addresses(), e.Targets[0].Database)
}

// Moment returns the moment that the reader holds, or that its splits join.
func (r *Reader) Moment() Moment { return r.moment }

// SplitSnapshot returns the plugin's token of a shared Moment; "" for any other.
func (r *Reader) SplitSnapshot() string {
	if token, isShared := strings.CutPrefix(string(r.moment), sharedPrefix); isShared {
		return token
	}
	return ""
}

// UseSplitSnapshot takes the Moment of a task, and lets the reader name its views.
func (r *Reader) UseSplitSnapshot(token string) { r.moment, r.namesViews = Moment(token), true }

// PreferSnapshotOfRun lets a reader of the master join a shared Moment, which may be "". If it cannot, it reads the table
// as it is now, and the summary says so.
func (r *Reader) PreferSnapshotOfRun(token string) {
	r.moment, r.onRefusal = Moment(token), func() { weaker.Report(r.Setup.Log, weaker.TablesApart) }
}

// CanJoin reports whether a shared moment still exists, and shows the rows of a split's table.
func (r *Reader) CanJoin(ctx context.Context, m Moment, s Split) bool {
	defer func(own Moment) { r.moment = own }(r.moment)
	r.moment = m
	err := r.db.BeginSplit(ctx, s)
	if err == nil {
		err = r.db.EndSplit(ctx)
	}
	if err != nil {
		r.Setup.Log.Info("the table is not read in the snapshot of the run", "err", err)
		r.db.Disconnect()
	}
	return err == nil
}

// CanJoinWith is CanJoin for a split of the plan.
func (r *Reader) CanJoinWith(ctx context.Context, m Moment, split plugins.Split) bool {
	s, _, err := r.Job.ParseSplit(split, "")
	return err == nil && r.CanJoin(ctx, m, s)
}
