package enginetest

import (
	"maps"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/weft-hadoop/weft/plugins/cdc"
)

// Source is a fake database with tables and a log, for syncs by log. Its methods stand for the application and the
// administrator, and are safe for concurrent use. The offset of the log is the number of its transactions.
//
// Like PostgreSQL, it shows a schema change only in its catalog, and removes the log that its consumer has confirmed.
type Source struct {
	// LogsDDL lets a read report schema changes, as MySQL does. A probe then has no digest of the catalog.
	LogsDDL bool
	// OmitsValues leaves only the key in the log for some updates, so that weft must look these rows up.
	OmitsValues bool
	// MissedKey, if not 0, is the id of a row that no look-up finds.
	MissedKey int64
	// OnConfirm, if not nil, is called before the log up to an offset is removed. It must not call the methods of the Source.
	OnConfirm func(cdc.Offset)

	mu  sync.Mutex
	log []transaction
	// kept is the oldest offset from which the log can be read.
	kept cdc.Offset
	// forks has an entry for each former primary: the offset up to which its successor has got its log.
	forks []cdc.Offset
	// grown is closed and replaced when the log changes.
	grown chan struct{}
	// serial numbers files, columns and versions. A failover does not take it back.
	serial int
	scans  map[string]int
}

// transaction is an entry of the log.
type transaction struct {
	committed time.Time
	events    []event
	isDDL     bool
	// tables is the database after the transaction.
	tables map[string]*sourceTable
}

// event is the change of a row, or a gap.
type event struct {
	table  string
	change cdc.Change
	gap    string
}

// sourceTable is a table after one transaction. A later transaction changes a copy.
type sourceTable struct {
	columns []sourceColumn
	// rows are found by their ids. A table without a key hides them.
	rows       map[int64]Row
	hasKey     bool
	isUnlogged bool
	// file changes with each rewrite, and publication whenever the table leaves or joins the log.
	file, publication int
}

type sourceColumn struct {
	name string
	// id changes if the column is dropped and added again, and version if a rewrite has changed its values.
	id, version int
	// fill is the default of the column; nil for NULL.
	fill *int64
}

func (t *sourceTable) columnNames() (names []string) {
	for _, c := range t.columns {
		names = append(names, c.name)
	}
	return names
}

// NewSource returns a database without tables.
func NewSource() *Source {
	return &Source{grown: make(chan struct{}), scans: map[string]int{}}
}

// The following four methods need s.mu.

func (s *Source) end() cdc.Offset { return cdc.Offset(len(s.log)) }

func (s *Source) tablesAt(at cdc.Offset) map[string]*sourceTable {
	if at == 0 {
		return map[string]*sourceTable{}
	}
	return s.log[at-1].tables
}

func (s *Source) tables() map[string]*sourceTable { return s.tablesAt(s.end()) }

func (s *Source) wakeReaders() {
	close(s.grown)
	s.grown = make(chan struct{})
}

// Commit runs one transaction. It may change several tables. change must not call the methods of the Source.
func (s *Source) Commit(change func(*Tx)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	tx := &Tx{source: s, transaction: transaction{committed: time.Now(), tables: maps.Clone(s.tables())}, isCopied: map[string]bool{}}
	change(tx)
	s.log = append(s.log, tx.transaction)
	s.wakeReaders()
}

// Purge removes the whole log, even if a consumer needs it.
func (s *Source) Purge() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.kept = s.end()
}

// Failover promotes a replica that has the log up to an offset. The later transactions are lost, and all connections break.
func (s *Source) Failover(at cdc.Offset) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.log, s.kept, s.forks = slices.Clone(s.log[:at]), min(s.kept, at), append(s.forks, at)
	s.wakeReaders()
}

// End returns the offset after the last transaction.
func (s *Source) End() cdc.Offset {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.end()
}

// Kept returns the oldest offset from which the log can be read.
func (s *Source) Kept() cdc.Offset {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.kept
}

// Tables returns the names of the tables in their order.
func (s *Source) Tables() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Sorted(maps.Keys(s.tables()))
}

// TableAt returns the columns and the rows that a table has had at an offset. A missing table has neither.
func (s *Source) TableAt(table string, at cdc.Offset) (columns []string, rows []Row) {
	s.mu.Lock()
	defer s.mu.Unlock()
	t := s.tablesAt(at)[table]
	if t == nil {
		return nil, nil
	}
	return t.columnNames(), inOrder(t.rows)
}

// Scans counts how often a reader has opened a split of a table. A look-up of single keys does not count.
func (s *Source) Scans(table string) int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.scans[table]
}

// Tx is an open transaction of a Source. Its methods take the names of existing tables.
type Tx struct {
	transaction
	source   *Source
	isCopied map[string]bool
}

func (tx *Tx) nextSerial() int {
	tx.source.serial++
	return tx.source.serial
}

// edit returns the copy of a table that the transaction may change.
func (tx *Tx) edit(table string) *sourceTable {
	if !tx.isCopied[table] {
		own := *tx.tables[table]
		own.columns, own.rows = slices.Clone(own.columns), maps.Clone(own.rows)
		tx.tables[table], tx.isCopied[table] = &own, true
	}
	return tx.tables[table]
}

func (tx *Tx) alter(table string) *sourceTable {
	tx.isDDL = true
	return tx.edit(table)
}

func (tx *Tx) logChange(table string, op cdc.Op, before, after Row) {
	t := tx.tables[table]
	if t.isUnlogged {
		return
	}
	c := cdc.Change{Op: op, Transaction: strconv.Itoa(len(tx.source.log)), Committed: tx.committed, Layout: t.definition()}
	if op == cdc.Update && t.hasKey && tx.source.OmitsValues && tx.nextSerial()%3 == 0 {
		c.Layout, before, after = onlyKey, before.Only([]string{KeyColumn}), after.Only([]string{KeyColumn})
	}
	c.Before, c.After = imageOf(before), imageOf(after)
	tx.events = append(tx.events, event{table: table, change: c})
}

// CreateTable creates an empty table. KeyColumn is its primary key, if it has that column.
func (tx *Tx) CreateTable(table string, columns ...string) {
	tx.tables[table] = &sourceTable{rows: map[int64]Row{}, hasKey: slices.Contains(columns, KeyColumn), file: tx.nextSerial()}
	for _, name := range columns {
		tx.AddColumn(table, name, nil)
	}
}

// Put inserts the row with an id, or sets some of its values. It ignores the columns that the table lacks.
func (tx *Tx) Put(table string, id int64, values Row) {
	t := tx.edit(table)
	before, op := t.rows[id], cdc.Update
	if before == nil {
		op = cdc.Insert
	}
	t.rows[id] = before.With(values).With(Row{KeyColumn: id}).Only(t.columnNames())
	tx.logChange(table, op, before, t.rows[id])
}

// ChangeKey gives a row another id, if it exists and that id is free.
func (tx *Tx) ChangeKey(table string, from, to int64) {
	t := tx.edit(table)
	if before := t.rows[from]; before != nil && t.rows[to] == nil {
		delete(t.rows, from)
		t.rows[to] = before.With(Row{KeyColumn: to}).Only(t.columnNames())
		tx.logChange(table, cdc.Update, before, t.rows[to])
	}
}

// Delete deletes a row, if it exists.
func (tx *Tx) Delete(table string, id int64) {
	t := tx.edit(table)
	if before := t.rows[id]; before != nil {
		delete(t.rows, id)
		tx.logChange(table, cdc.Delete, before, nil)
	}
}

// Truncate deletes all rows.
func (tx *Tx) Truncate(table string) {
	clear(tx.edit(table).rows)
	tx.logChange(table, cdc.Truncate, nil, nil)
}

// Secretly runs some changes in a session that keeps them out of the log.
func (tx *Tx) Secretly(change func()) {
	logged := len(tx.events)
	change()
	tx.events = tx.events[:logged]
}

// PutAsStatement is Put in a session that logs its statements. The log then has a gap in place of the row.
func (tx *Tx) PutAsStatement(table string, id int64, values Row) {
	logged := len(tx.events)
	tx.Put(table, id, values)
	tx.events = append(tx.events[:logged], event{table: table, gap: "the log has a statement in place of its rows"})
}

// SetLogged lets the log have the further changes of a table, or leaves them out.
func (tx *Tx) SetLogged(table string, isLogged bool) {
	t := tx.alter(table)
	t.isUnlogged, t.publication = !isLogged, tx.nextSerial()
}

// AddColumn adds a column, unless the table has it. If fill is not nil, all rows get that value without a trace in the log.
func (tx *Tx) AddColumn(table, name string, fill *int64) {
	t := tx.alter(table)
	if slices.Contains(t.columnNames(), name) {
		return
	}
	t.columns = append(t.columns, sourceColumn{name: name, id: tx.nextSerial(), fill: fill})
	for id, row := range t.rows {
		if fill != nil {
			t.rows[id] = row.With(Row{name: *fill})
		}
	}
}

// DropColumn drops a column, if the table has it.
func (tx *Tx) DropColumn(table, name string) {
	t := tx.alter(table)
	t.columns = slices.DeleteFunc(t.columns, func(c sourceColumn) bool { return c.name == name })
	for id, row := range t.rows {
		t.rows[id] = row.Only(t.columnNames())
	}
}

// Vacuum rewrites a table, and keeps all its values.
func (tx *Tx) Vacuum(table string) { tx.alter(table).file = tx.nextSerial() }

// Convert rewrites a table, and gives each row a new value in a column. The log has no trace of that.
func (tx *Tx) Convert(table, name string, convert func(int64) int64) {
	t := tx.alter(table)
	t.file = tx.nextSerial()
	t.columns[slices.Index(t.columnNames(), name)].version = tx.nextSerial()
	for id, row := range t.rows {
		t.rows[id] = row.With(Row{name: convert(row[name])})
	}
}
