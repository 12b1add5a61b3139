package sqldriver

import (
	"context"
	"fmt"
	"slices"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlwrite"
	"github.com/weft-hadoop/weft/plugins"
)

// InsertSender is a Sender for any database/sql driver. It sends multi-row INSERTs with one parameter
// per value. The database must have savepoints.
type InsertSender struct {
	*sqlwrite.Load
	// Insertion is the statement without its rows.
	Insertion sqldb.InsertStatement

	db            *DB
	maxRows       int    // rows of one statement
	fullStatement string // the statement for that number of rows
	args          []any
}

// NewInsertSender returns the Sender of an attempt. into is Load.Into, or the temporary table of a
// BufferingSender.
func NewInsertSender(db *DB, l *sqlwrite.Load, into sqlconn.Table) *InsertSender {
	d := &l.System.Dialect
	s := &InsertSender{Load: l, db: db, Insertion: sqldb.InsertStatement{Into: into.Quoted(d.Quotes), Mode: l.Config.Writes(), KeepsOld: l.Config.KeepsOld(), Placeholder: d.Placeholder}}
	for _, c := range l.Columns {
		name := d.Quote(c.Name)
		s.Insertion.Columns = append(s.Insertion.Columns, name)
		if slices.Contains(l.Key, c.BatchIndex) {
			s.Insertion.Key = append(s.Insertion.Key, name)
		}
	}
	s.maxRows = 1 // of DEFAULT VALUES
	if len(l.Columns) > 0 {
		s.maxRows = min(l.Config.BatchSize, max(d.MaxParameters/len(l.Columns), 1))
	}
	return s
}

// CheckBatch implements Sender. It checks nothing.
func (s *InsertSender) CheckBatch(context.Context, *plugins.Batch) error { return nil }

// Send implements Sender.
func (s *InsertSender) Send(ctx context.Context, b *plugins.Batch, rows []int32) error {
	if err := s.Begin(ctx); err != nil {
		return err
	}
	for part := range slices.Chunk(rows, s.maxRows) {
		if err := s.Bisect(ctx, part, nil, func(ctx context.Context, rows []int32) error { return s.insert(ctx, b, rows) }); err != nil {
			return err
		}
	}
	return nil
}

// insert stores all rows or none.
func (s *InsertSender) insert(ctx context.Context, b *plugins.Batch, rows []int32) error {
	if _, err := s.db.Exec(ctx, "SAVEPOINT weft_rows"); err != nil {
		return err
	}
	own, all, refused := s.System.CountChanges(ctx, s.db, func() (int64, error) { return s.execute(ctx, b, rows) })
	passedOn := own == 0 && all >= int64(len(rows))
	if refused == nil && own < int64(len(rows)) && !passedOn && s.Insertion.CountsEveryRow() {
		refused = sqldb.ErrRowSkipped
	}
	if refused != nil {
		if !s.IsRowError(refused) { // the session is closed
			return refused
		}
		switch _, err := s.db.Exec(ctx, "ROLLBACK TO SAVEPOINT weft_rows"); {
		case err != nil && s.Buffers() && !s.db.InTransaction() && refused != sqldb.ErrRowSkipped: // the server has rolled back, and the transaction had only this statement
			return refused
		case err != nil:
			return &plugins.Error{Class: plugins.Permanent, Hint: "correct the row", Err: fmt.Errorf("the transaction has ended because of one row (%v): %w", refused, err)}
		}
	}
	if _, err := s.db.Exec(ctx, "RELEASE SAVEPOINT weft_rows"); err != nil {
		return err
	}
	return refused
}

func (s *InsertSender) execute(ctx context.Context, b *plugins.Batch, rows []int32) (int64, error) {
	s.args = s.args[:0]
	for _, i := range rows {
		for at := range s.Columns {
			c := &s.Columns[at]
			v := &b.Columns[c.BatchIndex]
			s.args = append(s.args, c.Value(v, int(i)))
			if s.UnitBytes += fixedBytes; v.InData() {
				s.UnitBytes += int64(len(v.Bytes(int(i))))
			}
		}
	}
	if len(rows) < s.maxRows {
		return s.db.Exec(ctx, s.statement(len(rows)), s.args...)
	}
	if s.fullStatement == "" {
		s.fullStatement = s.statement(s.maxRows)
	}
	return s.db.execPrepared(ctx, s.fullStatement, s.args)
}

func (s *InsertSender) statement(rows int) string {
	i := s.Insertion
	i.Rows = rows
	return s.System.Insert(i)
}

// fixedBytes estimates the size of a value without its text.
const fixedBytes = 8
