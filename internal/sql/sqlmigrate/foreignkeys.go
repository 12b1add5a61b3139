package sqlmigrate

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlcatalog"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/support/spelling"
	"github.com/weft-hadoop/weft/internal/transform"
	"github.com/weft-hadoop/weft/plugins"
)

// expectedForeignKeys returns the keys of a design with the names that the other tables probably have in the target. These
// are made as the target's own: if orders becomes shop_orders, users becomes shop_users.
func (cr creator) expectedForeignKeys(design *sqlddl.Table) []plugins.ForeignKey {
	fold := cr.Dialect.Traits().Fold
	if fold == nil || cr.Config.Names == sqlddl.NamesKeep {
		fold = func(name string) string { return name }
	}
	tableName := fold
	if steps, _ := cr.Setup.Transform.(transform.Steps); steps.HasSnakeCase() {
		tableName = func(name string) string { return fold(spelling.SnakeCase(name)) }
	}
	keys := slices.Clone(design.ForeignKeys)
	for i, k := range keys {
		source, name := cr.Setup.Definition, tableName(k.Table)
		if at := strings.LastIndex(cr.Target.Name, tableName(source.Name)); at >= 0 && cr.Setup.Table != "" {
			name = cr.Target.Name[:at] + name + cr.Target.Name[at+len(tableName(source.Name)):]
		}
		if k.Table == source.Name && (k.Schema == source.Schema || k.Schema == "") {
			name = cr.Target.Name
		}
		keys[i].Schema, keys[i].Table, keys[i].References = cr.Target.Schema, name, slices.Clone(k.References)
		if parent, isKnown := design.Parents[k.Name]; isKnown {
			keys[i].Schema, keys[i].Table = parent[0], parent[1]
		}
		for n, column := range k.References {
			keys[i].References[n] = fold(column)
		}
	}
	return keys
}

// planForeignKeys removes the keys from a design whose other table is neither copied by the run, nor found in the target.
// A run with many tables looks there only if it cannot add the key later.
func (cr creator) planForeignKeys(ctx context.Context, design *sqlddl.Table) (found []plugins.Finding, err error) {
	if cr.Setup.Table != "" && cr.Setup.WriterOf == nil {
		return nil, nil
	}
	var kept []plugins.ForeignKey
	for i, k := range cr.expectedForeignKeys(design) {
		own, other := design.ForeignKeys[i], sqlconn.Table{Schema: k.Schema, Name: k.Table}
		isThere := other == cr.Target
		if cr.Setup.WriterOf != nil {
			var copied sqlconn.Table
			if copied, isThere = cr.TargetOf(cr.Setup.WriterOf(own.Schema, own.Table)); isThere {
				if design.Parents == nil {
					design.Parents = map[string][2]string{}
				}
				design.Parents[own.Name] = [2]string{copied.Schema, copied.Name}
			}
		}
		if !isThere && (cr.Setup.Table == "" || cr.Dialect.Traits().ForeignKeysInCreate) {
			place, err := cr.Locate(ctx, other)
			if err != nil {
				return nil, err
			}
			isThere = place.Identity != ""
		}
		switch {
		case isThere:
			kept = append(kept, own)
		case cr.Setup.Table == "":
			found = append(found, sqlddl.NotCopied("copy that table first, or both in one job", "foreign key "+k.Name, "the target has no table %s", other))
		default:
			found = append(found, sqlddl.NotCopied("copy both tables in one run", "foreign key "+k.Name, "the run does not copy table %s into this database", own.Table))
		}
	}
	design.ForeignKeys = kept
	return found, nil
}

// addKeysToOtherTables adds the foreign keys to the other tables of the run.
func (cr creator) addKeysToOtherTables(ctx context.Context, p *Plan, writerOf func(schema, table string) plugins.Config) error {
	var keys []plugins.ForeignKey
	for _, k := range p.Design.ForeignKeys {
		other, ok := cr.TargetOf(writerOf(k.Schema, k.Table))
		if !ok && cr.Dialect.Traits().ForeignKeysInCreate { // the plan has found that table in the target
			continue
		}
		if !ok {
			cr.Setup.Log.Warn("a foreign key is not copied: the run does not copy the table that it refers to into this database",
				"table", cr.Target.String(), "key", k.Name, "refers", k.Table)
			continue
		}
		k.Schema, k.Table = other.Schema, other.Name
		keys = append(keys, k)
	}
	err := cr.addForeignKeys(ctx, p.Design, keys)
	// A statement may have changed the table's identity, even if a later one has failed.
	err = errors.Join(err, cr.RepeatAfterConflict(ctx, func() error { return cr.CreatedList().SetAfter(ctx, nil, p.Made) }))
	err = cr.DDLError("add the foreign keys of "+cr.Target.String(), err)
	if classed, ok := errors.AsType[*plugins.Error](err); ok && classed.Hint == "" && classed.Class != plugins.Transient {
		classed.Hint = "all rows are in the table. If some refer to missing rows, delete them or add those, and resume the run. " +
			"consistency snapshot reads all tables as of one moment"
		if cr.Setup.Migration.HasAllRows {
			classed.WithAdvice(remedy.Hint("%s. %s", classed.Hint, cr.WithoutForeignKeysAdvice()))
		}
	}
	return err
}

// addForeignKeys adds the keys that the table lacks. They have the target's names of the other tables.
func (cr creator) addForeignKeys(ctx context.Context, design *sqlddl.Table, keys []plugins.ForeignKey) error {
	if len(keys) == 0 {
		return nil
	}
	return cr.RepeatAfterConflict(ctx, func() error {
		missing, err := cr.missingForeignKeys(ctx, keys)
		if err != nil || len(missing) == 0 {
			return err
		}
		err = sqldb.ExecEach(ctx, cr.Conn, cr.Dialect.AddForeignKeys(design, missing)) // one statement reads the table once
		if err != nil && (cr.Dialect.IsNameTaken(err) || (len(missing) > 1 || cr.hasDeletedRows()) && cr.System.IsPermanent(err)) {
			return cr.addForeignKeysSingly(ctx, design, missing)
		}
		return err
	})
}

// addForeignKeysSingly adds each key that the server accepts, and names the others. A key whose name is taken
// gets another.
func (cr creator) addForeignKeysSingly(ctx context.Context, design *sqlddl.Table, keys []plugins.ForeignKey) error {
	missing, err := cr.missingForeignKeys(ctx, keys)
	if err != nil {
		return err
	}
	return sqldb.CheckEachKey(missing, cr.System.IsPermanent, func(k plugins.ForeignKey) error {
		err := sqldb.ExecEach(ctx, cr.Conn, cr.Dialect.AddForeignKeys(design, []plugins.ForeignKey{k}))
		if err != nil && cr.Dialect.IsNameTaken(err) {
			k.Name = cr.Dialect.Traits().OtherName(cr.Target.Name, k.Name)
			err = sqldb.ExecEach(ctx, cr.Conn, cr.Dialect.AddForeignKeys(design, []plugins.ForeignKey{k}))
		}
		if cr.leavesKeyOut(k.Name, err) {
			return nil
		}
		return cr.System.WrapError("", err)
	})
}

// missingForeignKeys returns the keys that the table lacks and can get, with the other tables' names of their columns.
func (cr creator) missingForeignKeys(ctx context.Context, keys []plugins.ForeignKey) (missing []plugins.ForeignKey, err error) {
	have, err := cr.Inspect(ctx, cr.Target)
	if err != nil {
		return nil, err
	}
	for _, k := range keys {
		if !have.Lacks(k) {
			continue
		}
		other, err := cr.Inspect(ctx, sqlconn.Table{Schema: k.Schema, Name: k.Table})
		if err != nil {
			return nil, err
		}
		switch k.References = other.Referable(k.References, cr.Dialect.Traits()); {
		case cr.Dialect.Traits().ForeignKeysInCreate:
			cr.Setup.Log.Warn("a foreign key is not copied: the target adds none to an existing table", "table", cr.Target.String(), "key", k.Name, "refers", k.Table)
		case k.References == nil:
			cr.Setup.Log.Warn("a foreign key is not copied: the table that it refers to has no such unique key", "table", cr.Target.String(), "key", k.Name,
				"refers", k.Table, "hint", "add key and indexes to createWith")
		case cr.hasLargeColumn(have, k.Columns) || cr.hasLargeColumn(other, k.References):
			cr.Setup.Log.Warn("a foreign key is not copied: one of its columns has a type for long values, which no key can have", "table", cr.Target.String(), "key", k.Name,
				"refers", k.Table, "hint", remedy.Hint("if the source has no such values, %s gives that table a shorter type", remedy.Rebuild))
		case joinsCustomTypeToText(have, other, k):
			cr.Setup.Log.Warn("a foreign key is not copied: one of its tables has text in place of the type of the source", "table", cr.Target.String(), "key", k.Name,
				"refers", k.Table, "hint", remedy.Hint("%s gives that table the type", remedy.Rebuild))
		case cr.joinsUnlikeDecimals(have, other, k):
			cr.Setup.Log.Warn("a foreign key is not copied: its numbers have different types in the two tables", "table", cr.Target.String(), "key", k.Name,
				"refers", k.Table, "hint", remedy.Hint("the next run adds it if it can widen the column to the type of its parent. Otherwise give both columns one type with %s",
					remedy.Type))
		default:
			missing = append(missing, k)
		}
	}
	return missing, nil
}

// hasLargeColumn reports whether one of some columns can only be indexed in part. A foreign key needs whole values.
func (cr creator) hasLargeColumn(t *sqlddl.Table, columns []string) bool {
	return cr.Dialect.Traits().IndexesPrefixes && slices.ContainsFunc(columns, func(name string) bool {
		declared := t.Column(name).Type
		return sqlddl.SameType(declared, cr.Dialect.TypeOf(plugins.Column{Kind: plugins.KindString}, false).Name) ||
			sqlddl.SameType(declared, cr.Dialect.TypeOf(plugins.Column{Kind: plugins.KindBytes}, false).Name)
	})
}

// joinsCustomTypeToText reports whether one side of a key has a type such as an enum, and the other one has stayed text.
func joinsCustomTypeToText(child, parent *sqlddl.Table, k plugins.ForeignKey) bool {
	isUnfit := func(a, b *sqlddl.Column) bool { return a.IsCustom && b.Type == "text" }
	for i, name := range k.Columns {
		if from, to := child.Column(name), parent.Column(k.References[i]); isUnfit(to, from) || isUnfit(from, to) && !strings.HasSuffix(from.Type, "citext") {
			return true
		}
	}
	return false
}

// PlannedForeignKeys returns the keys that the run will add to the table. name has the table's schema.
func (m *Migrator) PlannedForeignKeys(name sqlconn.Table, existing sqlcatalog.ForeignKeys) (planned sqlcatalog.ForeignKeys) {
	if m.Plan == nil || m.Plan.Made == nil {
		return nil
	}
	for _, k := range m.creatorOn(m.db.Session()).expectedForeignKeys(m.Plan.Design) {
		l := sqlcatalog.ForeignKey{Name: k.Name, Child: name, Parent: sqlconn.Table{Schema: cmp.Or(k.Schema, name.Schema), Name: k.Table},
			Columns: k.Columns, References: k.References, IgnoresCase: true, MayBeViolated: true, IsPlanned: true}
		isSame := func(e sqlcatalog.ForeignKey) bool {
			return e.IsEnd(e.Child, l.Child) && e.IsEnd(e.Parent, l.Parent) && slices.EqualFunc(e.Columns, l.Columns, strings.EqualFold)
		}
		if !slices.ContainsFunc(existing, isSame) {
			planned = append(planned, l)
		}
	}
	return planned
}

// AddForeignKeys gives a table of weft's its foreign keys to the other tables of the run, when all have their rows.
func (m *Migrator) AddForeignKeys(ctx context.Context, writerOf func(schema, table string) plugins.Config) error {
	p, err := m.LoadPlan()
	if err != nil || p == nil || p.Made == nil {
		return err
	}
	if err := m.adoptForForeignKeys(ctx); err != nil {
		return err
	}
	return m.addForeignKeysOfRun(ctx, p, writerOf)
}

// LinkCreated implements plugins.CreatedLinker. An older table is left alone, because its keys may be suspended.
func (m *Migrator) LinkCreated(ctx context.Context, writerOf func(schema, table string) plugins.Config) error {
	p, err := m.LoadPlan()
	if err != nil || p == nil || !p.Creates {
		return err
	}
	if err := m.adoptForForeignKeys(ctx); err != nil {
		return err
	}
	design := *p.Design
	design.ForeignKeys = slices.DeleteFunc(slices.Clone(design.ForeignKeys), func(k plugins.ForeignKey) bool { return writerOf(k.Schema, k.Table) == nil })
	return m.addForeignKeysOfRun(ctx, &Plan{Design: &design, Made: p.Made}, writerOf)
}

func (m *Migrator) adoptForForeignKeys(ctx context.Context) error {
	if len(m.Plan.Design.ForeignKeys) == 0 {
		return nil
	}
	return m.adoptRelaxations(ctx)
}

func (m *Migrator) addForeignKeysOfRun(ctx context.Context, p *Plan, writerOf func(schema, table string) plugins.Config) error {
	if len(p.Design.ForeignKeys) == 0 {
		return nil
	}
	cr, err := m.connectCreator(ctx)
	if err != nil {
		return err
	}
	m.db.TakeOverRun(ctx, m.db.Session())
	return cr.addKeysToOtherTables(ctx, p, writerOf)
}
