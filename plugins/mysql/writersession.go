package mysql

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/go-mysql-org/go-mysql/client"
	library "github.com/go-mysql-org/go-mysql/mysql"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/plugins/mysql/wire"
)

// writeSession is a writer's connection, with one transaction at a time. The library runs ordinary
// statements. This package encodes LOAD DATA and prepared INSERTs, and uses the library's packet
// layer. After any error other than a server error, only Close may be called.
type writeSession struct {
	library *client.Conn
	address string
	timeout time.Duration // for each answer
	id      uint32        // the server's number of the connection
	broken  bool
	// login is for abandon. It is nil until the session is prepared.
	login *sqlconn.Login
	// isBusy is set during a request. The watchdog of a slot may close the session then.
	isBusy atomic.Bool
	// inTransaction is the status in the server's last answer.
	inTransaction   bool
	statements      map[int]preparedInsert // by rows
	multiStatements bool                   // one text may hold several statements
	config          *WriterConfig
	zone            sessionZone
	zones           writerZones
	serverLimits
	// linkedNames has the tables at which a foreign key begins or ends, in lower case; nil before CheckKeys.
	linkedNames map[string]bool
	// readableSchemas are those that the account may read whole, as far as findTable has seen.
	readableSchemas []string
}

var _ sqldb.Session = (*writeSession)(nil)

// dialSession connects, logs in and prepares the session, all within login.ConnectTimeout. local
// allows LOAD DATA LOCAL; the server only ever gets the data passed to load. multiStatements allows
// more than one statement in a query.
func dialSession(ctx context.Context, login sqlconn.Login, list []sessionStatement, local, multiStatements bool) (*writeSession, error) {
	ctx, cancel := context.WithTimeout(ctx, login.ConnectTimeout)
	defer cancel()
	conn, err := dial(ctx, login, writerOptions(local, multiStatements))
	if err != nil {
		return nil, err
	}
	c := &writeSession{library: conn, address: login.Address, timeout: login.QueryTimeout, id: conn.GetConnectionID(), statements: make(map[int]preparedInsert), multiStatements: multiStatements}
	if c.family, err = familyFrom(sqlconn.FirstColumn(c.Query(ctx, versionQuery))); err != nil {
		c.Close()
		return nil, err
	}
	for _, step := range slices.Concat(c.family.session, list) {
		_, err := c.Exec(ctx, step.statement)
		if err != nil && !(step.optional && wire.ServerErrorOf(err) != nil) {
			c.Close()
			return nil, fmt.Errorf("prepare the session with %q: %w", step.statement, err)
		}
	}
	c.login = &login
	return c, nil
}

// writerOptions configures a writer's connection. local allows LOAD DATA LOCAL, and multiStatements allows
// more than one statement in a query.
func writerOptions(local, multiStatements bool) client.Option {
	return func(c *client.Conn) error {
		c.BufferSize = 16 << 10
		if multiStatements {
			if err := errors.Join(c.SetCapability(library.CLIENT_MULTI_STATEMENTS), c.SetCapability(library.CLIENT_MULTI_RESULTS)); err != nil {
				return err
			}
		}
		if local {
			return c.SetCapability(library.CLIENT_LOCAL_FILES)
		}
		c.UnsetCapability(library.CLIENT_LOCAL_FILES)
		return nil
	}
}

// Close implements sqldb.Session.
func (s *writeSession) Close() {
	if s.family.keepsLocks && !s.inTransaction {
		ctx, cancel := context.WithTimeout(context.Background(), time.Second)
		defer cancel()
		_, _ = s.Exec(ctx, "DO RELEASE_ALL_LOCKS()") // lockHolder passes over those that stay
	}
	if !s.isBusy.Load() && !s.broken && s.library.SetDeadline(time.Now().Add(time.Second)) == nil {
		_ = s.library.Quit() // without it the server logs an aborted connection
	}
	_ = s.library.Close() // the server rolls back what is open
}

// Broken implements sqldb.Session.
func (s *writeSession) Broken() bool { return s.broken }

// InTransaction implements sqldb.Session.
func (s *writeSession) InTransaction() bool { return s.inTransaction }

// beginRequest applies s.limit and ctx to one request. finish finishes the request and returns its final
// error.
func (s *writeSession) beginRequest(ctx context.Context) (finish func(error) error, err error) {
	if ctx.Err() != nil {
		return nil, context.Cause(ctx)
	}
	if s.broken {
		return nil, net.ErrClosed
	}
	if err := s.library.SetDeadline(time.Now().Add(s.timeout)); err != nil {
		s.broken = true
		return nil, err
	}
	s.isBusy.Store(true)
	began := time.Now()
	stop := context.AfterFunc(ctx, func() { _ = s.library.SetDeadline(time.Unix(1, 0)) }) // fails only if the connection is closed
	return func(err error) error {
		defer s.isBusy.Store(false)
		if !stop() {
			s.broken = true
			return context.Cause(ctx)
		}
		if err == nil || wire.ServerErrorOf(err) != nil {
			return err
		}
		s.broken = true
		if time.Since(began) >= s.timeout {
			return sqlconn.TimeoutError(s.timeout)
		}
		return fmt.Errorf("%w: %w", net.ErrClosed, err)
	}, nil
}

// Exec implements sqldb.Conn: the statement as text, with the arguments
// written into it.
func (s *writeSession) Exec(ctx context.Context, statement string, args ...any) (int64, error) {
	r, err := s.run(ctx, statement, args)
	if err != nil {
		return 0, err
	}
	defer r.Close()
	return int64(r.AffectedRows), nil
}

func (s *writeSession) run(ctx context.Context, statement string, args []any) (*library.Result, error) {
	text, err := writerDialect.Interpolate(statement, args, func(text string) string { return string(appendQuoted(nil, []byte(text))) })
	if err != nil {
		return nil, err
	}
	if text, err = s.enterZone(ctx, text); err != nil {
		return nil, err
	}
	r, err := s.runText(ctx, text)
	if err != nil && s.zones.isActive && strings.HasPrefix(sqltext.ChangeIn(text).Rest, keepsInstants) {
		return new(library.Result), s.alterWithoutCopy(ctx, text, err)
	}
	return r, err
}

// runText runs a statement in the zone that the session has now.
func (s *writeSession) runText(ctx context.Context, text string) (*library.Result, error) {
	finish, err := s.beginRequest(ctx)
	if err != nil {
		return nil, err
	}
	r, err := s.execute(text)
	if err = finish(err); err != nil {
		if s.broken && s.login != nil && !errors.Is(err, net.ErrClosed) { // weft has stopped waiting
			s.abandon(ctx, text)
		}
		return nil, err
	}
	s.inTransaction = s.library.IsInTransaction()
	return r, nil
}

// abandon ends a statement for which weft no longer waits. The server does not notice a closed connection, so the
// statement would keep its locks.
func (s *writeSession) abandon(ctx context.Context, text string) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Second)
	defer cancel()
	_ = runningQuery{connectionID: fmt.Sprint(s.id), text: text}.kill(ctx, *s.login) // it may have ended by itself
}

// execute returns the result of the text's first statement. The server runs the
// statements of a text one after the other and stops at the first that fails.
func (s *writeSession) execute(text string) (*library.Result, error) {
	if !s.multiStatements {
		return s.library.Execute(text)
	}
	var first *library.Result
	var failed error
	_, err := s.library.ExecuteMultiple(text, func(r *library.Result, err error) {
		switch {
		case err != nil:
			failed = err
		case first == nil:
			first = r
		default:
			r.Close()
		}
	})
	return first, cmp.Or(err, failed)
}

// Query implements sqldb.Conn.
func (s *writeSession) Query(ctx context.Context, query string, args ...any) ([][]*string, error) {
	r, err := s.run(ctx, query, args)
	if err != nil {
		return nil, err
	}
	defer r.Close()
	if r.Resultset == nil {
		return nil, nil
	}
	list := make([][]*string, r.RowNumber())
	for i := range list {
		list[i] = make([]*string, r.ColumnNumber())
		for j := range list[i] {
			if null, err := r.IsNull(i, j); err != nil || null {
				continue
			}
			text, err := r.GetString(i, j)
			if err != nil {
				return nil, err
			}
			text = strings.Clone(text) // the result goes back to a pool
			list[i][j] = &text
		}
	}
	return list, nil
}

// okPacket holds the counts of an OK packet.
type okPacket struct {
	rows     uint64
	warnings int
}

// writeCommand sends a command whose first four bytes are left free for the header.
func (s *writeSession) writeCommand(packet []byte) error {
	s.library.ResetSequence()
	return s.library.WritePacket(packet)
}

// readResponse reads the end of a statement without rows ("OK_Packet", "ERR_Packet").
func (s *writeSession) readResponse() (okPacket, error) {
	p, err := s.library.ReadPacket()
	if err != nil {
		return okPacket{}, err
	}
	return s.parseOK(p)
}

func (s *writeSession) parseOK(p []byte) (a okPacket, err error) {
	if len(p) == 0 {
		return a, errors.New("read answer: empty packet")
	}
	switch p[0] {
	case headerError:
		return a, wire.ParseError(p)
	case headerOK:
	default:
		return a, fmt.Errorf("read answer: it begins with %#x", p[0])
	}
	rows, next := wire.LengthEncodedInt(p, 1)
	if next >= 0 && next < len(p) && p[next] == 254 {
		next += 9 // the last id that was made: any 64 bits
	} else if next >= 0 {
		_, next = wire.LengthEncodedInt(p, next)
	}
	if next < 0 || len(p) < next+4 {
		return a, errors.New("read answer: it is too short")
	}
	a.rows, a.warnings = uint64(rows), int(binary.LittleEndian.Uint16(p[next+2:]))
	s.inTransaction = uint16(p[next])&library.SERVER_STATUS_IN_TRANS != 0
	return a, nil
}
