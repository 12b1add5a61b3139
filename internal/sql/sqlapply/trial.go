package sqlapply

import (
	"context"
	"errors"
	"slices"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqllookup"
	"github.com/weft-hadoop/weft/internal/tablesync/rowkey"
	"github.com/weft-hadoop/weft/plugins"
)

// A server may store a text in another spelling than it has got, as with an ENUM or an interval. Only that server can say
// whether such a row differs from its source. So the audit lets it write the row, and looks at the row before and after.

var _ changelog.RowTester = (*appliedTable)(nil)

// WouldChange implements changelog.RowTester. A row that the server refuses would change the table too.
func (t *appliedTable) WouldChange(ctx context.Context, b *plugins.Batch, skipped []int) (_ []bool, err error) {
	rows, keys, err := t.ConvertRows(ctx, b)
	if err != nil {
		return nil, err
	}
	if _, err := t.session.Exec(ctx, "BEGIN"); err != nil {
		return nil, err
	}
	defer func() {
		if t.session.InTransaction() {
			err = errors.Join(err, sqldb.ExecAll(ctx, t.session, "ROLLBACK"))
		}
		err = t.writer.System.WrapError("try a repair of "+t.writer.Target.String(), err)
	}()
	before, err := t.storedTexts(ctx, b, rows, skipped)
	if err != nil {
		return nil, err
	}
	wouldChange := slices.Repeat([]bool{true}, b.Rows)
	if _, err := t.updateRows(ctx, b, rows); err != nil {
		if t.session.Broken() || t.writer.System.IsLockConflict(err) || ctx.Err() != nil {
			return nil, err
		}
		return wouldChange, nil
	}
	after, err := t.storedTexts(ctx, b, rows, skipped)
	for row, key := range keys {
		wouldChange[row] = before[key] != after[key]
	}
	return wouldChange, err
}

// storedTexts returns how the server spells the written columns of some rows, by the normal forms of their keys.
func (t *appliedTable) storedTexts(ctx context.Context, b *plugins.Batch, rows []int32, skipped []int) (map[string]string, error) {
	w, list := t.writer, t.keyTexts()
	for _, c := range t.inserts.load.Columns {
		if !slices.Contains(skipped, c.BatchIndex) {
			list += ", " + w.System.Linker.Text(c.Kind, w.System.Quote(c.Name))
		}
	}
	texts := map[string]string{}
	for some := range slices.Chunk(rows, sqldb.KeysPerStatement) {
		found, err := t.session.Query(ctx, "SELECT "+list+" FROM "+t.name+" WHERE "+t.key.Selects(b, some))
		if err != nil {
			return nil, err
		}
		values := make([]string, len(found))
		for i, row := range found {
			for _, value := range row[len(t.key.Columns):] {
				values[i] += ","
				if value != nil {
					values[i] += string(rowkey.JoinKey(*value))
				}
			}
			found[i] = row[:len(t.key.Columns)]
		}
		keys, err := sqllookup.ParseValues(found, w.Migrator.Plan.Written, t.key.Columns)
		if err != nil {
			return nil, err
		}
		for i, key := range t.key.Keys(t.key.Settled(keys)) {
			texts[key] = values[i]
		}
	}
	return texts, nil
}
