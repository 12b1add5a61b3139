package sqlsync

import (
	"context"
	"slices"

	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/upgrade"
	"github.com/weft-hadoop/weft/plugins"
)

func canTakeMarks(c plugins.Column) bool {
	return c.Nullable && (c.Kind == plugins.KindDatetime || c.Kind == plugins.KindTimestamp)
}

// findOldMarkColumns notes the unwritten columns for which a row of SyncedTable says that they have marks of deleted rows.
func (sy *Syncer) findOldMarkColumns(ctx context.Context, conn sqldb.Catalog, t *sqldb.Table, target []plugins.Column) error {
	for _, c := range t.Columns {
		if !canTakeMarks(c.Column) || slices.ContainsFunc(target, func(written plugins.Column) bool { return written.Name == c.Name }) {
			continue
		}
		entry := upgrade.RecordEntryOfMarks(sy.Target.Name, c.Name)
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
