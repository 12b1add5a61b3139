package mysql

import (
	"context"
	"database/sql"
	sqldriver "database/sql/driver"
	"errors"
	"fmt"
	"io"
	"log"
	"strings"
	"time"

	driver "github.com/go-sql-driver/mysql"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
)

// catalogConn is a connection for catalogue queries, key bounds and checks. Every query has a
// deadline.
type catalogConn struct {
	db    *sql.DB
	conn  *sql.Conn
	limit time.Duration
	// name is host:port, for messages.
	name string
}

// dialCatalog connects and prepares the session as dialBulk does.
func dialCatalog(ctx context.Context, s sqlconn.Login, session []setup) (*catalogConn, error) {
	return orWithoutTLS(s, func(s sqlconn.Login) (*catalogConn, error) { return dialCatalogOnce(ctx, s, session) })
}

func dialCatalogOnce(ctx context.Context, s sqlconn.Login, session []setup) (*catalogConn, error) {
	c := driver.NewConfig()
	c.Net, c.Addr, c.DBName = "tcp", s.Address, s.Database
	c.User, c.Passwd = s.User, s.Password.Reveal()
	c.Timeout, c.ReadTimeout, c.WriteTimeout = s.ConnectTimeout, s.QueryTimeout, s.ConnectTimeout
	c.TLS, c.AllowFallbackToPlaintext = s.TLS, s.PlainWillDo
	c.InterpolateParams = true
	c.Logger = log.New(io.Discard, "", 0) // every error is returned, too
	connector, err := driver.NewConnector(c)
	if err != nil {
		return nil, err
	}
	db := sql.OpenDB(guarded{connector})
	db.SetMaxOpenConns(1)
	m := &catalogConn{db: db, limit: s.QueryTimeout, name: s.Address}
	if err := m.open(ctx, s.ConnectTimeout, session); err != nil {
		m.close()
		return nil, err
	}
	return m, nil
}

// guarded turns a panic of the handshake into an error. The driver may panic if the peer is not a
// MySQL server.
type guarded struct{ sqldriver.Connector }

// Connect implements the database/sql/driver.Connector that it guards.
func (g guarded) Connect(ctx context.Context) (conn sqldriver.Conn, err error) {
	defer func() {
		if r := recover(); r != nil {
			conn, err = nil, fmt.Errorf("the peer is not a MySQL server: %v", r)
		}
	}()
	return g.Connector.Connect(ctx)
}

func (m *catalogConn) open(ctx context.Context, limit time.Duration, session []setup) (err error) {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	if m.conn, err = m.db.Conn(ctx); err != nil {
		if errors.Is(ctx.Err(), context.DeadlineExceeded) {
			return sqlconn.TimeoutError(limit)
		}
		return err
	}
	for _, s := range session {
		_, err := m.conn.ExecContext(ctx, s.statement)
		if err != nil && !(s.optional && serverErrorOf(err) != nil) {
			return fmt.Errorf("prepare the session with %q: %w", s.statement, err)
		}
	}
	return nil
}

func (m *catalogConn) close() {
	if m.conn != nil {
		_ = m.conn.Close() // everything was read; there is nothing to lose
	}
	_ = m.db.Close() // likewise
}

// rows runs a query and returns all rows as texts; a nil is NULL.
func (m *catalogConn) rows(ctx context.Context, query string, args ...any) ([][]*string, error) {
	_, list, err := m.table(ctx, query, args...)
	return list, err
}

// table is rows with the names of the columns.
func (m *catalogConn) table(ctx context.Context, query string, args ...any) (names []string, list [][]*string, err error) {
	ctx, cancel := context.WithTimeout(ctx, m.limit)
	defer cancel()
	rows, err := m.conn.QueryContext(ctx, query, args...)
	if err != nil {
		return nil, nil, m.timeoutError(ctx, err)
	}
	names, list, err = sqlconn.ReadRows(rows)
	return names, list, m.timeoutError(ctx, err)
}

// rowsAnd is rows with extra columns at %s. It retries without them if the server refuses the
// query.
func (m *catalogConn) rowsAnd(ctx context.Context, more, query string, args ...any) ([][]*string, error) {
	rows, err := m.rows(ctx, strings.Replace(query, "%s", more, 1), args...)
	if serverErrorOf(err) != nil {
		return m.rows(ctx, strings.Replace(query, "%s", "", 1), args...)
	}
	return rows, err
}

// timeoutError adds the timeout to the error of a query that exceeded it.
func (m *catalogConn) timeoutError(ctx context.Context, err error) error {
	if err != nil && errors.Is(ctx.Err(), context.DeadlineExceeded) {
		return sqlconn.TimeoutError(m.limit)
	}
	return err
}

// row returns the first row of a query, or nil.
func (m *catalogConn) row(ctx context.Context, query string, args ...any) ([]*string, error) {
	return sqlconn.FirstRow(m.rows(ctx, query, args...))
}
