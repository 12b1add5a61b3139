package sqltargettest

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"

	"github.com/weft-hadoop/weft/internal/sql/sqltarget"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

// Run is a planned run of one table, with one split and one unit.
type Run struct {
	// Setup has the stored plan.
	Setup    plugins.Setup
	Notebook plugins.Notebook
	// SchemaChanges are those of the plan.
	SchemaChanges plugins.SchemaChanges
	// Dirty has the rows that Load has refused.
	Dirty []plugins.RowError
	// Changes are the counts of PlanCommit.
	Changes plugins.Changes

	mirror   *Mirror
	settings string
	table    string
	written  []plugins.Column

	generation int64
	attempts   int
	units      []plugins.Manifest
	keys       map[string]plugins.RowState // what the target had of each loaded row
}

// NewWriter returns a writer with the stored plan, and closes it when the test ends.
func (r *Run) NewWriter() *sqltarget.Writer {
	t := r.mirror.t
	t.Helper()
	w := sqltarget.New(r.mirror.Target.Database(r.table, r.Setup, `{"mode": "sync"}`, r.settings))
	t.Cleanup(func() { Must(t, w.Close()) })
	w.UseNotebook(r.Notebook)
	w.UseSync(plugins.SyncRun{
		NoteRow: func(key []byte, before plugins.RowState) { r.keys[string(key)] = before },
		CompareKeys: func(ctx context.Context, _ []plugins.Manifest) (plugins.KeyDifference, error) {
			return r.compareKeys(ctx, w)
		},
	})
	return w
}

// step calls do with a new writer. If the mirror repeats its steps, a second writer follows, which must change nothing.
func (r *Run) step(do func(context.Context, *sqltarget.Writer) error) error {
	t := r.mirror.t
	once := func() error {
		w := r.NewWriter()
		defer w.Close()
		return do(t.Context(), w)
	}
	if err := once(); err != nil || !r.mirror.RepeatsSteps {
		return err
	}
	before := r.targetState()
	if err := once(); err != nil {
		return fmt.Errorf("repeat a step: %w", err)
	}
	if after := r.targetState(); !slices.Equal(before, after) {
		t.Errorf("a repeated step has changed the target\nfrom %q\n  to %q", before, after)
	}
	return nil
}

// targetState returns the catalog of the target, and the rows of the run's table.
func (r *Run) targetState() []string {
	target := r.mirror.Target
	return slices.Concat(target.Rows("SELECT sql FROM sqlite_schema"), target.Rows("SELECT * FROM "+r.table))
}

// Prepare starts a new generation, which creates or changes the table.
func (r *Run) Prepare() error {
	return r.step(func(ctx context.Context, w *sqltarget.Writer) error {
		if err := w.Prepare(ctx); err != nil {
			return err
		}
		r.generation++
		return w.Fence(ctx, r.generation, nil)
	})
}

// mostAttempts ends a Load whose transient errors do not pass.
const mostAttempts = 5

// Load writes the rows that the source has now. It tries again after a transient error, such as that of a relaxation.
func (r *Run) Load() error {
	return r.step(func(ctx context.Context, w *sqltarget.Writer) error {
		for {
			err := r.attempt(ctx, w)
			if err == nil || plugins.ClassOf(err) != plugins.Transient || r.attempts >= mostAttempts {
				return err
			}
		}
	})
}

// attempt writes the unit, unless the target has it.
func (r *Run) attempt(ctx context.Context, w *sqltarget.Writer) error {
	r.attempts++
	a := plugins.Attempt{Run: r.Setup.Run, Generation: r.generation, Number: r.attempts, Columns: r.Setup.Columns, Target: r.written}
	if newest, err := w.Open(ctx, a); err != nil || newest != nil {
		return err
	}
	r.keys = map[string]plugins.RowState{}
	b := r.mirror.Source.Read(r.table, r.Setup.Columns)
	err := w.Write(ctx, b)
	if refused, ok := errors.AsType[*plugins.RowErrors](err); ok {
		r.Dirty = slices.Clone(refused.Rows)
	} else if err != nil {
		return err
	}
	counters := plugins.Counters{RowsWritten: int64(b.Rows - len(r.Dirty)), RowsDirty: int64(len(r.Dirty))}
	unit, err := w.Seal(ctx, plugins.Unit{Last: true, Counters: counters})
	r.units = []plugins.Manifest{unit}
	return err
}

// PlanCommit returns the operations of the commit, and sets Changes.
func (r *Run) PlanCommit(w *sqltarget.Writer) ([]plugins.Op, error) {
	ops, err := w.Plan(r.mirror.t.Context(), r.units)
	for _, op := range ops {
		if op.Changes != nil {
			r.Changes = *op.Changes
		}
	}
	return ops, err
}

// Commit plans the commit, and applies it. One writer does all that, unless the mirror repeats its steps.
func (r *Run) Commit() error {
	w := r.NewWriter()
	defer w.Close()
	ops, err := r.PlanCommit(w)
	if err != nil {
		return err
	}
	if r.mirror.RepeatsSteps {
		return r.Apply(ops)
	}
	for _, op := range ops {
		if err := w.Apply(r.mirror.t.Context(), op); err != nil {
			return err
		}
	}
	return nil
}

// Apply does some operations of the commit. Each has a new writer, as if the master had been replaced.
func (r *Run) Apply(ops []plugins.Op) error {
	for _, op := range ops {
		if err := r.step(func(ctx context.Context, w *sqltarget.Writer) error { return w.Apply(ctx, op) }); err != nil {
			return err
		}
	}
	return nil
}

// compareKeys finds the deleted rows in memory. Unlike the engine, it does not keep the old version of a dirty row.
func (r *Run) compareKeys(ctx context.Context, w *sqltarget.Writer) (d plugins.KeyDifference, err error) {
	var deleted []string
	err = w.EachKey(ctx, nil, func(key, stored []byte) error {
		before, isInSource := r.keys[string(key)]
		switch {
		case isInSource && before == plugins.RowEqual:
			d.Changes.Unchanged++
		case isInSource:
			d.Changes.Updated++
		case w.Config.Sync.Deletes == rowsync.Keep:
			d.Kept++
		default:
			deleted = append(deleted, string(stored))
		}
		return nil
	})
	d.Changes.Inserted = int64(len(r.keys)) - d.Changes.Unchanged - d.Changes.Updated
	d.Changes.Deleted = int64(len(deleted))
	d.Close = func() error { return nil }
	d.EachDeleted = func(most int, visit func(keys []string) error) error {
		for keys := range slices.Chunk(deleted, most) {
			if err := visit(keys); err != nil {
				return err
			}
		}
		return nil
	}
	return d, err
}

// notebook is a plugins.Notebook in memory.
type notebook map[string]bool

func (n notebook) Add(_ context.Context, name string) error {
	if n[name] {
		return fs.ErrExist
	}
	n[name] = true
	return nil
}

func (n notebook) Has(_ context.Context, name string) (bool, error) { return n[name], nil }

func (n notebook) Remove(_ context.Context, name string) error {
	delete(n, name)
	return nil
}

func (n notebook) Path(name string) string { return name }
