package catalogues

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/migrate/targetdb"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/inventory"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/transform"
	"github.com/weft-hadoop/weft/plugins"
)

// DataOnly compares the tables and columns of a data-only sync with those that the application has created in the target.
// Indexes, defaults and the like are the application's own matter. Each list is sorted, and names a column as TABLE.COLUMN.
type DataOnly struct {
	// MissingTables and MissingColumns are in the job, and the target has no place for them.
	MissingTables, MissingColumns []string
	// LeftOutTables and LeftOutColumns are only in the source, and the job leaves them out.
	LeftOutTables, LeftOutColumns []string
	// ExtraTables and ExtraColumns are only in the target.
	ExtraTables, ExtraColumns []string
	// OtherSchemas are the schemas of the source from which the job reads no table.
	OtherSchemas []string
	// MigrationTables has the tables of migration tools on either side, each with the name of its tool.
	MigrationTables []string
	// Seeded has the tables with rows that weft has not written. It is empty if the job takes them over.
	Seeded []string
	// Kept has the tables that both sides have, and that the job leaves out. KeptParents are those among them to which a
	// moved table refers.
	Kept, KeptParents []string
	// Unselected has the tables of the target that get no rows, although the user has not excluded them.
	Unselected []Unselected
	// Concealing has the tables in which the job masks or drops a column that the target could take.
	Concealing []string
	// ExtraColumnsWithTriggers has the columns that only the target has, in a table whose trigger might fill them.
	ExtraColumnsWithTriggers []string
	// Unfit has the other refusals of the tables that no sync has written, such as a type that cannot take the source's values.
	Unfit []*plugins.Error
}

// CompareDataOnly reads both catalogs, and looks for rows in the targets that no sync has written. tables is nil for a job
// with one table.
func CompareDataOnly(ctx context.Context, o Options, tables []job.Table) (*DataOnly, error) {
	c := &dataOnlyComparison{Options: o, sources: shelf{}, targets: shelf{}, schemas: map[string]*movedSchema{}, records: map[string]map[sqlconn.Table]string{}}
	jobs := o.Spec.TableJobs(tables)
	for _, one := range jobs {
		if err := c.compareTable(ctx, one); err != nil {
			return nil, err
		}
	}
	if o.Spec.HasTables() && len(jobs) > 0 {
		if err := c.compareSchemas(ctx, jobs[0]); err != nil {
			return nil, err
		}
	}
	d := &c.result
	for _, list := range []*[]string{&d.MissingTables, &d.MissingColumns, &d.LeftOutTables, &d.LeftOutColumns, &d.ExtraTables, &d.ExtraColumns, &d.OtherSchemas,
		&d.MigrationTables, &d.Seeded, &d.Kept, &d.KeptParents, &d.Concealing, &d.ExtraColumnsWithTriggers} {
		*list = slices.Compact(slices.Sorted(slices.Values(*list)))
	}
	return d, nil
}

// dataOnlyComparison is the state of CompareDataOnly.
type dataOnlyComparison struct {
	Options
	sources, targets shelf
	schemas          map[string]*movedSchema // of the source
	// records has the records of syncs in each schema of the target that was asked.
	records map[string]map[sqlconn.Table]string
	result  DataOnly
}

// movedSchema is a schema of the source with the schema that gets its rows.
type movedSchema struct {
	copiedSchema
	target *schema
	// writer and targetName reach the catalog of the target.
	writer     side
	targetName string
	// written has the names of the targets of the job, in lower case.
	written map[string]bool
}

func (c *dataOnlyComparison) compareTable(ctx context.Context, one *job.Spec) error {
	from, err := c.source(one).scope(ctx)
	if err != nil {
		return err
	}
	to, err := c.target(one).scope(ctx)
	if err != nil || len(to.Tables) == 0 {
		return err
	}
	targetName := to.Tables[0]
	target, err := c.targets.schemaOf(ctx, c.target(one), to.Database, targetName.Schema, targetName.Name, c.Spec.HasTables())
	if err != nil {
		return err
	}
	missingBefore := len(c.result.MissingColumns)
	for _, t := range sourcesOf(one, from) {
		source, err := c.sources.schemaOf(ctx, c.source(one), "", t.Schema, t.Name, c.Spec.HasTables())
		if err != nil {
			return err
		}
		if c.schemas[t.Schema] == nil {
			c.schemas[t.Schema] = &movedSchema{copiedSchema: copiedSchema{source: source, tables: map[string]plugins.Table{}},
				target: target, writer: c.target(one), targetName: targetName.Schema, written: map[string]bool{}}
		}
		c.schemas[t.Schema].tables[t.Name] = t
		c.schemas[t.Schema].written[strings.ToLower(targetName.Name)] = true
		if have := target.table(targetName.Name); have[inventory.Tables] != nil {
			if err := c.compareColumns(ctx, one, targetName, source.table(t.Name), have); err != nil {
				return err
			}
		}
	}
	if target.table(targetName.Name)[inventory.Tables] == nil {
		c.result.MissingTables = append(c.result.MissingTables, nameInJob(one, targetName))
		return nil
	}
	isSynced, err := c.findSeededRows(ctx, one, nameInJob(one, targetName))
	if err != nil || isSynced || len(c.result.MissingColumns) > missingBefore {
		return err
	}
	return c.findUnfit(ctx, one, nameInJob(one, targetName))
}

// findUnfit lets the writer match the columns of a table, as the run of that table would.
func (c *dataOnlyComparison) findUnfit(ctx context.Context, one *job.Spec, table string) error {
	found, err := c.design(ctx, one)
	if err == nil {
		err = targetdb.With(one, c.Registry, c.Run, c.Log, func(db *sqldb.Database) error { return db.CheckSyncInto(ctx) })
	}
	if reason := plugins.ReasonOf(err); err != nil && reason != plugins.ReasonSchema && reason != plugins.ReasonConfig {
		return err
	}
	if err != nil {
		found = append(found, plugins.FindingOf("", err))
	}
	for _, f := range found {
		if f.Severity == plugins.Fail {
			refusal := &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonSchema, Err: errors.New("table " + table + ": " + f.Text)}
			c.result.Unfit = append(c.result.Unfit, refusal.WithAdvice(remedy.OfFinding(f)))
		}
	}
	return nil
}

// nameInJob returns the name by which flags and messages mean the table of a job.
func nameInJob(one *job.Spec, target sqlconn.Table) string {
	if one.Table == nil {
		return target.Name
	}
	return one.Table.Name
}

func (c *dataOnlyComparison) compareColumns(ctx context.Context, one *job.Spec, target sqlconn.Table, want, have contents) error {
	if want != nil && want[inventory.Columns] == nil { // a catalog may list none for a view or a virtual table
		names, err := c.source(one).columns(ctx)
		if err != nil {
			return err
		}
		want = contents{}
		for _, name := range names {
			want[inventory.Columns] = append(want[inventory.Columns], inventory.Object{Kind: inventory.Columns, Name: name})
		}
	}
	written, err := c.writtenColumns(ctx, one, want)
	if err != nil {
		return err
	}
	isSearchIndex, err := c.findSearchIndexes(ctx, one, target)
	if err != nil {
		return err
	}
	d, table := &c.result, nameInJob(one, target)
	inTarget, isComputed, isWritten := have.names(inventory.Columns), have.names(inventory.Generated), map[string]bool{}
	for _, column := range written {
		isWritten[strings.ToLower(column)] = true
		if !inTarget[strings.ToLower(column)] {
			d.MissingColumns = append(d.MissingColumns, table+"."+column)
		}
	}
	inSource := want.names(inventory.Columns)
	for _, column := range transform.Steps(one.Transforms).Concealed() {
		switch name := strings.ToLower(column); {
		case !inSource[name], isComputed[name], isSearchIndex[name] && !isWritten[name]:
		case isWritten[name] || inTarget[name]:
			d.Concealing = append(d.Concealing, table)
		default:
			d.LeftOutColumns = append(d.LeftOutColumns, table+"."+column)
		}
	}
	for _, column := range have[inventory.Columns] {
		name := strings.ToLower(column.Name)
		if isWritten[name] || inSource[name] {
			continue
		}
		d.ExtraColumns = append(d.ExtraColumns, table+"."+column.Name)
		if have[inventory.Triggers] != nil && !isComputed[name] {
			d.ExtraColumnsWithTriggers = append(d.ExtraColumnsWithTriggers, table+"."+column.Name)
		}
	}
	return nil
}

// findSearchIndexes returns the columns of the type tsvector on either side, in lower case. The application computes them, so
// a job may drop them. It asks only for a job that drops or masks columns.
func (c *dataOnlyComparison) findSearchIndexes(ctx context.Context, one *job.Spec, target sqlconn.Table) (map[string]bool, error) {
	if transform.Steps(one.Transforms).Concealed() == nil {
		return nil, nil
	}
	found := map[string]bool{}
	columns, err := c.source(one).describe(ctx)
	for _, column := range columns {
		found[strings.ToLower(column.Name)] = column.SourceType == "tsvector"
	}
	if err != nil || c.Spec.WriterTraits(c.Registry).SQLDialect != plugins.SQLOfPostgreSQL {
		return found, err
	}
	typed, err := c.target(one).list(ctx, inventory.Request{Part: inventory.Rules, Schema: target.Schema, Table: target.Name})
	for _, o := range typed {
		if o.Kind == inventory.Columns && o.Detail == "tsvector" {
			found[strings.ToLower(o.Name)] = true
		}
	}
	return found, err
}

// writtenColumns returns the names that the job gives its writer. Only a job that changes or lists columns costs a query.
func (c *dataOnlyComparison) writtenColumns(ctx context.Context, one *job.Spec, source contents) (names []string, _ error) {
	if len(one.Transforms) == 0 && !one.Reader.Has("column") && !one.Writer.Has("column") {
		for _, column := range source[inventory.Columns] {
			names = append(names, column.Name)
		}
		return names, nil
	}
	plan, err := c.planColumns(ctx, one)
	if err != nil {
		return nil, err
	}
	for _, column := range plan.Target {
		names = append(names, column.Name)
	}
	return names, nil
}

// findSeededRows applies the rule by which the sync of a table refuses rows without a record. isSynced says that the table has one.
func (c *dataOnlyComparison) findSeededRows(ctx context.Context, one *job.Spec, table string) (isSynced bool, _ error) {
	err := targetdb.With(one, c.Registry, c.Run, c.Log, func(db *sqldb.Database) (err error) {
		place := db.ConnectionName() + db.Target.Schema
		if c.records[place] == nil {
			if c.records[place], err = db.ReadList(ctx, sqldb.SyncedTable, []sqlconn.Table{db.Target}); err != nil {
				return err
			}
		}
		_, isSynced = c.records[place][db.Target]
		if isSynced || db.Config.Sync.TakeOver {
			return nil
		}
		rows, err := db.CountRows(ctx, "1 = 1", 1)
		if rows > 0 {
			c.result.Seeded = append(c.result.Seeded, table)
		}
		return err
	})
	return isSynced, err
}

// compareSchemas names the tables and schemas that are not in the job.
func (c *dataOnlyComparison) compareSchemas(ctx context.Context, one *job.Spec) error {
	for _, name := range slices.Sorted(maps.Keys(c.schemas)) {
		prefix := ""
		if len(c.schemas) > 1 {
			prefix = name + "."
		}
		c.result.Unselected = append(c.result.Unselected, c.schemas[name].findUnselected(c.Spec.Rules, name, prefix)...)
		if err := c.compareOtherTables(ctx, c.schemas[name], prefix); err != nil {
			return err
		}
	}
	if c.schemas[""] != nil {
		return nil
	}
	all, err := c.source(one).list(ctx, inventory.Request{Part: inventory.AllSchemas})
	for _, s := range all {
		if s.Detail != inventory.Apart && c.schemas[s.Name] == nil {
			c.result.OtherSchemas = append(c.result.OtherSchemas, s.Name)
		}
	}
	return err
}

// compareOtherTables sorts the tables of a schema that the job neither reads nor writes. prefix begins their names.
func (c *dataOnlyComparison) compareOtherTables(ctx context.Context, s *movedSchema, prefix string) error {
	d := &c.result
	isTable := func(name string, table contents) bool {
		if tool := migrationToolOf(name, table); tool != "" {
			d.MigrationTables = append(d.MigrationTables, prefix+name+" ("+tool+")")
			return false
		}
		return table[inventory.Tables] != nil && !sqlconn.IsOwn(name)
	}
	kept := map[string]string{}
	for name, table := range s.source.tables {
		_, isMoved := s.tables[name]
		switch {
		case isMoved, !isTable(name, table), s.isPartOfCopied(table):
		case s.target.table(name) == nil:
			d.LeftOutTables = append(d.LeftOutTables, prefix+name)
		default:
			kept[strings.ToLower(name)] = prefix + name
			d.Kept = append(d.Kept, prefix+name)
		}
	}
	for name, table := range s.target.tables {
		if s.written[strings.ToLower(name)] || s.source.table(name) != nil || !isTable(name, table) {
			continue
		}
		if isPartition := table[inventory.Tables][0].Detail != ""; !isPartition {
			d.ExtraTables = append(d.ExtraTables, prefix+name)
		}
	}
	if len(kept) == 0 {
		return nil
	}
	links, err := s.writer.list(ctx, inventory.Request{Part: inventory.Derivations, Schema: s.targetName})
	for _, link := range links {
		if parent := kept[strings.ToLower(link.Other.Name)]; link.Kind == inventory.ForeignKeys && parent != "" && s.written[strings.ToLower(link.Table)] {
			d.KeptParents = append(d.KeptParents, parent)
		}
	}
	return err
}
