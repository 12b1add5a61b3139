package clickhouse

import (
	"context"
	"encoding/binary"
	"fmt"
	"net/url"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/internal/upgrade"
	"github.com/weft-hadoop/weft/plugins"
)

// recordsTable has a row for each table of its database that weft has created or synced. The row with the largest
// value in planned counts.
const recordsTable = "weft_tables"

var abilities = plugins.SyncAbilities{WithKey: plugins.SyncReplace, WithoutKey: plugins.SyncReplace, AddsVersions: true}

var _ plugins.SyncTarget = (*writer)(nil)

// UseSync implements plugins.SyncTarget.
func (w *writer) UseSync(run plugins.SyncRun) { w.sync = run }

func (w *writer) syncInfo() plugins.SyncInfo {
	d := &w.design
	table := plugins.SyncTable{HasKey: d.Key != nil, Key: d.Key, IsNew: d.IsNew, IsAltered: d.Rebuild != nil || len(d.Statements) > 0}
	return plugins.SyncInfo{SyncAbilities: abilities, IsOn: w.config.syncs(), Name: w.subject(), Table: table, CountRows: w.countRows}
}

// noID is the id of all tables in a database that is not Atomic. Such tables cannot be exchanged.
const noID = "00000000-0000-0000-0000-000000000000"

// idOf returns a text that changes when a table is created again; "" if it is missing.
func (c *client) idOf(ctx context.Context, name string) (string, error) {
	if err := c.connect(ctx); err != nil || c.release() < 21 {
		return noID, err
	}
	ids, err := c.askList(ctx, "SELECT toString(uuid) FROM system.tables WHERE database = %s AND name = %s", literal(c.Database), literal(name))
	return strings.Join(ids, ""), err
}

// listedTable is the newest row of a table in recordsTable.
type listedTable struct {
	id      string
	version int64 // 0 if it has none
	text    string
	// made is a migration.Stored, or madeByUser. It is empty if it is unknown who has made the table.
	made string
}

const madeByUser = "null"

func (w *writer) findListed(ctx context.Context) (listed listedTable, err error) {
	if w.state != nil {
		return w.state.listed, nil
	}
	if listed.id, err = w.idOf(ctx, w.Table); err != nil || listed.id == "" {
		return listed, err
	}
	list, err := w.findTable(ctx, recordsTable)
	if list == nil || err != nil {
		return listed, err
	}
	columns := join([]string{"record", "design"}, func(name string) string {
		if indexOf(list.columns, name) < 0 {
			return "'' AS " + name
		}
		return name
	})
	row, err := w.askList(ctx, "SELECT planned, %s FROM %s ORDER BY planned DESC LIMIT 1", columns, w.recordRows(listed.id))
	if len(row) == 3 {
		listed.setRow(row)
	}
	return listed, err
}

// recordRows follows FROM in a query of the table's rows in recordsTable.
func (w *writer) recordRows(id string) string {
	return fmt.Sprintf("%s WHERE name = %s AND id = %s", recordsTable, literal(w.Table), literal(id))
}

// setRow takes the columns planned, record and design.
func (l *listedTable) setRow(row []string) {
	l.version, l.text, l.made = integer(row[0]), row[1], row[2]
	if l.text+l.made == "" && l.version > createdVersion {
		l.text = fmt.Sprintf(`{"planned":%q}`, time.UnixMicro(l.version).UTC().Format(time.RFC3339Nano))
	}
}

// createdVersion is that of the row which lists a new table, before it has a record.
const createdVersion = 1

// createRecordsTable also adds the columns that an existing table lacks.
func (w *writer) createRecordsTable(ctx context.Context) error {
	list, err := w.findTable(ctx, recordsTable)
	switch { // the tables of a run may send these at the same time
	case err != nil:
	case list == nil:
		err = w.send(ctx, []byte("CREATE TABLE IF NOT EXISTS "+recordsTable+" (name String, id String, planned Int64, record String, design String) "+
			"ENGINE = ReplacingMergeTree(planned) ORDER BY (name, id)"), url.Values{})
	default:
		if alter := upgrade.RecordTableOfClickHouse(recordsTable, func(name string) bool { return indexOf(list.columns, name) >= 0 }); alter != "" {
			err = w.send(ctx, []byte(alter), url.Values{})
		}
	}
	return err
}

// list adds a row for the table.
func (w *writer) list(ctx context.Context, row listedTable) error {
	if err := w.createRecordsTable(ctx); err != nil {
		return err
	}
	// The values are data, because the design of a wide table may be longer than a statement may be.
	values := binary.LittleEndian.AppendUint64(nil, uint64(row.version))
	for _, text := range []string{w.Table, row.id, row.text, row.made} {
		values = append(binary.AppendUvarint(values, uint64(len(text))), text...)
	}
	return w.sendAlone(ctx, w.Table, values, url.Values{"query": {"INSERT INTO " + recordsTable + " (planned, name, id, record, design) FORMAT RowBinary"}})
}

// storeMade lists a table that the run has created, or changed in place.
func (w *writer) storeMade(ctx context.Context) error {
	d := w.design
	if d.Rebuild != nil || d.IsNew && !w.isStaged() || !d.IsNew && d.Made == "" {
		return nil
	}
	listed, err := w.findListed(ctx)
	if err != nil || listed.version != 0 && listed.made == d.Made {
		return err
	}
	listed.made = d.Made
	listed.version++
	return w.list(ctx, listed)
}

// forgetReplaced removes the rows of the tables that had this name before. A mutation is costly, so it waits for some.
func (w *writer) forgetReplaced(ctx context.Context) {
	const tolerated = 20
	id, err := w.idOf(ctx, w.Table)
	isOld := fmt.Sprintf("name = %s AND id != %s AND isNotNull(toUUIDOrNull(id))", literal(w.Table), literal(id)) // other ids are no tables
	var ids int64
	if err == nil && id != "" {
		ids, err = w.askNumber(ctx, "SELECT uniqExact(id) FROM %s WHERE %s", recordsTable, isOld)
	}
	if ids > tolerated {
		err = w.exec(ctx, "ALTER TABLE %s DELETE WHERE %s", recordsTable, isOld)
	}
	if err != nil {
		w.setup.Log.Info("the old rows of "+recordsTable+" stay", "why", err)
	}
}

// LoadRecord implements plugins.SyncTarget. A plan and a run that adds versions get the record of their state, because
// each of their writes has a guard.
func (w *writer) LoadRecord(ctx context.Context) (plugins.SyncRecord, error) {
	if !w.isPlanning && !w.addsVersions() {
		w.state = nil
	}
	if err := w.keepState(ctx); err != nil {
		return plugins.SyncRecord{}, err
	}
	listed, err := w.findListed(ctx)
	return plugins.SyncRecord{Text: listed.text, IsCreated: listed.version != 0}, err
}

// SwapRecord implements plugins.SyncTarget.
func (w *writer) SwapRecord(ctx context.Context, change plugins.RecordChange) error {
	if s := w.state; s != nil && s.listed.version != 0 && s.listed.text == change.Old {
		return w.swapGuarded(ctx, *s, change.New)
	}
	w.state = nil
	listed, err := w.findListed(ctx)
	if err != nil {
		return err
	}
	if listed.text != change.Old {
		return plugins.ErrRecordChanged
	}
	if listed.version == 0 {
		listed.made = madeByUser
	}
	listed.version, listed.text = listed.nextVersion(), change.New
	return w.list(ctx, listed)
}

// nextVersion leaves one number free, for rowsLeftBehind.
func (l listedTable) nextVersion() int64 { return max(time.Now().UnixMicro(), l.version+2) }

const insertRecord = "INSERT INTO " + recordsTable + " (planned, name, id, record, design) "

// swapGuarded compares and swaps in one statement.
func (w *writer) swapGuarded(ctx context.Context, s tableState, text string) error {
	version := s.listed.nextVersion()
	statement := fmt.Appendf(nil, insertRecord+"SELECT %d, %s, %s, %s, (SELECT argMax(design, planned) FROM %s) WHERE %s",
		version, literal(w.Table), literal(s.listed.id), literal(text), w.recordRows(s.listed.id), w.guard(s.table, s.listed))
	if err := w.sendAlone(ctx, w.Table, statement, url.Values{}); err != nil {
		return err
	}
	s.listed.version, s.listed.text = version, text
	w.state = &s
	return nil
}

var _ rowsync.RecordReplacer = (*writer)(nil)

// ReplaceInRecord implements rowsync.RecordReplacer.
func (w *writer) ReplaceInRecord(ctx context.Context, from, to string) error {
	newest := fmt.Sprintf("SELECT * FROM %s WHERE name = %s AND id IN (SELECT toString(uuid) FROM system.tables WHERE database = %s AND name = %[2]s) "+
		"ORDER BY planned DESC LIMIT 1", recordsTable, literal(w.Table), literal(w.Database))
	statement := fmt.Appendf(nil, insertRecord+"SELECT planned + 1, name, id, replaceAll(record, %s, %s), design FROM (%s) WHERE position(record, %[1]s) > 0",
		literal(from), literal(to), newest)
	err := w.sendAlone(ctx, w.Table, statement, url.Values{})
	if plugins.ReasonOf(err) == plugins.ReasonNotFound { // there is no record
		return nil
	}
	return err
}
