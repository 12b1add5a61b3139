package catalogues

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/inventory"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/plugins"
)

// Copy is one table of a copy.
type Copy struct {
	// Spec is the job of that table.
	Spec *job.Spec
	// Plan returns its plan, or nil. It is called only if the target has no column with the name of a source's.
	Plan func() *job.Plan
	// Planned is what the run will add to the target. It is nil after the run.
	Planned []inventory.Object
}

// worstFirst orders the kinds of a list.
var worstFirst = []inventory.Kind{inventory.Unknown, inventory.Schemas, inventory.Tables, inventory.Columns, inventory.Versioning, inventory.Views, inventory.Triggers,
	inventory.Routines, inventory.Events, inventory.Policies, inventory.Keys, inventory.ForeignKeys, inventory.Checks, inventory.Generated, inventory.Defaults,
	inventory.Sequences, inventory.Collations, inventory.Deferred, inventory.Partitions, inventory.Indexes}

// maxNames limits the names of one kind in a result.
const maxNames = 1000

// Lacks compares the catalogues of source and target, if the job is a copy from a database. It never fails: the list
// says what could not be compared. Of a target that is no database it names only the schemas that are left out.
func Lacks(ctx context.Context, o Options, copies []Copy) (list []job.Lack) {
	if !o.Spec.IsCopy() || o.Spec.ReadsHistory(o.Registry) {
		return nil
	}
	if limit := time.Duration(o.Spec.Setting.Timeout.Call); limit > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, limit)
		defer cancel()
	}
	c := &comparison{Options: o, sources: shelf{}, targets: shelf{}, schemas: map[string]*copiedSchema{}, lacked: map[inventory.Kind][]string{}}
	if err := c.compare(ctx, copies); err != nil {
		c.lack(inventory.Unknown, "a catalogue cannot be read: "+err.Error())
	}
	for _, kind := range worstFirst {
		names := slices.Compact(slices.Sorted(slices.Values(c.lacked[kind])))
		if len(names) > 0 {
			list = append(list, job.Lack{Kind: string(kind), Count: len(names), Names: names[:min(len(names), maxNames)], Hint: c.hint(kind)})
		}
	}
	return list
}

// comparison is the state of Lacks.
type comparison struct {
	Options
	sources, targets shelf
	schemas          map[string]*copiedSchema // of the source
	unasked          map[inventory.Kind]string
	lacked           map[inventory.Kind][]string
}

// copiedSchema is a schema of the source from which tables are copied.
type copiedSchema struct {
	source  *schema
	targets map[*schema]bool
	tables  map[string]plugins.Table
}

func (c *comparison) lack(kind inventory.Kind, parts ...string) {
	c.lacked[kind] = append(c.lacked[kind], strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), "."))
}

func (c *comparison) hint(kind inventory.Kind) string {
	if kind == inventory.Schemas {
		return `--schema '*' copies all schemas; in a job, "schema": "*"`
	}
	if part := c.unasked[kind]; part != "" {
		return fmt.Sprintf("--with %s asks for them in the tables that weft creates; in a job, createWith", part)
	}
	return ""
}

func (c *comparison) compare(ctx context.Context, copies []Copy) error {
	sources := make([][]plugins.Table, len(copies))
	for i, one := range copies {
		scope, err := c.source(one.Spec).scope(ctx)
		if sources[i] = sourcesOf(one.Spec, scope); err != nil || len(sources[i]) == 0 {
			return err
		}
		for _, t := range sources[i] {
			if c.schemas[t.Schema] == nil {
				c.schemas[t.Schema] = &copiedSchema{targets: map[*schema]bool{}, tables: map[string]plugins.Table{}}
			}
			c.schemas[t.Schema].tables[t.Name] = t
		}
	}
	hasTables := c.Spec.HasTables()
	if hasTables && len(copies) > 0 && c.schemas[""] == nil {
		if err := c.compareSchemas(ctx, copies[0].Spec); err != nil {
			return err
		}
	}
	for i, one := range copies {
		if err := c.compareCopy(ctx, one, sources[i]); err != nil {
			return err
		}
	}
	for name, s := range c.schemas {
		if hasTables && s.source != nil {
			c.compareRest(c.prefix(name), s)
		}
	}
	return nil
}

// prefix returns what stands before the names of a schema's objects.
func (c *comparison) prefix(schema string) string {
	if len(c.schemas) == 1 {
		return ""
	}
	return schema
}

// compareSchemas names the schemas of the source's database that are neither copied nor in the target.
func (c *comparison) compareSchemas(ctx context.Context, one *job.Spec) error {
	request := inventory.Request{Part: inventory.AllSchemas}
	all, err := c.source(one).list(ctx, request)
	all = slices.DeleteFunc(all, func(s inventory.Object) bool { return s.Detail == inventory.Apart || c.schemas[s.Name] != nil })
	if err != nil || len(all) == 0 {
		return err
	}
	scope, err := c.target(one).scope(ctx)
	if err != nil {
		return err
	}
	have, err := c.target(one).list(ctx, request)
	known := map[string]bool{}
	for _, s := range have {
		written := scope.Tables[0].Schema // it gets the tables of another schema
		known[strings.ToLower(s.Name)] = s.Detail != inventory.Apart && s.Name != written && (written != "" || s.Detail != inventory.Current)
	}
	for _, s := range all {
		if !known[strings.ToLower(s.Name)] {
			c.lack(inventory.Schemas, s.Name)
		}
	}
	return err
}

// compareCopy compares the sources of one table with their target.
func (c *comparison) compareCopy(ctx context.Context, one Copy, sources []plugins.Table) error {
	scope, err := c.target(one.Spec).scope(ctx)
	if err != nil || len(scope.Tables) == 0 {
		return err
	}
	name := scope.Tables[0]
	target, err := c.targets.schemaOf(ctx, c.target(one.Spec), scope.Database, name.Schema, name.Name, c.Spec.HasTables())
	if err != nil {
		return err
	}
	c.unasked = scope.Unasked
	have := contents{}
	maps.Copy(have, target.table(name.Name))
	for _, o := range one.Planned {
		have[o.Kind] = append(slices.Clip(have[o.Kind]), o)
	}
	renames := sync.OnceValue(func() map[string]string { return renamesOf(one) })
	for _, t := range sources {
		source, err := c.sources.schemaOf(ctx, c.source(one.Spec), "", t.Schema, t.Name, c.Spec.HasTables() || len(sources) > 1)
		if err != nil {
			return err
		}
		c.schemas[t.Schema].source, c.schemas[t.Schema].targets[target] = source, true
		for _, o := range source.table("")[inventory.Unknown] {
			c.lack(inventory.Unknown, o.Name)
		}
		if len(have[inventory.Tables]) == 0 {
			c.lack(inventory.Tables, c.prefix(t.Schema), t.Name)
			continue
		}
		for kind, names := range compareTable(source.table(t.Name), have, renames) {
			for _, name := range names {
				c.lack(kind, c.prefix(t.Schema), t.Name, name)
			}
		}
	}
	return nil
}

// compareRest names what a schema has beside the copied tables. The target may have it under the same name.
func (c *comparison) compareRest(prefix string, s *copiedSchema) {
	for name, table := range s.source.tables {
		_, isCopied := s.tables[name]
		for target := range s.targets {
			isCopied = isCopied || target.table(name) != nil
		}
		switch {
		case name == "", isCopied, sqlconn.IsOwn(name):
		case len(table[inventory.Views]) > 0:
			c.lack(inventory.Views, prefix, name)
		case s.isPartOfCopied(table):
			c.lack(inventory.Partitions, prefix, name)
		case len(table[inventory.Tables]) > 0:
			c.lack(inventory.Tables, prefix, name)
		}
	}
	for _, kind := range []inventory.Kind{inventory.Routines, inventory.Events, inventory.Sequences} {
		have := map[string]bool{}
		for target := range s.targets {
			maps.Copy(have, target.table("").names(kind))
		}
		for _, o := range s.source.table("")[kind] {
			if !have[strings.ToLower(o.Name)] {
				c.lack(kind, prefix, o.Name)
			}
		}
	}
}

// isPartOfCopied reports whether the rows of a table are copied with those of an ancestor.
func (s *copiedSchema) isPartOfCopied(table contents) bool {
	for range len(s.source.tables) { // a parent in another schema may have the name of its child
		if len(table[inventory.Tables]) == 0 || table[inventory.Tables][0].Detail == "" {
			break
		}
		parent := table[inventory.Tables][0].Detail
		if t, ok := s.tables[parent]; ok {
			return t.Data != inventory.OwnRows
		}
		table = s.source.tables[parent]
	}
	return false
}

// renamesOf returns the target's name of each column of the source that a plan writes. Both are in lower case.
func renamesOf(one Copy) map[string]string {
	plan := one.Plan()
	if plan == nil || len(plan.Target) != len(plan.Columns) {
		return nil
	}
	source, sourceOf := plan.Columns, func(i int) int { return i }
	if plan.Source != nil {
		program, err := one.Spec.SetColumns(&job.Plan{}, plan.Source)
		if err != nil || program == nil {
			return nil // the plan was made with these transforms
		}
		source, sourceOf = plan.Source, program.SourceOf
	}
	names := map[string]string{}
	for i, c := range plan.Target {
		if from := sourceOf(i); from >= 0 {
			names[strings.ToLower(source[from].Name)] = strings.ToLower(c.Name)
		}
	}
	return names
}
