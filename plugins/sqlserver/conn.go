package sqlserver

import (
	"context"
	"database/sql/driver"
	"fmt"
	"math"

	mssql "github.com/microsoft/go-mssqldb"

	"github.com/weft-hadoop/weft/internal/sql/sqldriver"
)

// beginTransaction begins the transaction of a writer.
const beginTransaction = "BEGIN TRANSACTION"

// conn adapts a connection of go-mssqldb to packages sqldriver and sqlwrite.
type conn struct {
	*mssql.Conn
	socket       *socket
	seventhDigit string
}

// Close implements driver.Conn. The driver's own Close gives its buffer to the next connection,
// even if one of its goroutines still reads into it.
func (c *conn) Close() error {
	c.socket.close()
	return nil
}

var _ sqldriver.RowLimiter = (*conn)(nil)

// LimitRows implements sqldriver.RowLimiter. The server cuts long values. A cut text in UTF-16 still
// has more than maxRowBytes in UTF-8, even without its last surrogate pair.
func (c *conn) LimitRows(ctx context.Context, maxRowBytes int) error {
	_, err := c.ExecContext(ctx, fmt.Sprint("SET TEXTSIZE ", min(2*int64(maxRowBytes)+8, math.MaxInt32)), nil)
	return err
}

// CheckNamedValue implements driver.NamedValueChecker.
func (c *conn) CheckNamedValue(v *driver.NamedValue) error {
	if _, ok := v.Value.(*bulkCopy); ok {
		return nil
	}
	return c.Conn.CheckNamedValue(v)
}

// ExecContext implements driver.ExecerContext. With a *bulkCopy as its argument, the statement
// is the name of the table.
func (c *conn) ExecContext(ctx context.Context, statement string, args []driver.NamedValue) (result driver.Result, err error) {
	err = c.socket.withContext(ctx, func(ctx context.Context) (err error) {
		result, err = c.exec(ctx, statement, args)
		return err
	})
	return result, err
}

// exec leaves transactions to the driver. The driver then refuses statements after the server
// has rolled back, which would otherwise be committed one by one.
func (c *conn) exec(ctx context.Context, statement string, args []driver.NamedValue) (driver.Result, error) {
	switch statement {
	case beginTransaction:
		_, err := c.BeginTx(ctx, driver.TxOptions{})
		return driver.RowsAffected(0), err
	case "COMMIT":
		return driver.RowsAffected(0), c.Commit()
	case "ROLLBACK":
		return driver.RowsAffected(0), c.Rollback()
	}
	if len(args) == 1 {
		if bulk, ok := args[0].Value.(*bulkCopy); ok {
			n, err := bulk.run(ctx, c.Conn, statement)
			return driver.RowsAffected(n), err
		}
	}
	prepared, err := c.PrepareContext(ctx, statement)
	if err != nil {
		return nil, err
	}
	return prepared.(driver.StmtExecContext).ExecContext(ctx, args)
}

// QueryContext implements driver.QueryerContext. If ctx ends within the result, the driver
// cancels the query and the connection stays open.
func (c *conn) QueryContext(ctx context.Context, query string, args []driver.NamedValue) (result driver.Rows, err error) {
	err = c.socket.withContext(ctx, func(context.Context) error {
		prepared, err := c.PrepareContext(ctx, query)
		if err == nil {
			result, err = prepared.(driver.StmtQueryContext).QueryContext(ctx, args)
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	return newRows(result.(*mssql.Rows), c), nil
}
