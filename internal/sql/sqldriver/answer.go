package sqldriver

import (
	"context"
	"database/sql"
	"io"

	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/support/garbage"
	"github.com/weft-hadoop/weft/plugins"
)

// answer is the result of a query that is being read. It outlives the call that sent
// the query.
type answer struct {
	*decoder
	constants   []sqlread.Constant
	maxRowBytes int

	rows   *sql.Rows
	cancel context.CancelFunc
	// hadLargeRows is set by the first batch with large rows. More of them are likely.
	hadLargeRows bool
}

// send runs a query whose result d decodes; constants are added to each row. ctx covers
// only the wait for the first row.
func send(ctx context.Context, c *sql.Conn, query string, d *decoder, constants []sqlread.Constant, maxRowBytes int) (*answer, error) {
	life, cancel := context.WithCancel(context.WithoutCancel(ctx))
	a := &answer{decoder: d, constants: constants, maxRowBytes: maxRowBytes, cancel: cancel}
	stop := context.AfterFunc(ctx, cancel)
	rows, err := c.QueryContext(life, query)
	if !stop() && err == nil {
		err = ctx.Err()
	}
	if a.rows = rows; err != nil {
		a.close()
		return nil, ended(ctx, err)
	}
	return a, nil
}

// fill adds rows to the batch until it is full. io.EOF says that there are no more.
func (a *answer) fill(ctx context.Context, b *plugins.Batch) error {
	if a.hadLargeRows {
		return garbage.LimitDuring(func() error { return a.addRows(ctx, b) })
	}
	return a.addRows(ctx, b)
}

func (a *answer) addRows(ctx context.Context, b *plugins.Batch) error {
	if ctx.Err() != nil {
		return ctx.Err()
	}
	stop := context.AfterFunc(ctx, a.cancel)
	defer stop()
	for !b.Full() {
		if !a.rows.Next() {
			if err := a.rows.Err(); err != nil || ctx.Err() != nil {
				return ended(ctx, err)
			}
			return io.EOF
		}
		size, taken, err := a.Row(a.rows, b, a.maxRowBytes)
		if err != nil {
			return ended(ctx, err)
		}
		if !taken {
			continue
		}
		sqlread.EndRow(b, a.constants, size)
	}
	a.hadLargeRows = a.hadLargeRows || hasLargeRows(b)
	return nil
}

// close ends the result, wherever it is. The connection can be used again.
func (a *answer) close() {
	a.cancel()
	if a.rows != nil {
		_ = a.rows.Close() // the caller already has its rows or an error
	}
}

// ended returns the error of ctx if it has ended, or else err.
func ended(ctx context.Context, err error) error {
	if ctx.Err() != nil {
		return ctx.Err()
	}
	return err
}
