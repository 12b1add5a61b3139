package logsync

import (
	"context"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/migrate/targetdb"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/support/spelling"
	"github.com/weft-hadoop/weft/internal/tablesync"
	"github.com/weft-hadoop/weft/plugins"
)

// The run of a table sets its sequences and auto-increments. An idle or streamed table has no run, and a killed stream
// may have left its sequences behind the rows. So the master compares the counters of all these tables, with a few queries.

// advanceIdleCounters follows a log range. A follower does it only in its first round, and when it is stopped.
func (s *Sync) advanceIdleCounters(ctx context.Context, w *changelog.LogRange) error {
	r := s.o.Rounds
	if r != nil && r.hasAdvancedCounters {
		return nil
	}
	err := s.advanceCounters(ctx, slices.DeleteFunc(slices.Clone(s.tables), func(t table) bool { return !w.IsIdle(t.name) }))
	if err != nil && (plugins.ClassOf(err) == plugins.Transient || ctx.Err() != nil) {
		return err
	}
	s.warnOfCounters(err)
	if r != nil {
		r.hasAdvancedCounters = true
	}
	return nil
}

// HasCounters reports whether a round has begun whose target may have counters. r may be nil.
func (r *Rounds) HasCounters() bool { return r != nil && r.newest.Load() != nil }

// AdvanceCounters follows the last round of a follower that is stopped. r may be nil.
func (r *Rounds) AdvanceCounters(ctx context.Context) {
	if !r.HasCounters() {
		return
	}
	s, pool := r.newest.Load(), new(plugins.Pool) // the round has closed its own pool
	defer pool.Close()                            // its connections are idle
	tables := slices.Clone(s.tables)
	for i, t := range tables {
		tables[i].spec = new(*t.spec)
		tables[i].spec.Pool = pool
	}
	s.warnOfCounters(s.advanceCounters(ctx, tables))
}

func (s *Sync) warnOfCounters(err error) {
	if err != nil {
		s.o.Log.Warn("sequences and auto-increments of the target may be behind: "+err.Error(), "hint", remedy.Hint("sync once more, without %s, before you insert rows there", remedy.Every))
	}
}

func (s *Sync) advanceCounters(ctx context.Context, tables []table) error {
	byDatabase := map[string][]table{}
	for _, t := range tables {
		if t.counterDatabase != "" {
			byDatabase[t.counterDatabase] = append(byDatabase[t.counterDatabase], t)
		}
	}
	for _, tables := range byDatabase {
		source, err := s.sourceCounters(ctx, tables)
		if err != nil {
			return err
		}
		var targets []sqlconn.Table
		for _, t := range tables {
			targets = append(targets, t.target)
		}
		var behind []int
		err = targetdb.With(tables[0].spec, s.o.Registry, s.o.Run, s.o.Log, func(db *sqldb.Database) (err error) {
			behind, err = db.FindSequencesBehind(ctx, targets, source)
			return err
		})
		if err != nil {
			return err
		}
		for _, i := range behind {
			err := targetdb.With(tables[i].spec, s.o.Registry, s.o.Run, s.o.Log, func(db *sqldb.Database) error {
				return db.AdvanceSequences(ctx, source[i], func(ctx context.Context, step func() error) error { return s.alter(ctx, tables[i], step) })
			})
			if err != nil {
				return err
			}
		}
	}
	return nil
}

// alter runs a step that may give a table another identity, and keeps the record of that table valid.
func (s *Sync) alter(ctx context.Context, t table, step func() error) error {
	return t.spec.WithWriter(s.o.Registry, s.o.Run, s.o.Log, func(writer plugins.Writer) error {
		target, _ := tablesync.TargetOf(writer) // describe has found it
		return target.Alter(ctx, step)
	})
}

// sourceCounters returns the counters of each table, under the names that the transforms give their columns.
func (s *Sync) sourceCounters(ctx context.Context, tables []table) (_ [][]sqlconn.Counter, err error) {
	reader, err := tables[0].spec.NewReader(s.o.Registry, s.o.Run, nil, s.o.Log)
	if err != nil {
		return nil, err
	}
	defer job.Close("reader", reader, &err)
	lister := abilities.OfReader(reader).SequenceLister
	if lister == nil {
		return make([][]sqlconn.Counter, len(tables)), nil
	}
	var sources []sqlconn.Table
	for _, t := range tables {
		sources = append(sources, sqlconn.Table{Schema: t.shards[0].Schema, Name: t.shards[0].Name})
	}
	counters, err := lister.ListCounters(ctx, sources)
	if err != nil {
		return nil, err
	}
	for i, t := range tables {
		isLeftOut := func(c sqlconn.Counter) bool { return len(t.shards) > 1 || t.spec.Hides(c.Column) }
		counters[i] = slices.DeleteFunc(counters[i], isLeftOut)
		for n, c := range counters[i] {
			counters[i][n].Column = renamed(t.spec, c.Column)
		}
	}
	return counters, nil
}

func renamed(spec *job.Spec, column string) string {
	for _, step := range spec.Transforms {
		if step.SnakeCase {
			column = spelling.SnakeCase(column)
		}
		for _, rename := range step.Rename {
			if strings.EqualFold(rename.From, column) {
				column = rename.To
				break
			}
		}
	}
	return column
}
