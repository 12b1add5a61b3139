package sqlwrite

import (
	"context"
	"errors"
	"fmt"

	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlmigrate"
	"github.com/weft-hadoop/weft/plugins"
)

// claim takes over the split's checkpoint row, even from a hanging attempt, and returns the newest
// committed unit. Without exactlyOnce there is no row. Call it after PrepareAttempt, on the same
// session.
func (w *Writer) claim(ctx context.Context, a plugins.Attempt) (newest *plugins.Manifest, err error) {
	if !w.Config.ExactlyOnce {
		return nil, nil
	}
	s := w.DB.Session()
	w.DB.RemoveTag(ctx, s)
	c := w.DB.Checkpoints()
	if a.Generation > 1 || a.Number > 1 {
		superseded, err := c.Superseded(ctx, s, a)
		if err != nil {
			return nil, w.explainMissingCheckpoints(err)
		}
		if superseded {
			w.DB.KillSessionOf(ctx, s, a.Split.ID)
		}
	}
	var stored sqldb.Progress
	err = sqldb.DefaultBackoff().Do(ctx, w.System.IsLockConflict, func() (err error) {
		newest, stored, err = c.Claim(ctx, s, a)
		return err
	})
	if err != nil {
		return nil, w.explainMissingCheckpoints(err)
	}
	w.sampler = newSampler(&w.System.Dialect, w.load.Table.Keys, a.Target, stored.Sample)
	w.committedSums = new(sqldb.Sums)
	if newest != nil {
		w.committedSums = stored.Before.Plus(newest.Unit)
	}
	w.DB.SetTag(ctx, s, w.DB.TagOfSplit(a.Split.ID))
	return newest, nil
}

// commit commits the rows of a unit with their checkpoint row. If the answer is lost, a new
// connection looks up the outcome, and renewed is true.
func (w *Writer) commit(ctx context.Context, s sqldb.Session, a plugins.Attempt, m plugins.Manifest) (renewed bool, err error) {
	defer func() {
		if err == nil {
			w.committedSums = w.committedSums.Plus(m.Unit)
		}
	}()
	if w.Config.ExactlyOnce {
		progress := sqldb.Progress{Sample: w.sampler.withUnit(), Before: w.committedSums}
		if err := w.DB.Checkpoints().Advance(ctx, s, a, m, progress); err != nil {
			return false, err
		}
	}
	sure, cancel := context.WithTimeout(context.WithoutCancel(ctx), sqldb.CommitTimeout)
	_, err = s.Exec(sure, "COMMIT")
	cancel()
	if err == nil {
		w.updateSample(ctx, s, a, m)
	}
	if err == nil || !w.Config.ExactlyOnce {
		return false, err
	}
	if !s.Broken() && !w.System.IsCommitUnknown(err) {
		return false, err // a refusal: nothing was committed
	}
	w.Setup.Log.Warn("the answer to COMMIT was lost; reading back", "split", m.Split, "unit", m.Sequence, "err", err)
	w.DB.Disconnect()
	committed, rerr := w.committed(ctx, a, m)
	if rerr != nil {
		return true, fmt.Errorf("the answer to COMMIT was lost: %w", errors.Join(rerr, err))
	}
	if !committed {
		return true, &plugins.Error{Class: plugins.Transient, Reason: plugins.ReasonUnreachable,
			Err: fmt.Errorf("the answer to COMMIT was lost, and it had not happened: %w", err)}
	}
	if s, err = w.DB.Connect(ctx); err == nil {
		w.updateSample(ctx, s, a, m)
	}
	return true, nil
}

// updateSample adds the rows of the committed unit to the sample.
func (w *Writer) updateSample(ctx context.Context, s sqldb.Session, a plugins.Attempt, m plugins.Manifest) {
	if w.sampler == nil || len(w.sampler.unit) == 0 {
		return
	}
	now := w.sampler.withUnit()
	if w.detectDeletions(ctx, s, w.sampler.stored, now) {
		now.HadDeletions = true
		if err := w.DB.Checkpoints().StoreSample(ctx, s, a, m, sqldb.Progress{Sample: now, Before: w.committedSums}); err != nil {
			w.Setup.Log.Warn("that rows disappear could not be noted", "err", err) // the next unit notes it
		}
	}
	w.sampler.stored, w.sampler.unit = now, nil
}

// committed checks on a new connection whether m was committed, and tags that connection.
func (w *Writer) committed(ctx context.Context, a plugins.Attempt, m plugins.Manifest) (yes bool, err error) {
	again := func(err error) bool { return plugins.ClassOf(err) == plugins.Transient || w.System.IsLockConflict(err) }
	err = sqldb.DefaultBackoff().Do(ctx, again, func() error {
		s, err := w.DB.Connect(ctx)
		if err != nil {
			return err
		}
		w.DB.KillSessionOf(ctx, s, m.Split)
		if yes, err = w.DB.Checkpoints().Committed(ctx, s, a, m); err != nil {
			return w.System.WrapError("read back the checkpoint", err)
		}
		w.DB.SetTag(ctx, s, w.DB.TagOfSplit(m.Split))
		return nil
	})
	return yes, err
}

// errRelaxed makes the slot write its unit again.
var errRelaxed = &plugins.Error{Class: plugins.Transient, Err: errors.New("weft has changed the table, so that it takes all rows")}

// relaxForRows follows the sending of a batch. It ends the unit if weft has changed the table so that it takes a refused row.
func (w *Writer) relaxForRows(ctx context.Context, b *plugins.Batch) error {
	if w.load.Refusals.Len() == 0 || w.IsStreamed || !w.Migrator.MayRelax() {
		return nil
	}
	found, err := w.Migrator.BlameRows(ctx, &sqlmigrate.RefusedRows{LoadTarget: w.load.LoadTarget, Attempt: w.load.Attempt, Batch: b, Rows: w.load.Refusals.Rows()})
	if err != nil {
		return w.failSession("find the part of "+w.Target.String()+" that refuses a row", err)
	}
	if len(found) == 0 {
		return nil
	}
	w.closeComparer()
	w.DB.UntagBeforeClose()
	w.DB.Disconnect()
	for _, c := range found {
		if err := w.Migrator.Relax(ctx, c); err != nil {
			return err
		}
	}
	return errRelaxed
}
