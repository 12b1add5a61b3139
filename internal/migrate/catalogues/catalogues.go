// Package catalogues compares and searches the catalogues of whole databases. It finds what the target of a copy lacks.
// It also finds other ways by which a hidden value would reach the target. It changes nothing.
package catalogues

import (
	"context"
	"io"
	"log/slog"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/inventory"
	"github.com/weft-hadoop/weft/plugins"
)

// Options say whose catalogues to read.
type Options struct {
	// Spec is the whole job, with its secrets in clear.
	Spec     *job.Spec
	Run      string
	Registry *plugins.Registry
	// Log takes warnings; nil for none.
	Log *slog.Logger
}

// Schemas returns the sorted names of the schemas of a job's source. rule is the index of the rule that asks.
func Schemas(ctx context.Context, o Options, rule int) (names []string, _ error) {
	objects, err := o.anySource(rule).list(ctx, inventory.Request{Part: inventory.AllSchemas})
	for _, schema := range objects {
		names = append(names, schema.Name)
	}
	slices.Sort(names)
	return names, err
}

// Columns returns the names of the columns of a table in the job's source, in lower case. A table that has vanished has
// none. The map is nil if the source is no SQL database.
func Columns(ctx context.Context, o Options, rule int, t plugins.Table) (names map[string]bool, _ error) {
	err := o.anySource(rule).ask(func(l inventory.Lister) error {
		objects, err := l.ListObjects(ctx, inventory.Request{Schema: t.Schema, Table: t.Name})
		s := newSchema()
		s.add(objects)
		names = s.table(t.Name).names(inventory.Columns)
		return err
	})
	return names, err
}

// side makes the reader or the writer of a job with one table.
type side func() (io.Closer, error)

func (o Options) source(one *job.Spec) side {
	return func() (io.Closer, error) { return one.NewReader(o.Registry, o.Run, nil, o.Log) }
}

// anySource makes a reader with the settings of a rule. It serves only to ask the catalogue.
func (o Options) anySource(rule int) side {
	return func() (io.Closer, error) {
		sourceOnly := *o.Spec
		sourceOnly.Writer = job.Side{Config: []byte("{}")}
		one, err := o.Spec.ForTable(sourceOnly.NewTable(o.Registry, rule, "any", []plugins.Table{{Schema: "any", Name: "any"}}))
		if err != nil {
			return nil, err
		}
		one.Writer = sourceOnly.Writer
		return o.source(one)()
	}
}

func (o Options) target(one *job.Spec) side {
	return func() (io.Closer, error) { return one.NewWriter(o.Registry, o.Run, nil, o.Log) }
}

// ask calls do, unless the side is no database.
func (s side) ask(do func(inventory.Lister) error) (err error) {
	plugin, err := s()
	if err != nil {
		return err
	}
	defer job.Close("connection", plugin, &err)
	if lister := abilities.OfWriter(plugin).Inventory; lister != nil {
		return do(lister)
	}
	return nil
}

// scope has no tables if the side is no database.
func (s side) scope(ctx context.Context) (scope inventory.Scope, err error) {
	err = s.ask(func(l inventory.Lister) (err error) {
		scope, err = l.Scope(ctx)
		return err
	})
	return scope, err
}

func (s side) list(ctx context.Context, r inventory.Request) (list []inventory.Object, err error) {
	err = s.ask(func(l inventory.Lister) (err error) {
		list, err = l.ListObjects(ctx, r)
		return err
	})
	return list, err
}

// describe returns the columns of a reader before its transforms.
func (s side) describe(ctx context.Context) (columns []plugins.Column, _ error) {
	err := s.ask(func(l inventory.Lister) (err error) {
		if describer, ok := l.(plugins.Describer); ok {
			columns, err = describer.Describe(ctx)
		}
		return err
	})
	return columns, err
}

// columns returns the names of a reader's columns before its transforms.
func (s side) columns(ctx context.Context) (names []string, _ error) {
	columns, err := s.describe(ctx)
	for _, c := range columns {
		names = append(names, c.Name)
	}
	return names, err
}

// sourcesOf returns the tables that a job with one table reads from a database. scope is that of its reader.
func sourcesOf(one *job.Spec, scope inventory.Scope) (list []plugins.Table) {
	if len(scope.Tables) > 0 && one.Table != nil && len(one.Table.Sources) > 0 {
		return one.Table.Sources
	}
	for _, t := range scope.Tables {
		list = append(list, plugins.Table{Schema: t.Schema, Name: t.Name})
	}
	return list
}

// contents are the objects of a table or a schema, by their kind.
type contents map[inventory.Kind][]inventory.Object

// schema has the contents of each table. What belongs to no table is under "".
type schema struct {
	tables map[string]contents
	folded map[string]contents // by the name in lower case
	// parents has the tables from which others inherit.
	parents map[string]bool
	// triggers is the cache of hasTrigger.
	triggers map[string]bool
}

func newSchema() *schema {
	return &schema{tables: map[string]contents{}, folded: map[string]contents{}, parents: map[string]bool{}}
}

func (s *schema) add(objects []inventory.Object) {
	for _, o := range objects {
		if s.tables[o.Table] == nil {
			s.tables[o.Table] = contents{}
			s.folded[strings.ToLower(o.Table)] = s.tables[o.Table]
		}
		s.tables[o.Table][o.Kind] = append(s.tables[o.Table][o.Kind], o)
		if o.Kind == inventory.Tables {
			s.parents[o.Detail] = true
		}
	}
}

// table finds a table by its exact name, or else ignoring case; nil if there is none.
func (s *schema) table(name string) contents {
	if c := s.tables[name]; c != nil {
		return c
	}
	return s.folded[strings.ToLower(name)]
}

// names returns the names of the objects of some kinds, in lower case.
func (c contents) names(kinds ...inventory.Kind) map[string]bool {
	names := map[string]bool{}
	for _, kind := range kinds {
		for _, o := range c[kind] {
			names[strings.ToLower(o.Name)] = true
		}
	}
	return names
}

// shelf reads each schema of one side once.
type shelf map[shelfKey]*schema

type shelfKey struct {
	database string
	inventory.Request
}

// schemaOf returns the schema of a table. Without isWhole it has only that table.
func (s shelf) schemaOf(ctx context.Context, from side, database, schema, table string, isWhole bool) (*schema, error) {
	return s.partOf(ctx, from, inventory.Contents, database, schema, table, isWhole)
}

// partOf is schemaOf for any part of the catalogue that belongs to tables.
func (s shelf) partOf(ctx context.Context, from side, part inventory.Part, database, schema, table string, isWhole bool) (*schema, error) {
	key := shelfKey{database, inventory.Request{Part: part, Schema: schema}}
	if !isWhole {
		key.Table = table
	}
	if s[key] == nil {
		objects, err := from.list(ctx, key.Request)
		if err != nil {
			return nil, err
		}
		s[key] = newSchema()
		s[key].add(objects)
	}
	return s[key], nil
}
