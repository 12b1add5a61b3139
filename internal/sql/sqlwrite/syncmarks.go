package sqlwrite

import (
	"context"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/plugins"
)

func canTakeMarks(c plugins.Column) bool {
	return c.Nullable && (c.Kind == plugins.KindDatetime || c.Kind == plugins.KindTimestamp)
}

// findOldMarkColumns notes the unwritten columns in which weft 0.4.0 has marked deleted rows. It gave each a row of SyncedTable.
func (m *Mapper) findOldMarkColumns(ctx context.Context, conn Catalogue, t *Table, target []plugins.Column) error {
	for _, c := range t.Columns {
		if !canTakeMarks(c.Column) || slices.ContainsFunc(target, func(written plugins.Column) bool { return written.Name == c.Name }) {
			continue
		}
		entry := fmt.Sprintf("_weft marks %x", sha256.Sum256([]byte(m.Target.Name+"\x00"+strings.ToLower(c.Name))))
		rows, err := m.ifExists(conn, m.ownTable(SyncedTable)).Query(ctx, m.inOwnTable(SyncedTable, "SELECT 1 FROM {} WHERE {name} = ?"), entry)
		if err != nil && !m.System.IsTableMissing(err) {
			return m.System.WrapError("read "+SyncedTable, err)
		}
		if len(rows) > 0 {
			m.plan.oldMarkColumns = append(m.plan.oldMarkColumns, c.Name)
		}
	}
	return nil
}

// hasMarks reports whether the table has a column, and a value in it.
func (w *Writer) hasMarks(ctx context.Context, column string) (bool, error) {
	t, err := w.describeTarget(ctx)
	if err != nil {
		return false, err
	}
	c, ok := t.Column(column)
	if !ok {
		return false, nil
	}
	rows, err := w.countRows(ctx, w.System.Quote(c.Name)+" IS NOT NULL", 1)
	return rows > 0, err
}

// countLiveRows counts the rows that are not marked as deleted, up to most.
func (w *Writer) countLiveRows(ctx context.Context, most int64) (int64, error) {
	t, err := w.describeTarget(ctx)
	if err != nil {
		return 0, err
	}
	return w.countRows(ctx, w.isLiveIn(t), most)
}

// isLiveIn returns the condition for the rows that are not marked as deleted.
func (w *Writer) isLiveIn(t *Table) string {
	if mark, ok := t.Column(w.MarkColumn()); ok {
		return w.System.Quote(mark.Name) + " IS NULL"
	}
	return "1 = 1"
}

func (w *Writer) countRows(ctx context.Context, condition string, most int64) (int64, error) {
	s, err := w.Connect(ctx)
	if err != nil {
		return 0, err
	}
	some := w.System.Limit("SELECT 1 AS one FROM "+w.quoted(w.Target)+" WHERE "+condition, int(most))
	rows, err := queryNumber(ctx, s, "SELECT COUNT(*) FROM ("+some+") counted")
	return rows, w.System.WrapError("count the rows of "+w.Target.String(), err)
}

// hasDeletedRows reports whether the table may have marked or kept rows. A source often deletes rows to get a new key.
func (m *Mapper) hasDeletedRows() bool {
	return m.Config.Syncs() && !m.Config.Sync.Removes() && m.plan != nil && !m.plan.Creates
}

// leavesKeyOut reports whether such rows may be why the server has refused a new key, and then warns of it.
func (m *Mapper) leavesKeyOut(name string, failure error) bool {
	if failure == nil || !m.hasDeletedRows() || !m.isViolation(failure) {
		return false
	}
	m.Setup.Log.Warn("key "+name+" is not copied: the rows violate it, and some may be marked or kept ones", "table", m.Target.String(),
		"hint", "delete those rows in the target; the next sync then adds the key")
	return true
}

// withoutViolatedIndexes adds the missing unique indexes, and returns the design without those that are left out.
func (cr creator) withoutViolatedIndexes(ctx context.Context, design *sqlddl.Table) (*sqlddl.Table, error) {
	if !cr.hasDeletedRows() {
		return design, nil
	}
	have, err := cr.inspect(ctx, cr.Target)
	if err != nil {
		return nil, err
	}
	rest := *design
	rest.Indexes = slices.Clone(design.Indexes)
	for _, index := range sqlddl.MissingIndexes(design, have) {
		if !index.Unique {
			continue
		}
		failure := execEach(ctx, cr.conn, cr.dialect.AddIndexes(design, []plugins.Index{index}))
		if cr.leavesKeyOut(index.Name, failure) { // the caller meets any other failure again
			rest.Indexes = slices.DeleteFunc(rest.Indexes, func(other plugins.Index) bool { return other.Name == index.Name })
		}
	}
	return &rest, nil
}
