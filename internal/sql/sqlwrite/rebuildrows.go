package sqlwrite

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
	"github.com/weft-hadoop/weft/plugins"
)

// keptRows is what a rebuilt table takes from its old rows, because the source cannot give it back. A copy takes nothing.
type keptRows struct {
	writer      *Writer
	old, staged *Table
	// match has the columns by which an old row and a staged one are the same; none if nothing tells that.
	match []string
	// mayMismatch says that match has another type now, and that an old row without a partner may be one of the new rows.
	mayMismatch bool
	// columns are quoted. Only the target has them: they are the user's, or stale.
	columns []string
	// staying counts the old rows that the source lacks, and that are marked or kept.
	staying int64
	changes plugins.Changes
}

// findKeptRows compares the old rows with the staged ones. It refuses to lose values, and changes nothing.
func (w *Writer) findKeptRows(ctx context.Context) (_ *keptRows, err error) {
	k := &keptRows{writer: w}
	if k.old, err = w.describeTarget(ctx); err != nil {
		return nil, err
	}
	if k.staged, err = w.session.DescribeTable(ctx, w.LoadTable()); err != nil || !w.Config.Syncs() {
		return k, err
	}
	for _, step := range []func(context.Context) error{k.chooseMatch, k.chooseColumns, k.countStaying} {
		if err := step(ctx); err != nil {
			return nil, err
		}
	}
	return k, nil
}

func (k *keptRows) number(ctx context.Context, from string) (int64, error) {
	return queryNumber(ctx, k.writer.session, "SELECT COUNT(*) FROM "+from)
}

// chooseMatch takes the first key by which rows can be matched, and counts the changes. A row that both tables have
// counts as updated.
func (k *keptRows) chooseMatch(ctx context.Context) (err error) {
	w := k.writer
	if k.changes.Inserted, err = k.number(ctx, w.quoted(w.LoadTable())); err != nil {
		return err
	}
	if k.changes.Deleted, err = k.number(ctx, k.liveRows()); err != nil {
		return err
	}
	for _, key := range slices.Concat(k.old.Keys, k.staged.Keys) {
		k.match = key
		if isFit, err := k.tryMatch(ctx); isFit || err != nil {
			return err
		}
	}
	k.match = nil
	return nil
}

func (k *keptRows) liveRows() string {
	return k.writer.quoted(k.writer.Target) + " WHERE " + k.writer.isLiveIn(k.old)
}

// tryMatch reports whether both tables have k.match, and whether it tells the old rows apart. If so, it corrects the changes.
func (k *keptRows) tryMatch(ctx context.Context) (bool, error) {
	w := k.writer
	if columnsNamed(k.old, k.match) == nil || columnsNamed(k.staged, k.match) == nil {
		return false, nil
	}
	repeated, err := k.number(ctx, "(SELECT 1 AS one FROM "+k.side(k.old, w.quoted(w.Target))+" a GROUP BY weft_match HAVING COUNT(*) > 1) repeated")
	if err != nil || repeated > 0 {
		return false, err
	}
	deleted, err := k.number(ctx, unmatched(k.side(k.old, k.liveRows()), k.stagedSide()))
	if err != nil {
		return false, err
	}
	common := k.changes.Deleted - deleted
	isChanged := func(name string) bool {
		return w.plan.hasStep(schemachange.Retype, name) || w.plan.hasStep(schemachange.Widen, name)
	}
	if deleted > 2*common && slices.ContainsFunc(k.match, isChanged) {
		return false, nil // with its type the key has got other values
	}
	k.changes = plugins.Changes{Inserted: k.changes.Inserted - common, Updated: common, Deleted: deleted}
	k.mayMismatch = deleted > 0 && k.changes.Inserted > 0 && slices.ContainsFunc(k.match, k.mayBeRespelled)
	return true, nil
}

// mayBeRespelled reports whether the new type of a column can give a value another text, as 001 becomes 1.
func (k *keptRows) mayBeRespelled(name string) bool {
	old, _ := k.old.Column(name)
	next, _ := k.staged.Column(name)
	isInteger := func(c TargetColumn) bool { return c.Kind == plugins.KindInt64 || c.Kind == plugins.KindUint64 }
	keepsDigits := isInteger(old) && (isInteger(next) || next.Kind == plugins.KindString)
	return k.writer.plan.hasStep(schemachange.Retype, name) && !keepsDigits
}

// columnsNamed returns nil unless a table has all the columns.
func columnsNamed(t *Table, names []string) (columns []TargetColumn) {
	for _, name := range names {
		c, ok := t.Column(name)
		if !ok {
			return nil
		}
		columns = append(columns, c)
	}
	return columns
}

// side returns a derived table with some columns of a table, and its match as weft_match. The limit keeps a server from
// merging it into the query, so that it gets an index.
func (k *keptRows) side(t *Table, from string, columns ...string) string {
	system := &k.writer.System
	match := columnsNamed(t, k.match)
	for i, c := range match { // a long decimal gets the zeros of the scale that weft has chosen
		old, _ := k.old.Column(c.Name)
		designed := k.writer.plan.Design.Column(c.Name)
		match[i].IgnoresZeros = designed != nil && designed.IsMeasured && old.Kind == plugins.KindDecimal
	}
	list := append([]string{system.Rebuilder.KeyText(match) + " AS weft_match"}, columns...)
	return "(" + system.Limit("SELECT "+strings.Join(list, ", ")+" FROM "+from, math.MaxInt) + ")"
}

// unmatched selects the rows of one side, as a, that the other one lacks.
func unmatched(side, other string) string {
	return side + " a LEFT JOIN " + other + " b ON a.weft_match = b.weft_match WHERE b.weft_match IS NULL"
}

func (k *keptRows) stagedSide(columns ...string) string {
	return k.side(k.staged, k.writer.quoted(k.writer.LoadTable()), columns...)
}

const noMatch = "no key tells which new row an old one is"

// chooseColumns finds the columns whose values pass to the new rows. Without a match, a lost key only named the old
// rows. So it is no loss, and neither is a stale column in rows that never had a key: each sync may replace those.
// If the source has none of the old columns, it has deleted all old rows, and their stale values go with them.
func (k *keptRows) chooseColumns(ctx context.Context) error {
	w := k.writer
	isOtherTable := !slices.ContainsFunc(k.old.Columns, func(c TargetColumn) bool {
		_, isWritten := k.staged.Column(c.Name)
		return isWritten
	})
	for _, c := range k.old.Columns {
		if _, isWritten := k.staged.Column(c.Name); isWritten || c.Generated || w.plan.hasStep(schemachange.Drop, c.Name) {
			continue
		}
		name := w.System.Quote(c.Name)
		if k.match != nil {
			k.columns = append(k.columns, name)
			if err := k.refuseMismatch(ctx, c.Name); err != nil {
				return err
			}
			continue
		}
		if _, isStale := w.plan.Made.Types[c.Name]; isStale && (isOtherTable || len(k.old.Keys) == 0 || slices.Contains(k.old.Keys[0], c.Name)) {
			continue
		}
		values, err := w.countRows(ctx, name+" IS NOT NULL", 1)
		if err == nil && values > 0 {
			err = w.lose(fmt.Sprintf("the values of column %q", c.Name), noMatch)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// refuseMismatch refuses to lose the user's values in rows that may only seem deleted.
func (k *keptRows) refuseMismatch(ctx context.Context, column string) error {
	w := k.writer
	if _, isStale := w.plan.Made.Types[column]; isStale || !k.mayMismatch {
		return nil
	}
	filled := k.side(k.old, k.liveRows()+" AND "+w.System.Quote(column)+" IS NOT NULL")
	values, err := k.number(ctx, unmatched(filled, k.stagedSide()))
	if err != nil || values == 0 {
		return err
	}
	return w.lose(fmt.Sprintf("%d of the values of column %q", values, column), "the new type may have changed the keys of their rows")
}

// refuseDirtyLoss refuses a rebuild that may delete values of the user, because it has no new version of a dirty row.
func (w *Writer) refuseDirtyLoss(ctx context.Context, units []plugins.Manifest) error {
	isDirty := func(unit plugins.Manifest) bool { return unit.Counters.RowsDirty > 0 }
	if !w.plan.rebuilds() || !w.Config.Sync.Removes() || !slices.ContainsFunc(units, isDirty) {
		return nil
	}
	k, err := w.findKeptRows(ctx)
	if err != nil || k.changes.Deleted == 0 {
		return err
	}
	for _, c := range k.old.Columns {
		if _, isMade := w.plan.Made.Types[c.Name]; !isMade && slices.Contains(k.columns, w.System.Quote(c.Name)) {
			return w.lose(fmt.Sprintf("the values of column %q in dirty rows", c.Name), "the new table lacks them until the source has corrected them")
		}
	}
	return nil
}

// Fill inserts the rows into the changed table. old has the rows from before, if NeedsOldRows. Both names are quoted.
func (r *Rebuild) Fill(ctx context.Context, into, old string) error {
	w, k := r.writer, r.rows
	var from, to []string // a column of the user's table may differ in case
	for _, c := range k.staged.Columns {
		if stored, _ := k.old.Column(c.Name); !r.computes(c.Name) {
			from = append(from, w.System.Quote(c.Name))
			to = append(to, w.System.Quote(cmp.Or(stored.Name, c.Name)))
		}
	}
	m := merge{writer: w, session: w.session}
	identity, err := m.identity(ctx)
	if err != nil {
		return err
	}
	insert := func(columns []string, query string) string {
		statement := "INSERT INTO " + into + " (" + strings.Join(columns, ", ") + ")" + m.overriding() + " SELECT " + query
		if slices.Contains(columns, identity) {
			return w.System.Merger.WithIdentity(into, statement)
		}
		return statement
	}
	values := JoinEach("a.%s", from, ", ")
	statements := []string{insert(to, values+" FROM "+w.quoted(w.LoadTable())+" a")}
	if len(k.columns) > 0 { // a new row gets their defaults
		statements = []string{
			insert(slices.Concat(to, k.columns), values+JoinEach(", b.%s", k.columns, "")+
				" FROM "+k.stagedSide(from...)+" a JOIN "+k.side(k.old, old, k.columns...)+" b ON a.weft_match = b.weft_match"),
			insert(to, values+" FROM "+unmatched(k.stagedSide(from...), k.side(k.old, old)))}
	}
	if err := ExecAll(ctx, w.session, statements...); err != nil {
		return err
	}
	staged, err := k.number(ctx, w.quoted(w.LoadTable()))
	if err != nil {
		return err
	}
	if err := m.requireRows(ctx, into, staged, "the rebuilt table would have"); err != nil || k.staying == 0 {
		return err
	}
	return r.fillStaying(ctx, into, old, insert)
}
