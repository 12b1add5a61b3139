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
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/plugins"
)

// source holds the connections of a reader, and implements sqlread.Rows on them.
type source struct {
	system *System
	config *Config
	reader *sqlread.Reader

	conns     map[int]*conn // by server
	open      *conn         // that of the split
	login     sqlconn.Login // of the newest connection, for its timeouts
	query     sqlread.Selection
	columns   []column
	keys      int
	constants []sqlread.Constant
	answer    *answer
	inView    bool // a transaction is open on it
}

// conn is the one connection of a pool.
type conn struct {
	*sql.Conn
	pool *sql.DB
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
func (s *source) connect(ctx context.Context, end int) (*conn, error) {
	if c := s.conns[end]; c != nil && c.isValid() {
		return c, nil
	} else if c != nil && c == s.open && (s.answer != nil || s.inView) {
		return nil, net.ErrClosed // the split cannot go on in another session
	} else if c != nil {
		c.close()
	}
	e := s.reader.Job.Ends[end]
	c, err := sqlconn.Connect(ctx, e, func(t sqlconn.Target, address string) (*conn, error) {
		login, err := s.config.Login(s.system.URLs, e, t, address)
		if err != nil {
			return nil, err
		}
		s.login = login
		c, err := s.dial(ctx, t, login)
		return c, s.system.Writes.Class("connect to "+address, err)
	})
	if err == nil {
		s.conns[end] = c
	}
	return c, err
}

func (s *source) dial(ctx context.Context, t sqlconn.Target, login sqlconn.Login) (*conn, error) {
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
	opened := &conn{c, pool}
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

func (s *source) prepare(ctx context.Context, c *conn) error {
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
func (s *source) exec(ctx context.Context, statement string) error {
	return within(ctx, s.login.QueryTimeout, func(ctx context.Context) error {
		_, err := s.open.ExecContext(ctx, statement)
		return err
	})
}

// Ask returns the Ask of a server.
func (s *source) Ask(end int) Ask {
	return func(ctx context.Context, query string, args ...any) ([][]*string, error) {
		c, err := s.connect(ctx, end)
		if err != nil {
			return nil, err
		}
		var list [][]*string
		err = within(ctx, s.login.QueryTimeout, func(ctx context.Context) error {
			rows, err := c.QueryContext(ctx, query, args...)
			if err == nil {
				_, list, err = sqlconn.ReadRows(rows)
			}
			return err
		})
		return list, err
	}
}

// Row implements sqlread.Asker.
func (s *source) Row(ctx context.Context, end int, query string) ([]*string, error) {
	return sqlconn.FirstRow(s.Ask(end)(ctx, query))
}

// within runs f, and names the deadline in its error if it took too long.
func within(ctx context.Context, limit time.Duration, f func(context.Context) error) error {
	limited, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	err := f(limited)
	if err != nil && ctx.Err() == nil && limited.Err() != nil {
		return sqlconn.TimeoutError(limit)
	}
	return err
}

// begin connects to the server of a split, and opens a read view.
func (s *source) begin(ctx context.Context, split sqlread.Split) error {
	if err := s.End(ctx); err != nil {
		s.Disconnect()
	}
	c, err := s.connect(ctx, split.Endpoint)
	if err != nil {
		return err
	}
	s.open = c
	if s.system.BeginView != "" && s.reader.Setup.Consistency != plugins.ConsistencyNone {
		if err := s.exec(ctx, s.system.BeginView); err != nil {
			return err
		}
		s.inView = true
	}
	outs, constants, err := s.reader.Job.Outs(split, s.reader.Setup.Columns)
	if err != nil {
		return err
	}
	s.query, s.constants, s.columns = s.reader.Job.Selection(split, s.reader.Setup.Columns), constants, make([]column, len(outs))
	if s.keys = 0; split.Ordered {
		s.keys = len(split.Key)
	}
	for i, out := range outs {
		s.columns[i].Out = out
		switch {
		case out >= 0:
			s.columns[i].Column = s.reader.Setup.Columns[out]
		case i < s.keys:
			s.columns[i].Column = plugins.Column{Name: split.Key[i].Name, Kind: split.Key[i].Kind}
		}
		if s.system.Form == nil || len(s.query.List) != len(outs) {
			continue
		}
		if _, isName := s.reader.Job.Unquote(s.query.List[i]); isName {
			s.query.List[i] = s.system.Form(s.reader.Job.Ends[split.Endpoint].Targets[0], s.columns[i].Column, s.query.List[i])
		}
	}
	return nil
}

// Selection returns the query of the open split. A plugin may change it after Begin.
func (s *source) Selection() *sqlread.Selection { return &s.query }

// Send implements sqlread.Rows.
func (s *source) Send(ctx context.Context, split sqlread.Split, behind sqlread.Tuple, rows int) error {
	query := s.reader.Job.Query(s.query, split, behind)
	if job := s.reader.Job; s.query.From == job.Relation(split) && slices.Equal(s.query.List, []string{"*"}) {
		query = job.Statement(split, s.reader.Setup.Columns, behind) // not every query is a legal subquery
	}
	if rows > 0 {
		query = s.reader.Job.First(query, rows)
	}
	d := newDecoder(s.columns, s.keys, s.reader.Job.Computed() != "")
	d.lenient = plugins.RulesOf(s.reader.Setup.Dialect, rulesOf) != ""
	return within(ctx, s.login.QueryTimeout, func(ctx context.Context) (err error) {
		s.answer, err = send(ctx, s.open.Conn, query, d, s.constants, s.reader.Setup.MaxRowBytes)
		return err
	})
}

// Fill implements sqlread.Rows.
func (s *source) Fill(ctx context.Context, b *plugins.Batch) error {
	return within(ctx, s.login.IdleTimeout, func(ctx context.Context) error { return s.answer.fill(ctx, b) })
}

// Last implements sqlread.Rows.
func (s *source) Last() (sqlread.Tuple, error) { return s.answer.Last() }

// End implements sqlread.Rows.
func (s *source) End(ctx context.Context) error {
	if s.answer != nil {
		s.answer.close()
		s.answer = nil
	}
	if !s.inView {
		return nil
	}
	s.inView = false
	return s.exec(ctx, s.system.EndView)
}

// Suspend implements sqlread.Suspender. The view of the split ends, too.
func (s *source) Suspend(ctx context.Context) (isOver bool, err error) { return true, s.End(ctx) }

// Disconnect implements sqlread.Rows.
func (s *source) Disconnect() {
	if s.answer != nil {
		s.answer.close()
	}
	for end, c := range s.conns {
		c.close()
		delete(s.conns, end)
	}
	s.open, s.answer, s.inView = nil, nil, false
}
