package schemacopy

import (
	"cmp"
	"context"
	"io"
	"log/slog"
	"slices"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/inventory"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlschema"
	"github.com/weft-hadoop/weft/internal/support/naming"
	"github.com/weft-hadoop/weft/plugins"
)

// Options say whose objects to copy.
type Options struct {
	// Spec is the whole job, with its secrets in clear.
	Spec     *job.Spec
	Run      string
	Registry *plugins.Registry
	// Log takes warnings; nil for none.
	Log *slog.Logger
}

// sides are the reader and the writer of one table. They serve only to reach the two databases.
type sides struct {
	// system has the SQL for the source's kind of database.
	system *sqlschema.System
	reader sqlschema.Database
	writer sqlschema.Target
	opened []io.Closer
}

// openSides returns nil unless the job copies many tables within one system that has objects. It does no I/O.
func openSides(o Options, tables []job.Table) *sides {
	s := openAnySides(o, tables)
	if s != nil && !s.isOneSystem() {
		s.close()
		return nil
	}
	return s
}

func (s *sides) isOneSystem() bool { return s.system == s.writer.SchemaSystem() }

// openAnySides is openSides that also takes two different systems, if both have objects.
func openAnySides(o Options, tables []job.Table) *sides {
	first := slices.IndexFunc(tables, func(t job.Table) bool { return t.Refusal == "" && len(t.Sources) > 0 })
	if first < 0 || !o.Spec.HasTables() || !o.Spec.HasWriter() {
		return nil
	}
	one, err := o.Spec.ForTable(tables[first])
	if err != nil {
		return nil // the run of the table reports this error, and those below
	}
	s := new(sides)
	if writer, err := one.NewWriter(o.Registry, o.Run, nil, o.Log); err == nil {
		s.opened = append(s.opened, writer)
		s.writer = abilities.OfWriter(writer).SchemaTarget
	}
	if s.writer != nil && s.writer.SchemaSystem() != nil {
		if reader, err := one.NewReader(o.Registry, o.Run, nil, o.Log); err == nil {
			s.opened = append(s.opened, reader)
			s.reader = abilities.OfReader(reader).SchemaSource
		}
	}
	if s.reader != nil {
		s.system = s.reader.SchemaSystem()
	}
	if s.system == nil {
		s.close()
		return nil
	}
	return s
}

func (s *sides) close() {
	for _, side := range s.opened {
		_ = side.Close() // it has no open transaction
	}
}

// Applies reports whether a job asks for the objects of its source, and can get them. It does no I/O.
func Applies(o Options, tables []job.Table) bool {
	s := openSides(o, tables)
	if s == nil {
		return false
	}
	defer s.close()
	asks, _ := s.writer.CopiesSchema()
	return asks && !o.Spec.ReadsHistory(o.Registry)
}

// scope says which part of its source a job copies.
type scope struct {
	// schemas has the name in the target of each schema whose objects are copied.
	schemas map[string]string
	// renamed has the schemas whose objects are not copied, because they have another name in the target.
	renamed map[string]string
	// patterns select further schemas, which have no tables.
	patterns []string
	// tables are those of the target that have the name and the rows of one source table, with their names in the job.
	tables map[sqlconn.Table]string
	// mayHideValues says that the job has transforms or a subset, which the rows of extensions would escape.
	mayHideValues bool
}

// findScope asks the writer of each table for its target.
func (s *sides) findScope(ctx context.Context, o Options, tables []job.Table) (*scope, error) {
	sourceSchema, err := sqlconn.FirstValue(s.reader.QuerySchema(ctx, s.system.CurrentSchemaSQL))
	if err != nil {
		return nil, err
	}
	targetSchema, err := sqlconn.FirstValue(s.writer.QuerySchema(ctx, s.system.CurrentSchemaSQL))
	if err != nil {
		return nil, err
	}
	found := &scope{schemas: map[string]string{}, renamed: map[string]string{}, tables: map[sqlconn.Table]string{}}
	var database string
	for _, one := range o.Spec.ForTables(tables) {
		written, ok := targetOf(ctx, o, one)
		if !ok {
			continue
		}
		found.mayHideValues = found.mayHideValues || len(one.Transforms) > 0 || o.Spec.Setting.Subset != nil
		to := written.Tables[0]
		database = cmp.Or(database, written.Database)
		if written.Database != database { // the sides reach only the first
			to.Schema = cmp.Or(to.Schema, written.Database)
		}
		if written.Database != database && s.system.KeepsSchemaNames {
			to.Schema = written.Database + "/" + to.Schema
		}
		to.Schema = cmp.Or(to.Schema, targetSchema, written.Database)
		for _, from := range one.Table.Sources {
			schema := cmp.Or(from.Schema, sourceSchema)
			if s.system.KeepsSchemaNames && schema != to.Schema {
				found.renamed[schema] = to.Schema
				continue
			}
			found.schemas[schema] = cmp.Or(found.schemas[schema], to.Schema)
			if len(one.Table.Sources) == 1 && from.Name == to.Name && found.schemas[schema] == to.Schema {
				found.tables[to] = one.Table.Name
			}
		}
	}
	for schema := range found.schemas {
		delete(found.renamed, schema)
	}
	for _, rule := range o.Spec.Rules {
		if !rule.Skip && len(found.renamed) == 0 {
			found.patterns = append(found.patterns, rule.Schemas...)
		}
	}
	return found, nil
}

// targetOf returns the table that a job with one table writes. It does no I/O.
func targetOf(ctx context.Context, o Options, one *job.Spec) (written inventory.Scope, ok bool) {
	writer, err := one.NewWriter(o.Registry, o.Run, nil, o.Log)
	if err != nil {
		return written, false // the run of the table reports it
	}
	defer func() { _ = writer.Close() }() // it has opened nothing
	if lister := abilities.OfWriter(writer).Inventory; lister != nil {
		written, err = lister.Scope(ctx)
	}
	return written, err == nil && len(written.Tables) > 0
}

// targetSchemas returns Request.Schemas for the target.
func (s *scope) targetSchemas() map[string]string {
	names := map[string]string{}
	for _, name := range s.schemas {
		names[name] = name
	}
	return names
}

// matches reports whether a rule of the job selects a schema.
func (s *scope) matches(schema string) bool {
	return slices.ContainsFunc(s.patterns, func(entry string) bool {
		if !naming.IsRegexp(entry) || entry == job.MatchAll {
			return entry == job.MatchAll || entry == schema
		}
		pattern, err := naming.CompileRegexp(entry)
		return err == nil && pattern.MatchString(schema)
	})
}

// copies reports whether the job copies a table under its own name.
func (s *scope) copies(table *object) bool { return s.nameInJob(table) != "" }

func (s *scope) nameInJob(table *object) string {
	return s.tables[sqlconn.Table{Schema: table.Schema, Name: table.Table}]
}
