package follow

import (
	"context"
	"errors"
	"log/slog"
	"slices"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/parallel"
	"github.com/weft-hadoop/weft/internal/tablesync"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// table is one table of a stream. It costs nothing until its first change.
type table struct {
	job.StreamedTable
	index    int
	cursor   *cursor
	shards   []*shard
	children []child
	// now is what the slot has found in the catalogue.
	now cdc.TableState

	// Set by plan.
	spec     *job.Spec
	plan     *job.StreamedPlan
	settings rowsync.Settings
	log      *slog.Logger
	writer   plugins.Writer
	target   changelog.AppliedTable
	// sharesKeys says that two shards could have the same key.
	sharesKeys bool

	// guarded counts what the guard against mass deletes judges together.
	guarded plugins.Changes
	// isEmpty is what its record says; nil before the first look.
	isEmpty *bool
	// hasNewRows says that its counters may be behind.
	hasNewRows bool
}

func (t *table) hasKey() bool { return len(t.plan.Key) > 0 }

// keyColumns describes the whole key, with the constants that name a shard.
func (t *table) keyColumns() (columns []plugins.Column) {
	for _, i := range t.plan.Key {
		columns = append(columns, t.plan.Plan.Columns[i])
	}
	return columns
}

// plannersFor returns how many of some tables are planned at the same time. Each planner logs in at both servers, and a new
// session must load its caches. That costs more than the plan of a table.
func plannersFor(tables int) int { return min(1+tables/4, 4) }

// prepare opens those of some tables that are not open yet.
func (f *Follower) prepare(ctx context.Context, tables []*table) error {
	tables = slices.DeleteFunc(slices.Clone(tables), func(t *table) bool { return t.target != nil })
	if len(tables) == 0 {
		return nil
	}
	failures := make([]error, len(tables))
	err := parallel.Each(ctx, plannersFor(len(tables)), tables, func(ctx context.Context, i int, t *table) error {
		failures[i] = f.plan(ctx, t)
		return nil
	})
	if err != nil {
		return err
	}
	var first error
	for i, t := range tables { // one attempt names all tables that cannot stay
		if failures[i] == nil && first == nil {
			t.target, failures[i] = f.applier.Open(ctx, tablesync.ForStream(t.writer, t.plan.Plan, t.settings))
		}
		err := blame(ctx, t, failures[i])
		if leaving, ok := errors.AsType[leaveError](err); ok {
			f.leave(t, leaving.Error())
		}
		if first == nil {
			first = err
		}
	}
	return first
}

func (f *Follower) plan(ctx context.Context, t *table) (err error) {
	if t.spec, err = f.o.Spec.ForTable(t.Table); err != nil {
		return err
	}
	t.log = f.o.Log.With("table", t.Table.Name)
	settings, err := tablesync.SettingsOf(t.spec, f.o.Registry)
	if err != nil {
		return err
	}
	t.settings = settings.Settings
	if t.plan, err = f.planOf(ctx, t, t.spec); err != nil {
		return err
	}
	names := map[string]bool{}
	for n, s := range t.shards {
		if err := s.open(f, n); err != nil {
			return err
		}
		names[s.name()] = true
	}
	t.sharesKeys = t.hasKey() && len(names) < len(t.shards)
	if t.sharesKeys && t.plan.IsFiltered {
		return errors.New("the merged tables have a filter, and their key does not tell them apart")
	}
	t.writer, err = t.spec.NewWriter(f.o.Registry, t.plan.Run, t.plan.Plan, t.log)
	return err
}

// prepareBeforeMore is prepare for a transaction that may meet further tables. None could be planned while that locks the
// whole database.
func (f *Follower) prepareBeforeMore(ctx context.Context, tables []*table) error {
	if f.applier.LocksDatabase() {
		tables = f.tables
	}
	return f.prepare(ctx, tables)
}

func (t *table) close() {
	for _, s := range t.shards {
		if s.reader != nil {
			_ = s.reader.Close() // it has only read
		}
	}
	if t.writer != nil {
		_ = t.writer.Close() // all that counts is committed before
	}
}

// moveCounters runs between transactions.
func (f *Follower) moveCounters(ctx context.Context) error {
	for _, t := range f.tables {
		if !t.hasNewRows || f.open.isBegun {
			continue
		}
		if err := t.target.MoveSequences(ctx); err != nil {
			return err
		}
		t.hasNewRows = false
	}
	return nil
}
