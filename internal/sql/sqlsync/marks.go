package sqlsync

import (
	"context"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/plugins"
)

func canTakeMarks(c plugins.Column) bool {
	return c.Nullable && (c.Kind == plugins.KindDatetime || c.Kind == plugins.KindTimestamp)
}

// findOldMarkColumns notes the unwritten columns in which weft 0.4.0 has marked deleted rows. It gave each a row of SyncedTable.
func (sy *Syncer) findOldMarkColumns(ctx context.Context, conn sqldb.Catalog, t *sqldb.Table, target []plugins.Column) error {
	for _, c := range t.Columns {
		if !canTakeMarks(c.Column) || slices.ContainsFunc(target, func(written plugins.Column) bool { return written.Name == c.Name }) {
			continue
		}
		entry := fmt.Sprintf("_weft marks %x", sha256.Sum256([]byte(sy.Target.Name+"\x00"+strings.ToLower(c.Name))))
		rows, err := sy.db.IfExists(conn, sy.OwnTable(sqldb.SyncedTable)).Query(ctx, sy.InOwnTable(sqldb.SyncedTable, "SELECT 1 FROM {} WHERE {name} = ?"), entry)
		if err != nil && !sy.System.IsTableMissing(err) {
			return sy.System.WrapError("read "+sqldb.SyncedTable, err)
		}
		if len(rows) > 0 {
			sy.oldMarkColumns = append(sy.oldMarkColumns, c.Name)
		}
	}
	return nil
}

// hasMarks reports whether the table has a column, and a value in it.
func (sy *Syncer) hasMarks(ctx context.Context, column string) (bool, error) {
	t, err := sy.db.DescribeTarget(ctx)
	if err != nil {
		return false, err
	}
	c, ok := t.Column(column)
	if !ok {
		return false, nil
	}
	rows, err := sy.db.CountRows(ctx, sy.System.Quote(c.Name)+" IS NOT NULL", 1)
	return rows > 0, err
}

// countLiveRows counts the rows that are not marked as deleted, up to most.
func (sy *Syncer) countLiveRows(ctx context.Context, most int64) (int64, error) {
	t, err := sy.db.DescribeTarget(ctx)
	if err != nil {
		return 0, err
	}
	return sy.db.CountRows(ctx, sy.LiveCondition(t), most)
}
