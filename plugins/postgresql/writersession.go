package postgresql

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"strconv"
	"strings"
	"time"

	"github.com/jackc/pgx/v5/pgproto3"

	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
)

// writeSession is a writer's connection, with one transaction at a time. pgconn does login and
// TLS. This package then speaks the simple protocol, so it always knows the transaction status.
// After any error other than a *pgconn.PgError, only Close may be called.
type writeSession struct {
	*session
	broken bool
	// txStatus is the transaction status of the newest ReadyForQuery.
	txStatus     byte
	hasSavepoint bool // a savepoint stands in the transaction
	out          []byte
	config       *WriterConfig
	zones        writerZones
}

var _ sqldb.Session = (*writeSession)(nil)

// Broken implements sqldb.Session.
func (s *writeSession) Broken() bool { return s.broken }

// Close implements sqldb.Session.
func (s *writeSession) Close() {
	s.discard()
	s.close()
}

// discard removes our settings, locks and tables from an idle connection, because a pooler may
// reuse it.
func (s *writeSession) discard() {
	if s.broken || s.in.busy || s.txStatus != txIdle || s.pooled != nil {
		return // ends with its transaction, and no pooler keeps it
	}
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	_, _ = s.run(ctx, "DISCARD ALL") // an error means that the connection is gone
}

// messageRow has one row of a result.
const messageRow = 'D'

// result is the answer to one message of statements.
type result struct {
	tag  string // of the last statement: "INSERT 0 3"
	rows [][]*string
	// description is the last RowDescription.
	description []byte
}

// rowsAffected is the number of rows that the last statement changed.
func (r result) rowsAffected() int64 {
	n, err := strconv.ParseInt(r.tag[strings.LastIndexByte(r.tag, ' ')+1:], 10, 64)
	if err != nil {
		return 0
	}
	return n
}

// InTransaction implements sqldb.Session.
func (s *writeSession) InTransaction() bool { return s.txStatus == txOpen || s.txStatus == txFailed }

// beginRequest applies the timeout and ctx to one request. finish finishes the request and returns its final
// error.
func (s *writeSession) beginRequest(ctx context.Context) (finish func(error) error, err error) {
	if ctx.Err() != nil {
		return nil, context.Cause(ctx)
	}
	if s.broken {
		return nil, net.ErrClosed
	}
	if err := s.in.conn.SetWriteDeadline(time.Now().Add(s.QueryTimeout)); err != nil {
		s.broken = true
		return nil, err
	}
	stop := context.AfterFunc(ctx, func() { _ = s.in.conn.SetDeadline(time.Unix(1, 0)) }) // fails only if the connection is closed
	return func(err error) error {
		if !stop() {
			s.broken = true
			return context.Cause(ctx)
		}
		if err == nil || serverErrorOf(err) != nil && !s.in.busy {
			return err
		}
		s.broken = true
		if serverErrorOf(err) != nil {
			return err
		}
		return fmt.Errorf("%w: %w", net.ErrClosed, err)
	}, nil
}

// run runs statements of weft in the zone that they need.
func (s *writeSession) run(ctx context.Context, statements string) (result, error) {
	isInZone, err := s.needsZone(ctx, statements)
	if err != nil {
		return result{}, err
	}
	return s.runAsIs(ctx, s.withZone(statements, isInZone))
}

// runAsIs runs statements in the zone that the session has.
func (s *writeSession) runAsIs(ctx context.Context, statements string) (result, error) {
	statements, done := s.plans.message(statements)
	r, err := s.exchange(ctx, s.pooled.message(statements, s.txStatus))
	done(err)
	return r, err
}

// exchange sends one message, and reads the answer to its end.
func (s *writeSession) exchange(ctx context.Context, statements string) (result, error) {
	finish, err := s.beginRequest(ctx)
	if err != nil {
		return result{}, err
	}
	var r result
	if err = s.in.send(statements, s.QueryTimeout); err == nil {
		r, err = s.readResponse(ctx)
	}
	return r, finish(err)
}

// readResponse reads up to ReadyForQuery. The first error is the one that counts.
func (s *writeSession) readResponse(ctx context.Context) (result, error) {
	var r result
	var failure error
	for {
		kind, payload, _, err := s.in.next(ctx, controlBytes)
		if err != nil {
			return r, errors.Join(failure, err)
		}
		switch kind {
		case messageError:
			if failure == nil {
				failure = serverError(payload)
			}
		case messageRow:
			var row pgproto3.DataRow
			if err := row.Decode(payload); err != nil {
				return r, fmt.Errorf("read row: %w", err)
			}
			r.rows = append(r.rows, textsOf(row.Values))
		case messageColumns:
			r.description = bytes.Clone(payload)
		case messageComplete:
			r.tag = strings.TrimRight(string(payload), "\x00")
		case messageCopyOut:
			return r, errors.New("the statement sends rows out")
		case messageReady:
			if len(payload) != 1 {
				return r, errors.New("read answer: malformed ReadyForQuery")
			}
			s.txStatus, s.in.busy = payload[0], false
			return r, failure
		}
	}
}

// Exec implements sqldb.Conn. It returns an error if COMMIT rolled back a failed transaction,
// which the server reports as success.
func (s *writeSession) Exec(ctx context.Context, statement string, args ...any) (int64, error) {
	text, err := writerSystem.Interpolate(statement, args, sqltext.QuoteText)
	if err != nil {
		return 0, err
	}
	r, err := s.run(ctx, text)
	if err == nil && statement == "COMMIT" {
		s.hasSavepoint = false
		if r.tag != "COMMIT" {
			err = errNotCommitted
		}
	}
	return r.rowsAffected(), err
}

var errNotCommitted = errors.New("the server rolled the transaction back at COMMIT")

// Query implements sqldb.Conn.
func (s *writeSession) Query(ctx context.Context, query string, args ...any) ([][]*string, error) {
	text, err := writerSystem.Interpolate(query, args, sqltext.QuoteText)
	if err != nil {
		return nil, err
	}
	r, err := s.run(ctx, text)
	return r.rows, err
}

// copyChunk is about the size of the messages in which rows go out: the server
// reads the first while the next is made.
const copyChunk = 32 << 10

// copyIn sends statements that include COPY ... FROM STDIN, then the rows that next appends until
// io.EOF. It does not wait in between, because the server ignores rows after a failed statement
// ("COPY Operations"). It returns the bytes sent and the rows that the last statement changed.
func (s *writeSession) copyIn(ctx context.Context, statements string, next func(dst []byte) ([]byte, error)) (bytes, changed int64, err error) {
	finish, err := s.beginRequest(ctx)
	if err != nil {
		return 0, 0, err
	}
	if err := s.in.send(s.pooled.message(statements, s.txStatus), s.QueryTimeout); err != nil {
		return 0, 0, finish(err)
	}
	if err := s.in.conn.SetWriteDeadline(time.Now().Add(s.QueryTimeout)); err != nil {
		return 0, 0, finish(err)
	}
	for more := true; more; {
		s.out = append(s.out[:0], messageCopyData, 0, 0, 0, 0)
		for len(s.out) < copyChunk && more {
			if s.out, err = next(s.out); err == io.EOF {
				more = false
			} else if err != nil {
				return bytes, 0, finish(err)
			}
		}
		n := len(s.out) - 5
		bytes += int64(n)
		binary.BigEndian.PutUint32(s.out[1:], uint32(n+4))
		if !more {
			s.out = append(s.out, messageCopyDone, 0, 0, 0, 4)
		}
		if _, err := s.in.conn.Write(s.out); err != nil {
			return bytes, 0, finish(fmt.Errorf("send rows: %w", err))
		}
	}
	r, err := s.readResponse(ctx)
	return bytes, r.rowsAffected(), finish(err)
}
