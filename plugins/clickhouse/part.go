package clickhouse

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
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
	case t != nil && t.mergesAcross(w.config.part) != "":
		name := identifier(t.mergesAcross(w.config.part))
		return fault.Fatal(plugins.ReasonConfig, remedy.Hint("load a table that has %s in its ORDER BY or PARTITION BY. To let the server merge the rows of all partitions, use %s", name, remedy.Append),
			"%s is a %s whose keys lack the column %s, so the rows of the partition %s could replace those of another", w.subject(), t.engine, name, w.config.part)
	}
	_, err := w.partCondition(w.config.part, written)
	return err
}

// mergesAcross returns a column of the part whose values the engine does not keep apart when it merges rows; "" if there is none.
// Rows merge if they have one partition and one sorting key.
func (t *table) mergesAcross(part plugins.Part) string {
	if !t.mergesRows() {
		return ""
	}
	keys := slices.Concat(expressionsOf(t.sortingKey), expressionsOf(t.partitionKey))
	for _, v := range part {
		at := indexOf(t.columns, v.Column)
		if at < 0 || !slices.ContainsFunc(keys, t.columns[at].isToldApartBy) {
			return v.Column
		}
	}
	return ""
}

// isToldApartBy reports whether an expression of a key has another result for each value of the column.
func (c column) isToldApartBy(expression string) bool {
	functions := []string{"", "toString", "assumeNotNull"}
	if name := unwrapped(withoutNull(c.typeName), "LowCardinality"); name == "Date" || name == "Date32" {
		functions = append(functions, "toDate", "toDate32", "toYYYYMMDD", "toStartOfDay")
	}
	return slices.ContainsFunc(functions, func(f string) bool { return unquoted(unwrapped(expression, f)) == c.name })
}

// checkLayout compares the expressions in the setting partition with the PARTITION BY of an existing table. Any other text, such as
// 202603 or at >= today(), may be meant as the part to replace. So a run that would remove the rows outside of it is refused.
func (w *writer) checkLayout(ctx context.Context, t *table) ([]plugins.Finding, error) {
	if len(w.config.expressions) == 0 {
		return nil, nil
	}
	if isSame, err := w.isSameKey(ctx, w.config.partitionBy(), t.partitionKey); isSame || err != nil {
		return nil, err
	}
	if w.config.WriteMode == modeAppend || w.setup.Migration.Rebuild {
		text := fmt.Sprintf("%s exists, so it keeps its PARTITION BY (%s)", w.subject(), t.partitionKey)
		return []plugins.Finding{{Severity: plugins.Warn, Key: "partition", Text: text, Hint: "remove the setting, or " + schemachange.DropHint(w.setup.Migration)}}, nil
	}
	return nil, fault.Fatal(plugins.ReasonConfig, "to replace one part, name a column with its value, as in day=2026-03-01. To replace all rows, leave out partition",
		"the partition %.100q is neither COLUMN=VALUE nor the PARTITION BY (%s) of %s", strings.Join(w.config.expressions, ","), t.partitionKey, w.subject())
}

// isSameKey compares two lists of expressions. The server stores a key in its own spelling, so it is asked if the texts differ.
func (w *writer) isSameKey(ctx context.Context, given, stored string) (bool, error) {
	given, stored = strings.Join(expressionsOf(given), ", "), strings.Join(expressionsOf(stored), ", ")
	if isSame := compact(given) == compact(stored); isSame || stored == "" {
		return isSame, nil
	}
	var names [2][]string
	for i, key := range []string{given, stored} {
		columns, err := w.describe(ctx, fmt.Sprintf("(SELECT %s FROM %s)", key, identifier(w.Table)))
		if err != nil && plugins.ClassOf(err) != plugins.Transient && ctx.Err() == nil {
			return false, nil // the text is no expression of this table
		} else if err != nil {
			return false, err
		}
		names[i] = mapped(columns, func(c column) string { return c.name })
	}
	return slices.Equal(names[0], names[1]), nil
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
