package sqlwrite

import (
	"context"
	"errors"
	"sync"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
)

// A server may log each statement that fails, and such errors hide the real ones. So a writer asks the catalogue before it
// uses a table that a healthy target may lack. That question takes the place of the failing statement. It is not repeated
// once it has found one of weft's own tables, so it costs no round trip for each table of a run.

// errTableMissing stands for the error of a statement that was not sent. System.IsTableMissing matches it.
var errTableMissing = errors.New("the table does not exist")

// foundTables has a key for each of weft's own tables that this process has seen. A missing table is never remembered,
// because another process may create it. If a found one is dropped, its statements fail as they would without the question.
var foundTables sync.Map

// turns has a channel for each name that inTurn has got. It holds a value while a step runs.
var turns sync.Map

// ownTable names one of weft's tables beside the target.
func (m *Mapper) ownTable(name string) sqlconn.Table {
	return sqlconn.Table{Schema: m.Target.Schema, Name: name}
}

func (m *Mapper) tableKey(t sqlconn.Table) string { return m.connectionName() + m.quoted(t) }

// isMissing reports whether a table is known not to exist. After an error it is false, so the statement reports that.
func (m *Mapper) isMissing(ctx context.Context, c Catalogue, t sqlconn.Table) bool {
	if m.System.FindTable == nil || c.InTransaction() { // a transaction may see an old catalogue
		return false
	}
	if _, wasFound := foundTables.Load(m.tableKey(t)); wasFound {
		return false
	}
	mayExist, err := m.System.FindTable(ctx, c, t)
	switch t.Name {
	case SyncedTable, CreatedTable, SuspendedTable, m.Config.CheckpointTable:
		if mayExist && err == nil {
			foundTables.Store(m.tableKey(t), true)
		}
	}
	return !mayExist && err == nil
}

// guardedConn sends no query while its table is missing.
type guardedConn struct {
	Catalogue
	mapper *Mapper
	table  sqlconn.Table
}

// ifExists returns the connection for queries of a table that may be missing. They then fail with errTableMissing.
func (m *Mapper) ifExists(c Catalogue, t sqlconn.Table) Catalogue { return guardedConn{c, m, t} }

// ifTargetExists is ifExists for the target. It asks only if the plan has not found that table.
func (m *Mapper) ifTargetExists(c Catalogue) Catalogue {
	if p, err := m.tablePlan(); err == nil && p != nil && p.Creates {
		return m.ifExists(c, m.Target)
	}
	return c
}

// Query implements Conn.
func (c guardedConn) Query(ctx context.Context, query string, args ...any) ([][]*string, error) {
	if c.mapper.isMissing(ctx, c.Catalogue, c.table) {
		return nil, errTableMissing
	}
	rows, err := c.Catalogue.Query(ctx, query, args...)
	if c.mapper.System.IsTableMissing(err) {
		foundTables.Delete(c.mapper.tableKey(c.table))
	}
	return rows, err
}

// createInTurn lets one writer of the process at a time look for a table and create it. The tables of a run begin together, and
// PostgreSQL fails the second of two sessions that create one table, also with IF NOT EXISTS.
func (m *Mapper) createInTurn(ctx context.Context, t sqlconn.Table, create func() error) error {
	if m.System.FindTable == nil {
		return create()
	}
	if _, wasFound := foundTables.Load(m.tableKey(t)); wasFound {
		return create()
	}
	return inTurn(ctx, m.tableKey(t), create)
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
