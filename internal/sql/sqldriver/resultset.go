package sqldriver

import (
	"context"
	"database/sql"
	"io"

	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/support/garbage"
	"github.com/weft-hadoop/weft/plugins"
)

// resultSet is the result of a query that is being read. It outlives the call that sent
// the query.
type resultSet struct {
	*decoder
	constants   []sqlread.Constant
	maxRowBytes int

	rows   *sql.Rows
	cancel context.CancelFunc
	// hadLargeRows is set by the first batch with large rows. More of them are likely.
	hadLargeRows bool
}

// runQuery runs a query whose result d decodes; constants are added to each row. ctx covers
// only the wait for the first row.
func runQuery(ctx context.Context, c *sql.Conn, query string, d *decoder, constants []sqlread.Constant, maxRowBytes int) (*resultSet, error) {
	life, cancel := context.WithCancel(context.WithoutCancel(ctx))
	rs := &resultSet{decoder: d, constants: constants, maxRowBytes: maxRowBytes, cancel: cancel}
	stop := context.AfterFunc(ctx, cancel)
	rows, err := c.QueryContext(life, query)
	if !stop() && err == nil {
		err = ctx.Err()
	}
	if rs.rows = rows; err != nil {
		rs.close()
		return nil, contextErrorOr(ctx, err)
	}
	return rs, nil
}

// fill adds rows to the batch until it is full. io.EOF says that there are no more.
func (rs *resultSet) fill(ctx context.Context, b *plugins.Batch) error {
	if rs.hadLargeRows {
		return garbage.LimitDuring(func() error { return rs.addRows(ctx, b) })
	}
	return rs.addRows(ctx, b)
}

func (rs *resultSet) addRows(ctx context.Context, b *plugins.Batch) error {
	if ctx.Err() != nil {
		return ctx.Err()
	}
	stop := context.AfterFunc(ctx, rs.cancel)
	defer stop()
	for !b.Full() {
		if !rs.rows.Next() {
			if err := rs.rows.Err(); err != nil || ctx.Err() != nil {
				return contextErrorOr(ctx, err)
			}
			return io.EOF
		}
		size, taken, err := rs.decodeRow(rs.rows, b, rs.maxRowBytes)
		if err != nil {
			return contextErrorOr(ctx, err)
		}
		if !taken {
			continue
		}
		sqlread.EndRow(b, rs.constants, size)
	}
	rs.hadLargeRows = rs.hadLargeRows || hasLargeRows(b)
	return nil
}

// close ends the result, wherever it is. The connection can be used again.
func (rs *resultSet) close() {
	rs.cancel()
	if rs.rows != nil {
		_ = rs.rows.Close() // the caller already has its rows or an error
	}
}

// contextErrorOr returns the error of ctx if it has ended, or else err.
func contextErrorOr(ctx context.Context, err error) error {
	if ctx.Err() != nil {
		return ctx.Err()
	}
	return err
}
