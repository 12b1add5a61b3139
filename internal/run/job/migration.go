package job

import (
	"cmp"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/plugins"
)

// migration says how far the run may change its table.
func (s *Spec) migration(plan *Plan) plugins.Migration {
	table := cmp.Or(s.TableName(), cmp.Or(plan.Definition, new(plugins.Definition)).Name, MatchAll)
	return plugins.Migration{HasAllRows: plan.HasAllRows || plan.Converts, CanConvert: plan.CanConvert, Rebuild: s.Rebuilds(), Prune: plan.Prunes, Table: table}
}

// Rebuilds reports whether the job of one table is asked to build it anew.
func (s *Spec) Rebuilds() bool {
	names := s.Setting.Rebuild
	if s.Table == nil { // the plan refuses a wrong name
		return len(names) > 0
	}
	return slices.Contains(names, s.Table.Name) || slices.Contains(names, MatchAll)
}

// StaleTable is a target whose table the source no longer lists.
type StaleTable struct {
	// Target is the name of the table in the target.
	Target string `json:"target"`
	// KeptBecause says why --prune does not drop it. It is empty if --prune would drop it.
	KeptBecause string `json:"kept_because,omitempty"`
}

// StaleTargets are the targets of vanished tables: those that stay, and those that the run drops.
type StaleTargets struct {
	// StaleTables are the targets that stay, although their tables have vanished from the source.
	StaleTables []StaleTable `json:"stale_tables,omitempty"`
	// DroppedTables names the targets that --prune has dropped.
	DroppedTables []string `json:"dropped_tables,omitempty"`
}

// ObjectChanges say what a run has done to the views, types and other objects beside the tables. Each text is a kind and a name.
type ObjectChanges struct {
	// Created, Altered and Dropped have the kind and the name of each such object.
	Created []string `json:"created,omitempty"`
	Altered []string `json:"altered,omitempty"`
	Dropped []string `json:"dropped,omitempty"`
	// Stale has the objects that stay, although the source has lost them.
	Stale []StaleObject `json:"stale,omitempty"`
}

// HasAny reports whether the run has changed an object. c may be nil.
func (c *ObjectChanges) HasAny() bool {
	return c != nil && len(c.Created)+len(c.Altered)+len(c.Dropped) > 0
}

// StaleObject is an object that weft has made, and that stays although the source has lost it.
type StaleObject struct {
	// Object is the kind and the name of the object.
	Object string `json:"object"`
	// KeptBecause says why --prune does not drop it. It is empty if --prune would drop it.
	KeptBecause string `json:"kept_because,omitempty"`
}

// OnlyStale returns the changes of a table that has got none, but has these stale columns; nil without any.
func OnlyStale(columns []string) *plugins.SchemaChanges {
	if len(columns) == 0 {
		return nil
	}
	return &plugins.SchemaChanges{StaleColumns: columns}
}

// TableChanges are the changes of one table. Table is empty in a job with one table.
type TableChanges struct {
	Table string
	plugins.SchemaChanges
}

// SchemaReport says what a run or a plan does to the definitions of its targets.
type SchemaReport struct {
	StaleTargets
	// Altered has the tables that are changed or rebuilt.
	Altered []TableChanges
	// StaleColumns have the name of their table, if the job has many.
	StaleColumns []string
	Objects      ObjectChanges
	// Outdated has the tables with BetterTypes.
	Outdated []TableChanges
}

// Add adds the changes of a table, which may be nil.
func (r *SchemaReport) Add(table string, changes *plugins.SchemaChanges) {
	if changes == nil {
		return
	}
	if changes.IsRebuilt || len(changes.Steps) > 0 {
		r.Altered = append(r.Altered, TableChanges{table, *changes})
	}
	if len(changes.BetterTypes) > 0 {
		r.Outdated = append(r.Outdated, TableChanges{table, *changes})
	}
	for _, column := range changes.StaleColumns {
		if table != "" {
			column = table + "." + column
		}
		r.StaleColumns = append(r.StaleColumns, column)
	}
}

// Stale names all stale tables, columns and other objects; "" if there are none.
func (r SchemaReport) Stale() string {
	var tables []string
	for _, t := range r.StaleTables {
		tables = append(tables, t.Target)
	}
	parts := slices.Concat(listed("table", tables), listed("column", r.StaleColumns))
	for _, o := range r.Objects.Stale {
		parts = append(parts, o.Object)
	}
	return strings.Join(parts, "; ")
}

// SomeObjects joins the first names of some objects, and counts the others.
func (SchemaReport) SomeObjects(names []string) string {
	return Lack{Names: names, Count: len(names)}.Some()
}

// ObjectLines has a text such as "created view v, function f()" for each kind of change beside the tables.
func (r SchemaReport) ObjectLines() (lines []string) {
	verbs := []string{"created ", "altered ", "dropped "}
	for i, names := range [][]string{r.Objects.Created, r.Objects.Altered, r.Objects.Dropped} {
		if len(names) > 0 {
			lines = append(lines, verbs[i]+r.SomeObjects(names))
		}
	}
	return lines
}

// Brief says in one line which tables have changed, and what is stale.
func (r SchemaReport) Brief() string {
	var rebuilt, altered []string
	for _, t := range r.Altered {
		if t.IsRebuilt {
			rebuilt = append(rebuilt, t.Table)
		} else {
			altered = append(altered, t.Table)
		}
	}
	parts := slices.Concat(listed("rebuilt table", rebuilt), listed("altered table", altered), listed("dropped table", r.DroppedTables), r.ObjectLines())
	if stale := r.Stale(); stale != "" {
		parts = append(parts, "stale "+stale)
	}
	return strings.Join(parts, "; ")
}

// listed returns one text such as "tables a, b", or none without names.
func listed(noun string, names []string) []string {
	if len(names) == 0 {
		return nil
	}
	if len(names) > 1 {
		noun += "s"
	}
	return []string{strings.TrimSpace(noun + " " + strings.Join(names, ", "))}
}

// SchemaReportOf collects the changes of all tables of a run.
func SchemaReportOf(r *Result) SchemaReport {
	report := SchemaReport{StaleTargets: r.StaleTargets}
	if r.ObjectChanges != nil {
		report.Objects = *r.ObjectChanges
	}
	report.Add("", r.SchemaChanges)
	for _, t := range r.Tables {
		report.Add(t.Table, t.SchemaChanges)
	}
	return report
}
