package catalogues

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/migrate/schemacopy"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/inventory"
	"github.com/weft-hadoop/weft/internal/transform"
	"github.com/weft-hadoop/weft/plugins"
)

// Item is one object that the source has, and the target has not.
type Item struct {
	// Kind and Name are those of job.Lack.
	Kind string `json:"kind"`
	Name string `json:"name"`
	// Reason says why the target has not got it.
	Reason string `json:"reason,omitempty"`
	// SQL is the source's own definition. It is empty if the source shows none, or if it may have a hidden value.
	SQL string `json:"sql,omitempty"`
	// Ready is SQL in the words of the target. Most items have none. A trigger must wait until after the cut-over.
	Ready string `json:"ready_sql,omitempty"`
	// AtCutover says that weft cutover will add it.
	AtCutover bool `json:"at_cutover,omitempty"`
	// Label tells the settings apart, as UNLOGGED and STORAGE do.
	Label string `json:"label,omitempty"`
	// Table is the name in the run of the table that lacks it. It is empty in a job with one table.
	Table string `json:"-"`
}

// Extra has the unique keys, foreign keys and checks that only the target has, by the name of their table in the run.
type Extra map[string][]Item

// MissingAndExtra compares the catalogues as Compare does, and explains each missing object. The worst come first. tables is
// nil for a job with one table. It takes little time also with thousands of tables, but then some reasons are general ones.
func MissingAndExtra(ctx context.Context, o Options, tables []job.Table, listings *schemacopy.Listings) ([]Item, Extra) {
	const designsFor = time.Second
	return findMissing(ctx, o, tables, listings, designsFor)
}

// MissingWithAllReasons returns the missing objects without that limit of time, for a caller that can wait.
func MissingWithAllReasons(ctx context.Context, o Options, tables []job.Table) []Item {
	items, _ := findMissing(ctx, o, tables, nil, 0)
	return items
}

func findMissing(ctx context.Context, o Options, tables []job.Table, listings *schemacopy.Listings, limit time.Duration) ([]Item, Extra) {
	ctx, cancel := o.withTimeout(ctx)
	defer cancel()
	copies := CopiesOf(o.Spec, tables)
	c := compareAll(ctx, o, copies, listings)
	if len(c.missing) == 0 {
		return nil, c.extra
	}
	e := &explainer{comparison: c, definitions: map[string]*schema{}, hidden: hiddenNames(copies), findings: map[*tablePair][]plugins.Finding{}, limit: limit}
	c.markSuspended(ctx, copies)
	for i := range c.missing {
		m := &c.missing[i]
		if !m.isExplained {
			e.explain(ctx, m)
		}
		if e.namesHidden(m.SQL) || isRule(m.kind) && e.namesHidden(m.name+" "+m.Ready) {
			m.SQL, m.Ready = "", ""
			m.Reason += ". Its definition names a column that the job hides, so it is left out"
		}
	}
	return c.items(), c.extra
}

// maxNames limits the names of one kind in a result.
const maxNames = 1000

// Summary groups missing objects by their kind.
func Summary(items []Item) (list []job.Lack) {
	for _, item := range items {
		if len(list) == 0 || list[len(list)-1].Kind != item.Kind {
			list = append(list, job.Lack{Kind: item.Kind})
		}
		l := &list[len(list)-1]
		if l.Count++; l.Count <= maxNames {
			l.Names = append(l.Names, item.Name)
		}
	}
	return list
}

// explainer finds the reasons and the SQL of missing objects.
type explainer struct {
	*comparison
	// definitions has each schema of the source that was needed; nil for one that could not be read.
	definitions map[string]*schema
	// hidden has the columns that the job masks or drops in any table, in lower case.
	hidden []string
	// findings are those of the designs of tables. The designs may take limit in all, unless that is 0.
	findings     map[*tablePair][]plugins.Finding
	limit, spent time.Duration
}

func hiddenNames(copies []Copy) []string {
	names := map[string]bool{}
	for _, one := range copies {
		for _, name := range transform.Steps(one.Spec.Transforms).Concealed() {
			names[strings.ToLower(name)] = true
		}
	}
	return slices.Collect(maps.Keys(names))
}

func (e *explainer) explain(ctx context.Context, m *missing) {
	if m.kind == inventory.Unknown {
		m.Reason = "the target may lack more"
		return
	}
	if m.Reason == "" {
		m.Reason = e.reasonOf(ctx, m)
	}
	if m.kind == inventory.Schemas {
		return
	}
	if m.IsCollation() {
		e.explainCollation(m)
		return
	}
	if m.kind == inventory.Timestamps && e.Spec.WriterTraits(e.Registry).SQLDialect == plugins.SQLOfPostgreSQL {
		m.Ready = m.pair.updateTrigger(m.name)
	}
	if m.SQL = e.definitionOf(ctx, m); m.SQL == "" {
		m.Reason += ". The source has not shown its definition"
	}
}

// namesHidden reports whether a definition may have values of a hidden column, such as a default or the bounds of a
// partition. It looks for the name as a word, also within the body of a routine.
func (e *explainer) namesHidden(sql string) bool {
	sql = strings.ToLower(sql)
	isWordByte := func(at int) bool {
		return at >= 0 && at < len(sql) && (sql[at] == '_' || sql[at] >= 'a' && sql[at] <= 'z' || sql[at] >= '0' && sql[at] <= '9')
	}
	return sql != "" && slices.ContainsFunc(e.hidden, func(name string) bool {
		if quote := strings.IndexAny(name, "\"`'"); quote >= 0 { // the definition doubles it
			return strings.Contains(sql, name[:quote+1])
		}
		for at := range len(sql) {
			if strings.HasPrefix(sql[at:], name) && !isWordByte(at-1) && !isWordByte(at+len(name)) {
				return true
			}
		}
		return false
	})
}

// definedAs has the kinds whose SQL inventory.Definitions may list under another kind.
var definedAs = map[inventory.Kind]inventory.Kind{inventory.Generated: inventory.Columns, inventory.Defaults: inventory.Columns,
	inventory.Timestamps: inventory.Columns, inventory.Enums: inventory.Columns,
	inventory.Indexes: inventory.Keys, inventory.ForeignKeys: inventory.Keys, inventory.Deferred: inventory.Keys,
	inventory.NotNull: inventory.Columns, inventory.Limits: inventory.Columns, inventory.KeyRules: inventory.Keys}

// definitionOf returns the source's SQL of an object. A part that has none of its own gets that of its table.
func (e *explainer) definitionOf(ctx context.Context, m *missing) string {
	s, isRead := e.definitions[m.schema]
	if !isRead {
		request := inventory.Request{Part: inventory.Definitions, Schema: m.schema}
		if copied := e.schemas[m.schema]; !e.Spec.HasTables() && len(copied.tables) == 1 {
			request.Table = m.table
		}
		if objects, err := e.schemas[m.schema].reader.list(ctx, request); err == nil {
			s = newSchema()
			s.add(objects)
		}
		e.definitions[m.schema] = s
	}
	if s == nil {
		return ""
	}
	kind := cmp.Or(definedAs[m.kind], m.kind)
	if len(s.table(m.table)[m.kind]) > 0 {
		kind = m.kind
	}
	if kind == inventory.Sequences && m.table != "" {
		kind = inventory.Columns
	}
	var statements []string // overloaded routines have one name
	for _, o := range s.table(m.table)[kind] {
		if o.Name == m.name && o.Detail != "" {
			statements = append(statements, o.Detail)
		}
	}
	if whole := s.table(m.table)[inventory.Tables]; statements == nil && whole != nil {
		return whole[0].Detail
	}
	return strings.Join(statements, ";\n")
}

const acceptFirst = ". Give the cut-over --accept-missing for it"

// betweenSystems has the reason why a kind of objects does not reach another system.
var betweenSystems = map[inventory.Kind]string{
	inventory.Versioning: "a copy has only the current rows",
	inventory.Views:      "weft does not translate the query of a view",
	inventory.Triggers:   "weft does not translate triggers. Create it after the cut-over, or it would act on the copied rows" + acceptFirst,
	inventory.Routines:   "weft does not translate functions and procedures",
	inventory.Events:     "weft does not translate events. Schedule it after the cut-over" + acceptFirst,
	inventory.Policies:   "weft does not translate row security. Create it after the cut-over" + acceptFirst,
	inventory.Generated:  "the target has the values in a plain column, because weft does not translate the expression",
	inventory.Timestamps: "the target has no ON UPDATE clause, so it needs a trigger. Create that after the cut-over" + acceptFirst,
	inventory.Sequences:  "the target has no such sequence or auto-increment",
	inventory.Collations: "the source takes texts for equal that differ in case or accents, and the target tells them apart",
	inventory.Deferred:   "the target checks this constraint at once",
	inventory.Partitions: "weft does not translate partitions. The rows are in one table of the target",
}

// reasonOf says why the target has not got an object.
func (e *explainer) reasonOf(ctx context.Context, m *missing) string {
	source, target := e.Spec.Reader.Plugin, e.Spec.Writer.Plugin
	switch {
	case m.kind == inventory.Schemas, m.kind == inventory.Tables && m.pair == nil:
		return "the job does not copy it"
	case m.kind == inventory.Tables:
		return "no run has created it yet"
	case m.kind == inventory.ColumnCollations:
		return "only one side takes texts for equal that differ in case"
	case m.kind == inventory.Columns:
		return "the job does not write it"
	case e.unasked[m.kind] != "" && m.pair != nil:
		return "the job does not ask for it: --with " + e.unasked[m.kind] + " does"
	case source != target && betweenSystems[m.kind] != "":
		return betweenSystems[m.kind]
	case !e.asksForSchema && source == target && e.Spec.WriterTraits(e.Registry).CopiesSchema:
		return "the job does not ask for it: --with schema does"
	case e.mayTranslate() && m.kind != inventory.ForeignKeys:
		return "the job does not ask for translations: --with schema translates it if its meaning is certain"
	}
	if why := e.refusalOf(ctx, m); why != "" {
		return why
	}
	if source != target && m.kind == inventory.Defaults {
		return "weft translates only constants, the current time with an interval, random numbers and new UUIDs, and only if the target can hold them"
	}
	return "weft has not created it. weft plan warns of each part that it leaves out of its own tables, and a run of each that it cannot add safely"
}
