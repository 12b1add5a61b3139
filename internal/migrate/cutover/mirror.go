package cutover

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/logsync"
	"github.com/weft-hadoop/weft/internal/migrate/targetdb"
	"github.com/weft-hadoop/weft/internal/plan"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlschema"
	"github.com/weft-hadoop/weft/internal/tablesync"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// runName stands for the id of a run in the readers and writers of a cut-over.
const runName = "cutover"

// mirror is a job that syncs into one database, with its tables. The cut-over has one for each direction.
type mirror struct {
	spec     *job.Spec
	registry *plugins.Registry
	log      *slog.Logger
	// list is nil unless the job has many tables.
	list   []job.Table
	tables []table
	// byLog is nil if no table is synced by log.
	byLog *logsync.Sync
}

// table is one table of a mirror.
type table struct {
	spec *job.Spec
	// name is the name for people. The name in the run is empty in a job with one table.
	name    string
	sources []cdc.Table
	target  sqlconn.Table
	// namesColumns says that the reader has a list of columns.
	namesColumns bool
	// from and to say which databases the job connects.
	from, to plugins.Resource
	// deviation is that of the job. The last sync may have had another.
	deviation tablesync.Deviation
	// stored is set by readRecords.
	stored tablesync.Standing
}

// hasPosition reports whether the table follows the log of its source.
func (t table) hasPosition() bool { return t.stored.Position.Log.At != "" }

func usageError(hint, format string, args ...any) error {
	return &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonConfig, Hint: hint, Err: fmt.Errorf(format, args...)}
}

// newMirror lists the tables of a job, and refuses a job that a cut-over cannot take.
func newMirror(ctx context.Context, o *Options, spec *job.Spec) (_ *mirror, err error) {
	m := &mirror{spec: spec, registry: o.Registry, log: o.Log}
	if spec.HasTables() {
		if m.list, err = o.ListTables(ctx, spec); err != nil {
			return nil, err
		}
		if len(m.list) == 0 {
			return nil, usageError("check the source, and the selection of tables", "the job has no table")
		}
	}
	for _, listed := range m.list {
		if listed.Refusal != "" {
			return nil, usageError(listed.Hint, "table %s: %s", listed.Name, listed.Refusal)
		}
	}
	for _, one := range spec.TableJobs(m.list) {
		t, err := m.describe(one)
		if err != nil {
			return nil, err
		}
		m.tables = append(m.tables, t)
	}
	m.byLog = logsync.New(logsync.Options{Spec: spec, Tables: m.list, Run: runName, Registry: o.Registry, Log: o.Log})
	return m, nil
}

// describe does no I/O.
func (m *mirror) describe(spec *job.Spec) (t table, err error) {
	t.spec = spec
	refusal := usageError("weft sync --save writes such a job. Into another system, stop the application, and use weft copy --with all and weft diff", "a cut-over needs a job that syncs into MySQL, MariaDB or PostgreSQL")
	err = m.withDatabaseOf(t, func(database *sqldb.Database) error {
		if database.CutoverDatabase() == "" {
			return refusal
		}
		t.target = database.Target
		t.name = cmp.Or(spec.TableName(), database.Target.Name)
		t.to = database.Resources()[0]
		return m.withReader(t, func(reader plugins.Reader) error {
			source := abilities.OfReader(reader).SQL
			if source == nil || len(plugins.ResourcesOf(reader)) == 0 {
				return usageError("weft copy moves other sources", "a cut-over needs a job that reads the tables of an SQL database")
			}
			for _, read := range source.Shared().Job.Endpoints[0].Tables {
				t.sources = append(t.sources, cdc.Table{Schema: read.Schema, Name: read.Name})
			}
			t.namesColumns = !source.Shared().Job.Column.All()
			t.from = plugins.ResourcesOf(reader)[0]
			t.deviation = tablesync.DeviationOf(spec, database.Config.Sync.Settings, plan.IsFiltered(spec, reader), nil)
			return nil
		})
	})
	if errors.Is(err, targetdb.ErrNoDatabase) {
		return t, refusal
	}
	return t, err
}

func (m *mirror) withReader(t table, use func(plugins.Reader) error) (err error) {
	reader, err := t.spec.NewReader(m.registry, runName, nil, m.log)
	if err != nil {
		return err
	}
	defer job.Close("reader", reader, &err)
	return use(reader)
}

// withDatabaseOf calls use with the target's database, as the job of one table sees it.
func (m *mirror) withDatabaseOf(t table, use func(*sqldb.Database) error) error {
	return targetdb.With(t.spec, m.registry, runName, m.log, use)
}

// withDatabase calls use with the target's database.
func (m *mirror) withDatabase(use func(*sqldb.Database) error) error {
	return m.withDatabaseOf(m.tables[0], use)
}

// withBoth calls use with both databases. source is nil if it is neither MySQL nor PostgreSQL.
func (m *mirror) withBoth(use func(source sqlschema.Database, target *sqldb.Database) error) error {
	return m.withReader(m.tables[0], func(reader plugins.Reader) error {
		return m.withDatabase(func(target *sqldb.Database) error {
			if source := abilities.OfReader(reader).SchemaSource; source != nil && source.SchemaSystem() != nil {
				return use(source, target)
			}
			return use(nil, target)
		})
	})
}

// lacksTables reports whether some table has never been synced.
func (m *mirror) lacksTables() bool {
	return slices.ContainsFunc(m.tables, isUncopied)
}

// bySchema groups some tables by their schema in the target. The groups keep the order of their first tables.
func bySchema(tables []table) (groups [][]table) {
	for _, t := range tables {
		at := slices.IndexFunc(groups, func(group []table) bool { return group[0].target.Schema == t.target.Schema })
		if at < 0 {
			groups = append(groups, []table{t})
		} else {
			groups[at] = append(groups[at], t)
		}
	}
	return groups
}

// eachSchema calls use once for each schema of the target that has some of the mirror's tables.
func (m *mirror) eachSchema(use func(*sqldb.Database) error) (err error) {
	for _, group := range bySchema(m.tables) {
		err = errors.Join(err, m.withDatabaseOf(group[0], use))
	}
	return err
}

func (m *mirror) targets() []sqlconn.Table { return targetsOf(m.tables) }

func targetsOf(tables []table) (targets []sqlconn.Table) {
	for _, t := range tables {
		targets = append(targets, t.target)
	}
	return targets
}

// where returns the tables that meet a condition.
func (m *mirror) where(isWanted func(table) bool) []table {
	return slices.DeleteFunc(slices.Clone(m.tables), func(t table) bool { return !isWanted(t) })
}

// namesWhere returns the names of the tables that meet a condition.
func (m *mirror) namesWhere(isWanted func(table) bool) []string { return namesOf(m.where(isWanted)) }

func namesOf(tables []table) (names []string) {
	for _, t := range tables {
		names = append(names, t.name)
	}
	return names
}

func (m *mirror) readList(ctx context.Context, list string) (texts map[sqlconn.Table]string, _ error) {
	err := m.withDatabase(func(database *sqldb.Database) (err error) {
		texts, err = database.ReadList(ctx, list, m.targets())
		return err
	})
	return texts, err
}

// readRecords sets table.stored. It disturbs no follower.
func (m *mirror) readRecords(ctx context.Context) error {
	texts, err := m.readList(ctx, sqldb.SyncedTable)
	for i, t := range m.tables {
		stored, refusal := tablesync.StandingOf(texts[t.target], func(entry string) string { return texts[sqlconn.Table{Schema: t.target.Schema, Name: entry}] })
		if refusal != nil {
			return refusal
		}
		m.tables[i].stored = stored
	}
	return err
}

func (m *mirror) positions() logsync.Positions {
	positions := logsync.Positions{}
	for _, t := range m.tables {
		positions[t.spec.TableName()] = t.stored.Position
	}
	return positions
}

// requireComparison makes the next sync compare some tables.
func (m *mirror) requireComparison(ctx context.Context, tables []table, why string) (err error) {
	for _, group := range bySchema(tables) {
		var names []string
		for _, t := range group {
			names = append(names, t.target.Name)
		}
		err = errors.Join(err, group[0].spec.WithWriter(m.registry, runName, m.log, func(writer plugins.Writer) error {
			target, _ := tablesync.TargetOf(writer) // each SQL writer is one
			return target.RequireComparison(ctx, names, why)
		}))
	}
	return err
}
