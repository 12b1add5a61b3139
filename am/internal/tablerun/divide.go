package tablerun

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/weft-hadoop/weft/am/sched"
	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/fsys/faultpoint"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/plugins"
)

// Timeouts of the questions to a plugins.Divider. A split stands still while it is divided.
const (
	estimateDeadline = 10 * time.Second
	divideDeadline   = 20 * time.Second
)

// divisionState has the splits that divisions have added to those of the plan.
type divisionState struct {
	parts   []plugins.Split // their ids follow those of the plan
	divided map[int]bool    // by id
}

// loadDivisions takes the parts of earlier generations. planned is the number of splits in the plan.
func (r *Run) loadDivisions(state *checkpoint.State, planned int) error {
	if len(state.Parts) > 0 && state.Parts[0].ID != planned {
		return fmt.Errorf("load plan: %w: the first part in the journal is split %d, the plan has %d", checkpoint.ErrCorrupt, state.Parts[0].ID, planned)
	}
	r.divisions = divisionState{parts: state.Parts, divided: map[int]bool{}}
	for _, d := range state.Divisions {
		r.divisions.divided[d.Split] = true
	}
	return nil
}

// splitOf returns a planned split or a part.
func (r *Run) splitOf(id int) plugins.Split {
	if planned := r.splits.Len(); id >= planned {
		return r.divisions.parts[id-planned]
	}
	return r.splits.At(id)
}

// rowsOf returns the estimated rows of a split. It is much faster than splitOf.
func (r *Run) rowsOf(id int) int64 {
	if id < r.splits.Len() {
		return r.splits.Rows(id)
	}
	return r.splitOf(id).Rows
}

// mayDivide reports whether the job and its target allow to divide splits. With one slot the order of rows is kept.
func (r *Run) mayDivide() bool {
	keepsOrder := r.plan.KeepsOrder || plugins.TargetInfoOf(r.committer).KeepsOrder
	hasOneReader := r.plan.Kept == nil && r.plan.Converted == nil // the source could not divide the earlier rows of the target
	return r.Spec.Setting.Channel > 1 && hasOneReader && !r.Spec.Setting.KeepSplits && !keepsOrder
}

// withDivider calls ask with a new reader, if that is a plugins.Divider. No error and no panic ends the run, because
// the split can continue undivided.
func (r *Run) withDivider(ctx context.Context, ask func(plugins.Reader, plugins.Divider) error) {
	var err error
	defer func() {
		if value := recover(); value != nil {
			err = fmt.Errorf("panic: %v", value)
		}
		if err != nil && ctx.Err() == nil {
			r.Log.Info("a split is not divided", "err", err)
		}
	}()
	reader, err := r.newReader()
	if err != nil {
		return
	}
	defer func() { err = errors.Join(err, reader.Close()) }()
	if divider := abilities.OfReader(reader).Divider; divider != nil {
		err = ask(reader, divider)
	}
}

// estimate asks the source for the rest of some splits, in the background. After an error the others count as 0.
// So does a split whose parts would lose its moment.
func (r *Run) estimate(ctx context.Context, e sched.Estimate) {
	splits := make([]plugins.Split, len(e.Splits))
	dividable := map[int]sqlread.Moment{} // by the index in splits
	for i, rest := range e.Splits {
		if splits[i] = r.splitOf(rest.Split); r.moments.allowsParts(splits[i]) {
			dividable[i] = r.moments.of(splits[i])
		}
	}
	r.goroutines.Go(func() {
		r.withDivider(ctx, func(reader plugins.Reader, source plugins.Divider) error {
			for i, rest := range e.Splits {
				err := retry.Call(ctx, estimateDeadline, "estimate the rest of a split", func(ctx context.Context) error {
					if moment, ok := dividable[i]; !ok || !mayCut(ctx, reader, splits[i], moment) {
						return nil
					}
					rows, err := source.RowsAfter(ctx, splits[i], rest.At, rest.Read)
					if err == nil {
						e.Splits[i].Rows = rows
					}
					return err
				})
				if err != nil {
					return err
				}
			}
			return nil
		})
		r.o.Host.Send(sched.Estimated(e))
	})
}

// divide asks the source for the parts of a split, in the background.
func (r *Run) divide(ctx context.Context, e sched.Divide) {
	split := r.splitOf(e.Split)
	r.goroutines.Go(func() {
		cut := sched.Cut{Split: e.Split}
		r.withDivider(ctx, func(_ plugins.Reader, source plugins.Divider) error {
			return retry.Call(ctx, divideDeadline, "divide a split", func(ctx context.Context) error {
				parts, err := source.Divide(ctx, split, e.At, e.Parts)
				if err != nil || len(parts) < 2 {
					return err
				}
				cut.Parts = parts
				return nil
			})
		})
		r.o.Host.Send(cut)
	})
}

// journalDivision queues the record of a division.
func (r *Run) journalDivision(ctx context.Context, e sched.JournalDivision) {
	r.Log.Info("split divided", "split", e.Split, "parts", len(e.Parts), "first", e.Parts[0].ID)
	r.divisions.parts, r.divisions.divided[e.Split] = append(r.divisions.parts, e.Parts...), true
	faultpoint.At("divide.split.before")
	division := &checkpoint.Division{Split: e.Split, Units: e.Units, Parts: e.Parts}
	r.journal.Queue(checkpoint.Record{Division: division}, func() {
		r.load.saveDivision(ctx, division)
		r.o.Host.Send(sched.DivisionJournalled{Split: e.Split})
		faultpoint.At("divide.split.after")
	})
}
