package clickhouse

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// versionInsert returns the columns and the query of an insert into a versioned table. The query adds the version and the
// flag to these columns, and ends with a condition.
type versionInsert func(t *table, version int64) (columns []string, query string)

// addVersions is the commit of a run that reads only changes. Each statement may be repeated, because a row replaces
// itself. stores has the file with the WITH clause, if the changes are not staged.
func (w *writer) addVersions(ctx context.Context, changes plugins.Changes, stores []string) (err error) {
	var with []byte
	if len(stores) == 1 && isFile(stores[0]) {
		if with, err = w.getFile(ctx, stores[0]); err != nil {
			return err
		}
	}
	t, err := w.existingTable(ctx, w.Table, plugins.ReasonGone)
	if err != nil {
		return err
	}
	if !w.design.RemovesOld && t.mayExpireEarlier() {
		return fault.Fatal(plugins.ReasonChanged, remedy.Hint("%s", remedy.NewRun), "%s has got a TTL since the plan of this run", w.subject())
	}
	var inserts []versionInsert
	hasRows, mayMove := changes.Inserted+changes.Updated > 0, t.mayMoveRows() && !w.design.RemovesOld
	if hasRows || w.design.RemovesOld { // an earlier try may have removed a row that has seemed unchanged
		inserts = append(inserts, w.changedRows)
	}
	if changes.Deleted > 0 && w.flagsDeleted() {
		inserts = append(inserts, w.deletedRows)
	}
	if mayMove {
		inserts = append(inserts, w.rowsLeftBehind)
	}
	for _, insert := range inserts {
		if err := w.insertVersions(ctx, string(with), insert); err != nil {
			return err
		}
	}
	if w.design.RemovesOld {
		if err := w.removeOldVersions(ctx); err != nil {
			return err
		}
	}
	if s := w.state; s != nil && hasRows {
		s.hasRows = true
	} else if changes.Deleted > 0 {
		w.state = nil
	}
	if mayMove && w.sync.Reads == plugins.ReadsRecentRows { // only a sync by log does that by itself
		if err := w.PurgeDeleted(ctx); err != nil {
			w.setup.Log.Warn("old versions of rows stay stored in "+w.subject(), "why", err)
		}
	}
	return nil
}

// guardedTries limits the tries of an insert whose guard fails, although the run still has the table.
const guardedTries = 10

// insertVersions gives the rows the version of the record. Each claim raises that, so no two runs have the same.
func (w *writer) insertVersions(ctx context.Context, with string, insert versionInsert) error {
	for try := 1; ; try++ {
		t, listed, err := w.confirmTable(ctx)
		if err != nil {
			return err
		}
		columns, query := insert(t, listed.version)
		statement := fmt.Sprintf("INSERT INTO %s (%s) %s%s AND %s",
			identifier(w.Table), join(slices.Concat(columns, w.filledNames()), identifier), with, query, w.guard(t, listed))
		settings, state := hidingRows(statement), w.state
		settings.Set("insert_allow_materialized_columns", "1")
		if w.known["final"] != "0" {
			settings.Set("final", "0")
		}
		if err = w.sendAlone(ctx, w.Table, []byte(statement), settings); err == nil {
			w.state = state
		}
		if !errors.Is(err, plugins.ErrRecordChanged) || try == guardedTries {
			return err
		}
	}
}

// confirmTable returns what the guard must find. It reads that before it confirms the claim, so it is no later run's.
func (w *writer) confirmTable(ctx context.Context) (t *table, listed listedTable, err error) {
	if err = w.keepState(ctx); err == nil {
		listed, err = w.findListed(ctx)
	}
	if err == nil {
		err = w.sync.Confirm(ctx)
	}
	if err == nil {
		t, err = w.existingTable(ctx, w.Table, plugins.ReasonGone)
	}
	if err == nil {
		_, err = w.plannedTypes(w.sync.Target, t.columns)
	}
	if err == nil {
		err = w.audit(ctx, nil)
	}
	return t, listed, err
}

// filledNames returns the column of the version, and then that of the flag. A table of the owner may lack them.
func (w *writer) filledNames() []string {
	if r := w.design.Replacing; r != nil {
		return r.Filled
	}
	return []string{versionColumn, deletedColumn}
}

// flagsDeleted reports whether a deleted row is added once more, with the flag.
func (w *writer) flagsDeleted() bool { return len(w.filledNames()) == 2 }

// selectVersion returns the select list for some columns and for filledNames.
func (w *writer) selectVersion(columns []string, version int64, flag int) string {
	filled := []string{fmt.Sprintf("toUInt64(%d)", version), fmt.Sprintf("toUInt8(%d)", flag)}
	return strings.Join(append(mapped(columns, identifier), filled[:len(w.filledNames())]...), ", ")
}

func (w *writer) changedRows(t *table, version int64) (columns []string, query string) {
	rows, columns := w.ownTable("all"), w.writtenNames()
	if w.design.RemovesOld { // the server must not compute a value again
		rows, columns = w.completeRows(), without(t.storedNames(), w.filledNames())
	} else if c := w.design.Carry; c != nil {
		rows, columns = "("+w.carriedRows(rows)+")", slices.Concat(c.Written, c.Kept)
	}
	return columns, fmt.Sprintf("SELECT %s FROM %s WHERE %s", w.selectVersion(columns, version, 0), rows, w.differs())
}

// deletedRows copies all values. So the flagged row gets into the same partition, and passes the same row policies.
func (w *writer) deletedRows(t *table, version int64) (columns []string, query string) {
	columns = without(t.storedNames(), w.filledNames())
	return columns, fmt.Sprintf("SELECT %s FROM %s WHERE %s", w.selectVersion(columns, version, 1), w.currentRows(true), w.isDeleted())
}

// rowsLeftBehind flags a row in the partition that it has left. Before version 26.3, a query with a filter on the column
// of the partition sees only that partition. The flagged row is older than the newest one, which therefore wins in any
// other query.
func (w *writer) rowsLeftBehind(t *table, _ int64) (columns []string, query string) {
	columns = t.storedNames()
	fill := strings.NewReplacer("{columns}", join(columns, identifier), "{key}", w.columnNames(w.design.Key), "{table}", identifier(w.Table),
		"{changed}", w.hasKeyIn(w.ownTable("all"))+" OR "+w.hasKeyIn(w.ownTable("keys")), "{version}", versionColumn, "{flag}", deletedColumn)
	const newestOfEachPartition = "SELECT {columns}, {version}, {flag}, max({version}) OVER (PARTITION BY {key}) AS weft_newest FROM {table} " +
		"WHERE {changed} ORDER BY {version} DESC, {flag} DESC LIMIT 1 BY {key}, _partition_id"
	return columns, fill.Replace("SELECT {columns}, toUInt64(weft_newest - 1), toUInt8(1) FROM (" + newestOfEachPartition + ") WHERE {flag} = 0 AND {version} < weft_newest")
}

// storedNames returns the columns that a part has, without those that make the table versioned.
func (t *table) storedNames() (names []string) {
	for _, c := range t.columns {
		if c.source != "ALIAS" && c.source != "EPHEMERAL" {
			names = append(names, c.name)
		}
	}
	return names
}

// mayMoveRows reports whether two versions of a row may be in different partitions.
func (t *table) mayMoveRows() bool { return t.mayChangeValueOf(t.partitionKey) }

// mayChangeValueOf reports whether an expression may name a column outside of the sorting key.
func (t *table) mayChangeValueOf(expression string) bool {
	key := keyColumns(t.sortingKey)
	return expression != "" && slices.ContainsFunc(t.columns, func(c column) bool { return !slices.Contains(key, c.name) && mentions(expression, c.name) })
}
