package sqlwrite

import (
	"context"
	"fmt"
	"slices"
	"strconv"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/plugins"
)

// Inserts is a Sender for any database/sql driver. It sends multi-row INSERTs with one parameter
// per value. The database must have savepoints.
type Inserts struct {
	*Load
	// Insertion is the statement without its rows.
	Insertion Insertion

	db   *DB
	most int    // rows of one statement
	full string // the statement for that number of rows
	args []any
}

// NewInserts returns the Sender of an attempt. into is Load.Into, or the temporary table of a
// Storer.
func NewInserts(db *DB, l *Load, into sqlconn.Table) *Inserts {
	d := &l.System.Dialect
	n := &Inserts{Load: l, db: db, Insertion: Insertion{Into: into.Quoted(d.Quotes), Writes: l.Config.Writes(), KeepsOld: l.Config.KeepsOld(), Placeholder: d.Placeholder}}
	for _, c := range l.Columns {
		name := d.Quote(c.Name)
		n.Insertion.Columns = append(n.Insertion.Columns, name)
		if slices.Contains(l.Key, c.At) {
			n.Insertion.Key = append(n.Insertion.Key, name)
		}
	}
	n.most = min(l.Config.BatchSize, max(d.MostParameters/max(len(l.Columns), 1), 1))
	return n
}

// Examine implements Sender. It checks nothing.
func (n *Inserts) Examine(context.Context, *plugins.Batch) error { return nil }

// Send implements Sender.
func (n *Inserts) Send(ctx context.Context, b *plugins.Batch, rows []int32) error {
	if err := n.Begin(ctx); err != nil {
		return err
	}
	for part := range slices.Chunk(rows, n.most) {
		if err := n.Halve(ctx, part, nil, func(ctx context.Context, rows []int32) error { return n.insert(ctx, b, rows) }); err != nil {
			return err
		}
	}
	return nil
}

// insert stores all rows or none.
func (n *Inserts) insert(ctx context.Context, b *plugins.Batch, rows []int32) error {
	if _, err := n.db.Exec(ctx, "SAVEPOINT weft_rows"); err != nil {
		return err
	}
	own, all, refused := n.System.change(ctx, n.db, func() (int64, error) { return n.execute(ctx, b, rows) })
	passedOn := own == 0 && all >= int64(len(rows))
	if refused == nil && own < int64(len(rows)) && !passedOn && n.Insertion.Counted() {
		refused = ErrKeptOut
	}
	if refused != nil {
		if !n.Faulty(refused) { // the session is closed
			return refused
		}
		switch _, err := n.db.Exec(ctx, "ROLLBACK TO SAVEPOINT weft_rows"); {
		case err != nil && n.storer != nil && refused != ErrKeptOut: // the server has rolled back, and the transaction had only this statement
			return refused
		case err != nil:
			return &plugins.Error{Class: plugins.Permanent, Hint: "correct the row", Err: fmt.Errorf("the transaction has ended because of one row (%v): %w", refused, err)}
		}
	}
	if _, err := n.db.Exec(ctx, "RELEASE SAVEPOINT weft_rows"); err != nil {
		return err
	}
	return refused
}

func (n *Inserts) execute(ctx context.Context, b *plugins.Batch, rows []int32) (int64, error) {
	n.args = n.args[:0]
	for _, i := range rows {
		for at := range n.Columns {
			c := &n.Columns[at]
			v := &b.Columns[c.At]
			n.args = append(n.args, c.Value(v, int(i)))
			if n.UnitBytes += fixedBytes; v.InData() {
				n.UnitBytes += int64(len(v.Bytes(int(i))))
			}
		}
	}
	if len(rows) < n.most {
		return n.db.Exec(ctx, n.statement(len(rows)), n.args...)
	}
	if n.full == "" {
		n.full = n.statement(n.most)
	}
	return n.db.execPrepared(ctx, n.full, n.args)
}

func (n *Inserts) statement(rows int) string {
	i := n.Insertion
	i.Rows = rows
	return n.System.Insert(i)
}

// fixedBytes estimates the size of a value without its text.
const fixedBytes = 8

// Value returns value i of the column in a batch as a parameter.
func (c *Sent) Value(v *plugins.Vector, i int) any {
	switch {
	case v.IsNull(i):
		return nil
	case c.Bind != nil:
		return c.Bind(v, i)
	}
	switch v.Kind {
	case plugins.KindBool:
		return v.Ints[i] != 0
	case plugins.KindInt64:
		return v.Ints[i]
	case plugins.KindUint64:
		if v.Ints[i] < 0 { // more than 63 bits, which drivers refuse
			return strconv.FormatUint(uint64(v.Ints[i]), 10)
		}
		return v.Ints[i]
	case plugins.KindFloat32, plugins.KindFloat64:
		return v.Floats[i]
	case plugins.KindBytes:
		return v.Bytes(i)
	}
	return string(plugins.AppendText(nil, v, i, c.Scale))
}
