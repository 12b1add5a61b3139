package sqlwrite

import (
	"context"
	"slices"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/plugins"
)

// A table without a key is a multiset of rows. A sync stages all rows, and the server counts each content on both
// sides. Both tables have the same types, so the comparison is exact. Where the counts differ, the rows with that content
// are deleted and inserted again, because no SQL tells equal rows apart in all systems.

// comparesContents reports whether the run changes single rows of an existing table without a key. A plan of weft 0.4.0
// lacks the columns.
func (m *Mapper) comparesContents() bool {
	p := m.plan
	return p != nil && !p.Creates && p.ComparedKey == nil && p.Written != nil && m.System.Merger != nil && m.System.Merger.Content != nil
}

// content returns the expression for the content of a row.
func (m merge) content() string {
	columns := slices.DeleteFunc(slices.Clone(m.table.Columns), func(c TargetColumn) bool {
		return !slices.Contains(m.values, m.writer.System.Quote(c.Name))
	})
	return m.writer.System.Merger.Content(columns)
}

// counted returns a derived table with each content, and its numbers of rows in the staging table and in the target.
func (m merge) counted() string {
	return "(SELECT content, SUM(is_new) AS new_rows, SUM(1 - is_new) AS old_rows FROM (" +
		"SELECT " + m.content() + " AS content, 1 AS is_new FROM " + m.staging +
		" UNION ALL SELECT " + m.content() + ", 0 FROM " + m.into + ") sides GROUP BY content) counted"
}

// countKeyless sets the counts of the difference.
func (m merge) countKeyless(ctx context.Context) error {
	if !m.writer.comparesContents() {
		return m.countReplaced(ctx)
	}
	row, err := sqlconn.FirstRow(m.session.Query(ctx, "SELECT SUM(new_rows), SUM(old_rows), "+
		"SUM(CASE WHEN new_rows < old_rows THEN new_rows ELSE old_rows END), "+
		"SUM(CASE WHEN new_rows <> old_rows THEN old_rows ELSE 0 END) FROM "+m.counted()))
	var newRows, oldRows, common, rewritten int64
	sqlconn.Scan(row, &newRows, &oldRows, &common, &rewritten)
	m.Changes = plugins.Changes{Inserted: newRows - common, Deleted: oldRows - common, Unchanged: common}
	m.rewritten = rewritten
	return err
}

// countReplaced counts all old rows as deleted.
func (m merge) countReplaced(ctx context.Context) (err error) {
	if m.Inserted, err = queryNumber(ctx, m.session, "SELECT COUNT(*) FROM "+m.staging); err != nil {
		return err
	}
	m.Deleted, err = queryNumber(ctx, m.session, "SELECT COUNT(*) FROM "+m.into)
	m.rewritten = m.Deleted
	return err
}

// differs returns the condition for a row whose content has another count in the staging table than in the target.
func (m merge) differs() string {
	if !m.writer.comparesContents() {
		return "1 = 1"
	}
	return m.content() + " IN (SELECT content FROM " + m.counted() + " WHERE new_rows <> old_rows)"
}

func (m merge) deleteKeyless(ctx context.Context) error {
	if m.rewritten == 0 {
		return nil
	}
	return ExecAll(ctx, m.session, m.deleteFrom()+" WHERE "+m.differs())
}

// insertKeyless follows deleteKeyless.
func (m merge) insertKeyless(ctx context.Context) error {
	columns := m.values
	if !m.writer.comparesContents() { // the plan may not say which columns the job writes
		columns = slices.Concat(m.values, m.own)
	}
	return m.insertFrom(ctx, m.staging+" WHERE "+m.differs(), columns)
}
