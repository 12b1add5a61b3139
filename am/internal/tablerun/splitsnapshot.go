package tablerun

import (
	"context"
	"time"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/support/weaker"
	"github.com/weft-hadoop/weft/plugins"
)

// splitSnapshotDeadline is how long the splits wait for a snapshot, which they can do without.
const splitSnapshotDeadline = 10 * time.Second

// holdSplitSnapshot lets the splits show one moment of the source, if that needs no lock. It follows the preparation of
// the target, whose preSql may change the source. Nothing stores the snapshot, so a resumed run takes a new one.
func (r *Run) holdSplitSnapshot(ctx context.Context, state *checkpoint.State) {
	if !r.wantsSplitSnapshot(state) {
		return
	}
	reader, err := r.newReader()
	if err != nil { // each slot reports it
		return
	}
	r.snapshotHolder = reader
	if database := abilities.OfReader(reader).SQL; database != nil {
		limited, cancel := context.WithTimeout(ctx, splitSnapshotDeadline)
		defer cancel()
		err = database.Shared().HoldSplitSnapshot(limited, r.Spec.Setting.Channel)
	}
	isHeld := r.SplitSnapshot() != ""
	if !isHeld {
		r.releaseSnapshot()
	}
	if err != nil {
		r.Log.Info("the splits share no snapshot", "err", err)
	}
	if err != nil || isHeld && r.isResumed {
		weaker.Report(r.Log, weaker.Moments)
	}
}

// wantsSplitSnapshot reports whether the source has several splits, of which some are unread and have no other snapshot.
func (r *Run) wantsSplitSnapshot(state *checkpoint.State) bool {
	readsTable := r.plan.Logged == nil && r.plan.History == nil
	hasOther := r.snapshotHolder != nil || r.plan.BlockSnapshot != ""
	if r.Spec.Setting.Consistency != plugins.ConsistencySplit || !readsTable || hasOther || r.SplitCount() < 2 {
		return false
	}
	for id := range r.SplitCount() {
		if !state.Split(id).Done() {
			return true
		}
	}
	return false
}

// SplitSnapshot returns the token of the snapshot that the splits share; "" for none. It may be used while the run assigns tasks.
func (r *Run) SplitSnapshot() string {
	if database := abilities.OfReader(r.snapshotHolder).SQL; database != nil {
		return database.Shared().SplitSnapshot()
	}
	return ""
}
