package clickhouse

import (
	"context"
	"errors"
	"fmt"
	"net/url"

	"github.com/weft-hadoop/weft/internal/support/special"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

// The commit of a run that reads only changes collects its rows in the table "all", and the keys of the log in "keys". The
// server then finds the deleted rows. addversions.go adds both to the versioned table.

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
	return fmt.Sprintf("%s AND NOT (%s) AND NOT (%s)", w.hasKeyIn(keys), w.hasKeyIn(keys+" WHERE weft_stays"), w.hasKeyIn(w.ownTable("all")))
}

// differs selects the delivered rows that must be written. A sync by a column reads the most recent ones again and again.
func (w *writer) differs() string {
	if w.sync.Reads != plugins.ReadsRecentRows {
		return "1"
	}
	content := hashOf(mapped(w.writtenNames(), identifier))
	return fmt.Sprintf("%s NOT IN (SELECT %[1]s FROM %s WHERE %s)", content, w.currentRows(true), w.hasKeyIn(w.ownTable("all")))
}

// planChanges collects the rows and the keys, and counts what they change. It returns the stores for addVersions.
func (w *writer) planChanges(ctx context.Context, units []plugins.Manifest, rows int64) (_ *plugins.Changes, stores []string, _ error) {
	deletions, err := w.sync.Deletions(ctx, units)
	if err != nil {
		return nil, nil, err
	}
	var changes *plugins.Changes
	with, err := w.inlineChanges(ctx, units, deletions)
	if err == nil {
		changes, err = w.countChanges(ctx, with, rows)
	}
	if err == nil {
		store, err := w.putFile(ctx, []byte(with))
		return changes, []string{store}, err
	}
	// A server may also refuse the WITH clause, for its length or for one of its types.
	if !errors.Is(err, errManyChanges) && !isRefusal(err) && plugins.ReasonOf(err) != plugins.ReasonPermission {
		return nil, nil, err
	}
	if err := w.stageRows(ctx, units); err != nil {
		return nil, nil, err
	}
	if w.design.RemovesOld && w.design.Carry != nil {
		if err := w.carryValues(ctx, w.ownTable("all"), w.completeRows()); err != nil {
			return nil, nil, err
		}
	}
	if err := w.stageKeys(ctx, deletions); err != nil {
		return nil, nil, err
	}
	changes, err = w.countChanges(ctx, "", rows)
	return changes, nil, err
}

func (w *writer) countChanges(ctx context.Context, with string, rows int64) (*plugins.Changes, error) {
	all, count := w.ownTable("all"), "count()"
	if w.design.RemovesOld { // a killed run may have left two rows with one key
		count = "uniqExact(" + w.columnNames(w.design.Key) + ")"
	}
	counts, err := w.askList(ctx, "%sSELECT (SELECT %[7]s FROM %[2]s WHERE %s), (SELECT count() FROM %s WHERE %s), (SELECT %[7]s FROM %[2]s WHERE %[6]s)",
		with, w.currentRows(true), w.hasKeyIn(all), all, w.differs(), w.isDeleted(), count)
	if err != nil {
		return nil, err
	}
	existing, differing := integer(counts[0]), integer(counts[1])
	inserted := rows - existing
	return &plugins.Changes{Inserted: inserted, Updated: differing - inserted, Unchanged: rows - differing, Deleted: integer(counts[2])}, nil
}

// stageRows makes the table "all".
func (w *writer) stageRows(ctx context.Context, units []plugins.Manifest) error {
	all := w.ownTable("all")
	err := w.dropOwn(ctx, all)
	if err == nil {
		err = w.createLike(ctx, all)
	}
	for i := 0; i < len(units) && err == nil; i++ {
		if store := units[i].Store; isFile(store) {
			err = w.stageFile(ctx, store, all)
		} else if store != "" {
			err = w.exec(ctx, "INSERT INTO %s SELECT * FROM %s", all, store)
		}
	}
	return err
}

func (w *writer) stageFile(ctx context.Context, store, into string) error {
	columns, err := w.describe(ctx, into)
	if err == nil {
		_, err = w.plannedTypes(w.sync.Target, columns)
	}
	if err != nil {
		return err
	}
	rows, err := w.getFile(ctx, store)
	if err != nil {
		return err
	}
	return w.send(ctx, rows, url.Values{"query": {fmt.Sprintf("INSERT INTO %s (%s) FORMAT RowBinary", into, join(w.writtenNames(), identifier))}})
}

// stageKeys makes the table "keys".
func (w *writer) stageKeys(ctx context.Context, deletions plugins.Deletions) error {
	keys := w.ownTable("keys")
	if err := w.dropOwn(ctx, keys); err != nil {
		return err
	}
	err := w.exec(ctx, "CREATE TABLE %s ENGINE = MergeTree ORDER BY tuple() AS SELECT %s, toUInt8(0) AS weft_stays FROM %s WHERE 0",
		keys, w.columnNames(w.design.Key), identifier(w.Table))
	if err != nil {
		return err
	}
	return w.encodeKeys(ctx, deletions, insertBytes, func(block []byte) error {
		return w.send(ctx, block, url.Values{"query": {"INSERT INTO " + keys + " FORMAT RowBinary"}})
	})
}

func (w *writer) keyOf(columns []plugins.Column) []plugins.Column {
	return mapped(w.design.Key, func(i int) plugins.Column { return columns[i] })
}

// encodeKeys passes the rows of the table "keys" to send, in blocks. The key of a dirty row stays, so that row keeps its
// old version. It leaves out the keys that do not fit their columns, because no row can have them.
func (w *writer) encodeKeys(ctx context.Context, deletions plugins.Deletions, blockBytes int, send func(block []byte) error) error {
	if deletions.IsOff {
		return nil
	}
	convert, err := special.NewBatchConverter(w.keyOf(w.setup.Columns), w.keyOf(w.sync.Target), plugins.Setup{Zone: w.setup.Zone})
	if err != nil {
		return err
	}
	t, err := w.existingTable(ctx, w.Table, plugins.ReasonGone)
	if err != nil {
		return err
	}
	types, err := w.plannedTypes(w.keyOf(w.sync.Target), t.columns)
	if err != nil {
		return err
	}
	var block []byte
	var refused plugins.Refusals
	encode := func(batches plugins.KeyBatches, stays byte) error {
		return batches(ctx, func(b *plugins.Batch) error {
			refused.Reset(b.Rows)
			convert.Convert(b, &refused)
			for row := range b.Rows {
				if !refused.Has(row) {
					block = appendKey(block, types, b, row, stays)
				}
			}
			if len(block) < blockBytes {
				return nil
			}
			full := block
			block = nil
			return send(full)
		})
	}
	if err = encode(deletions.Only, 0); err == nil && deletions.Except != nil {
		err = encode(deletions.Except, 1)
	}
	if err != nil || len(block) == 0 {
		return err
	}
	return send(block)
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
