package sqlmigrate

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
	"github.com/weft-hadoop/weft/plugins"
)

// Marked and kept rows stay in a rebuilt table. The source no longer has them, so the server converts their old values.

const deletedRowsText = "the rows that the source has deleted"

func (k *keptRows) countDeletedRows(ctx context.Context) (err error) {
	m := k.migrator
	switch {
	case m.Config.Sync.Removes():
		return nil
	case k.match != nil:
		k.deletedRows, err = k.number(ctx, unmatched(k.side(k.Old, m.Quoted(m.Target)), k.stagedSide()))
	default: // any old row may be one
		k.deletedRows, err = m.db.CountRows(ctx, "1 = 1", 1)
	}
	if err != nil || k.deletedRows == 0 {
		return err
	}
	if k.match == nil || columnsNamed(k.Old, m.Plan.Design.Key) == nil {
		k.deletedRows = 0
		return m.RefuseLoss(deletedRowsText, "they have no value of the new key")
	}
	if m.MarkColumn() == "" {
		k.Changes.Deleted = 0
	}
	return nil
}

// fillDeletedRows adds those rows to the changed table. If they do not fit, it gives up their changed columns before the rows.
func (r *rebuildSteps) fillDeletedRows(ctx context.Context, into, old string, insert func(columns []string, query string) string) error {
	m := r.migrator
	emptied, err := r.findUnconvertible(ctx, old)
	if err != nil {
		return err
	}
	failure, err := m.tryStatements(ctx, insert(r.deletedRowsQuery(old, emptied)))
	rows := fmt.Sprintf("%s (%d in all)", deletedRowsText, r.rows.deletedRows)
	retyped := slices.DeleteFunc(r.Touched(), func(name string) bool {
		return !m.Plan.hasStep(schemachange.Retype, name) || slices.Contains(r.Design.Key, name)
	})
	if failure != nil && len(retyped) > 0 {
		if err := m.RefuseLoss(fmt.Sprintf("the values of %s in %s", strings.Join(retyped, ", "), rows), failure.Error()); err != nil {
			return err
		}
		failure, err = m.tryStatements(ctx, insert(r.deletedRowsQuery(old, slices.Concat(emptied, retyped))))
	}
	if failure != nil {
		return m.RefuseLoss(rows, failure.Error())
	}
	if err != nil || m.System.Rebuilder.KeepsValues != nil {
		return err
	}
	for _, change := range r.Changes {
		if change.Old != nil && m.Plan.hasStep(schemachange.Retype, change.Old.Name) {
			if err := r.refuseRounded(ctx, into, old, change.Old.Name); err != nil {
				return err
			}
		}
	}
	return nil
}

// roundedKinds are those into which a server rounds or cuts a value without an error. It can compare the kinds of a group.
var roundedKinds = [][]plugins.Kind{
	{plugins.KindInt64, plugins.KindUint64, plugins.KindDecimal, plugins.KindFloat32, plugins.KindFloat64},
	{plugins.KindDate, plugins.KindDatetime, plugins.KindTimestamp},
	{plugins.KindTime},
}

// refuseRounded compares the converted values of a column with the old ones.
func (r *rebuildSteps) refuseRounded(ctx context.Context, into, old, name string) error {
	m, k := r.migrator, r.rows
	filled := &sqldb.Table{Columns: slices.Clone(k.Staged.Columns)}
	for i, c := range filled.Columns { // a column of the user's table may differ in case
		stored, _ := k.Old.Column(c.Name)
		filled.Columns[i].Name = cmp.Or(stored.Name, c.Name)
	}
	before, _ := k.Old.Column(name)
	after, _ := filled.Column(name)
	group := slices.IndexFunc(roundedKinds, func(kinds []plugins.Kind) bool { return slices.Contains(kinds, after.Kind) })
	if group < 0 || sqlddl.Covers(after.Column, before.Column) {
		return nil
	}
	side := func(t *sqldb.Table, from string, c sqldb.TargetColumn) string {
		value := m.System.Quote(name)
		from += " WHERE " + value + " IS NOT NULL"
		if !slices.Contains(roundedKinds[group], before.Kind) {
			c.IgnoresZeros = after.Kind == plugins.KindDecimal
			value = m.System.Rebuilder.KeyText([]sqldb.TargetColumn{c})
		}
		return k.side(t, from, value+" AS weft_value")
	}
	pairs := side(filled, into, after) + " n JOIN " + side(k.Old, old, before) + " a ON a.weft_match = n.weft_match"
	changed, err := k.number(ctx, pairs+" LEFT JOIN "+k.stagedSide()+" b ON a.weft_match = b.weft_match "+
		"WHERE b.weft_match IS NULL AND a.weft_value <> n.weft_value")
	if err != nil || changed == 0 {
		return err
	}
	return m.RefuseLoss(fmt.Sprintf("the exact values of column %q in %s", name, deletedRowsText), fmt.Sprintf("the new type changes %d of them", changed))
}

// findUnconvertible names the columns in which the staying rows get NULL, because the server might change their values.
func (r *rebuildSteps) findUnconvertible(ctx context.Context, old string) (names []string, _ error) {
	m, k := r.migrator, r.rows
	keeps := m.System.Rebuilder.KeepsValues
	for _, change := range r.Changes {
		if keeps == nil || change.Old == nil || keeps(*change.Old, change.New) {
			continue
		}
		name := change.Old.Name
		values, err := k.number(ctx, unmatched(k.side(k.Old, old+" WHERE "+m.System.Quote(name)+" IS NOT NULL"), k.stagedSide()))
		if err == nil && values > 0 {
			err = m.RefuseLoss(fmt.Sprintf("the values of column %q in %s", name, deletedRowsText), "the server might change them")
		}
		if err != nil {
			return nil, err
		}
		names = append(names, name)
	}
	return names, nil
}

// deletedRowsQuery returns the columns of the old rows that stay, and what follows SELECT to get them in their new types.
func (r *rebuildSteps) deletedRowsQuery(old string, emptied []string) (columns []string, query string) {
	m, k := r.migrator, r.rows
	columns, read := slices.Clone(k.columns), slices.Clone(k.columns)
	var values []string
	for _, name := range columns {
		values = append(values, "a."+name)
	}
	for _, c := range m.Plan.Design.Columns {
		stored, isOld := k.Old.Column(c.Name)
		if r.computes(c.Name) {
			continue
		}
		name, value := m.System.Quote(cmp.Or(stored.Name, c.Name)), "NULL"
		if isOld && !slices.Contains(emptied, stored.Name) {
			read = append(read, name)
			value = "a." + name
		}
		if cast := m.System.Rebuilder.Cast; cast != nil && slices.Contains(r.Touched(), stored.Name) {
			value = cast(value, c)
		}
		if strings.EqualFold(c.Name, m.MarkColumn()) {
			value = "COALESCE(" + value + ", " + cmp.Or(m.System.Merger.Now, "CURRENT_TIMESTAMP") + ")"
		}
		columns = append(columns, name)
		values = append(values, value)
	}
	return columns, strings.Join(values, ", ") + " FROM " + unmatched(k.side(k.Old, old, read...), k.stagedSide())
}
