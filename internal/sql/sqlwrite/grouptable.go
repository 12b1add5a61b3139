package sqlwrite

import (
	"context"
	"encoding/json"
	"fmt"
	"hash/fnv"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/plugins"
)

// groupTable is one member of a group, in one try of its transaction. Until its changes are applied, its future rows are:
//
//	with a key     the staged rows, and the rows of the target that are neither staged nor in the table of deletes
//	without one    the staged rows; so it is with a table that the run has created
//	in an append   the staged rows, and all rows of the target
type groupTable struct {
	merge
	index    int             // in plugins.Group.Members
	family   []sqlconn.Table // see familyOf
	children []*groupLink    // the keys that refer to it
	parents  []*groupLink
	// version counts how often rows were read again.
	version int
	// keyTypes has the types that Merger.KeyLiteral needs, by column.
	keyTypes map[string]string
}

func (m *groupTable) hasKey() bool { return len(m.key) > 0 }

// keepsOldRows reports whether the future rows include some that are not staged.
func (m *groupTable) keepsOldRows() bool { return m.hasKey() || m.isAppend }

// isChanged reports whether the transaction of the group writes to the table. A new table gets its rows by a swap afterwards.
func (m *groupTable) isChanged() bool {
	return !m.writer.plan.loadsAnew() && m.Inserted+m.Updated+m.Deleted > 0
}

// removesRows reports whether rows that are in the table of deletes leave the target.
func (m *groupTable) removesRows() bool { return m.hasDeletesTable && m.writer.Config.Sync.Removes() }

// deletesTable has the old rows that a sync deletes from a linked table. Such a sync swaps no table, so the name of a
// replaced one is free, and whatever cleans up after a run drops it.
func (w *Writer) deletesTable() sqlconn.Table {
	_, replaced := w.stagingTables()
	return replaced
}

// columnsOf returns the indexes of some columns in a batch; nil unless the job writes all of them.
func (m *groupTable) columnsOf(names []string) []int {
	exact := make([]string, len(names))
	for i, name := range names {
		c, _ := m.table.Column(name)
		exact[i] = c.Name
	}
	return keyOf([][]string{exact}, m.writer.plan.Written)
}

// stays returns the condition for a row of the target that keeps its values.
func (m *groupTable) stays(alias string) string {
	if m.isAppend {
		return "1 = 1"
	}
	condition := "NOT " + exists(m.staging+" n", equal("n", m.key, alias, m.key))
	if m.removesRows() {
		condition += " AND NOT " + exists(m.deletes+" d", equal("d", m.key, alias, m.key))
	}
	return condition
}

// equal compares quoted columns of two aliases.
func equal(a string, aColumns []string, b string, bColumns []string) string {
	terms := make([]string, len(aColumns))
	for i := range terms {
		terms[i] = a + "." + aColumns[i] + " = " + b + "." + bColumns[i]
	}
	return strings.Join(terms, " AND ")
}

func exists(from, condition string) string {
	return "EXISTS (SELECT 1 FROM " + from + " WHERE " + condition + ")"
}

// Stage implements plugins.GroupCommitter. It moves the list of deleted rows into the target's database, where the
// checks of the foreign keys need it.
func (w *Writer) Stage(ctx context.Context, op plugins.Op) error {
	var d opData
	if err := json.Unmarshal(op.Data, &d); err != nil {
		return fmt.Errorf("%s: %w", op.Label, err)
	}
	s, err := w.Connect(ctx)
	if err != nil {
		return err
	}
	w.takeOverRun(ctx, s)
	if err := w.stage(ctx, s, d.Units); err != nil {
		w.forgetDifference()
		return w.System.WrapError(op.Label, w.explainTakeOver(ctx, err))
	}
	// One session of the run stays, and tells other runs that the waiting tables are not given up.
	tag := tagOfWholeRun(w.Setup.Run)
	if _, isUntagged := w.System.SessionTagger.(NoSessionTags); isUntagged || w.Setup.Table == "" || w.System.IsTagged(ctx, s, tag) {
		w.releaseSession()
		return nil
	}
	w.System.Tag(ctx, s, tag)
	w.isSessionAltered = true
	return nil
}

// tagOfWholeRun returns the tag that the tables of one run share. The id of a table's run has a suffix after a tilde.
func tagOfWholeRun(run string) uint64 {
	whole, _, _ := strings.Cut(run, "~")
	h := fnv.New64a()
	fmt.Fprintf(h, "weft\x00%s", whole)
	return h.Sum64()
}

// stage leaves w.difference nil if an earlier try has applied the changes.
func (w *Writer) stage(ctx context.Context, s Session, units []plugins.Manifest) error {
	if isDone, err := w.hasNewRows(ctx, s); isDone || err != nil {
		w.forgetDifference()
		return err
	}
	if w.difference == nil {
		if err := w.findDifference(ctx, s, units); err != nil {
			return err
		}
	}
	if w.plan.rebuilds() { // the other tables of its group need not fit its old rows
		return w.unlinkForRebuild(ctx)
	}
	m := w.newMerge(s)
	if len(m.key) == 0 {
		return nil
	}
	if err := m.requireRows(ctx, m.staging, m.Inserted+m.Updated, "the staging table has"); err != nil {
		return err
	}
	if m.Deleted > 0 {
		if err := m.createDeletesTable(ctx); err != nil {
			return err
		}
		err := WithTransaction(ctx, s, func() error {
			return m.tally.EachDeleted(keysPerStatement, func(keys []string) error { return m.stageDeletes(ctx, m.target.oneOf(keys)) })
		})
		if err != nil {
			return err
		}
	}
	return m.tally.Close()
}

// hasNewRows reports whether an earlier try has changed the rows of the table.
func (w *Writer) hasNewRows(ctx context.Context, s Session) (bool, error) {
	if isDone, err := w.notebook.Has(ctx, noteSynced); isDone || err != nil {
		return isDone, err
	}
	if isApplied, err := w.isAppliedInGroup(ctx, s); isApplied || err != nil {
		return isApplied, err
	}
	_, err := s.Query(ctx, "SELECT 1 FROM "+w.quoted(w.LoadTable())+" WHERE 1 = 0")
	if w.System.IsTableMissing(err) && w.plan.ComparedKey == nil { // a swap has taken it
		return true, nil
	}
	return false, err
}

// createDeletesTable makes an empty table of deletes. MySQL cannot do that within a transaction.
func (m merge) createDeletesTable(ctx context.Context) error {
	w := m.writer
	if err := w.drop(ctx, m.session, w.deletesTable()); err != nil {
		return err
	}
	if err := w.System.CreateStaging(ctx, m.session, w.Target, w.deletesTable()); err != nil {
		return err
	}
	m.hasDeletesTable = true
	return nil
}

// stageDeletes adds rows of the target to the table of deletes.
func (m merge) stageDeletes(ctx context.Context, condition string) error {
	return m.copyRows(ctx, m.deletes, m.into+" WHERE "+m.isLive()+" AND "+condition, slices.Concat(m.key, m.values, m.own))
}

// recount renews the counts of a table whose rows were read again. The merge checks its result against them.
func (m *groupTable) recount(ctx context.Context) (err error) {
	if m.writer.plan.loadsAnew() {
		return nil
	}
	if !m.hasKey() {
		return m.countKeyless(ctx)
	}
	if err := m.refuseMergedKeys(ctx); err != nil {
		return err
	}
	oldRows := m.Updated + m.Deleted + m.Unchanged + m.kept
	isDeleted := exists(m.deletes+" d", equal("d", m.key, "s", m.key))
	row, err := sqlconn.FirstRow(m.session.Query(ctx, "SELECT staged.n, (SELECT COUNT(*) FROM "+m.deletes+"), "+
		"(SELECT COUNT(*) FROM "+m.stagedInTarget()+" AND NOT "+isDeleted+") "+
		"FROM (SELECT COUNT(*) AS n FROM "+m.staging+") staged"))
	var staged int64
	sqlconn.Scan(row, &staged, &m.Deleted, &m.Updated)
	m.Inserted = staged - m.Updated
	m.Unchanged = oldRows - m.Updated - m.Deleted - m.kept
	return err
}
