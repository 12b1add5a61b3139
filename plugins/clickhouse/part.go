package clickhouse

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

// With KEY=VALUE in the setting partition, a run loads only the rows that have this value.

// replacesPart reports whether the run replaces one part of the table, and keeps the others.
func (c *WriterConfig) replacesPart() bool { return c.WriteMode != modeAppend && len(c.part) > 0 }

// partitionBy returns the expressions of PARTITION BY in a new table.
func (c *WriterConfig) partitionBy() string {
	layout := plugins.PartitionColumns(c.Partition)
	for i, name := range layout {
		if name != c.Partition[i] {
			layout[i] = identifier(name)
		}
	}
	return strings.Join(layout, ", ")
}

// partCondition returns the condition for the rows of a part. It is "0" if a column of the part is missing.
func (w *writer) partCondition(part plugins.Part, columns []column) (string, error) {
	var terms []string
	for _, v := range part {
		at := indexOf(columns, v.Column)
		if at < 0 {
			return "0", nil
		}
		stored, err := w.typeOf(columns[at])
		if err != nil {
			return "", err
		}
		text, err := v.TextIn(stored.Column)
		if err != nil {
			return "", err
		}
		terms = append(terms, fmt.Sprintf("ifNull(%s = %s, 0)", identifier(v.Column), literal(text)))
	}
	return strings.Join(terms, " AND "), nil
}

// checkPart refuses a load whose rows could miss the part, or could remove those of another one. written has the column of the
// table for each column of the source. t is nil if the run creates the table.
func (w *writer) checkPart(t *table, source []plugins.Column, written []column) error {
	for _, v := range w.config.part {
		if at := indexOf(written, v.Column); at < 0 || !strings.EqualFold(source[at].Name, v.Column) {
			return fault.Fatal(plugins.ReasonSchema, "spell the key of the partition as the table does", "%s gets no column %q from the job", w.subject(), v.Column)
		}
	}
	switch {
	case !w.config.replacesPart():
	case !w.isStaged():
		return fault.Fatal(plugins.ReasonConfig, remedy.Hint("delete the old rows in preSql, and use %s", remedy.Append),
			"weft cannot replace only the partition %s of %s, because %s", w.config.part, w.subject(), w.design.Direct)
	case t != nil && t.isOwnersReplacing() && w.config.syncs():
		return fault.Fatal(plugins.ReasonConfig, "sync the partition into a MergeTree", "%s is a ReplacingMergeTree, so the rows of one partition could replace those of another", w.subject())
	case t != nil && t.isVersioned():
		return fault.Fatal(plugins.ReasonConfig, "load the partition into another table", "a sync with --by keeps the versions of the rows in %s, so no run can replace a part of it", w.subject())
	}
	_, err := w.partCondition(w.config.part, written)
	return err
}

// countInPart counts the rows of the part, up to a limit.
func (w *writer) countInPart(ctx context.Context, most int64) (int64, error) {
	t, err := w.findTable(ctx, w.Table)
	if t == nil {
		return 0, err
	}
	condition, err := w.partCondition(w.config.part, t.columns)
	if err != nil {
		return 0, err
	}
	return w.askNumber(ctx, "SELECT count() FROM (SELECT 1 FROM %s WHERE %s LIMIT %d)", identifier(w.Table), condition, most)
}

// replacePart puts the rows of the table all in the place of the old rows of the part. It may be repeated.
//
// If the table is partitioned by the columns of the part, each partition is replaced at once. Otherwise the part shares its
// partitions with other rows, as a day does in a month. A mutation then deletes its old rows before the new ones come.
func (w *writer) replacePart(ctx context.Context, all string) error {
	t, err := w.existingTable(ctx, w.Table, plugins.ReasonGone)
	if err != nil {
		return err
	}
	condition, err := w.partCondition(w.config.part, t.columns)
	if err != nil {
		return err
	}
	if strays, err := w.askNumber(ctx, "SELECT count() FROM %s WHERE NOT (%s)", all, condition); err != nil {
		return err
	} else if strays > 0 { // the next load of this part would not remove them
		return fault.Fatal(plugins.ReasonMismatch, "the table has its old rows; write the value of the partition as the table shows it",
			"the server stores %d of the new rows outside of the partition %s", strays, w.config.part)
	}
	if t.isPartitionedBy(w.config.part) {
		return w.replacePartitions(ctx, all, identifier(w.Table), func() ([]string, error) { return w.partitionsWith(ctx, condition) })
	}
	if err := w.once(ctx, "part-deleted", func() error { return w.deleteWhere(ctx, condition) }); err != nil {
		return err
	}
	return w.move(ctx, []string{all}, w.Table)
}

// isPartitionedBy reports whether no partition mixes the rows of a part with others.
func (t *table) isPartitionedBy(part plugins.Part) bool {
	keys := keyColumns(t.partitionKey)
	return !slices.ContainsFunc(part, func(v plugins.PartValue) bool { return !slices.Contains(keys, v.Column) })
}

func (w *writer) partitionsWith(ctx context.Context, condition string) ([]string, error) {
	return w.askList(ctx, "SELECT DISTINCT _partition_id FROM %s WHERE %s", identifier(w.Table), condition)
}

func (w *writer) deleteWhere(ctx context.Context, condition string) error {
	found, err := w.askNumber(ctx, "SELECT count() FROM (SELECT 1 FROM %s WHERE %s LIMIT 1)", identifier(w.Table), condition)
	if found == 0 || err != nil { // a mutation reads the whole table
		return err
	}
	return w.exec(ctx, "ALTER TABLE %s DELETE WHERE %s SETTINGS mutations_sync = 1", identifier(w.Table), condition)
}

var _ rowsync.PartRemover = (*writer)(nil)

// RemovePart implements rowsync.PartRemover.
func (w *writer) RemovePart(ctx context.Context, part plugins.Part) error {
	t, err := w.existingTable(ctx, w.Table, plugins.ReasonGone)
	if err != nil {
		return err
	}
	condition, err := w.partCondition(part, t.columns)
	if err != nil {
		return err
	}
	if !t.isPartitionedBy(part) {
		return w.deleteWhere(ctx, condition)
	}
	ids, err := w.partitionsWith(ctx, condition)
	for i := 0; i < len(ids) && err == nil; i++ {
		err = w.exec(ctx, "ALTER TABLE %s DROP PARTITION ID %s", identifier(w.Table), literal(ids[i]))
	}
	return err
}

// countLostPartitions is plugins.TargetInfo.CountLostPartitions. The ids of a rebuilt table may differ from the old ones.
func (w *writer) countLostPartitions(ctx context.Context, units []plugins.Manifest) (lost, all int, _ error) {
	old, err := w.partitions(ctx, w.Table)
	if err != nil || w.setup.Migration.Rebuild || slices.Equal(old, []string{"all"}) { // the id of a table without partitions
		return 0, 0, err
	}
	all = len(old)
	for _, unit := range units {
		if unit.Store == "" || len(old) == 0 {
			continue
		}
		loaded, err := w.ownPartitions(ctx, unit.Store)
		if err != nil {
			return 0, 0, err
		}
		old = slices.DeleteFunc(old, func(id string) bool {
			_, isLoaded := slices.BinarySearch(loaded, id)
			return isLoaded
		})
	}
	return len(old), all, nil
}
