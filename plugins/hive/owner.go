package hive

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/files/filetarget"
	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
	"github.com/weft-hadoop/weft/plugins"
)

// This file protects what the owner of a table has declared, where the metastore would not.

// constraintsAtRisk returns the owner's constraints that the table loses if some of its columns change or go. Hive 4 takes
// such a column out of its constraints. Hive 3 loses all of them, or moves them to partition keys, also for a new column.
func (f *follower) constraintsAtRisk(ctx context.Context, changed []metastore.Column) (list []metastore.NamedConstraint, _ error) {
	isHive4 := f.table.IsOfHive4()
	if isHive4 && len(changed) == 0 {
		return nil, nil
	}
	err := f.withMetastore(func(client *metastore.Client) (err error) {
		list, err = client.OwnersConstraints(ctx, f.table)
		return err
	})
	isChanged := func(name string) bool { return indexOf(changed, name) >= 0 }
	return slices.DeleteFunc(list, func(c metastore.NamedConstraint) bool { return isHive4 && !slices.ContainsFunc(c.Columns, isChanged) }), err
}

func describeConstraints(list []metastore.NamedConstraint) string {
	var texts []string
	for _, c := range list {
		texts = append(texts, c.String())
	}
	return strings.Join(texts, ", ")
}

// protectConstraints refuses the planned columns if they cost a constraint. A run with --rebuild drops it instead.
func (f *follower) protectConstraints(ctx context.Context) error {
	d := f.d
	changed := slices.DeleteFunc(slices.Clone(d.Before), func(c metastore.Column) bool { return slices.Contains(d.Columns, c) })
	lost, err := f.constraintsAtRisk(ctx, changed)
	if len(lost) == 0 || err != nil {
		return err
	}
	if f.driver.Rebuild {
		for _, c := range lost {
			d.LostConstraints = append(d.LostConstraints, c.Name)
		}
		d.report(plugins.Warn, "rebuild", "", "the rebuilt table does not keep %s", describeConstraints(lost))
		return nil
	}
	hint := remedy.Hint("drop each with ALTER TABLE DROP CONSTRAINT, and add it again after the run; or leave the table as it is with %s",
		remedy.Writer("schemaChange", "ignore"))
	if d.canRebuild && f.driver.HasAllRows {
		hint = remedy.Hint("%s. To go on without them, %s", hint, schemachange.RebuildHint(f.driver.Migration))
	}
	return f.fatalWith(plugins.ReasonSchema, hint, "the source's columns have changed (%s), and Hive would damage these constraints if weft altered the table: %s",
		strings.Join(d.Changes.Steps, "; "), describeConstraints(lost))
}

// withLosses lets a hint that advises a rebuild say what the table would lose by it.
func (f *follower) withLosses(ctx context.Context, hint plugins.Advice) plugins.Advice {
	if !remedy.Offers(hint, remedy.Rebuild) {
		return hint
	}
	retyped := slices.DeleteFunc(slices.Clone(f.table.Storage.Columns), func(c metastore.Column) bool {
		at := indexOf(f.designed, c.Name)
		return at < 0 || covers(c, f.designed[at]) && covers(f.designed[at], c)
	})
	lost, err := f.constraintsAtRisk(ctx, retyped)
	if len(lost) == 0 || err != nil { // the rebuild itself warns of them
		return hint
	}
	return remedy.Hint("%s. The table may then lose %s", hint, describeConstraints(lost))
}

// withLengthOfSource returns the type that a column needs. A new table would get STRING for each text. But a VARCHAR or a CHAR
// needs only the length that the source declares.
func withLengthOfSource(have, want schemachange.Column) string {
	const maxLength = 65535
	isLimited := strings.HasPrefix(have.Type, "varchar(") || strings.HasPrefix(have.Type, "char(")
	source := want.Source
	if !isLimited || want.Type != "string" || want.Choice.IsAuto || want.Choice.Type != "" || source == nil {
		return want.Type
	}
	if source.Kind != plugins.KindString || source.IsInferred || source.Length == 0 || source.Length > maxLength {
		return want.Type
	}
	return fmt.Sprintf("varchar(%d)", source.Length)
}

// checkImmutable refuses to add files to the old ones of an immutable table, as Hive's INSERT INTO does.
func (w *writer) checkImmutable(changes ...filetarget.Change) error {
	if !w.planned.IsImmutable || w.config.mode != filetarget.Append {
		return nil
	}
	for _, c := range changes {
		if c.IsLoaded && c.Kept.Bytes > 0 {
			unset := fmt.Sprintf("ALTER TABLE %s UNSET TBLPROPERTIES ('immutable')", w.quotedName())
			return w.fatalWith(plugins.ReasonExists, remedy.Hint("load a new partition, or use %s; or let its owner run %s", remedy.Replace, remedy.SQL(unset)),
				"it has the property immutable, and %s has rows", cmp.Or(c.Name, "it"))
		}
	}
	return nil
}

// isOfSpark reports whether Spark takes the columns of a table from its properties, and not from the metastore.
func isOfSpark(t *metastore.Table) bool {
	return cmp.Or(t.Parameters["spark.sql.sources.provider"], "hive") != "hive"
}

// alterToTake is plugins.TargetInfo.AlterToTake. It names only a type with which Hive still reads the old files.
func (w *writer) alterToTake(ctx context.Context, column string, values plugins.Column) (statement string, _ error) {
	err := w.withTable(ctx, func(_ *metastore.Client, t *metastore.Table) error {
		at := indexOf(t.Storage.Columns, column)
		if at < 0 || values.Nullable || isOfSpark(t) {
			return nil
		}
		have, wider := t.Storage.Columns[at], t.Storage.Columns[at]
		wider.Type, _ = hivetype.Of(values)
		if covers(have, wider) || whyNotWidened(t, have, wider) != "" {
			return nil
		}
		statement = fmt.Sprintf("ALTER TABLE %s CHANGE COLUMN %s %s", w.quotedName(), quoteName(have.Name), columnList([]metastore.Column{wider}, ""))
		if len(t.PartitionKeys) > 0 {
			statement += " CASCADE"
		}
		return nil
	})
	return statement, err
}
