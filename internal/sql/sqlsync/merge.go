package sqlsync

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

// mergeRows deletes, updates and inserts in one transaction. It may be repeated.
func (sy *Syncer) mergeRows(ctx context.Context, s sqldb.Session, units []plugins.Manifest) (err error) {
	defer sy.ForgetDifference() // after an error it may be out of date
	if sy.difference == nil {
		if err := sy.findDifference(ctx, s, units); err != nil {
			return err
		}
	}
	if d := sy.difference; d.Inserted+d.Updated+d.Deleted == 0 {
		return nil
	}
	return sy.withoutKeys(ctx, s, sy.newMerge(s))
}

// replaceSynced replaces all rows. It keeps the table itself if a swap would lose something, such as a view.
func (sy *Syncer) replaceSynced(ctx context.Context, s sqldb.Session) error {
	if sy.System.Merger == nil {
		return sy.writer.ReplaceRows(ctx, s)
	}
	blocking, err := sy.db.BlockingKeys(ctx, s)
	if err != nil {
		return err
	}
	if err := sy.System.CheckStaging(ctx, s, sy.Target); err == nil && len(blocking) == 0 {
		return sy.writer.ReplaceRows(ctx, s)
	} else if err != nil && plugins.ReasonOf(err) != plugins.ReasonConfig {
		return err
	}
	if err := sy.mergeOnlyStagedColumns(ctx, s); err != nil {
		return err
	}
	return sy.mergeRows(ctx, s, nil)
}

// mergeOnlyStagedColumns leaves out the columns that the target has got during the run, and refuses other changes of columns.
func (sy *Syncer) mergeOnlyStagedColumns(ctx context.Context, s sqldb.Session) error {
	if sy.System.FindInterference == nil {
		return nil
	}
	staged, err := s.DescribeTable(ctx, sy.LoadTable())
	if err == nil && sy.difference == nil {
		err = sy.findDifference(ctx, s, nil)
	}
	if err != nil {
		return err
	}
	target := sy.difference.table
	target.Columns = slices.DeleteFunc(target.Columns, func(c sqldb.TargetColumn) bool { return sqldb.ColumnIndex(staged.Columns, c.Name) < 0 })
	if err = sy.writer.RefuseChangedColumns(target, staged); err != nil {
		sy.ForgetDifference()
	}
	return err
}

// withoutKeys changes the target in a transaction in which its foreign keys are off. A table outside a group
// has only keys that the run did not see when it formed its groups.
func (sy *Syncer) withoutKeys(ctx context.Context, s sqldb.Session, m merge) (err error) {
	m.prepareReinsert(ctx)
	if sy.syncsPart() {
		return m.runInPart(ctx)
	}
	run := func() error { return m.run(ctx) }
	isLinked := false
	if sy.MayRefill() {
		if isLinked, err = sy.db.IsLinked(ctx, s); err != nil {
			return err
		}
	}
	return sqldb.DefaultBackoff().Do(ctx, sy.System.IsLockConflict, func() error {
		if !isLinked {
			return withSuspendedKeys(ctx, s, []*Syncer{sy}, func() error { return m.runUnlinked(ctx) })
		}
		return sy.System.Refiller.WithoutKeys(ctx, s, sy.Target, run, func() error {
			return sy.db.CheckForeignKeys(ctx, s, oldRowsHint)
		})
	})
}

// merge has the statements of one transaction. Names are quoted.
type merge struct {
	*difference
	syncer        *Syncer
	session       sqldb.Session
	into, staging string
	deletes       string   // see deletesTable
	key, values   []string // the written columns
	own           []string // the columns that only the target has
	sameKey       string   // compares the tables t and s
	moved         string   // the temporary table of reinsert; "" before it exists
	// keepsRowsInPlace forbids to update rows by DELETE and INSERT, because foreign keys would pass the deletes on.
	keepsRowsInPlace bool
}

func (sy *Syncer) newMerge(s sqldb.Session) merge {
	m := merge{difference: sy.difference, syncer: sy, session: s, into: sy.Quoted(sy.Target), staging: sy.Quoted(sy.LoadTable())}
	for _, c := range m.table.Columns {
		switch name := sy.System.Quote(c.Name); {
		case c.Generated: // no write could repair it, so it is not compared, even if the source has another expression
		case slices.Contains(sy.migrator.Plan.ComparedKey, c.Name):
			m.key = append(m.key, name)
		case slices.ContainsFunc(sy.migrator.Plan.Written, func(written plugins.Column) bool { return written.Name == c.Name }):
			m.values = append(m.values, name)
		default:
			m.own = append(m.own, name)
		}
	}
	m.deletes = sy.Quoted(sy.deletesTable())
	m.sameKey = sqldb.JoinEach("t.%[1]s = s.%[1]s", m.key, " AND ")
	return m
}

// run deletes first, because a new row may need the unique value of a deleted one.
func (m merge) run(ctx context.Context) error {
	if err := m.syncer.db.RequireOwnRow(ctx, m.session); err != nil {
		return err
	}
	if err := m.delete(ctx); err != nil {
		return err
	}
	if err := m.write(ctx); err != nil {
		return err
	}
	return m.requireResult(ctx)
}

// write updates and inserts the staged rows.
func (m merge) write(ctx context.Context) error {
	if len(m.key) == 0 {
		return m.insertKeyless(ctx)
	}
	if err := sqldb.RequireRows(ctx, m.session, m.staging, m.Inserted+m.Updated, "the staging table has"); err != nil {
		return err
	}
	if err := m.refuseOverwrites(ctx); err != nil {
		return err
	}
	if err := m.update(ctx); err != nil {
		return err
	}
	return m.insert(ctx)
}

// refuseOverwrites keeps a new row from overwriting another one whose key only the target takes for equal. A sync that
// compares all rows needs no such check, because requireResult misses the overwritten row.
func (m merge) refuseOverwrites(ctx context.Context) error {
	if m.syncer.run.Reads == plugins.ReadsRecentRows && m.Updated > 0 {
		return m.refuseMergedRecentKeys(ctx)
	}
	if !m.syncer.isLogged() || m.syncer.Config.Sync.Deletes == rowsync.Keep || len(m.textKey()) == 0 {
		return nil
	}
	return sqldb.RequireRows(ctx, m.session, m.stagedInTarget(), m.Updated, "the changes would overwrite")
}

// textKey returns the quoted columns of the key that have texts.
func (m merge) textKey() (names []string) {
	for _, i := range m.syncer.migrator.SyncKey() {
		if c := m.syncer.migrator.Plan.Written[i]; c.Kind == plugins.KindString {
			names = append(names, m.syncer.System.Quote(c.Name))
		}
	}
	return names
}

// isLive returns the condition for the rows of the target that the sync compares.
func (m merge) isLive() string { return m.syncer.LiveCondition(m.table) }

// requireResult counts the rows before the transaction commits.
func (m merge) requireResult(ctx context.Context) error {
	if m.isAppend { // no count can tell the new rows from equal old ones
		return nil
	}
	if m.syncer.ReadsOnlyChanges() && len(m.key) > 0 {
		return sqldb.RequireRows(ctx, m.session, m.stagedInTarget(), m.Inserted+m.Updated, "the table would get")
	}
	return sqldb.RequireRows(ctx, m.session, m.into+" WHERE "+m.isLive(), m.Inserted+m.Updated+m.Unchanged+m.kept, "the table would have")
}

func (m merge) delete(ctx context.Context) error {
	switch {
	case len(m.key) == 0:
		return m.deleteKeyless(ctx)
	case m.Deleted == 0:
		return nil
	case m.hasDeletesTable:
		return m.deleteStaged(ctx, "1 = 1")
	}
	statement := cmp.Or(m.syncer.SoftDeleteStatement(m.table), "DELETE FROM "+m.into)
	return m.tally.EachDeleted(sqldb.KeysPerStatement, func(keys []string) error {
		return sqldb.ExecAll(ctx, m.session, statement+" WHERE "+m.target.OneOf(keys))
	})
}

// deleteStaged deletes or marks those rows of the table of deletes, d, that a condition selects.
func (m merge) deleteStaged(ctx context.Context, condition string) error {
	key := strings.Join(m.key, ", ")
	statement := cmp.Or(m.syncer.SoftDeleteStatement(m.table), m.deleteFrom())
	from := " FROM " + m.deletes + " d WHERE " + condition
	if len(m.key) == 1 || !m.syncer.System.Merger.LacksRowValues {
		return sqldb.ExecAll(ctx, m.session, statement+" WHERE ("+key+") IN (SELECT "+key+from+")")
	}
	// The target has no alias here. So the subquery renames its columns, and the plain names are those of the target.
	var renamed, terms []string
	for i, name := range m.key {
		renamed = append(renamed, fmt.Sprintf("%s AS _weft_key%d", name, i))
		terms = append(terms, fmt.Sprintf("%s = gone._weft_key%d", name, i))
	}
	gone := "(SELECT " + strings.Join(renamed, ", ") + from + ") gone"
	return sqldb.ExecAll(ctx, m.session, statement+" WHERE "+sqldb.Exists(gone, strings.Join(terms, " AND ")))
}

// deleteFrom begins a DELETE whose condition has a subquery.
func (m merge) deleteFrom() string {
	if m.syncer.System.Merger.JoinsInDelete {
		return "DELETE " + m.into + " FROM " + m.into
	}
	return "DELETE FROM " + m.into
}

// update changes the rows that the target has. Most servers check a unique key after each row, so rows that swap their values
// fail. Then all changed rows are deleted and inserted again, with the values that only the target has.
func (m merge) update(ctx context.Context) error {
	system, columns := &m.syncer.System, m.values
	if !m.syncer.Config.Sync.Removes() || m.kept > 0 || m.syncer.ReadsOnlyChanges() { // a row that has stayed may have its key in another spelling
		columns = slices.Concat(columns, m.textKey())
	}
	columns, err := m.withoutIdentity(ctx, columns)
	if err != nil || len(columns) == 0 {
		return err
	}
	if ask := system.Merger.MustReinsert; ask != nil && m.Updated > 0 {
		if must, err := ask(ctx, m.session, m.into, m.staging); err != nil {
			return err
		} else if must {
			return m.reinsert(ctx)
		}
	}
	update := func() error {
		rows, err := m.session.Exec(ctx, system.Merger.Update(m.into, m.staging, m.sameKey, columns))
		if err != nil || system.Merger.CountsOnlyChanges {
			return err
		}
		return sqldb.CheckRowCount(rows, m.Updated)
	}
	if system.Merger.ChecksAfterStatement {
		return update()
	}
	if err = sqldb.WithSavepoint(ctx, m.session, "weft_update", update); err == nil {
		return nil
	}
	needsReinsert := system.Merger.NeedsReinsert != nil && system.Merger.NeedsReinsert(err)
	if row, _ := system.RowError(&sqldb.LoadTarget{Table: m.table}, err); row.Code != plugins.RowDuplicate && !needsReinsert {
		return err
	}
	return m.reinsert(ctx)
}

// withoutIdentity returns the columns that an UPDATE can set. It fails if another one has changed.
func (m merge) withoutIdentity(ctx context.Context, columns []string) ([]string, error) {
	identity, err := m.syncer.db.IdentityColumn(ctx, m.session)
	at := slices.Index(columns, identity)
	if err != nil || at < 0 {
		return columns, err
	}
	changed, err := sqldb.QueryNumber(ctx, m.session, "SELECT COUNT(*) FROM "+m.staging+" s JOIN "+m.into+" t ON "+m.sameKey+" WHERE t."+identity+" <> s."+identity)
	if changed > 0 {
		return nil, sqlconn.Fatal("", plugins.ReasonSchema, remedy.Hint("give that column a unique key and name it in %s, or leave it out", remedy.Key.Named("updateKey")),
			"the server cannot update the identity column %s, which differs in %d of the rows", identity, changed)
	}
	return slices.Concat(columns[:at], columns[at+1:]), err
}

func (m merge) insert(ctx context.Context) error {
	return m.copyRows(ctx, m.into, m.staging+" s WHERE NOT EXISTS (SELECT 1 FROM "+m.into+" t WHERE "+m.sameKey+")", slices.Concat(m.key, m.values))
}

// copyRows copies some columns of the rows of a FROM clause into the target, or into a table like it.
func (m merge) copyRows(ctx context.Context, into, from string, columns []string) error {
	if m.syncer.syncsPart() { // no count would miss a row of another part that the table replaces by itself
		return m.syncer.db.CopyRowsOrFail(ctx, m.session, into, from, columns)
	}
	return m.syncer.db.CopyRows(ctx, m.session, into, from, columns)
}

// stagedInTarget selects the staged rows whose keys the target has.
func (m merge) stagedInTarget() string {
	return m.staging + " s WHERE EXISTS (SELECT 1 FROM " + m.into + " t WHERE " + m.sameKey + " AND " + m.isLive() + ")"
}

// tryDeletes lets hidden keys refuse the deletes of a table. No visible key may refer to that table.
func (m merge) tryDeletes(ctx context.Context) error {
	if sy := m.syncer; !sy.MayHideForeignKeys() || len(m.key) == 0 || m.Deleted == 0 || !sy.Config.Sync.Removes() {
		return nil
	}
	return m.syncer.db.TryDelete(ctx, m.session, func() error { return m.delete(ctx) })
}

// runUnlinked merges a table in which the session sees no foreign key. No hidden key can cascade meanwhile.
func (m merge) runUnlinked(ctx context.Context) error {
	if err := m.tryDeletes(ctx); err != nil {
		return err
	}
	return m.syncer.db.WithoutCascades(ctx, m.session, func() error { return m.run(ctx) })
}
