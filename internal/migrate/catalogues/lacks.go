package catalogues

import (
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/weft-hadoop/weft/internal/migrate/schemacopy"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/inventory"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/sql/sqltranslate"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/transform"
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

// CopiesOf returns the copies of a job without their plans. tables is nil for a job with one table.
func CopiesOf(spec *job.Spec, tables []job.Table) (copies []Copy) {
	for _, one := range spec.TableJobs(tables) {
		copies = append(copies, Copy{Spec: one, Plan: func() *job.Plan { return nil }})
	}
	return copies
}

// worstFirst orders the kinds of a list.
var worstFirst = []inventory.Kind{inventory.Unknown, inventory.Schemas, inventory.Tables, inventory.Columns, inventory.Versioning, inventory.Views, inventory.Triggers,
	inventory.Routines, inventory.Events, inventory.Policies, inventory.Keys, inventory.ForeignKeys, inventory.KeyRules, inventory.Checks, inventory.NotNull, inventory.Limits,
	inventory.Generated, inventory.Defaults, inventory.Timestamps, inventory.Enums, inventory.Sequences, inventory.Collations, inventory.Deferred, inventory.Partitions, inventory.Indexes}

// Report is the result of Compare.
type Report struct {
	Lacks []job.Lack
	// Checks names the checks of the source that the target has.
	Checks []string
	// IsPartial says that a catalogue could not be read.
	IsPartial bool
}

// Compare compares the catalogues of source and target, if the job is a copy from a database. It never fails: the list
// says what could not be compared. Of a target that is no database it names only the schemas that are left out.
func Compare(ctx context.Context, o Options, copies []Copy) Report {
	ctx, cancel := o.withTimeout(ctx)
	defer cancel()
	c := compareAll(ctx, o, copies, nil)
	lacks := Summary(c.items())
	for i, l := range lacks {
		lacks[i].Hint, lacks[i].Advice = o.Spec.FrontEnd().Spell(c.hint(inventory.Kind(l.Kind))).Fields()
		if !slices.ContainsFunc(c.missing, func(m missing) bool { return m.Kind == l.Kind && !m.AtCutover }) {
			lacks[i].Hint, lacks[i].Advice = "weft cutover adds them", remedy.None
			continue
		}
		lacks[i].IsUnasked = c.isUnasked(inventory.Kind(l.Kind))
	}
	slices.Sort(c.checks)
	return Report{Lacks: lacks, Checks: slices.Compact(c.checks), IsPartial: c.isPartial}
}

// isUnasked reports whether the job does not ask for a kind of objects, and none of its rows is lost or revealed without them.
func (c *comparison) isUnasked(kind inventory.Kind) bool {
	if c.masked[kind] || c.unasked[kind] != "" {
		return !c.masked[kind]
	}
	switch kind {
	case inventory.Schemas, inventory.Columns, inventory.Versioning, inventory.Policies:
		return false
	case inventory.Tables: // one without a pair is not selected
		return !slices.ContainsFunc(c.missing, func(m missing) bool { return m.kind == kind && m.pair != nil })
	case inventory.Unknown: // unless the comparison has failed, the account may not see triggers, events or routines
		return !c.asksForSchema && !c.isPartial
	case inventory.Keys, inventory.ForeignKeys, inventory.Defaults, inventory.Sequences, inventory.Indexes:
		return c.unasked == nil
	case inventory.KeyRules, inventory.Deferred:
		return c.isUnasked(inventory.ForeignKeys)
	}
	return !c.asksForSchema
}

// withTimeout applies timeout.call.
func (o Options) withTimeout(ctx context.Context) (context.Context, context.CancelFunc) {
	if limit := time.Duration(o.Spec.Setting.Timeout.Call); limit > 0 {
		return context.WithTimeout(ctx, limit)
	}
	return context.WithCancel(ctx)
}

// compareAll returns a comparison that has the missing objects in their order, each once.
func compareAll(ctx context.Context, o Options, copies []Copy, listings *schemacopy.Listings) *comparison {
	c := &comparison{Options: o, listings: listings, sources: shelf{}, targets: shelf{}, schemas: map[string]*copiedSchema{}, masked: map[inventory.Kind]bool{}, extra: Extra{}}
	if !o.Spec.IsCopy() || o.Spec.ReadsHistory(o.Registry) || o.Spec.IsDataOnly() {
		return c
	}
	c.asksForSchema = len(copies) > 0 && o.asksForSchema(copies[0].Spec)
	err := c.compare(ctx, copies)
	if err == nil {
		err = c.compareObjects(ctx, copies)
	}
	if err != nil {
		c.isPartial = true
		c.lackUnknown("a catalog cannot be read: " + err.Error())
	}
	order := func(a, b missing) int {
		return cmp.Or(cmp.Compare(rankOf(a.kind), rankOf(b.kind)), strings.Compare(a.Kind, b.Kind), strings.Compare(a.Name, b.Name))
	}
	slices.SortStableFunc(c.missing, order)
	c.missing = slices.CompactFunc(c.missing, func(a, b missing) bool { return order(a, b) == 0 })
	return c
}

// asksForSchema reports whether the writer of a table has createWith schema.
func (o Options) asksForSchema(one *job.Spec) bool {
	config, err := one.WriterConfig(o.Registry)
	settings, ok := config.(interface{ With(part string) bool })
	return err == nil && ok && settings.With(sqlddl.WithSchema)
}

// mayTranslate reports whether the job would get translations if it asked for them.
func (c *comparison) mayTranslate() bool {
	return !c.asksForSchema && sqltranslate.Translates(c.Spec.Reader.Plugin, c.Spec.Writer.Plugin)
}

// rankOf puts the further kinds of schemacopy last.
func rankOf(kind inventory.Kind) int {
	if rank := slices.Index(worstFirst, kind); rank >= 0 {
		return rank
	}
	return len(worstFirst)
}

// comparison is the state of Compare and MissingAndExtra.
type comparison struct {
	Options
	sources, targets         shelf
	schemas                  map[string]*copiedSchema // of the source
	unasked                  map[inventory.Kind]string
	masked                   map[inventory.Kind]bool // a mask has taken an object of these kinds away
	missing                  []missing
	extra                    Extra
	checks                   []string
	listings                 *schemacopy.Listings // nil unless the caller shares them
	asksForSchema, isPartial bool
}

// missing is an object of the source that the target has not.
type missing struct {
	Item
	place
	// pair is nil unless the object belongs to a copied table.
	pair *tablePair
	// isExplained says that the Item is complete.
	isExplained bool
}

// place says where the catalogue of the source has an object. The table or the name may be empty.
type place struct {
	kind                inventory.Kind
	schema, table, name string
}

// tablePair is a copied table with its target.
type tablePair struct {
	Copy
	target sqlconn.Table
	have   contents
	// renames has the target's name of each column of the source, in lower case. It may need the source.
	renames func() map[string]string
}

// copiedSchema is a schema of the source from which tables are copied.
type copiedSchema struct {
	reader  side
	source  *schema
	targets map[*schema]bool
	tables  map[string]plugins.Table
}

func (c *comparison) lack(p place, pair *tablePair) {
	item := Item{Kind: string(p.kind), Name: c.nameOf(p)}
	if pair != nil {
		item.Table = pair.Spec.TableName()
	}
	c.missing = append(c.missing, missing{Item: item, place: p, pair: pair})
}

func (c *comparison) lackUnknown(why string) { c.lack(place{kind: inventory.Unknown, name: why}, nil) }

// nameOf names an object for the user. It leaves the schema out if the job has only one.
func (c *comparison) nameOf(p place) string {
	if len(c.schemas) == 1 {
		p.schema = ""
	}
	return strings.Join(slices.DeleteFunc([]string{p.schema, p.table, p.name}, func(part string) bool { return part == "" }), ".")
}

func (c *comparison) items() (items []Item) {
	for _, m := range c.missing {
		items = append(items, m.Item)
	}
	return items
}

func (c *comparison) hint(kind inventory.Kind) plugins.Advice {
	if kind == inventory.Schemas {
		return remedy.Hint("%s copies all schemas", remedy.Schema.To("*"))
	}
	switch part := c.unasked[kind]; {
	case c.masked[kind] && part != "":
		return remedy.Hint("%s. With that, %s asks for them in the tables that weft creates", transform.UniqueMaskHint, remedy.With.To(part))
	case c.masked[kind]:
		return transform.UniqueMaskHint
	case part != "":
		return remedy.Hint("%s asks for them in the tables that weft creates", remedy.With.To(part))
	}
	if c.mayTranslate() && (kind == inventory.Checks || kind == inventory.Enums) {
		return remedy.Hint("%s translates the simple ones", remedy.With.To("schema"))
	}
	return remedy.None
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
				c.schemas[t.Schema] = &copiedSchema{reader: c.source(one.Spec), targets: map[*schema]bool{}, tables: map[string]plugins.Table{}}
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
			c.compareRest(name, s)
		}
	}
	return nil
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
			c.lack(place{kind: inventory.Schemas, name: s.Name}, nil)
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
	pair := &tablePair{one, name, have, sync.OnceValue(func() map[string]string { return c.renamesOf(ctx, one) })}
	for _, t := range sources {
		source, err := c.sources.schemaOf(ctx, c.source(one.Spec), "", t.Schema, t.Name, c.Spec.HasTables() || len(sources) > 1)
		if err != nil {
			return err
		}
		c.schemas[t.Schema].source, c.schemas[t.Schema].targets[target] = source, true
		for _, o := range source.table("")[inventory.Unknown] {
			c.lackUnknown(o.Name)
		}
		if len(have[inventory.Tables]) == 0 {
			c.lack(place{inventory.Tables, t.Schema, t.Name, ""}, pair)
			continue
		}
		want := source.table(t.Name)
		rest, err := c.compareRules(ctx, pair, t, want, scope.Database, target)
		if err != nil {
			return err
		}
		rest = rest.withSubstitutedKeys(want)
		lacked := rest.compare(want)
		if isOfCutover := c.listings != nil; isOfCutover {
			lacked[inventory.ColumnCollations] = pair.otherCollations(want)
			c.extra[one.Spec.TableName()] = rest.extraConstraints(want)
		}
		if len(want[inventory.Partitions]) > 0 && len(have[inventory.Partitions]) == 0 && !target.parents[name.Name] {
			lacked[inventory.Partitions] = []string{""}
		}
		for kind, names := range lacked {
			for _, name := range names {
				c.lack(place{kind, t.Schema, t.Name, name}, pair)
				if pair.isLostByMask(want[kind], name) {
					c.masked[kind] = true
				}
			}
		}
		for _, check := range want[inventory.Checks] {
			if !slices.Contains(lacked[inventory.Checks], check.Name) {
				c.checks = append(c.checks, c.nameOf(place{inventory.Checks, t.Schema, t.Name, check.Name}))
			}
		}
	}
	return nil
}

// compareRest names what a schema has beside the copied tables. The target may have it under the same name.
func (c *comparison) compareRest(schemaName string, s *copiedSchema) {
	for name, table := range s.source.tables {
		_, isCopied := s.tables[name]
		for target := range s.targets {
			isCopied = isCopied || target.table(name) != nil
		}
		switch {
		case name == "", isCopied, sqlconn.IsOwn(name):
		case len(table[inventory.Views]) > 0:
			c.lack(place{inventory.Views, schemaName, name, ""}, nil)
		case s.isPartOfCopied(table):
			c.lack(place{inventory.Partitions, schemaName, name, ""}, nil)
		case len(table[inventory.Tables]) > 0:
			c.lack(place{inventory.Tables, schemaName, name, ""}, nil)
		}
	}
	for _, kind := range []inventory.Kind{inventory.Routines, inventory.Events, inventory.Sequences} {
		have := map[string]bool{}
		for target := range s.targets {
			maps.Copy(have, target.table("").names(kind))
		}
		for _, o := range s.source.table("")[kind] {
			if !have[strings.ToLower(o.Name)] {
				c.lack(place{kind, schemaName, "", o.Name}, nil)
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

// renamesOf returns the target's name of each column of the source that a copy writes. Both are in lower case.
func (o Options) renamesOf(ctx context.Context, one Copy) map[string]string {
	plan := one.Plan()
	if plan == nil {
		plan = o.planNames(ctx, one.Spec)
	}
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

// planNames replaces the plan of a table that has had no run. The result has only the columns. It is nil if the job
// renames none, or if the source cannot tell them.
func (o Options) planNames(ctx context.Context, one *job.Spec) *job.Plan {
	if listedInWriter(one) == nil && !slices.ContainsFunc(one.Transforms, func(s transform.Step) bool { return len(s.Rename) > 0 || s.SnakeCase }) {
		return nil
	}
	plan, _ := o.planColumns(ctx, one) // the plan is nil after an error
	return plan
}

// listedInWriter returns the names in the writer's setting column; nil if it has none.
func listedInWriter(one *job.Spec) []string {
	var writer struct{ Column []string }
	if json.Unmarshal(one.Writer.Config, &writer) != nil || len(writer.Column) == 0 || writer.Column[0] == "*" {
		return nil
	}
	return writer.Column
}

// planColumns returns a plan that has only the columns of the source, of the transforms and of the target.
func (o Options) planColumns(ctx context.Context, one *job.Spec) (*job.Plan, error) {
	plan := new(job.Plan)
	columns, err := o.source(one).describe(ctx)
	if err == nil {
		_, err = one.SetColumns(plan, columns)
	}
	if err != nil {
		return nil, err
	}
	plan.Target = slices.Clone(plan.Columns)
	if listed := listedInWriter(one); len(listed) == len(plan.Target) {
		for i, name := range listed {
			plan.Target[i].Name = name
		}
	}
	return plan, nil
}
