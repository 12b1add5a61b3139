package postgresql

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/weft-hadoop/weft/internal/sql/sqltext"
)

// logStream is a replication connection (PostgreSQL, "Streaming Replication Protocol").
type logStream struct {
	*readLoop
	session *session

	// received is how far the server has read its log.
	received atomic.Uint64
	writing  sync.Mutex
	stop     context.CancelFunc
	beating  sync.WaitGroup

	// confirmed is how far the slot has moved. held is a later LSN that waits for commits.
	confirmed uint64
	held      confirmation
	// querying guards the connection of log.
	querying sync.Mutex
}

// The messages within the data of a stream.
const (
	messageCopyBoth  = 'W'
	messageLogData   = 'w'
	messageKeepalive = 'k'
	messageStatus    = 'r'
)

const syntaxError = "42601"

// statusInterval is far below the default of wal_sender_timeout, which is a minute.
const statusInterval = 2 * time.Second

// noReplicationError says why a read cannot use a replication connection. It has passed nothing to its sink.
type noReplicationError struct{ error }

// replicate reads on a replication connection.
func (loop *readLoop) replicate(ctx context.Context) (err error) {
	if !loop.hasFreeSender { // the server would log its refusal as an error
		return noReplicationError{errors.New("max_wal_senders is used up")}
	}
	s := &logStream{readLoop: loop}
	if s.session, err = s.log.connectForReplication(ctx); err != nil {
		return cmp.Or(context.Cause(ctx), error(noReplicationError{err}))
	}
	if err := s.start(ctx); err != nil {
		s.session.close()
		if sqlState(err) == syntaxError { // a pooler has passed the command to an ordinary connection
			return noReplicationError{err}
		}
		return s.log.wrapReadError(err)
	}
	beat, stop := context.WithCancel(context.WithoutCancel(ctx))
	s.stop = stop
	s.beating.Go(func() { repeat(beat, func() { s.sendStatus(0) }) }) // also while a slow target holds the read up
	s.beating.Go(func() { repeat(beat, func() { s.confirmApplied(beat) }) })
	err = s.receive(ctx)
	s.close()
	if err != nil {
		return err
	}
	return s.log.awaitEnd(ctx, s.invisible)
}

func (s *logStream) start(ctx context.Context) error {
	l, in := s.log, s.session.in
	defer in.CancelOn(ctx)()
	var options []string
	for _, option := range l.pluginOptions() {
		options = append(options, option[0]+" "+sqltext.QuoteText(option[1]))
	}
	err := in.send(fmt.Sprintf("START_REPLICATION SLOT %s LOGICAL %s (%s)", quote(l.slot), lsnText(s.reached.lsn), strings.Join(options, ", ")), s.session.QueryTimeout)
	if err != nil {
		return err
	}
	switch kind, payload, _, err := in.next(ctx, controlBytes); {
	case err != nil:
		return err
	case kind == messageError:
		return failCopy(ctx, in, payload)
	case kind != messageCopyBoth:
		return fmt.Errorf("start replication: message %q where the log was expected", kind)
	}
	in.IdleTimeout = decodeTimeout // Probe notices a server that is gone
	return nil
}

// sendStatus lets the slot move on to confirmed, unless that is 0. The last message names no flushed LSN, because a server
// that shuts down would wait until that is the end of its log. Only that message names the received LSN, which would
// release the commits with remote_write beside a flushed one.
func (s *logStream) sendStatus(confirmed uint64) {
	var out []byte
	for _, flushed := range slices.Compact([]uint64{confirmed, 0}) {
		const length = 4 + 1 + 4*8 + 1
		out = append(binary.BigEndian.AppendUint32(append(out, messageCopyData), length), messageStatus)
		for _, number := range []uint64{cmp.Or(flushed, s.received.Load()), flushed, 0, uint64(time.Now().UnixMicro() - epochMicros)} {
			out = binary.BigEndian.AppendUint64(out, number)
		}
		out = append(out, 0) // it needs no answer
	}
	s.write(out)
}

func (s *logStream) write(message []byte) {
	s.writing.Lock()
	defer s.writing.Unlock()
	conn := s.session.in.conn
	if conn.SetWriteDeadline(time.Now().Add(s.session.QueryTimeout)) == nil {
		_, _ = conn.Write(message) // receive notices a broken connection
	}
}

// receive passes the messages to the read loop until that is at its end.
func (s *logStream) receive(ctx context.Context) error {
	in := s.session.in
	defer in.CancelOn(ctx)()
	for !s.isAtEnd {
		kind, payload, _, err := in.next(ctx, math.MaxInt32)
		switch {
		case err != nil:
			return s.log.wrapError(err)
		case kind == messageError:
			return s.log.wrapReadError(serverError(payload))
		case kind != messageCopyData:
			return s.log.wrapError(errStreamEnded)
		}
		m := &logMessage{rest: payload}
		switch m.byte() {
		case messageLogData:
			m.take(3 * 8) // two LSNs and a time
			err = s.take(m)
		case messageKeepalive:
			err = s.keepAlive(m)
		}
		if err == nil && s.strangers != nil {
			s.querying.Lock()
			err = s.refuseNewPartitions(ctx)
			s.querying.Unlock()
		}
		if err != nil {
			return err
		}
	}
	return nil
}

var errStreamEnded = errors.New("the server has ended the stream of its log")

// keepAlive takes the message by which the server says that it has sent all transactions before an LSN.
func (s *logStream) keepAlive(m *logMessage) error {
	sent := m.uint64()
	m.uint64() // time
	s.received.Store(sent)
	if wantsAnswer := m.byte() != 0; wantsAnswer {
		s.sendStatus(0)
	}
	if s.isOpen {
		return nil
	}
	return s.commit(offsetBefore(sent))
}

// releaseWait is how long close waits for the server to release the slot.
const releaseWait = 2 * time.Second

// close ends the stream in order, so that the next reader finds the slot free, and the server logs no error.
func (s *logStream) close() {
	s.stop()
	s.beating.Wait()
	ctx, cancel := context.WithTimeout(context.Background(), releaseWait)
	defer cancel()
	s.confirmApplied(ctx)
	in := s.session.in
	stop := in.CancelOn(ctx)
	s.write([]byte{messageCopyDone, 0, 0, 0, 4})
	for {
		kind, _, _, err := in.next(ctx, controlBytes)
		if err != nil {
			break
		}
		if kind == messageReady {
			_ = in.markIdle() // the connection is closed next
			break
		}
	}
	stop()
	s.session.close()
}
