package mysql

import (
	"context"
	"database/sql"
	sqldriver "database/sql/driver"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"slices"
	"time"

	driver "github.com/go-sql-driver/mysql"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/plugins/mysql/wire"
)

// catalogConn is a connection for catalog queries, key bounds and checks. Every query has a
// deadline.
type catalogConn struct {
	db      *sql.DB
	conn    *sql.Conn
	timeout time.Duration
	// address is host:port, for messages.
	address string
	family  family
	// autocommits says that QueryChecksums has turned autocommit on.
	autocommits bool
	// hasChosenZone is sessionZone.isChosen.
	hasChosenZone bool
}

// dialCatalog connects and prepares the session as dialBulk does.
func dialCatalog(ctx context.Context, login sqlconn.Login, session []sessionStatement) (*catalogConn, error) {
	return orWithoutTLS(login, func(login sqlconn.Login) (*catalogConn, error) { return dialCatalogOnce(ctx, login, session) })
}

func dialCatalogOnce(ctx context.Context, login sqlconn.Login, session []sessionStatement) (*catalogConn, error) {
	c := driver.NewConfig()
	c.Net, c.Addr, c.DBName = "tcp", login.Address, login.Database
	c.DialFunc = func(ctx context.Context, network, address string) (net.Conn, error) {
		socket, err := login.Route.Dial(ctx, network, address)
		if err != nil {
			return nil, err
		}
		greeted, err := awaitGreeting(ctx, login, socket)
		if err != nil {
			return nil, err
		}
		return greeted, nil
	}
	c.User, c.Passwd = login.User, login.Password.Reveal()
	c.Timeout, c.ReadTimeout, c.WriteTimeout = login.ConnectTimeout, login.QueryTimeout, login.ConnectTimeout
	c.TLS, c.AllowFallbackToPlaintext = login.TLS, login.AllowPlaintext
	c.InterpolateParams = true
	c.Logger = log.New(io.Discard, "", 0) // every error is returned, too
	connector, err := driver.NewConnector(c)
	if err != nil {
		return nil, err
	}
	db := sql.OpenDB(recoveringConnector{connector})
	db.SetMaxOpenConns(1)
	conn := &catalogConn{db: db, timeout: login.QueryTimeout, address: login.Address}
	if err := conn.open(ctx, login.ConnectTimeout, session); err != nil {
		conn.close()
		return nil, err
	}
	return conn, nil
}

// recoveringConnector turns a panic of the handshake into an error. The driver may panic if the peer is not a
// MySQL server.
type recoveringConnector struct{ sqldriver.Connector }

// Connect implements the database/sql/driver.Connector that it guards.
func (g recoveringConnector) Connect(ctx context.Context) (conn sqldriver.Conn, err error) {
	defer func() {
		if r := recover(); r != nil {
			conn, err = nil, fmt.Errorf("the peer is not a MySQL server: %v", r)
		}
	}()
	return g.Connector.Connect(ctx)
}

func (conn *catalogConn) open(ctx context.Context, limit time.Duration, session []sessionStatement) (err error) {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	if conn.conn, err = conn.db.Conn(ctx); err != nil {
		if errors.Is(ctx.Err(), context.DeadlineExceeded) {
			return sqlconn.TimeoutError(limit)
		}
		return err
	}
	var version string
	err = conn.conn.QueryRowContext(ctx, versionQuery).Scan(&version)
	if conn.family, err = familyFrom([]string{version}, err); err != nil {
		return err
	}
	for _, s := range slices.Concat(conn.family.session, session) {
		_, err := conn.conn.ExecContext(ctx, s.statement)
		if err != nil && !(s.optional && wire.ServerErrorOf(err) != nil) {
			return fmt.Errorf("prepare the session with %q: %w", s.statement, err)
		}
	}
	return nil
}

func (conn *catalogConn) close() {
	if conn.conn != nil {
		_ = conn.conn.Close() // everything was read; there is nothing to lose
	}
	_ = conn.db.Close() // likewise
}

// query runs a query and returns all rows as texts; a nil is NULL.
func (conn *catalogConn) query(ctx context.Context, query string, args ...any) ([][]*string, error) {
	if conn.hasChosenZone && showsDefaults(query) {
		return conn.queryInZone(ctx, utcOffset, query, args...)
	}
	_, list, err := conn.queryWithNames(ctx, query, args...)
	return list, err
}

// queryWithNames is rows with the names of the columns.
func (conn *catalogConn) queryWithNames(ctx context.Context, query string, args ...any) (names []string, list [][]*string, err error) {
	ctx, cancel := context.WithTimeout(ctx, conn.timeout)
	defer cancel()
	rows, err := conn.conn.QueryContext(ctx, query, args...)
	if err != nil {
		return nil, nil, conn.timeoutError(ctx, err)
	}
	names, list, err = sqlconn.ReadRows(rows)
	return names, list, conn.timeoutError(ctx, err)
}

// timeoutError adds the timeout to the error of a query that exceeded it.
func (conn *catalogConn) timeoutError(ctx context.Context, err error) error {
	if err != nil && errors.Is(ctx.Err(), context.DeadlineExceeded) {
		return sqlconn.TimeoutError(conn.timeout)
	}
	return err
}

// queryRow returns the first row of a query, or nil.
func (conn *catalogConn) queryRow(ctx context.Context, query string, args ...any) ([]*string, error) {
	return sqlconn.FirstRow(conn.query(ctx, query, args...))
}
