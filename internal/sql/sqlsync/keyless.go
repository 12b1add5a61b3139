package sqlsync

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

// A table without a key is a multiset of rows. A sync stages all rows, and the server counts each content on both
// sides. Both tables have the same types, so the comparison is exact. Where the counts differ, the rows with that content
// are deleted and inserted again, because no SQL tells equal rows apart in all systems.

// planKeyless decides whether an existing table is compared or replaced. why says why it has no key.
func (sy *Syncer) planKeyless(ctx context.Context, t *sqldb.Table, why string) (note plugins.Finding, _ error) {
	merger := sy.System.Merger
	if merger == nil || merger.Content == nil {
		return syncNote(rowsync.NoteReplaces, "replaces all rows of %s, because %s", t, why), nil
	}
	if merger.HasContent != nil {
		c, err := sy.db.Connect(ctx)
		if err != nil {
			return note, err
		}
		isExact, err := merger.HasContent(ctx, c, sy.migrator.ContentColumns(t))
		if err != nil {
			return note, sy.System.WrapError("look up the version of the server", err)
		}
		if !isExact {
			return syncNote(rowsync.NoteReplaces, "replaces all rows of %s, because %s, and this server cannot compare all its types", t, why), nil
		}
	}
	sy.migrator.Plan.ComparesContents = true
	return syncNote(rowsync.NoteCompares, "compares the whole rows of %s, because %s", t, why), nil
}

// content returns the expression for the content of a row.
func (m merge) content() string {
	columns := m.syncer.migrator.ContentColumns(m.table)
	if len(columns) == 0 { // all are generated, so only the number of rows can differ
		return "0"
	}
	return m.syncer.System.Merger.Content(columns)
}

// counted returns a derived table with each content, and its numbers of rows in the staging table and in the target.
func (m merge) counted() string {
	return "(SELECT content, SUM(is_new) AS new_rows, SUM(1 - is_new) AS old_rows FROM (" +
		"SELECT " + m.content() + " AS content, 1 AS is_new FROM " + m.staging +
		" UNION ALL SELECT " + m.content() + ", 0 FROM " + m.into + " WHERE " + m.isLive() + ") sides GROUP BY content) counted"
}

// countKeyless sets the counts of the difference.
func (m merge) countKeyless(ctx context.Context) error {
	if m.isAppend {
		return m.countAppended(ctx)
	}
	if !m.syncer.migrator.ComparesContents() {
		return m.countReplaced(ctx)
	}
	row, err := sqlconn.FirstRow(m.session.Query(ctx, "SELECT SUM(new_rows), SUM(old_rows), "+
		"SUM(CASE WHEN new_rows < old_rows THEN new_rows ELSE old_rows END), "+
		"SUM(CASE WHEN new_rows <> old_rows THEN old_rows ELSE 0 END) FROM "+m.counted()))
	if err != nil {
		return err
	}
	var sums [4]int64
	for i, sum := range row {
		if sum == nil { // both tables are empty
			continue
		}
		whole, fraction, _ := strings.Cut(*sum, ".") // a sum may be a decimal
		if strings.Trim(fraction, "0") != "" {
			whole = *sum
		}
		if sums[i], err = strconv.ParseInt(whole, 10, 64); err != nil {
			return fmt.Errorf("count the rows that differ: %w", err)
		}
	}
	newRows, oldRows, common, rewritten := sums[0], sums[1], sums[2], sums[3]
	m.Changes = plugins.Changes{Inserted: newRows - common, Deleted: oldRows - common, Unchanged: common}
	m.rewritten = rewritten
	return nil
}

// countReplaced counts all old rows as deleted.
func (m merge) countReplaced(ctx context.Context) (err error) {
	if m.Inserted, err = sqldb.QueryNumber(ctx, m.session, "SELECT COUNT(*) FROM "+m.staging); err != nil {
		return err
	}
	m.Deleted, err = sqldb.QueryNumber(ctx, m.session, "SELECT COUNT(*) FROM "+m.into+" WHERE "+m.isLive())
	m.rewritten = m.Deleted
	return err
}

// differs returns the condition for a row whose content has another count in the staging table than in the target.
func (m merge) differs() string {
	rewritesAll := m.rewritten > 0 && m.rewritten == m.Deleted+m.Unchanged
	if rewritesAll || !m.syncer.migrator.ComparesContents() {
		return "1 = 1"
	}
	return m.content() + " IN (SELECT content FROM " + m.counted() + " WHERE new_rows <> old_rows)"
}

func (m merge) deleteKeyless(ctx context.Context) error {
	if m.rewritten == 0 {
		return nil
	}
	return sqldb.ExecAll(ctx, m.session, m.deleteFrom()+" WHERE "+m.isLive()+" AND "+m.differs())
}

// insertKeyless follows deleteKeyless.
func (m merge) insertKeyless(ctx context.Context) error {
	if m.isAppend {
		return m.appendStaged(ctx)
	}
	if m.Inserted == 0 && m.rewritten == m.Deleted { // no row is new, and none comes back
		return nil
	}
	columns := m.values
	if !m.syncer.migrator.ComparesContents() && !m.syncer.syncsPart() { // the plan may not say which columns the job writes
		columns = slices.Concat(m.values, m.own)
	}
	return m.copyRows(ctx, m.into, m.staging+" WHERE "+m.differs(), columns)
}
