package clickhouse

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

// No merge removes a flagged row, so a mutation must do that. A mutation changes one part after the other, and may stop
// anywhere. Therefore it deletes only the rows on which no query with FINAL depends:
//
//   - a row that is older than a flagged one of its key
//   - a flagged row whose key has no older row without the flag
//
// So a deleted row leaves in two mutations. No older row arrives later; see guard.go.
// The server deletes the files of the replaced parts only after its old_parts_lifetime.

const (
	// waitPerMiB is how long a flagged row may stay for each MiB of its table, because a mutation rewrites whole parts.
	waitPerMiB  = time.Minute
	longestWait = 24 * time.Hour
	// crowdedShare: nothing waits if one in so many stored rows is flagged.
	crowdedShare = 10
	// A sync waits for the mutations of a table with up to awaitedBytes, but not longer than awaitLimit.
	awaitedBytes = 64 << 20
	awaitLimit   = 10 * time.Second
	// purgedKeys limits the memory of a mutation.
	purgedKeys = 5_000_000
	// purgeMark is a name that only these mutations have.
	purgeMark = "weft_newest_flag"
)

// flaggedRows describes what a versioned table stores of deleted rows.
type flaggedRows struct {
	count int64
	// oldest and newest are versions, which are times in microseconds.
	oldest, newest          int64
	storedRows, storedBytes int64
	key                     []string
}

// wait is the time from a delete to its purge, and between two purges.
func (f flaggedRows) wait() time.Duration {
	if f.count*crowdedShare >= f.storedRows {
		return 0
	}
	return time.Duration(min(f.storedBytes>>20, int64(longestWait/waitPerMiB))) * waitPerMiB
}

func (f flaggedRows) isDue(now time.Time) bool {
	return f.count > 0 && (f.wait() == 0 || now.Sub(time.UnixMicro(f.oldest)) >= f.wait())
}

var _ rowsync.Purger = (*writer)(nil)

// PurgeDeleted implements rowsync.Purger. A large table gets one mutation, and a later call adds the second.
func (w *writer) PurgeDeleted(ctx context.Context) error {
	flagged, err := w.findFlagged(ctx)
	if err != nil || !flagged.isDue(time.Now()) {
		return err
	}
	if mayBegin, err := w.mayPurge(ctx, flagged.wait()); !mayBegin {
		return err
	}
	if flagged.storedBytes > awaitedBytes {
		return w.exec(ctx, "%s SETTINGS mutations_sync = 0", w.purgeStatement(flagged))
	}
	waiting, cancel := context.WithTimeout(ctx, awaitLimit)
	defer cancel()
	for i := 0; i < 2 && err == nil; i++ {
		err = w.exec(waiting, "%s SETTINGS mutations_sync = 1", w.purgeStatement(flagged))
	}
	if errors.Is(waiting.Err(), context.DeadlineExceeded) { // the server goes on
		return nil
	}
	return err
}

// findFlagged finds none in a table without versions. There the query takes the constants of WITH for the two columns.
func (w *writer) findFlagged(ctx context.Context) (f flaggedRows, _ error) {
	flagged := fmt.Sprintf("SELECT (count(), min(weft_version), max(weft_version)) FROM "+
		"(WITH 0 AS %s, 0 AS %s SELECT %[1]s AS weft_version, %[2]s AS weft_flag FROM %s) WHERE weft_flag = 1", versionColumn, deletedColumn, identifier(w.Table))
	row, err := w.askList(ctx, "WITH (%s) AS flagged SELECT create_table_query, sorting_key, total_rows, total_bytes, flagged.1, flagged.2, flagged.3 "+
		"FROM system.tables WHERE database = %s AND name = %s SETTINGS final = 0, prefer_column_name_to_alias = 1",
		flagged, literal(w.Database), literal(w.Table))
	if plugins.ReasonOf(err) == plugins.ReasonNotFound { // a source without rows may have created no table
		return f, nil
	}
	if len(row) != 7 || !(&table{definition: row[0]}).isVersioned() {
		return f, err
	}
	// The expressions in an owner's ORDER BY do not matter, because its plain columns identify a row.
	columns := parseDefinition(row[0]).columns
	key := slices.DeleteFunc(keyColumns(row[1]), func(name string) bool { return indexOf(columns, name) < 0 })
	return flaggedRows{key: key, storedRows: integer(row[2]), storedBytes: integer(row[3]),
		count: integer(row[4]), oldest: integer(row[5]), newest: integer(row[6])}, nil
}

// mayPurge is false while the table has an open mutation, and if it has had both mutations of a purge within wait. It ends
// a purge that fails, because the server would repeat that for ever, and would let no ALTER pass it.
func (w *writer) mayPurge(ctx context.Context, wait time.Duration) (bool, error) {
	ofTable := fmt.Sprintf("database = %s AND table = %s", literal(w.Database), literal(w.Table))
	const isPurge = "position(command, '" + purgeMark + "') > 0"
	row, err := w.askList(ctx, "SELECT countIf(NOT is_done), countIf(%s AND create_time > now() - %d), maxIf(latest_fail_reason, %[1]s AND NOT is_done) "+
		"FROM system.mutations WHERE %[3]s", isPurge, int64(wait.Seconds()), ofTable)
	if len(row) != 3 {
		return false, err
	}
	if why := row[2]; why != "" {
		_, err := w.ask(ctx, "KILL MUTATION WHERE %s AND %s AND NOT is_done", ofTable, isPurge)
		return false, errors.Join(fmt.Errorf("the mutation that removes them has failed: %.300s", why), err)
	}
	return row[0] == "0" && integer(row[1]) < 2, nil
}

// purgeStatement returns the mutation. It runs with the settings of the server, and a cut result could bring a row back.
func (w *writer) purgeStatement(f flaggedRows) string {
	fill := strings.NewReplacer("{table}", identifier(w.Database)+"."+identifier(w.Table), "{key}", join(f.key, identifier),
		"{version}", versionColumn, "{flag}", deletedColumn, "{newest}", fmt.Sprint(f.newest), "{limit}", fmt.Sprint(purgedKeys))
	const (
		keys     = "SELECT {key} FROM {table} WHERE {flag} = 1 AND {version} <= {newest} ORDER BY {key} LIMIT {limit}"
		versions = "SELECT {key}, {version}, {flag}, max(if({flag} = 1, {version}, 0)) OVER (PARTITION BY {key}) AS " + purgeMark +
			", min(if({flag} = 1, {newest} + 1, {version})) OVER (PARTITION BY {key}) AS weft_oldest_row " +
			"FROM {table} WHERE {version} <= {newest} AND ({key}) IN (" + keys + ")"
		settings = "final = 0, read_overflow_mode = 'throw', timeout_overflow_mode = 'throw', sort_overflow_mode = 'throw'"
	)
	return fill.Replace("ALTER TABLE {table} DELETE WHERE ({key}, {version}, {flag}) IN (SELECT {key}, {version}, {flag} FROM (" + versions + ") " +
		"WHERE {version} < if({flag} = 1, weft_oldest_row, " + purgeMark + ") SETTINGS " + settings + ")")
}
