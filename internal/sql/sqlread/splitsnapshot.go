package sqlread

import (
	"context"
	"strings"
)

// The splits of a table share one snapshot if the source gives that without a lock. Unlike with consistency: snapshot,
// a split that cannot join it takes its own, and the summary of the run says so.

// SplitSnapshotHolder is a Database that has such snapshots.
type SplitSnapshotHolder interface {
	// ExportForSplits takes a snapshot for so many slots. It lives until the reader is closed, which must read nothing.
	// The token is "" if this kind of server has none. An error says why this server should hold none.
	ExportForSplits(ctx context.Context, slots int) (token string, _ error)
}

// HoldSplitSnapshot takes the snapshot, if the source is fit for one. A table looks empty in a snapshot that is older than
// its TRUNCATE. So the source must not have queries or functions, whose tables the reader could not check for that.
func (r *Reader) HoldSplitSnapshot(ctx context.Context, slots int) (err error) {
	holder, canHold := r.db.(SplitSnapshotHolder)
	if !canHold || len(r.Job.Endpoints) != 1 || len(r.Job.Endpoints[0].Queries) > 0 {
		return nil
	}
	if r.MayHaveEffects() || strings.Contains(strings.ToLower(r.Job.SelectedExpressions()), "select") {
		return nil
	}
	r.splitSnapshot, err = holder.ExportForSplits(ctx, slots)
	return err
}

// SplitSnapshot returns the token of the snapshot that the reader holds, or that its splits join; "" for none.
func (r *Reader) SplitSnapshot() string { return r.splitSnapshot }

// UseSplitSnapshot lets the next splits join the snapshot that another reader holds.
func (r *Reader) UseSplitSnapshot(token string) { r.splitSnapshot = token }
