package sqlwrite

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/plugins"
)

// With skipExisting the server decides which rows exist: it refuses them as duplicates, and they count as filtered.
// Unlike INSERT IGNORE, that hides no other error.

// checkSkippingKey refuses a table that would take the same rows again.
func (m *Mapper) checkSkippingKey(t *sqldb.Table, target []plugins.Column) []plugins.Finding {
	keys := recognizingKeys(m.Config.SkipExisting, t, target)
	if named := m.Config.KeyColumns(); len(named) > 0 {
		keys = sqldb.KeyNamed(keys, named)
	}
	if sqldb.KeyOf(keys, target) != nil {
		return nil
	}
	return []plugins.Finding{plugins.Misconfigured("skipExisting", fmt.Sprintf("table %s has no such unique key among the columns of the job, so no row would be skipped", t),
		"give the table a unique index on the columns that identify a row")}
}

// recognizingKeys returns the keys by which a job recognizes a row. To skip one, the server only has to refuse it.
func recognizingKeys(skips bool, t *sqldb.Table, target []plugins.Column) [][]string {
	keys := slices.Clone(t.Keys)
	for _, key := range t.OtherKeys {
		if skips && len(sqldb.KeyOf([][]string{key}, target)) > 0 {
			keys = append(keys, key)
		}
	}
	return keys
}

// skipDuplicates turns the duplicates of a batch into filtered rows. Those that a mask may have made stay dirty.
func (w *Writer) skipDuplicates() {
	if !w.Config.SkipExisting {
		return
	}
	refused, t := w.load.Refusals.Rows(), w.load.Table
	for i, row := range refused {
		refused[i].Filtered = row.Code == plugins.RowDuplicate && w.RepeatedMaskAdvice(slices.Concat(t.Keys, t.OtherKeys), row.Cause) == ""
	}
}

// lookedUpKeys is Oracle's limit for a list.
const lookedUpKeys = 1000

// refuseExisting looks up a key of one integer. It only saves time, because each refused insert costs further statements.
func (w *Writer) refuseExisting(ctx context.Context, b *plugins.Batch) error {
	l := w.load
	if !w.Config.SkipExisting || l.Buffers() {
		return nil
	}
	key := sqldb.KeyOf(l.Table.Keys, l.Attempt.Target)
	if len(key) != 1 || b.Columns[key[0]].Kind != plugins.KindInt64 {
		return nil
	}
	table := l.Into
	if w.StagesFiles {
		table = w.Target
	}
	v, name := &b.Columns[key[0]], l.Attempt.Target[key[0]].Name
	for part := range slices.Chunk(slices.Clone(l.Rows(b)), lookedUpKeys) {
		rowOfKey := map[string]int{}
		for _, row := range part {
			if !v.IsNull(int(row)) {
				rowOfKey[strconv.FormatInt(v.Ints[row], 10)] = int(row)
			}
		}
		list := strings.Join(slices.Collect(maps.Keys(rowOfKey)), ",")
		found, err := l.Session.Query(ctx, fmt.Sprintf("SELECT %[1]s FROM %[2]s WHERE %[1]s IN (%[3]s)", w.System.Quote(name), w.Quoted(table), cmp.Or(list, "NULL")))
		if err != nil {
			return err
		}
		for _, existing := range found {
			if row, ok := rowOfKey[sqlconn.Text(existing[0])]; ok {
				l.Refuse(plugins.RowError{Index: row, Code: plugins.RowDuplicate, Cause: "the table has a row with this " + name})
			}
		}
	}
	return nil
}
