package mysql

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"time"

	"github.com/go-mysql-org/go-mysql/client"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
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
	answerOK    = 0x00
	answerEOF   = 0xfe
	answerError = 0xff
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
	library *client.Conn
	in      *packets
	timeout time.Duration // for the first byte of an answer
	idle    time.Duration // for every later one
	login   sqlconn.Login // address and account
	who     identity      // the connected server
}

// dialBulk connects, logs in and prepares the session, all within
// s.ConnectTimeout. ctx covers this only.
func dialBulk(ctx context.Context, s sqlconn.Login, session []setup) (*bulkConn, error) {
	ctx, cancel := context.WithTimeout(ctx, s.ConnectTimeout)
	defer cancel()
	conn, err := dial(ctx, s, func(c *client.Conn) error {
		c.BufferSize = 4096 // only for the handshake
		return nil
	})
	if err != nil {
		return nil, err
	}
	w := &bulkConn{library: conn, in: newPackets(conn.Conn.Conn), timeout: s.ConnectTimeout, idle: s.IdleTimeout, login: s}
	if err = w.prepareSession(ctx, session); err == nil {
		err = w.identify(ctx)
	}
	if err != nil {
		return nil, connectError(ctx, s, err)
	}
	w.timeout = s.QueryTimeout
	return w, w.library.SetDeadline(time.Time{})
}

// prepareSession runs the statements that every session starts with. On an
// error the connection is closed.
func (w *bulkConn) prepareSession(ctx context.Context, session []setup) error {
	for _, s := range session {
		err := w.run(ctx, s.statement)
		if s.optional && serverErrorOf(err) != nil {
			continue
		}
		if err != nil {
			w.close()
			return fmt.Errorf("prepare the session with %q: %w", s.statement, err)
		}
	}
	return nil
}

func (w *bulkConn) close() { _ = w.library.Close() } // everything was read, or an earlier error is reported

// leave sends COM_QUIT and closes an idle connection. Otherwise the server logs it as aborted.
func (w *bulkConn) leave() {
	_ = w.send(commandQuit, "") // nothing depends on it
	w.close()
}

// send writes one command. A new command starts a new sequence.
func (w *bulkConn) send(command byte, argument string) error {
	if err := w.library.SetWriteDeadline(time.Now().Add(w.timeout)); err != nil {
		return fmt.Errorf("send command: %w", err)
	}
	packet := make([]byte, 5, 5+len(argument))
	packet[4] = command
	w.library.ResetSequence()
	w.in.sequence, w.in.Idle = 1, w.timeout
	if err := w.library.WritePacket(append(packet, argument...)); err != nil {
		return fmt.Errorf("send command: %w", err)
	}
	return nil
}

// answer reads the first packet after a command. Errors of the server come
// back as *serverError.
func (w *bulkConn) answer(ctx context.Context) ([]byte, error) {
	p, _, err := w.in.next(ctx, controlBytes)
	if err != nil {
		return nil, err
	}
	if len(p) == 0 {
		return nil, errors.New("read answer: empty packet")
	}
	w.in.Idle = w.idle
	if p[0] == answerError {
		return nil, parseError(p)
	}
	return p, nil
}

// run executes a statement and discards its rows.
func (w *bulkConn) run(ctx context.Context, statement string) error {
	defer w.in.Watch(ctx)()
	if err := w.send(commandQuery, statement); err != nil {
		return err
	}
	p, err := w.answer(ctx)
	if err != nil || p[0] == answerOK {
		return err
	}
	if _, err := w.definitions(ctx, p); err != nil {
		return err
	}
	return w.rest(ctx)
}

// endOfRows distinguishes a row from the end of the result and from an error.
func endOfRows(p []byte, size int) (done bool, err error) {
	switch {
	case len(p) == 0:
		return false, errors.New("read row: empty packet")
	case p[0] == answerError:
		return false, parseError(p)
	case p[0] == answerEOF && size < 9:
		s := scan{p: p[1:]}
		s.uint16() // warnings
		if s.uint16()&statusMoreResults != 0 {
			return false, errMoreResults
		}
		return true, nil
	}
	return false, nil
}

var errMoreResults = errors.New("the query gives more than one result")

// definitions reads the column definitions that the first packet of a result
// announces, and the EOF packet after them.
func (w *bulkConn) definitions(ctx context.Context, announcement []byte) ([]definition, error) {
	n, next := lengthAt(announcement, 0)
	if next < 0 || n == 0 || n > 4096 {
		return nil, fmt.Errorf("read result: %d columns announced", n)
	}
	return w.readDefinitions(ctx, n)
}

func (w *bulkConn) readDefinitions(ctx context.Context, n int) ([]definition, error) {
	list := make([]definition, n)
	for i := range list {
		p, _, err := w.in.next(ctx, controlBytes)
		if err != nil {
			return nil, err
		}
		if list[i], err = parseDefinition(p); err != nil {
			return nil, err
		}
	}
	p, size, err := w.in.next(ctx, controlBytes)
	if err != nil {
		return nil, err
	}
	if len(p) == 0 || p[0] != answerEOF || size >= 9 {
		return nil, fmt.Errorf("read result: no end after %d column definitions", n)
	}
	return list, nil
}

// statement is a prepared statement without parameters.
type statement struct {
	id      uint32
	columns []definition
}

// prepare has the server parse a query. errNoPrepare says that it cannot.
//
//	| 0x00 | statement id, 4 | columns, 2 | parameters, 2 | 0 | warnings, 2 |
func (w *bulkConn) prepare(ctx context.Context, query string) (statement, error) {
	defer w.in.Watch(ctx)()
	if err := w.send(commandPrepare, query); err != nil {
		return statement{}, err
	}
	p, err := w.answer(ctx)
	if isServerError(err, errCannotPrepare, errUnknownCommand, errNotSupported) {
		return statement{}, fmt.Errorf("%w: %w", errNoPrepare, err)
	}
	if err != nil {
		return statement{}, err
	}
	s := scan{p: p[1:]}
	st := statement{id: s.uint32()}
	columns, parameters := s.uint16(), s.uint16()
	switch {
	case s.bad || p[0] != answerOK:
		return statement{}, errors.New("prepare query: the answer is malformed")
	case parameters > 0:
		return statement{}, errors.New("prepare query: there is a ? in it")
	case columns > 0:
		st.columns, err = w.readDefinitions(ctx, columns)
	}
	return st, err
}

// forget frees a prepared statement; the server does not answer.
func (w *bulkConn) forget(st statement) error {
	return w.send(commandClose, string(binary.LittleEndian.AppendUint32(nil, st.id)))
}

// execute starts a prepared statement and returns the columns of its rows.
//
//	| 0x17 | statement id, 4 | flags: no cursor | iterations: 1, 4 |
func (w *bulkConn) execute(ctx context.Context, st statement) ([]definition, error) {
	argument := binary.LittleEndian.AppendUint32(nil, st.id)
	argument = append(argument, 0, 1, 0, 0, 0)
	return w.start(ctx, commandExecute, string(argument))
}

// query starts a query in the text protocol.
func (w *bulkConn) query(ctx context.Context, query string) ([]definition, error) {
	return w.start(ctx, commandQuery, query)
}

func (w *bulkConn) start(ctx context.Context, command byte, argument string) ([]definition, error) {
	defer w.in.Watch(ctx)()
	if err := w.send(command, argument); err != nil {
		return nil, err
	}
	p, err := w.answer(ctx)
	if err != nil {
		return nil, err
	}
	if p[0] == answerOK {
		return nil, errNoRows
	}
	return w.definitions(ctx, p)
}

var errNoRows = errors.New("the statement gives no rows")
