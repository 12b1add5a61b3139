package sqldriver

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"net"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/plugins"
)

// rowSource holds the connections of a reader, and implements sqlread.RowSource on them.
type rowSource struct {
	system *System
	config *Config
	reader *sqlread.Reader

	conns       map[int]*conn // by server
	open        *conn         // that of the split
	login       sqlconn.Login // of the newest connection, for its timeouts
	query       sqlread.Select
	columns     []column
	keyColumns  int
	constants   []sqlread.Constant
	result      *resultSet
	inSnapshot  bool // a transaction is open on it
	hasView     bool // the connection to the only server has a transaction that outlasts the splits
	respellings *respellings
}

// conn is the one connection of a pool.
type conn struct {
	*sql.Conn
	pool        *sql.DB
	login       sqlconn.Login
	hasReadRows bool
}

// isValid returns false if the driver knows that the connection is broken.
func (c *conn) isValid() (valid bool) {
	err := c.Raw(func(own any) error {
		v, knows := own.(driver.Validator)
		valid = !knows || v.IsValid()
		return nil
	})
	return valid && err == nil
}

func (c *conn) close() {
	_ = c.Close() // the database rolls back what is open
	_ = c.pool.Close()
}

// connect returns the connection to a server, a new one if the last is broken.
func (s *rowSource) connect(ctx context.Context, endpoint int) (*conn, error) {
	if c := s.conns[endpoint]; c != nil && c.isValid() {
		return c, nil
	} else if c != nil && c == s.open && (s.result != nil || s.inSnapshot || s.hasView) {
		return nil, net.ErrClosed // the split cannot go on in another session
	} else if c != nil {
		c.close()
	}
	if c, found := s.idleConns(endpoint).Take(ctx, s.ping); found {
		s.conns[endpoint], s.login = c, c.login
		return c, nil
	}
	e := s.reader.Job.Endpoints[endpoint]
	c, err := sqlconn.Connect(ctx, e, func(t sqlconn.Target, address string) (*conn, error) {
		login, err := s.config.Login(s.system.URLs, e, t, address)
		if err != nil {
			return nil, err
		}
		s.login = login
		c, err := s.dial(ctx, t, login)
		return c, fault.Connecting(s.system.Writes.WrapError("connect to "+address, err))
	})
	if err == nil {
		s.conns[endpoint] = c
	}
	return c, err
}

func (s *rowSource) dial(ctx context.Context, t sqlconn.Target, login sqlconn.Login) (*conn, error) {
	if err := s.system.checkFolder(t); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, login.ConnectTimeout)
	defer cancel()
	pool, err := s.system.Open(t, login, false)
	if err != nil {
		return nil, err
	}
	c, err := pool.Conn(ctx)
	if err != nil {
		return nil, errors.Join(err, pool.Close())
	}
	opened := &conn{Conn: c, pool: pool, login: login}
	if err := s.prepare(ctx, opened); err != nil {
		opened.close()
		return nil, err
	}
	return opened, nil
}

// RowLimiter is a driver's connection that can keep huge rows out of memory.
type RowLimiter interface {
	// LimitRows is called after the job's session statements. A larger row may be shortened, but
	// it must stay above the limit.
	LimitRows(ctx context.Context, maxRowBytes int) error
}

func (s *rowSource) prepare(ctx context.Context, c *conn) error {
	for _, statement := range s.config.Session {
		if _, err := c.ExecContext(ctx, statement); err != nil {
			return fmt.Errorf("prepare the session with %q: %w", statement, err)
		}
	}
	return c.Raw(func(own any) error {
		if limiter, ok := own.(RowLimiter); ok {
			return limiter.LimitRows(ctx, s.reader.Setup.MaxRowBytes)
		}
		return nil
	})
}

// exec runs a statement on the connection of the split.
func (s *rowSource) exec(ctx context.Context, statement string) error {
	return withTimeout(ctx, s.login.QueryTimeout, func(ctx context.Context) error {
		_, err := s.open.ExecContext(ctx, statement)
		return err
	})
}

// QueryFunc returns a function that runs queries on an endpoint.
func (s *rowSource) QueryFunc(endpoint int) QueryFunc {
	return func(ctx context.Context, query string, args ...any) ([][]*string, error) {
		c, err := s.connect(ctx, endpoint)
		if err != nil {
			return nil, err
		}
		var list [][]*string
		err = withTimeout(ctx, s.login.QueryTimeout, func(ctx context.Context) error {
			rows, err := c.QueryContext(ctx, query, args...)
			if err == nil {
				_, list, err = sqlconn.ReadRows(rows)
			}
			return err
		})
		return list, err
	}
}

// QueryRow implements sqlread.Querier.
func (s *rowSource) QueryRow(ctx context.Context, endpoint int, query string) ([]*string, error) {
	return sqlconn.FirstRow(s.QueryFunc(endpoint)(ctx, query))
}

// withTimeout runs f, and names the deadline in its error if it took too long.
func withTimeout(ctx context.Context, limit time.Duration, f func(context.Context) error) error {
	limited, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	err := f(limited)
	if err != nil && ctx.Err() == nil && limited.Err() != nil {
		return sqlconn.TimeoutError(limit)
	}
	return err
}

// begin connects to the server of a split, and opens a read view.
func (s *rowSource) begin(ctx context.Context, split sqlread.Split) error {
	if s.reader.ContinuesView() {
		s.closeResult()
	} else if err := s.EndSplit(ctx); err != nil {
		s.Disconnect()
	}
	c, err := s.connect(ctx, split.Endpoint)
	if err != nil {
		return err
	}
	s.open, c.hasReadRows = c, true
	if s.system.BeginSnapshot != "" && s.reader.Setup.Consistency != plugins.ConsistencyNone && !s.hasView && !s.inSnapshot {
		if err := s.exec(ctx, s.system.BeginSnapshot); err != nil {
			return err
		}
		s.inSnapshot = true
	}
	batchIndexes, constants, err := s.reader.Job.BatchIndexes(split, s.reader.Setup.Columns)
	if err != nil {
		return err
	}
	s.query, s.constants, s.columns = s.reader.Job.SelectFor(split, s.reader.Setup.Columns), constants, make([]column, len(batchIndexes))
	if s.keyColumns = 0; split.Ordered {
		s.keyColumns = len(split.Key)
	}
	for i, out := range batchIndexes {
		s.columns[i].BatchIndex = out
		switch {
		case out >= 0:
			s.columns[i].Column = s.reader.Setup.Columns[out]
		case i < s.keyColumns:
			s.columns[i].Column = plugins.Column{Name: split.Key[i].Name, Kind: split.Key[i].Kind}
		}
		if s.system.SelectExpression == nil || len(s.query.List) != len(batchIndexes) {
			continue
		}
		if _, isName := s.reader.Job.Unquote(s.query.List[i]); isName {
			s.query.List[i] = s.system.SelectExpression(s.reader.Job.Endpoints[split.Endpoint].Targets[0], s.columns[i].Column, s.query.List[i])
		}
	}
	return nil
}

// Select returns the query of the open split. A plugin may change it after BeginSplit.
func (s *rowSource) Select() *sqlread.Select { return &s.query }

// StartQuery implements sqlread.RowSource.
func (s *rowSource) StartQuery(ctx context.Context, split sqlread.Split, after sqlread.Tuple, rows int) error {
	query := s.reader.Job.Query(s.query, split, after)
	if job := s.reader.Job; s.query.From == job.FromItem(split) && slices.Equal(s.query.List, []string{"*"}) {
		query = job.Statement(split, s.reader.Setup.Columns, after) // not every query is a legal subquery
	}
	if rows > 0 {
		query = s.reader.Job.Limit(query, rows)
	}
	d := newDecoder(s.columns, s.keyColumns, s.reader.Job.SelectedExpressions() != "")
	if !s.config.readsBack {
		d.reinterpret = s.system.Reinterpret
	}
	if respell := s.system.Respell; respell != nil {
		for _, c := range s.columns {
			d.respell = append(d.respell, respell(c.Column))
		}
	}
	for i, c := range s.columns {
		if s.system.HasLocalTimes != nil && s.system.HasLocalTimes(c.Column) {
			d.zones[i] = s.reader.Setup.Zone
		}
	}
	d.lenient = plugins.RulesOf(s.reader.Setup.Dialect, sqldb.StandardRules) != ""
	if setup := s.reader.Setup; s.respellings == nil && s.system.SQL.TimesAreText && setup.Peer != nil && !s.config.readsBack {
		s.respellings = &respellings{log: setup.Log, isKnown: map[string]bool{}}
	}
	d.respellings = s.respellings
	return withTimeout(ctx, s.login.QueryTimeout, func(ctx context.Context) (err error) {
		s.result, err = runQuery(ctx, s.open.Conn, query, d, s.constants, s.reader.Setup.MaxRowBytes)
		return err
	})
}

// FetchRows implements sqlread.RowSource.
func (s *rowSource) FetchRows(ctx context.Context, b *plugins.Batch) error {
	return withTimeout(ctx, s.login.IdleTimeout, func(ctx context.Context) error { return s.result.fill(ctx, b) })
}

// LastKey implements sqlread.RowSource.
func (s *rowSource) LastKey() (sqlread.Tuple, error) { return s.result.LastKey() }

// EndSplit implements sqlread.RowSource.
func (s *rowSource) EndSplit(ctx context.Context) error {
	s.closeResult()
	if !s.inSnapshot {
		return nil
	}
	s.inSnapshot = false
	return s.exec(ctx, s.system.EndSnapshot)
}

func (s *rowSource) closeResult() {
	if s.result != nil {
		s.result.close()
		s.result = nil
	}
}

// Suspend implements sqlread.Suspender. The view of the split ends, too.
func (s *rowSource) Suspend(ctx context.Context) (txEnded bool, err error) {
	return true, s.EndSplit(ctx)
}

// Disconnect implements sqlread.RowSource.
func (s *rowSource) Disconnect() {
	if s.result != nil {
		s.result.close()
	}
	for endpoint, c := range s.conns {
		c.close()
		delete(s.conns, endpoint)
	}
	s.open, s.result, s.inSnapshot, s.hasView = nil, nil, false, false
}
