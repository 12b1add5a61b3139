package sqlwrite

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
	"github.com/weft-hadoop/weft/plugins"
)

// Marked and kept rows stay in a rebuilt table. The source no longer has them, so the server converts their old values.

const stayingRows = "the rows that the source has deleted"

func (k *keptRows) countStaying(ctx context.Context) (err error) {
	w := k.writer
	switch {
	case w.Config.Sync.Removes():
		return nil
	case k.match != nil:
		k.staying, err = k.number(ctx, unmatched(k.side(k.old, w.quoted(w.Target)), k.stagedSide()))
	default: // any old row may be one
		k.staying, err = w.countRows(ctx, "1 = 1", 1)
	}
	if err != nil || k.staying == 0 {
		return err
	}
	if k.match == nil || columnsNamed(k.old, w.plan.Design.Key) == nil {
		k.staying = 0
		return w.lose(stayingRows, "they have no value of the new key")
	}
	if w.MarkColumn() == "" {
		k.changes.Deleted = 0
	}
	return nil
}

// fillStaying adds those rows to the changed table. If they do not fit, it gives up their changed columns before the rows.
func (r *Rebuild) fillStaying(ctx context.Context, into, old string, insert func(columns []string, query string) string) error {
	w := r.writer
	emptied, err := r.findUnconvertible(ctx, old)
	if err != nil {
		return err
	}
	failure, err := w.attempt(ctx, insert(r.stayingQuery(old, emptied)))
	rows := fmt.Sprintf("%s (%d in all)", stayingRows, r.rows.staying)
	retyped := slices.DeleteFunc(r.Touched(), func(name string) bool {
		return !w.plan.hasStep(schemachange.Retype, name) || slices.Contains(r.Design.Key, name)
	})
	if failure != nil && len(retyped) > 0 {
		if err := w.lose(fmt.Sprintf("the values of %s in %s", strings.Join(retyped, ", "), rows), failure.Error()); err != nil {
			return err
		}
		failure, err = w.attempt(ctx, insert(r.stayingQuery(old, slices.Concat(emptied, retyped))))
	}
	if failure != nil {
		return w.lose(rows, failure.Error())
	}
	if err != nil || w.System.Rebuilder.KeepsValues != nil {
		return err
	}
	for _, change := range r.Changes {
		if change.Old != nil && w.plan.hasStep(schemachange.Retype, change.Old.Name) {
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
func (r *Rebuild) refuseRounded(ctx context.Context, into, old, name string) error {
	w, k := r.writer, r.rows
	filled := &Table{Columns: slices.Clone(k.staged.Columns)}
	for i, c := range filled.Columns { // a column of the user's table may differ in case
		stored, _ := k.old.Column(c.Name)
		filled.Columns[i].Name = cmp.Or(stored.Name, c.Name)
	}
	before, _ := k.old.Column(name)
	after, _ := filled.Column(name)
	group := slices.IndexFunc(roundedKinds, func(kinds []plugins.Kind) bool { return slices.Contains(kinds, after.Kind) })
	if group < 0 || sqlddl.Covers(after.Column, before.Column) {
		return nil
	}
	side := func(t *Table, from string, c TargetColumn) string {
		value := w.System.Quote(name)
		from += " WHERE " + value + " IS NOT NULL"
		if !slices.Contains(roundedKinds[group], before.Kind) {
			c.IgnoresZeros = after.Kind == plugins.KindDecimal
			value = w.System.Rebuilder.KeyText([]TargetColumn{c})
		}
		return k.side(t, from, value+" AS weft_value")
	}
	pairs := side(filled, into, after) + " n JOIN " + side(k.old, old, before) + " a ON a.weft_match = n.weft_match"
	changed, err := k.number(ctx, pairs+" LEFT JOIN "+k.stagedSide()+" b ON a.weft_match = b.weft_match "+
		"WHERE b.weft_match IS NULL AND a.weft_value <> n.weft_value")
	if err != nil || changed == 0 {
		return err
	}
	return w.lose(fmt.Sprintf("the exact values of column %q in %s", name, stayingRows), fmt.Sprintf("the new type changes %d of them", changed))
}

// findUnconvertible names the columns in which the staying rows get NULL, because the server might change their values.
func (r *Rebuild) findUnconvertible(ctx context.Context, old string) (names []string, _ error) {
	w, k := r.writer, r.rows
	keeps := w.System.Rebuilder.KeepsValues
	for _, change := range r.Changes {
		if keeps == nil || change.Old == nil || keeps(*change.Old, change.New) {
			continue
		}
		name := change.Old.Name
		values, err := k.number(ctx, unmatched(k.side(k.old, old+" WHERE "+w.System.Quote(name)+" IS NOT NULL"), k.stagedSide()))
		if err == nil && values > 0 {
			err = w.lose(fmt.Sprintf("the values of column %q in %s", name, stayingRows), "the server might change them")
		}
		if err != nil {
			return nil, err
		}
		names = append(names, name)
	}
	return names, nil
}

// stayingQuery returns the columns of the old rows that stay, and what follows SELECT to get them in their new types.
func (r *Rebuild) stayingQuery(old string, emptied []string) (columns []string, query string) {
	w, k := r.writer, r.rows
	columns, read := slices.Clone(k.columns), slices.Clone(k.columns)
	var values []string
	for _, name := range columns {
		values = append(values, "a."+name)
	}
	for _, c := range w.plan.Design.Columns {
		stored, isOld := k.old.Column(c.Name)
		if r.computes(c.Name) {
			continue
		}
		name, value := w.System.Quote(cmp.Or(stored.Name, c.Name)), "NULL"
		if isOld && !slices.Contains(emptied, stored.Name) {
			read = append(read, name)
			value = "a." + name
		}
		if cast := w.System.Rebuilder.Cast; cast != nil && slices.Contains(r.Touched(), stored.Name) {
			value = cast(value, c)
		}
		if strings.EqualFold(c.Name, w.MarkColumn()) {
			value = "COALESCE(" + value + ", " + cmp.Or(w.System.Merger.Now, "CURRENT_TIMESTAMP") + ")"
		}
		columns = append(columns, name)
		values = append(values, value)
	}
	return columns, strings.Join(values, ", ") + " FROM " + unmatched(k.side(k.old, old, read...), k.stagedSide())
}
