package tns

import (
	"context"
	"fmt"
	"net"
	"sync/atomic"

	"github.com/jackc/pgx/v5/pgconn"
)

// Types of TTC messages.
const (
	messageProtocol   = 1
	messageDataTypes  = 2
	messageCall       = 3
	messageSummary    = 4
	messageRowHeader  = 6
	messageRow        = 7
	messageParameters = 8
	messageStatus     = 9
	messageLobData    = 14
	messageDescribe   = 16
	messagePiggyback  = 17
)

// Functions that clients call.
const (
	callReexecute      = 4
	callFetch          = 5
	callLogOff         = 9
	callAutoCommitOn   = 12
	callAutoCommitOff  = 13
	callCommit         = 14
	callRollback       = 15
	callVersion        = 59
	callReexecuteFetch = 78
	callExecute        = 94
	callLob            = 96
	callCloseCursors   = 105
	callSwitchSession  = 107
	callAuthenticate   = 115
	callSessionKey     = 118
	callCancelCursors  = 120
	callPing           = 147
)

// session is the connection of one client.
type session struct {
	ctx    context.Context
	server *Server
	in     request
	out    response
	login
	*Behaviour

	running    atomic.Pointer[pgconn.PgConn] // what a break of the client cancels
	backend    *backend                      // nil before the login
	sequence   byte                          // of the current call
	cursors    map[int]*cursor
	lastCursor int
	lobs       [][]byte // by the number in their locator
}

func (server *Server) serve(ctx context.Context, client net.Conn) {
	t := newTransport(client, server.TLS)
	s := &session{ctx: ctx, server: server, Behaviour: server.behaviour.Load(), in: request{from: t}, cursors: make(map[int]*cursor)}
	if t.accept(s.StrongCrypto) != nil {
		return
	}
	defer t.readAhead(func() {
		if pg := s.running.Load(); pg != nil {
			_ = pg.CancelRequest(ctx) // the statement may have ended
		}
	})()
	defer func() { s.backend.close() }()
	for {
		s.out = s.out[:0]
		err := s.answer()
		if s.in.err != nil || s.backend != nil && s.backend.pg.IsClosed() {
			return
		}
		if err != nil {
			e := oraErrorOf(err)
			if marked := e.code != noDataFound || !s.Unmarked; marked && t.interrupt() != nil {
				return
			}
			s.out, s.in.data = s.out[:0], nil
			s.summary(&cursor{}, e, nil)
		}
		if t.sendData(s.out) != nil {
			return
		}
	}
}

// answer reads one message and answers it.
func (s *session) answer() (err error) {
	defer func() {
		if cause := recover(); cause != nil { // a value is shorter than its type
			err = &oraError{3137, fmt.Sprint("malformed TTC packet from client rejected: ", cause)}
		}
	}()
	switch message := s.in.byte(); message {
	case messageProtocol:
		s.protocol()
	case messageDataTypes:
		s.dataTypes()
	case messageCall, messagePiggyback:
		function := s.in.byte()
		s.sequence = s.in.byte()
		err := s.call(function)
		if message == messagePiggyback {
			s.out = s.out[:0]
		}
		return err
	default:
		return &oraError{3137, fmt.Sprint("malformed TTC packet from client rejected: message ", message)}
	}
	return nil
}

func (s *session) call(function byte) (err error) {
	switch {
	case function == callSessionKey:
		return s.challenge()
	case function == callAuthenticate:
		return s.authenticate()
	case s.backend == nil:
		return &oraError{1012, "not logged on"}
	}
	switch function {
	case callExecute:
		return s.execute()
	case callReexecute, callReexecuteFetch:
		return s.reexecute()
	case callFetch:
		return s.fetch()
	case callLob:
		return s.lobCall()
	case callVersion:
		s.version()
	case callCloseCursors, callCancelCursors:
		s.in.skip("b")
		for range s.in.number() {
			if id := s.in.number(); function == callCloseCursors {
				delete(s.cursors, id)
			}
		}
	case callSwitchSession:
		s.in.skip("nnn")
	case callCommit:
		if err = s.server.intercepted("COMMIT"); err == nil {
			err = s.backend.end("COMMIT")
		}
	case callLogOff: // Oracle commits what is open when a client logs off
		err = s.backend.end("COMMIT")
	case callRollback:
		err = s.backend.end("ROLLBACK")
	case callPing, callAutoCommitOn, callAutoCommitOff:
	default:
		return &oraError{3001, fmt.Sprint("unimplemented feature: function ", function)}
	}
	s.out.raw(messageStatus)
	s.out.numbers(s.status(), 0)
	return err
}

// status tells the client whether a transaction is open.
func (s *session) status() int {
	if s.backend != nil && s.backend.inTransaction() {
		return 2
	}
	return 1
}

// summary ends an answer. The code of e is 0 after a success.
func (s *session) summary(c *cursor, e *oraError, refused []rowError) {
	w := &s.out
	w.raw(messageSummary)
	w.numbers(s.status(), 0, c.count, e.code, 0, 0, c.id, 0)
	w.raw(make([]byte, 13)...) // kind of statement, flags, ROWID, error of the operating system
	w.raw(s.sequence)
	w.numbers(0, 0, 0)
	for _, field := range []func(rowError) int{func(r rowError) int { return r.code }, func(r rowError) int { return r.row }} {
		if w.numbers(len(refused)); len(refused) > 0 {
			w.raw(chunked)
			for _, r := range refused {
				var one response
				one.numbers(field(r))
				w.numbers(len(one))
				w.raw(one...)
			}
			w.raw(0)
		}
	}
	if w.numbers(len(refused)); len(refused) > 0 {
		w.raw(1)
	}
	for _, r := range refused {
		w.sized(r.Error() + "\n")
		w.raw(0, 0)
	}
	if w.numbers(e.code, c.count); e.code != 0 {
		w.bytes([]byte(e.Error() + "\n"))
	}
}
