package sqldb

import (
	"context"
	"errors"
	"sync"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
)

// A server may log each statement that fails, and such errors hide the real ones. So a writer asks the catalog before it
// uses a table that a healthy target may lack. That question takes the place of the failing statement. It is not repeated
// once it has found one of weft's own tables, so it costs no round trip for each table of a run.

// errTableMissing stands for the error of a statement that was not sent. System.IsTableMissing matches it.
var errTableMissing = errors.New("the table does not exist")

// foundTables has a key for each of weft's own tables that this process has seen. A missing table is never remembered,
// because another process may create it. If a found one is dropped, its statements fail as they would without the question.
var foundTables sync.Map

// turns has a channel for each name that inTurn has got. It holds a value while a step runs.
var turns sync.Map

// isMissing reports whether a table is known not to exist. After an error it is false, so the statement reports that.
func (db *Database) isMissing(ctx context.Context, c Catalog, t sqlconn.Table) bool {
	if db.System.FindTable == nil || c.InTransaction() { // a transaction may see an old catalog
		return false
	}
	if _, wasFound := foundTables.Load(db.tableKey(t)); wasFound {
		return false
	}
	mayExist, err := db.System.FindTable(ctx, c, t)
	switch t.Name {
	case SyncedTable, CreatedTable, SuspendedTable, db.Config.CheckpointTable:
		if mayExist && err == nil {
			foundTables.Store(db.tableKey(t), true)
		}
	}
	return !mayExist && err == nil
}

// guardedConn sends no query while its table is missing.
type guardedConn struct {
	Catalog
	db    *Database
	table sqlconn.Table
}

// IfExists returns the connection for queries of a table that may be missing. Such a query is then not sent, and
// System.IsTableMissing matches its error.
func (db *Database) IfExists(c Catalog, t sqlconn.Table) Catalog { return guardedConn{c, db, t} }

// Query implements Conn.
func (c guardedConn) Query(ctx context.Context, query string, args ...any) ([][]*string, error) {
	if c.db.isMissing(ctx, c.Catalog, c.table) {
		return nil, errTableMissing
	}
	rows, err := c.Catalog.Query(ctx, query, args...)
	if c.db.System.IsTableMissing(err) {
		foundTables.Delete(c.db.tableKey(c.table))
	}
	return rows, err
}

// CreateInTurn lets one writer of the process at a time look for a table and create it. The tables of a run begin together, and
// PostgreSQL fails the second of two sessions that create one table, also with IF NOT EXISTS.
func (db *Database) CreateInTurn(ctx context.Context, t sqlconn.Table, create func() error) error {
	if db.System.FindTable == nil {
		return create()
	}
	if _, wasFound := foundTables.Load(db.tableKey(t)); wasFound {
		return create()
	}
	return inTurn(ctx, db.tableKey(t), create)
}

// inTurn runs a step while no other one with the same name runs in this process.
func inTurn(ctx context.Context, name string, step func() error) error {
	stored, _ := turns.LoadOrStore(name, make(chan struct{}, 1))
	turn := stored.(chan struct{})
	select {
	case turn <- struct{}{}:
		defer func() { <-turn }()
		return step()
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// HasTable must not be called in a transaction, which a missing table may end.
func (db *Database) HasTable(ctx context.Context, s Session, t sqlconn.Table) (bool, error) {
	_, err := s.Query(ctx, "SELECT 1 FROM "+db.Quoted(t)+" WHERE 1 = 0")
	if db.System.IsTableMissing(err) {
		return false, nil
	}
	return err == nil, err
}
