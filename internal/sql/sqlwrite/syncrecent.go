package sqlwrite

import (
	"context"

	"github.com/weft-hadoop/weft/plugins"
)

// isRecent reports whether the run reads only recent rows. It then looks only at their keys in the target.
func (w *Writer) isRecent() bool { return w.plan != nil && w.plan.Position.IsRecent }

// countRecent completes w.difference for a run that reads only recent rows.
func (w *Writer) countRecent(ctx context.Context, s Session, units []plugins.Manifest) (err error) {
	d := w.difference
	if d.Unchanged, d.Inserted, err = w.keyFolder.CountRows(ctx, units); err != nil || d.Inserted == 0 {
		return err
	}
	d.Updated, err = queryNumber(ctx, s, "SELECT COUNT(*) FROM "+w.newMerge(s).stagedInTarget())
	d.Inserted -= d.Updated
	return err
}

// stagedInTarget selects the staged rows whose keys the target has.
func (m merge) stagedInTarget() string {
	return m.staging + " s WHERE EXISTS (SELECT 1 FROM " + m.into + " t WHERE " + m.sameKey + " AND " + m.isLive() + ")"
}
