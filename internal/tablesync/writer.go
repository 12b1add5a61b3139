package tablesync

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"iter"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// slotWriter adds to each unit what the commit needs of its rows: their keys, and a sample.
type slotWriter struct {
	plugins.Writer
	keys    *keyWriter
	sampler sampler
	split   int
	view    func() changelog.Snapshot // nil unless the run needs it
}

// ForSlot returns the writer that a slot uses in place of a new one. It does no I/O.
func ForSlot(writer plugins.Writer, o Options) (plugins.Writer, error) {
	r, err := Attach(writer, o)
	if r == nil {
		return writer, err
	}
	return &slotWriter{Writer: writer, keys: &r.keys, sampler: sampler{columns: r.plan.Sampled}, view: o.Snapshot}, nil
}

// NeedsSnapshot reports whether the slots must record the snapshot of their rows for the next position. That is so if a
// sync by log compares a table without a key, and if it applies changes.
func NeedsSnapshot(plan *job.Plan) bool {
	var p syncPlan
	return json.Unmarshal(plan.Sync, &p) == nil && p.needsSnapshot(plan)
}

func (p *syncPlan) needsSnapshot(plan *job.Plan) bool {
	if p.Next == nil || p.Next.Log.At == "" || p.Next.Replays {
		return false
	}
	return plan.IsByLog || !p.Table.HasKey && p.Table.Key == nil
}

// snapshotOf returns the snapshot in which the run has read all its rows; "" if there is no single one, or if it is unknown.
func (r *Run) snapshotOf(units iter.Seq[plugins.Manifest]) (view changelog.Snapshot) {
	if plan := r.o.Plan; r.plan.needsSnapshot(plan) && plan.IsByLog && (plan.Logged.IsAppend() || plan.Logged.Changes == 0) {
		return changelog.ExactSnapshot
	}
	for unit := range units {
		if unit.View == "" || view != "" && view != changelog.Snapshot(unit.View) {
			return ""
		}
		view = changelog.Snapshot(unit.View)
	}
	return view
}

// Unwrap lets plugins.As find the interfaces of the plugin.
func (w *slotWriter) Unwrap() plugins.Writer { return w.Writer }

// Open implements plugins.Writer.
func (w *slotWriter) Open(ctx context.Context, a plugins.Attempt) (*plugins.Manifest, error) {
	w.discardUnit()
	w.split = a.Split.ID
	return w.Writer.Open(ctx, a)
}

// Write implements plugins.Writer. It takes the sample first, because the plugin converts the batch.
func (w *slotWriter) Write(ctx context.Context, b *plugins.Batch) error {
	w.sampler.add(b)
	err := w.Writer.Write(ctx, b)
	if _, isRefusal := errors.AsType[*plugins.RowErrors](err); err != nil && !isRefusal {
		return err
	}
	return cmp.Or(w.keys.flush(ctx), err)
}

// Seal implements plugins.Writer. The keys are durable before the target records the unit.
func (w *slotWriter) Seal(ctx context.Context, u plugins.Unit) (_ plugins.Manifest, err error) {
	if u.KeyFile, err = w.keys.seal(); err != nil {
		return plugins.Manifest{}, err
	}
	if sample := w.sampler.seal(); isSampled(w.split, u.Sequence) {
		u.Sample = sample
	}
	if w.view != nil {
		u.View = string(w.view())
	}
	return w.Writer.Seal(ctx, u)
}

// Close implements plugins.Writer. The watchdog of a slot may call it while the plugin hangs, so the plugin comes first.
func (w *slotWriter) Close() error {
	err := w.Writer.Close()
	w.discardUnit()
	return err
}

func (w *slotWriter) discardUnit() {
	_, _ = w.keys.seal() // no manifest names this file
	w.sampler.seal()
}
