package clickhouse

import (
	"context"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

// A run that reads only changes stages its rows as any other. Its commit collects them in the table "all", and the keys of
// the log in "keys". The server then finds the deleted rows, and adds all to the versioned table. Each statement may be
// repeated, because a row with the same version replaces itself.

// addsVersions reports whether the run adds to a versioned table, and replaces nothing.
func (w *writer) addsVersions() bool {
	return w.sync.Reads != plugins.ReadsAllRows && w.design.Key != nil
}

// appendsLogged reports whether the run adds the inserted rows of a log to a table without a key.
func (w *writer) appendsLogged() bool {
	return w.sync.Reads == plugins.ReadsLoggedRows && w.design.Key == nil
}

var _ rowsync.Appender = (*writer)(nil)

// AppendsInserts implements rowsync.Appender. The commit moves the staged parts, so it cannot add one twice.
func (w *writer) AppendsInserts() {}

func (w *writer) columnNames(indexes []int) string {
	return join(indexes, func(i int) string { return identifier(w.sync.Target[i].Name) })
}

func (w *writer) writtenNames() []string {
	var names []string
	for _, c := range w.sync.Target {
		names = append(names, c.Name)
	}
	return names
}

// hasKeyIn returns a condition on the key of a row.
func (w *writer) hasKeyIn(rows string) string {
	key := w.columnNames(w.design.Key)
	return fmt.Sprintf("(%s) IN (SELECT %[1]s FROM %s)", key, rows)
}

// isDeleted selects the rows whose keys the log has changed, and that the run has not delivered.
func (w *writer) isDeleted() string {
	keys := w.ownTable("keys")
	return fmt.Sprintf("%s AND NOT %s AND NOT %s", w.hasKeyIn(keys), w.hasKeyIn(keys+" WHERE weft_stays"), w.hasKeyIn(w.ownTable("all")))
}

// differs selects the delivered rows that must be written. A sync by a column reads the most recent ones again and again.
func (w *writer) differs() string {
	if w.sync.Reads != plugins.ReadsRecentRows {
		return "1"
	}
	content := hashOf(mapped(w.writtenNames(), identifier))
	return fmt.Sprintf("%s NOT IN (SELECT %[1]s FROM %s WHERE %s)", content, w.currentRows(true), w.hasKeyIn(w.ownTable("all")))
}

// planChanges collects the rows and the keys, and counts what they change.
func (w *writer) planChanges(ctx context.Context, units []plugins.Manifest, staged []string, rows int64) (*plugins.Changes, error) {
	all := w.ownTable("all")
	if err := w.dropOwn(ctx, all); err != nil {
		return nil, err
	}
	if err := w.createLike(ctx, all); err != nil {
		return nil, err
	}
	for _, table := range staged {
		if err := w.exec(ctx, "INSERT INTO %s SELECT * FROM %s", all, table); err != nil {
			return nil, err
		}
	}
	if err := w.stageKeys(ctx, units); err != nil {
		return nil, err
	}
	current := w.currentRows(true)
	counts, err := w.askList(ctx, "SELECT (SELECT count() FROM %s WHERE %s), (SELECT count() FROM %s WHERE %s), (SELECT count() FROM %[1]s WHERE %[5]s)",
		current, w.hasKeyIn(all), all, w.differs(), w.isDeleted())
	if err != nil {
		return nil, err
	}
	existing, differing := integer(counts[0]), integer(counts[1])
	inserted := rows - existing
	return &plugins.Changes{Inserted: inserted, Updated: differing - inserted, Unchanged: rows - differing, Deleted: integer(counts[2])}, nil
}

// stageKeys makes the table "keys". A dirty row keeps its old version.
func (w *writer) stageKeys(ctx context.Context, units []plugins.Manifest) error {
	keys := w.ownTable("keys")
	if err := w.dropOwn(ctx, keys); err != nil {
		return err
	}
	err := w.exec(ctx, "CREATE TABLE %s ENGINE = MergeTree ORDER BY tuple() AS SELECT %s, toUInt8(0) AS weft_stays FROM %s WHERE 0",
		keys, w.columnNames(w.design.Key), identifier(w.Table))
	if err != nil {
		return err
	}
	deletions, err := w.sync.Deletions(ctx, units)
	if err != nil || deletions.IsOff {
		return err
	}
	if err := w.insertKeys(ctx, deletions.Only, 0); err != nil || deletions.Except == nil {
		return err
	}
	return w.insertKeys(ctx, deletions.Except, 1)
}

// insertKeys leaves out the keys that do not fit their columns, because no row can have them.
func (w *writer) insertKeys(ctx context.Context, batches plugins.KeyBatches, stays byte) error {
	from := mapped(w.design.Key, func(i int) plugins.Column { return w.setup.Columns[i] })
	to := mapped(w.design.Key, func(i int) plugins.Column { return w.sync.Target[i] })
	convert, err := plugins.NewBatchConverter(from, to, w.setup.Zone)
	if err != nil {
		return err
	}
	stored, err := w.describe(ctx, identifier(w.Table))
	if err != nil {
		return err
	}
	types, err := w.plannedTypes(to, stored)
	if err != nil {
		return err
	}
	var request []byte
	send := func() error {
		body := request
		request = nil
		return w.send(ctx, body, url.Values{"query": {"INSERT INTO " + w.ownTable("keys") + " FORMAT RowBinary"}})
	}
	var refused plugins.Refusals
	err = batches(ctx, func(b *plugins.Batch) error {
		refused.Reset(b.Rows)
		convert.Convert(b, &refused)
		for row := range b.Rows {
			if !refused.Has(row) {
				request = appendKey(request, types, b, row, stays)
			}
		}
		if len(request) < insertBytes {
			return nil
		}
		return send()
	})
	if err != nil || len(request) == 0 {
		return err
	}
	return send()
}

func appendKey(request []byte, types []*valueType, b *plugins.Batch, row int, stays byte) []byte {
	longer := request
	for i, t := range types {
		var err error
		if longer, err = t.encode(longer, &b.Columns[i], row); err != nil {
			return request
		}
	}
	return append(longer, stays)
}

// addVersions is the commit of such a run. The flagged copy of a deleted row has its values, so it gets into its partition.
func (w *writer) addVersions(ctx context.Context, changes plugins.Changes) error {
	rows, columns := w.ownTable("all"), w.writtenNames()
	if c := w.design.Carry; c != nil {
		joined := w.ownTable("joined")
		if err := w.once(ctx, "joined", func() error { return w.carryValues(ctx, rows, joined) }); err != nil {
			return err
		}
		rows, columns = joined, slices.Concat(c.Written, c.Kept)
	}
	if err := w.sync.Confirm(ctx); err != nil {
		return err
	}
	if changes.Inserted+changes.Updated > 0 {
		if err := w.insertVersions(ctx, columns, 0, rows+" WHERE "+w.differs()); err != nil {
			return err
		}
	}
	if changes.Deleted == 0 {
		return nil
	}
	t, err := w.existingTable(ctx, w.Table, plugins.ReasonGone)
	if err != nil {
		return err
	}
	stored := slices.DeleteFunc(t.columns, func(c column) bool { return c.source != "" && c.source != "DEFAULT" })
	return w.insertVersions(ctx, mapped(stored, func(c column) string { return c.name }), 1, w.currentRows(true)+" WHERE "+w.isDeleted())
}

func (w *writer) insertVersions(ctx context.Context, columns []string, isDeleted int, from string) error {
	names := strings.Join(mapped(columns, identifier), ", ")
	statement := fmt.Sprintf("INSERT INTO %s (%s, %s, %s) SELECT %[2]s, toUInt64(%[5]d), toUInt8(%d) FROM %s",
		identifier(w.Table), names, versionColumn, deletedColumn, w.design.Version, isDeleted, from)
	return w.send(ctx, []byte(statement), url.Values{"insert_allow_materialized_columns": {"1"}})
}
