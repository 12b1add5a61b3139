package enginetest

import (
	"context"
	"encoding/json"
	"maps"

	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

// stagingWriter writes into a Transactional store. The rows of a run wait in staged units, and its commit applies them in
// one transaction.
type stagingWriter struct {
	*storeWriter
	unit []Row
}

var _ interface {
	plugins.Writer
	plugins.KeyedTarget
} = (*stagingWriter)(nil)

// unitID names a sealed unit within its run.
type unitID struct {
	Generation               int64
	Split, Attempt, Sequence int
}

func unitOf(m plugins.Manifest) unitID { return unitID{m.Generation, m.Split, m.Number, m.Sequence} }

// Open implements plugins.Writer.
func (w *stagingWriter) Open(_ context.Context, a plugins.Attempt) (*plugins.Manifest, error) {
	w.attempt, w.unit = a, nil
	return nil, nil
}

// Write implements plugins.Writer.
func (w *stagingWriter) Write(ctx context.Context, b *plugins.Batch) error {
	c, err := w.read(ctx, "store compare")
	if err != nil {
		return err
	}
	rows, refusal := w.accept(b)
	for _, row := range rows {
		if w.unit = append(w.unit, row); w.hasKey() {
			w.sync.NoteRow(keyOf(row[KeyColumn]), w.stateOf(c, row))
		}
	}
	return refusal
}

// Seal implements plugins.Writer.
func (w *stagingWriter) Seal(ctx context.Context, u plugins.Unit) (plugins.Manifest, error) {
	m, rows := plugins.ManifestOf(w.attempt, u), w.unit
	w.unit = nil
	return m, w.change(ctx, "store stage", func(c *Contents) error {
		units := map[unitID][]Row{unitOf(m): rows}
		maps.Copy(units, c.staged[w.run])
		c.staged[w.run] = units
		return nil
	})
}

// stagedCommit is the Data of the operation that applies a run.
type stagedCommit struct {
	Units   []unitID
	Deleted []int64
}

// Plan implements plugins.Committer.
func (w *stagingWriter) Plan(ctx context.Context, units []plugins.Manifest) (_ []plugins.Op, err error) {
	var commit stagedCommit
	var changes plugins.Changes
	for _, m := range units {
		commit.Units = append(commit.Units, unitOf(m))
		changes.Inserted += m.Counters.RowsWritten
	}
	if !w.hasKey() {
		changes.Deleted = int64(len(w.store.Contents().rows(w.table)))
	} else if changes, commit.Deleted, err = w.compareKeys(ctx, units); err != nil {
		return nil, err
	}
	data, err := json.Marshal(commit)
	return []plugins.Op{{Do: rowsync.OpSync, Label: "apply the changes to " + w.table, Changes: &changes, Data: data}}, err
}

func (w *stagingWriter) compareKeys(ctx context.Context, units []plugins.Manifest) (_ plugins.Changes, deleted []int64, _ error) {
	found, err := w.sync.CompareKeys(ctx, units)
	if err != nil {
		return plugins.Changes{}, nil, err
	}
	defer found.Close() // its files have no names
	err = found.EachDeleted(1000, func(keys []string) error {
		for _, key := range keys {
			deleted = append(deleted, idOf(key))
		}
		return nil
	})
	return found.Changes, deleted, err
}

// Apply implements plugins.Committer.
func (w *stagingWriter) Apply(ctx context.Context, op plugins.Op) error {
	var commit stagedCommit
	if err := json.Unmarshal(op.Data, &commit); err != nil {
		return err
	}
	if err := w.sync.Confirm(ctx); err != nil {
		return err
	}
	return w.change(ctx, "store apply", func(c *Contents) error {
		if len(commit.Units) > 0 && c.staged[w.run] == nil { // an earlier call has applied them
			return nil
		}
		if !w.hasKey() {
			clear(c.rows(w.table))
		}
		for _, id := range commit.Deleted {
			delete(c.rows(w.table), id)
		}
		for _, unit := range commit.Units {
			for _, row := range c.staged[w.run][unit] {
				w.put(c, row)
			}
		}
		delete(c.staged, w.run)
		return nil
	})
}
