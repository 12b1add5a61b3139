package oracle

import (
	"context"
	"database/sql/driver"
	"errors"
	"io"
	"iter"
	"slices"
	"strconv"
	"strings"
	"time"

	ora "github.com/sijms/go-ora/v2"
	"github.com/sijms/go-ora/v2/configurations"

	"github.com/weft-hadoop/weft/plugins"
)

// rows is the result of a query.
type rows struct {
	driver.Rows
	ctx       context.Context
	conn      *conn
	statement *ora.Stmt
	release   func() bool // from ctx
	isInteger []bool
	lobs      configurations.LobFetch
	// next and stop pull the rows of fetch.
	next func() ([]driver.Value, error, bool)
	stop func()
}

// QueryContext implements driver.QueryerContext. The connection is cut if ctx ends before the result.
func (c *conn) QueryContext(ctx context.Context, query string, args []driver.NamedValue) (driver.Rows, error) {
	r, err := c.query(ctx, query, args, 1, configurations.INLINE)
	if err == nil && slices.ContainsFunc(columnsOf(r.statement), isLocator) {
		// The driver does not inline a LOB that holds JSON. It would return its first 32768 characters.
		if err = r.Close(); err == nil {
			r, err = c.query(ctx, query, args, 1, configurations.STREAM)
		}
	}
	if err != nil {
		return nil, err
	}
	return r, nil
}

func isLocator(c ora.ParameterInfo) bool {
	return c.DataType == ora.OCIClobLocator || c.DataType == ora.OCIBlobLocator
}

func (c *conn) query(ctx context.Context, query string, args []driver.NamedValue, prefetch int, lobs configurations.LobFetch) (*rows, error) {
	r := &rows{ctx: ctx, conn: c, statement: ora.NewStmt(query, c.driver), lobs: lobs}
	if !isQuery(r.statement) {
		return nil, misconfigured("a query begins with SELECT or WITH", "the statement is no query")
	}
	options := optionsOf(c.driver)
	options.PrefetchRows, options.Lob = prefetch, lobs
	err := c.call(ctx, func() (err error) {
		r.Rows, err = r.statement.QueryContext(context.Background(), args)
		return err
	})
	if err != nil {
		_ = c.closing(r.statement.Close) // the first error counts
		return nil, err
	}
	r.release = context.AfterFunc(ctx, c.cut)
	for _, info := range columnsOf(r.statement) {
		r.isInteger = append(r.isInteger, columnOf(info).Kind == plugins.KindInt64)
	}
	r.next, r.stop = iter.Pull2(r.fetch)
	return r, nil
}

// Next implements driver.Rows.
func (r *rows) Next(values []driver.Value) error {
	clear(values) // frees the previous row
	row, err, ok := r.next()
	switch {
	case !ok:
		return errors.New("the result has ended")
	case err == io.EOF && hasMoreRows(r.statement):
		return r.conn.failure(r.ctx, errors.New("the driver ended a result of which the server has more rows"))
	case err == io.EOF:
		return io.EOF
	case err != nil:
		return r.conn.failure(r.ctx, err)
	}
	copy(values, row)
	for i, value := range values {
		switch x := value.(type) {
		case string:
			if !r.isInteger[i] {
				continue
			}
			if n, err := strconv.ParseInt(x, 10, 64); err == nil {
				values[i] = n
			}
		case []byte:
			if len(x) == 0 {
				values[i] = nil
			}
		case float32:
			values[i] = float64(x)
		case time.Time:
			if x.Before(time.Time{}) { // Oracle has no year 0, unlike weft; this text makes the row dirty
				values[i] = strings.TrimPrefix(x.Format(time.DateTime), "-") + " BC"
			}
		}
	}
	return nil
}

// Close implements driver.Rows.
func (r *rows) Close() error {
	r.stop()
	if !r.release() || r.conn.readErr != nil {
		r.conn.cut()
	}
	return r.conn.closing(r.statement.Close)
}
