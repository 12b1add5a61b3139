package sqlmigrate

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
	"github.com/weft-hadoop/weft/plugins"
)

// keptRows is what a rebuilt table takes from its old rows, because the source cannot give it back. A copy takes nothing.
type keptRows struct {
	migrator    *Migrator
	Old, Staged *sqldb.Table
	// match has the columns by which an old row and a staged one are the same; none if nothing tells that.
	match []string
	// mayMismatch says that match has another type now, and that an old row without a partner may be one of the new rows.
	mayMismatch bool
	// columns are quoted. Only the target has them: they are the user's, or stale.
	columns []string
	// deletedRows counts the old rows that the source lacks, and that are marked or kept.
	deletedRows int64
	Changes     plugins.Changes
}

// FindKeptRows compares the old rows with the staged ones. It refuses to lose values, and changes nothing.
func (m *Migrator) FindKeptRows(ctx context.Context) (_ *keptRows, err error) {
	k := &keptRows{migrator: m}
	if k.Old, err = m.db.DescribeTarget(ctx); err != nil {
		return nil, err
	}
	if k.Staged, err = m.db.Session().DescribeTable(ctx, m.LoadTable()); err != nil || !m.Config.Syncs() {
		return k, err
	}
	for _, step := range []func(context.Context) error{k.chooseMatch, k.chooseColumns, k.countDeletedRows} {
		if err := step(ctx); err != nil {
			return nil, err
		}
	}
	return k, nil
}

func (k *keptRows) number(ctx context.Context, from string) (int64, error) {
	return sqldb.QueryNumber(ctx, k.migrator.db.Session(), "SELECT COUNT(*) FROM "+from)
}

// chooseMatch takes the first key by which rows can be matched, and counts the changes. A row that both tables have
// counts as updated.
func (k *keptRows) chooseMatch(ctx context.Context) (err error) {
	m := k.migrator
	if k.Changes.Inserted, err = k.number(ctx, m.Quoted(m.LoadTable())); err != nil {
		return err
	}
	if k.Changes.Deleted, err = k.number(ctx, k.liveRows()); err != nil {
		return err
	}
	for _, key := range slices.Concat(k.Old.Keys, k.Staged.Keys) {
		k.match = key
		if isFit, err := k.tryMatch(ctx); isFit || err != nil {
			return err
		}
	}
	k.match = nil
	return nil
}

func (k *keptRows) liveRows() string {
	return k.migrator.Quoted(k.migrator.Target) + " WHERE " + k.migrator.LiveCondition(k.Old)
}

// tryMatch reports whether both tables have k.match, and whether it tells the old rows apart. If so, it corrects the changes.
func (k *keptRows) tryMatch(ctx context.Context) (bool, error) {
	m := k.migrator
	if columnsNamed(k.Old, k.match) == nil || columnsNamed(k.Staged, k.match) == nil {
		return false, nil
	}
	repeated, err := k.number(ctx, "(SELECT 1 AS one FROM "+k.side(k.Old, m.Quoted(m.Target))+" a GROUP BY weft_match HAVING COUNT(*) > 1) repeated")
	if err != nil || repeated > 0 {
		return false, err
	}
	deleted, err := k.number(ctx, unmatched(k.side(k.Old, k.liveRows()), k.stagedSide()))
	if err != nil {
		return false, err
	}
	common := k.Changes.Deleted - deleted
	isChanged := func(name string) bool {
		return m.Plan.hasStep(schemachange.Retype, name) || m.Plan.hasStep(schemachange.Widen, name)
	}
	if deleted > 2*common && slices.ContainsFunc(k.match, isChanged) {
		return false, nil // with its type the key has got other values
	}
	k.Changes = plugins.Changes{Inserted: k.Changes.Inserted - common, Updated: common, Deleted: deleted}
	k.mayMismatch = deleted > 0 && k.Changes.Inserted > 0 && slices.ContainsFunc(k.match, k.mayBeRespelled)
	return true, nil
}

// mayBeRespelled reports whether the new type of a column can give a value another text, as 001 becomes 1.
func (k *keptRows) mayBeRespelled(name string) bool {
	old, _ := k.Old.Column(name)
	next, _ := k.Staged.Column(name)
	isInteger := func(c sqldb.TargetColumn) bool { return c.Kind == plugins.KindInt64 || c.Kind == plugins.KindUint64 }
	keepsDigits := isInteger(old) && (isInteger(next) || next.Kind == plugins.KindString)
	return k.migrator.Plan.hasStep(schemachange.Retype, name) && !keepsDigits
}

// columnsNamed returns nil unless a table has all the columns.
func columnsNamed(t *sqldb.Table, names []string) (columns []sqldb.TargetColumn) {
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
func (k *keptRows) side(t *sqldb.Table, from string, columns ...string) string {
	system := &k.migrator.System
	match := columnsNamed(t, k.match)
	for i, c := range match { // a long decimal gets the zeros of the scale that weft has chosen
		old, _ := k.Old.Column(c.Name)
		designed := k.migrator.Plan.Design.Column(c.Name)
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
	return k.side(k.Staged, k.migrator.Quoted(k.migrator.LoadTable()), columns...)
}

const noMatch = "no key tells which new row an old one is"

// chooseColumns finds the columns whose values pass to the new rows. Without a match, a lost key only named the old
// rows. So it is no loss, and neither is a stale column in rows that never had a key: each sync may replace those.
// If the source has none of the old columns, it has deleted all old rows, and their stale values go with them.
func (k *keptRows) chooseColumns(ctx context.Context) error {
	m := k.migrator
	isOtherTable := !slices.ContainsFunc(k.Old.Columns, func(c sqldb.TargetColumn) bool {
		_, isWritten := k.Staged.Column(c.Name)
		return isWritten
	})
	for _, c := range k.Old.Columns {
		if _, isWritten := k.Staged.Column(c.Name); isWritten || c.Generated || m.Plan.hasStep(schemachange.Drop, c.Name) {
			continue
		}
		name := m.System.Quote(c.Name)
		if k.match != nil {
			k.columns = append(k.columns, name)
			if err := k.refuseMismatch(ctx, c.Name); err != nil {
				return err
			}
			continue
		}
		if _, isStale := m.Plan.Made.Types[c.Name]; isStale && (isOtherTable || len(k.Old.Keys) == 0 || slices.Contains(k.Old.Keys[0], c.Name)) {
			continue
		}
		values, err := m.db.CountRows(ctx, name+" IS NOT NULL", 1)
		if err == nil && values > 0 {
			err = m.RefuseLoss(fmt.Sprintf("the values of column %q", c.Name), noMatch)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// refuseMismatch refuses to lose the user's values in rows that may only seem deleted.
func (k *keptRows) refuseMismatch(ctx context.Context, column string) error {
	m := k.migrator
	if _, isStale := m.Plan.Made.Types[column]; isStale || !k.mayMismatch {
		return nil
	}
	filled := k.side(k.Old, k.liveRows()+" AND "+m.System.Quote(column)+" IS NOT NULL")
	values, err := k.number(ctx, unmatched(filled, k.stagedSide()))
	if err != nil || values == 0 {
		return err
	}
	return m.RefuseLoss(fmt.Sprintf("%d of the values of column %q", values, column), "the new type may have changed the keys of their rows")
}

// RefuseDirtyLoss refuses a rebuild that may delete values of the user, because it has no new version of a dirty row.
func (m *Migrator) RefuseDirtyLoss(ctx context.Context, units []plugins.Manifest) error {
	isDirty := func(unit plugins.Manifest) bool { return unit.Counters.RowsDirty > 0 }
	if !m.Plan.Rebuilds() || !m.Config.Sync.Removes() || !slices.ContainsFunc(units, isDirty) {
		return nil
	}
	k, err := m.FindKeptRows(ctx)
	if err != nil || k.Changes.Deleted == 0 {
		return err
	}
	for _, c := range k.Old.Columns {
		if _, isMade := m.Plan.Made.Types[c.Name]; !isMade && slices.Contains(k.columns, m.System.Quote(c.Name)) {
			return m.RefuseLoss(fmt.Sprintf("the values of column %q in dirty rows", c.Name), "the new table lacks them until the source has corrected them")
		}
	}
	return nil
}

// Fill implements RebuildSteps.
func (r *rebuildSteps) Fill(ctx context.Context, into, old string) error {
	m, k := r.migrator, r.rows
	var from, to []string // a column of the user's table may differ in case
	for _, c := range k.Staged.Columns {
		if stored, _ := k.Old.Column(c.Name); !r.computes(c.Name) {
			from = append(from, m.System.Quote(c.Name))
			to = append(to, m.System.Quote(cmp.Or(stored.Name, c.Name)))
		}
	}
	identity, err := m.db.IdentityColumn(ctx, m.db.Session())
	if err != nil {
		return err
	}
	insert := func(columns []string, query string) string {
		statement := "INSERT INTO " + into + " (" + strings.Join(columns, ", ") + ")" + m.System.Merger.OverridingClause(m.db.Session()) + " SELECT " + query
		if slices.Contains(columns, identity) {
			return m.System.Merger.WithIdentity(into, statement)
		}
		return statement
	}
	values := sqldb.JoinEach("a.%s", from, ", ")
	statements := []string{insert(to, values+" FROM "+m.Quoted(m.LoadTable())+" a")}
	if len(k.columns) > 0 { // a new row gets their defaults
		statements = []string{
			insert(slices.Concat(to, k.columns), values+sqldb.JoinEach(", b.%s", k.columns, "")+
				" FROM "+k.stagedSide(from...)+" a JOIN "+k.side(k.Old, old, k.columns...)+" b ON a.weft_match = b.weft_match"),
			insert(to, values+" FROM "+unmatched(k.stagedSide(from...), k.side(k.Old, old)))}
	}
	if err := sqldb.ExecAll(ctx, m.db.Session(), statements...); err != nil {
		return err
	}
	staged, err := k.number(ctx, m.Quoted(m.LoadTable()))
	if err != nil {
		return err
	}
	if err := sqldb.RequireRows(ctx, m.db.Session(), into, staged, "the rebuilt table would have"); err != nil || k.deletedRows == 0 {
		return err
	}
	return r.fillDeletedRows(ctx, into, old, insert)
}
