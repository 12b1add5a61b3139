package mysql

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/go-mysql-org/go-mysql/client"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/plugins/mysql/wire"
)

// Commands of the protocol (mysql "Command Phase").
const (
	commandQuit    = 0x01
	commandQuery   = 0x03
	commandPrepare = 0x16
	commandExecute = 0x17
	commandClose   = 0x19
)

// First bytes of an answer.
const (
	headerOK    = 0x00
	headerEOF   = 0xfe
	headerError = 0xff
)

// textNull stands for NULL in a row of the text protocol.
const textNull = 0xfb

// statusMoreResults is the flag of an EOF packet after which another result
// follows.
const statusMoreResults = 0x08

// controlBytes limits packets other than rows.
const controlBytes = 16 << 20

var errNoPrepare = errors.New("the server knows no prepared statements")

// bulkConn is a connection for reading rows. The library does handshake, authentication and TLS.
// The server then sends nothing unrequested, so the library's buffers are empty and the socket can
// be read directly.
type bulkConn struct {
	library     *client.Conn
	in          *packetReader
	timeout     time.Duration // for the first byte of an answer
	idleTimeout time.Duration // for every later one
	login       sqlconn.Login // address and account
	family      family
	server      serverInfo // the connected server

	allowsSlowClient bool // net_write_timeout is raised
	hasKilled        bool // a KILL QUERY was sent for it
}

// dialBulk connects, logs in and prepares the session, all within
// login.ConnectTimeout. ctx covers this only.
func dialBulk(ctx context.Context, login sqlconn.Login, session []sessionStatement) (*bulkConn, error) {
	ctx, cancel := context.WithTimeout(ctx, login.ConnectTimeout)
	defer cancel()
	raw, err := dial(ctx, login, func(c *client.Conn) error {
		c.BufferSize = 4096 // only for the handshake
		return nil
	})
	if err != nil {
		return nil, err
	}
	conn := &bulkConn{library: raw, in: newPackets(raw.Conn.Conn), timeout: login.ConnectTimeout, idleTimeout: login.IdleTimeout, login: login}
	if err = conn.prepareSession(ctx, session); err == nil {
		err = conn.identify(ctx)
	}
	if err != nil {
		return nil, connectError(ctx, login, err)
	}
	conn.timeout = login.QueryTimeout
	return conn, conn.library.SetDeadline(time.Time{})
}

// prepareSession runs the statements that every session starts with. On an
// error the connection is closed.
func (conn *bulkConn) prepareSession(ctx context.Context, session []sessionStatement) (err error) {
	if conn.family, err = familyFrom(conn.queryRow(ctx, versionQuery)); err != nil {
		conn.close()
		return err
	}
	for _, s := range slices.Concat(conn.family.session, session) {
		err := conn.exec(ctx, s.statement)
		if s.optional && wire.ServerErrorOf(err) != nil {
			continue
		}
		if err != nil {
			conn.close()
			return fmt.Errorf("prepare the session with %q: %w", s.statement, err)
		}
	}
	return nil
}

func (conn *bulkConn) close() { _ = conn.library.Close() } // everything was read, or an earlier error is reported

// quit sends COM_QUIT and closes an idle connection. Otherwise the server logs it as aborted.
func (conn *bulkConn) quit() {
	_ = conn.send(commandQuit, "") // nothing depends on it
	conn.close()
}

// send writes one command. A new command starts a new sequence.
func (conn *bulkConn) send(command byte, argument string) error {
	if err := conn.library.SetWriteDeadline(time.Now().Add(conn.timeout)); err != nil {
		return fmt.Errorf("send command: %w", err)
	}
	packet := make([]byte, 5, 5+len(argument))
	packet[4] = command
	conn.library.ResetSequence()
	conn.in.sequence, conn.in.IdleTimeout = 1, conn.timeout
	if err := conn.library.WritePacket(append(packet, argument...)); err != nil {
		return fmt.Errorf("send command: %w", err)
	}
	return nil
}

// readResponse reads the first packet after a command. Errors of the server come
// back as *wire.ServerError.
func (conn *bulkConn) readResponse(ctx context.Context) ([]byte, error) {
	p, _, err := conn.in.next(ctx, controlBytes)
	if err != nil {
		return nil, err
	}
	if len(p) == 0 {
		return nil, errors.New("read answer: empty packet")
	}
	conn.in.IdleTimeout = conn.idleTimeout
	if p[0] == headerError {
		return nil, wire.ParseError(p)
	}
	return p, nil
}

// exec executes a statement and discards its rows.
func (conn *bulkConn) exec(ctx context.Context, statement string) error {
	defer conn.in.CancelOn(ctx)()
	if err := conn.send(commandQuery, statement); err != nil {
		return err
	}
	p, err := conn.readResponse(ctx)
	if err != nil || p[0] == headerOK {
		return err
	}
	if _, err := conn.definitions(ctx, p); err != nil {
		return err
	}
	return conn.discardRows(ctx)
}

// endOfRows distinguishes a row from the end of the result and from an error.
func endOfRows(p []byte, size int) (done bool, err error) {
	switch {
	case len(p) == 0:
		return false, errors.New("read row: empty packet")
	case p[0] == headerError:
		return false, wire.ParseError(p)
	case p[0] == headerEOF && size < 9:
		s := wire.Parser{Rest: p[1:]}
		s.Uint16() // warnings
		if s.Uint16()&statusMoreResults != 0 {
			return false, errMoreResults
		}
		return true, nil
	}
	return false, nil
}

var errMoreResults = errors.New("the query gives more than one result")

// definitions reads the column definitions that the first packet of a result
// announces, and the EOF packet after them.
func (conn *bulkConn) definitions(ctx context.Context, announcement []byte) ([]wire.ColumnDefinition, error) {
	n, next := wire.LengthEncodedInt(announcement, 0)
	if next < 0 || n == 0 || n > 4096 {
		return nil, fmt.Errorf("read result: %d columns announced", n)
	}
	return conn.readDefinitions(ctx, n)
}

func (conn *bulkConn) readDefinitions(ctx context.Context, n int) ([]wire.ColumnDefinition, error) {
	list := make([]wire.ColumnDefinition, n)
	for i := range list {
		p, _, err := conn.in.next(ctx, controlBytes)
		if err != nil {
			return nil, err
		}
		if list[i], err = wire.ParseDefinition(p); err != nil {
			return nil, err
		}
	}
	p, size, err := conn.in.next(ctx, controlBytes)
	if err != nil {
		return nil, err
	}
	if len(p) == 0 || p[0] != headerEOF || size >= 9 {
		return nil, fmt.Errorf("read result: no end after %d column definitions", n)
	}
	return list, nil
}

// statement is a prepared statement without parameters.
type statement struct {
	id      uint32
	columns []wire.ColumnDefinition
}

// prepare has the server parse a query. errNoPrepare says that it cannot.
//
//	| 0x00 | statement id, 4 | columns, 2 | parameters, 2 | 0 | warnings, 2 |
func (conn *bulkConn) prepare(ctx context.Context, query string) (statement, error) {
	defer conn.in.CancelOn(ctx)()
	if err := conn.send(commandPrepare, query); err != nil {
		return statement{}, err
	}
	p, err := conn.readResponse(ctx)
	if wire.IsServerError(err, wire.ErrCannotPrepare, wire.ErrUnknownCommand, wire.ErrNotSupported) {
		return statement{}, fmt.Errorf("%w: %w", errNoPrepare, err)
	}
	if err != nil {
		return statement{}, err
	}
	s := wire.Parser{Rest: p[1:]}
	st := statement{id: s.Uint32()}
	columns, parameters := s.Uint16(), s.Uint16()
	switch {
	case s.Malformed || p[0] != headerOK:
		return statement{}, errors.New("prepare query: the answer is malformed")
	case parameters > 0:
		return statement{}, errors.New("prepare query: there is a ? in it")
	case columns > 0:
		st.columns, err = conn.readDefinitions(ctx, columns)
	}
	return st, err
}

// closeStatement frees a prepared statement; the server does not answer.
func (conn *bulkConn) closeStatement(st statement) error {
	return conn.send(commandClose, string(binary.LittleEndian.AppendUint32(nil, st.id)))
}

// execute starts a prepared statement and returns the columns of its rows.
//
//	| 0x17 | statement id, 4 | flags: no cursor | iterations: 1, 4 |
func (conn *bulkConn) execute(ctx context.Context, st statement) ([]wire.ColumnDefinition, error) {
	argument := binary.LittleEndian.AppendUint32(nil, st.id)
	argument = append(argument, 0, 1, 0, 0, 0)
	return conn.start(ctx, commandExecute, string(argument))
}

// query starts a query in the text protocol.
func (conn *bulkConn) query(ctx context.Context, query string) ([]wire.ColumnDefinition, error) {
	return conn.start(ctx, commandQuery, query)
}

func (conn *bulkConn) start(ctx context.Context, command byte, argument string) ([]wire.ColumnDefinition, error) {
	defer conn.in.CancelOn(ctx)()
	if err := conn.send(command, argument); err != nil {
		return nil, err
	}
	p, err := conn.readResponse(ctx)
	if err != nil {
		return nil, err
	}
	if p[0] == headerOK {
		return nil, errNoRows
	}
	return conn.definitions(ctx, p)
}

var errNoRows = errors.New("the statement gives no rows")
