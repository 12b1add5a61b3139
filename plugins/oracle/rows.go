package oracle

import (
	"cmp"
	"context"
	"database/sql/driver"
	"errors"
	"io"
	"iter"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"
	"unicode/utf8"

	ora "github.com/sijms/go-ora/v2"
	"github.com/sijms/go-ora/v2/configurations"

	"github.com/weft-hadoop/weft/internal/sql/sqldriver"
	"github.com/weft-hadoop/weft/plugins"
)

// rows is the result of a query.
type rows struct {
	driver.Rows
	ctx       context.Context
	conn      *conn
	statement *ora.Stmt
	release   func() bool // from ctx
	traits    []traits
	lobs      configurations.LobFetch
	// next and stop pull the rows of fetch.
	next func() ([]driver.Value, error, bool)
	stop func()
}

// traits say what the values of a column need.
type traits struct {
	isInteger, isLocalTime bool
	// isLossy says that U+FFFD stands for bytes that the character set lacks.
	isLossy bool
}

// noInlineLOBs has the servers that have answered ORA-03120. Some do so if LOBs are fetched within
// their rows. The error ends the session, and the next one fetches locators.
var noInlineLOBs sync.Map

// QueryContext implements driver.QueryerContext. The connection is cut if ctx ends before the result.
func (c *conn) QueryContext(ctx context.Context, query string, args []driver.NamedValue) (driver.Rows, error) {
	r, err := c.open(ctx, query, args)
	if err != nil {
		return nil, err
	}
	if slices.ContainsFunc(r.traits, func(t traits) bool { return t.isLocalTime }) {
		if err := c.learnZone(ctx); err != nil {
			_ = r.Close() // the first error counts
			return nil, err
		}
	}
	return r, nil
}

// open runs a query with inline LOBs, if that works.
func (c *conn) open(ctx context.Context, query string, args []driver.NamedValue) (*rows, error) {
	_, avoids := noInlineLOBs.Load(c.server)
	prefetch, lobs := 1, configurations.INLINE
	if avoids { // only look at the columns
		prefetch, lobs = 0, configurations.STREAM
	}
	r, err := c.query(ctx, query, args, prefetch, lobs)
	switch {
	case err != nil:
		return nil, err
	case slices.ContainsFunc(columnsOf(r.statement), isLocator):
		// The driver does not inline a LOB that holds JSON. It would return its first 32768 characters.
		lobs = configurations.STREAM
	case avoids:
		lobs = configurations.INLINE
	default:
		return r, nil
	}
	if err := r.Close(); err != nil {
		return nil, err
	}
	return c.query(ctx, query, args, 1, lobs)
}

func isLocator(c ora.ParameterInfo) bool {
	return c.DataType == ora.OCIClobLocator || c.DataType == ora.OCIBlobLocator
}

func (c *conn) query(ctx context.Context, query string, args []driver.NamedValue, prefetch int, lobs configurations.LobFetch) (*rows, error) {
	r := &rows{ctx: ctx, conn: c, statement: ora.NewStmt(withoutLeadingComments(query), c.driver), lobs: lobs}
	if !isQuery(r.statement) {
		return nil, misconfigured("a query begins with SELECT or WITH", "the statement is no query")
	}
	options := optionsOf(c.driver)
	options.PrefetchRows, options.Lob = prefetch, lobs
	err := c.call(ctx, func() (err error) {
		r.Rows, err = r.statement.QueryContext(context.Background(), args)
		if result, _ := r.Rows.(*ora.DataSet); err == nil && result == nil {
			return cmp.Or(c.missedError(), errors.New("the server gave no result"))
		}
		return err
	})
	if err != nil {
		_ = c.closing(r.statement.Close) // the first error counts
		return nil, err
	}
	r.release = context.AfterFunc(ctx, c.interrupt)
	const national = 2
	isLossy := !isUnicode(charsetsOf(c.driver).database)
	for _, info := range columnsOf(r.statement) {
		r.traits = append(r.traits, traits{isInteger: columnOf(info).Kind == plugins.KindInt64, isLocalTime: info.DataType == ora.TimeStampLTZ_DTY,
			isLossy: isLossy && info.CharsetForm != national})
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
			if r.traits[i].isInteger {
				if n, err := strconv.ParseInt(x, 10, 64); err == nil {
					values[i] = n
				}
			} else if r.traits[i].isLossy && strings.Contains(x, string(utf8.RuneError)) {
				values[i] = sqldriver.DamagedText(x)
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
			} else if r.traits[i].isLocalTime {
				values[i] = instantOf(x, r.conn.zone)
			}
		}
	}
	return nil
}

// Close implements driver.Rows.
func (r *rows) Close() error {
	r.stop()
	if !r.release() || r.conn.readErr != nil {
		r.conn.abort()
	}
	return r.conn.closing(r.statement.Close)
}
