package sqlread

import (
	"context"
	"errors"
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
// its TRUNCATE. So the reader must be able to check each table that the source reads. The error says why there is no snapshot.
func (r *Reader) HoldSplitSnapshot(ctx context.Context, slots int) (err error) {
	holder, canHold := r.db.(SplitSnapshotHolder)
	switch {
	case !canHold || r.Job.HasQueries(): // each querySql is a source of its own
		return nil
	case len(r.Job.Endpoints) != 1:
		return errors.New("the source has several servers")
	case r.MayHaveEffects():
		return errors.New("the job calls a function that may read other tables")
	case strings.Contains(strings.ToLower(r.Job.SelectedExpressions()), "select"):
		return errors.New("a column has a subquery")
	}
	r.splitSnapshot, err = holder.ExportForSplits(ctx, slots)
	return err
}

// SplitSnapshot returns the token of the snapshot that the reader holds, or that its splits join; "" for none.
func (r *Reader) SplitSnapshot() string { return r.splitSnapshot }

// UseSplitSnapshot lets the next splits join the snapshot that another reader holds.
func (r *Reader) UseSplitSnapshot(token string) { r.splitSnapshot = token }
