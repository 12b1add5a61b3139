package mysql

import (
	"cmp"
	"context"
	"io"
	"math"
	"time"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/plugins/mysql/binlog"
)

const commandBinlogDump = 0x12

// logConn is a connection on which the server sends its log.
type logConn struct {
	conn *bulkConn
	stop func() bool
	// waits says that the server waits at the end of its log. hasEnded says that it sends no more, or is out of reach.
	waits, hasEnded bool
}

// Dump implements binlog.Server.
func (s logServer) Dump(ctx context.Context, setup string, request []byte, waits bool) (binlog.Dump, error) {
	session := []sessionStatement{{statement: setup}}
	conn, err := tryAddresses(ctx, s.reader, 0, func(login sqlconn.Login) (*bulkConn, error) { return dialBulk(ctx, login, session) })
	if err != nil {
		return nil, err
	}
	dump := &logConn{conn: conn, stop: conn.in.CancelOn(ctx), waits: waits}
	if err := conn.send(commandBinlogDump, string(request)); err != nil {
		dump.Close()
		return nil, err
	}
	return dump, nil
}

// Next implements binlog.Dump.
func (s *logConn) Next(ctx context.Context) ([]byte, error) {
	p, size, err := s.conn.in.next(ctx, math.MaxInt32)
	if err != nil {
		s.hasEnded = ctx.Err() == nil
		return nil, err
	}
	if isEnd, err := endOfRows(p, size); isEnd || err != nil {
		s.hasEnded = true
		return nil, cmp.Or(err, io.ErrUnexpectedEOF) // it ends without an error when the server shuts down
	}
	return p, nil
}

// Close implements binlog.Dump. It lets the server end the dump first. It would log a connection as aborted to which it cannot send the rest.
func (s *logConn) Close() {
	const longestWait = 2 * time.Second
	s.stop()
	if !s.hasEnded && !s.conn.in.outOfSync {
		ctx, cancel := context.WithTimeout(context.Background(), longestWait)
		stop := s.conn.in.CancelOn(ctx)
		if !s.skipShortRest(ctx) && s.conn.killQuery(ctx) == nil {
			_ = s.conn.discardRows(ctx) // it ends with the error of the kill
		}
		stop()
		cancel()
	}
	s.conn.close()
}

// skipShortRest reports whether the dump has ended. A kill needs a further connection, which costs more than a short rest.
func (s *logConn) skipShortRest(ctx context.Context) bool {
	const shortRest = 1 << 20
	for skipped := 0; !s.waits && skipped < shortRest; {
		p, size, err := s.conn.in.next(ctx, controlBytes)
		if err != nil {
			return true
		}
		if isEnd, err := endOfRows(p, size); isEnd || err != nil {
			return true
		}
		skipped += size
	}
	return false
}
