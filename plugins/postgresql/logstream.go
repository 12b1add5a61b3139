package postgresql

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

var _ cdc.Streamer = (*changeLog)(nil)

// OffsetOf implements cdc.Streamer.
func (l *changeLog) OffsetOf(p, end cdc.Position) (cdc.Offset, bool) {
	parsed := parseLogPosition(p)
	return parsed.place(), parsed.server != "" && parsed.server == parseLogPosition(end).server
}

// catalogueQuery returns a digest of the catalogue. Each change of a row gives it another xmin; statistics do not.
// Temporary tables come and go all the time, so they do not count.
const catalogueQuery = `SELECT concat_ws(' ',
	(SELECT count(*) || '/' || sum(xmin::text::bigint) FROM pg_class WHERE relpersistence <> 't'),
	(SELECT sum(a.xmin::text::bigint) FROM pg_attribute a JOIN pg_class c ON c.oid = attrelid WHERE attrelid >= 16384 AND attnum > 0 AND relpersistence <> 't'),
	(SELECT sum(k.xmin::text::bigint) FROM pg_constraint k JOIN pg_class c ON c.oid = conrelid WHERE relpersistence <> 't'),
	(SELECT sum(xmin::text::bigint) FROM pg_enum), (SELECT sum(xmin::text::bigint) FROM pg_inherits),
	(SELECT sum(xmin::text::bigint) FROM pg_publication), (SELECT sum(xmin::text::bigint) FROM pg_publication_rel), %s)`

// catalogueShare is the inverse of the share of time that Probe spends on the catalogue.
const catalogueShare = 200

// probed is what Probe knows of the catalogue.
type probed struct {
	cdc.Probe
	// next is when it may look again.
	next time.Time
}

// Probe implements cdc.Streamer. The catalogue cannot change while the log stands still.
func (l *changeLog) Probe(ctx context.Context) (cdc.Probe, error) {
	var lsn int64
	if err := l.scan(ctx, "SELECT pg_current_wal_flush_lsn() - '0/0'", &lsn); err != nil {
		return cdc.Probe{}, err
	}
	end := placeBefore(uint64(lsn))
	if began := time.Now(); end != l.probed.End && began.After(l.probed.next) {
		schemas := pick(l.version >= schemaPublicationVersion, "(SELECT sum(xmin::text::bigint) FROM pg_publication_namespace)", "NULL")
		if err := l.scan(ctx, fmt.Sprintf(catalogueQuery, schemas), &l.probed.Catalogue); err != nil {
			return cdc.Probe{}, err
		}
		l.probed.End = end
		l.probed.next = began.Add(min(catalogueShare*time.Since(began), maxCataloguePause))
	}
	return cdc.Probe{End: end, Catalogue: l.probed.Catalogue}, nil
}

const maxCataloguePause = 10 * time.Second

// EvictStream implements cdc.Streamer. The server would wait a minute for a frozen follower.
func (l *changeLog) EvictStream(ctx context.Context) error {
	return l.scan(ctx, "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE application_name = 'weft' AND usename = current_user "+
		"AND backend_type = 'walsender' AND pid = (SELECT active_pid"+l.ownSlot()+")")
}

// AwaitTransactions implements cdc.Streamer.
func (l *changeLog) AwaitTransactions(ctx context.Context, ids []string) error {
	open, err := l.openTransactions(ctx, "true")
	if err != nil {
		return err
	}
	return l.awaitEnd(ctx, slices.DeleteFunc(open, func(id string) bool { return !slices.Contains(ids, id) }))
}

// logStream is a replication connection (PostgreSQL, "Streaming Replication Protocol").
type logStream struct {
	log     *changeLog
	session *session
	window  *windowReader
	// unproven has the starts whose markers the log has not shown yet. It must show them before horizon.
	unproven []logPosition
	horizon  uint64
	reached  logPosition
	isOpen   bool // within a transaction

	// received is how far the server has read its log.
	received atomic.Uint64
	writing  sync.Mutex
	stop     context.CancelFunc
	beating  sync.WaitGroup

	// applied is how far the target has the log, and confirmed how far the slot has moved. held waits in between.
	applied   atomic.Uint64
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

// statusInterval is far below the default of wal_sender_timeout, which is a minute.
const statusInterval = 2 * time.Second

// OpenStream implements cdc.Streamer.
func (l *changeLog) OpenStream(ctx context.Context, r cdc.StreamRequest) (cdc.Stream, error) {
	text, err := l.End(ctx)
	if err != nil {
		return nil, err
	}
	end := parseLogPosition(text)
	s := &logStream{log: l, window: l.newWindowReader(r.Tables), horizon: end.lsn}
	for _, start := range r.Starts {
		s.unproven = append(s.unproven, parseLogPosition(start))
	}
	s.reached = s.unproven[0]
	s.window.from, s.window.end.lsn = s.reached, math.MaxUint64
	s.window.isStream = true
	if s.reached.server != end.server {
		return nil, &cdc.LostError{Why: "the source has had a failover"}
	}
	if err := l.checkStart(ctx, s.reached, end); err != nil {
		return nil, err
	}
	if s.session, err = l.connectForReplication(ctx); err != nil {
		return nil, l.wrapError(err)
	}
	if err := s.start(ctx); err != nil {
		s.session.close()
		return nil, l.wrapReadError(err)
	}
	beat, stop := context.WithCancel(context.WithoutCancel(ctx))
	s.stop = stop
	s.beating.Go(func() { repeat(beat, func() { s.sendStatus(0) }) }) // also while a slow target holds Read up
	s.beating.Go(func() { repeat(beat, func() { s.confirmApplied(beat) }) })
	return s, nil
}

func (s *logStream) start(ctx context.Context) error {
	l, in := s.log, s.session.in
	defer in.CancelOn(ctx)()
	err := in.send(fmt.Sprintf("START_REPLICATION SLOT %s LOGICAL %s (proto_version '1', publication_names %s%s)", quote(l.slot), lsnText(s.reached.lsn),
		sqltext.QuoteText(quote(l.publication)), pick(l.version >= messagesVersion, ", messages 'true'", "")), s.session.QueryTimeout)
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
		_, _ = conn.Write(message) // Read notices a broken connection
	}
}

// Position implements cdc.Stream.
func (s *logStream) Position() cdc.Position {
	if len(s.unproven) > 0 {
		return ""
	}
	return s.reached.text()
}

// Read implements cdc.Stream.
func (s *logStream) Read(ctx context.Context, sink cdc.StreamSink) error {
	in := s.session.in
	defer in.CancelOn(ctx)()
	s.window.sink = sink
	for {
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
			err = s.handle(ctx, m, sink)
		case messageKeepalive:
			err = s.keepAlive(m, sink)
		}
		if err != nil {
			return err
		}
	}
}

var errStreamEnded = errors.New("the server has ended the stream of its log")

// keepAlive takes the message by which the server says that it has sent all transactions before an LSN.
func (s *logStream) keepAlive(m *logMessage, sink cdc.StreamSink) error {
	sent := m.uint64()
	m.uint64() // time
	s.received.Store(sent)
	if wantsAnswer := m.byte() != 0; wantsAnswer {
		s.sendStatus(0)
	}
	if s.isOpen {
		return nil
	}
	return s.reach(placeBefore(sent), sink)
}

func (s *logStream) handle(ctx context.Context, m *logMessage, sink cdc.StreamSink) error {
	w, ahead := s.window, *m
	kind := ahead.byte()
	if kind == 'B' {
		if err := s.reach(placeBefore(ahead.uint64()), sink); err != nil {
			return err
		}
		s.isOpen = true
	}
	if kind == 'R' {
		if err := s.refuseNewPartition(ctx, ahead.uint32(), sink); err != nil {
			return err
		}
	}
	if err := w.handle(m); err != nil || kind != 'C' {
		return err
	}
	s.isOpen = false
	s.unproven = slices.DeleteFunc(s.unproven, func(p logPosition) bool { return p.isMarker(&w.change) })
	if w.isInside {
		s.reached = logPosition{lsn: w.commit, server: s.reached.server, marker: w.change.Transaction, marked: w.change.Committed.Unix(), isAfter: true}
	}
	return s.reach(placeBefore(w.commit)+1, sink)
}

func (s *logStream) reach(place cdc.Offset, sink cdc.StreamSink) error {
	if len(s.unproven) > 0 && place > placeBefore(s.horizon) {
		return errNoMarker
	}
	return sink.Reach(place)
}

// releaseWait is how long Close waits for the server to release the slot.
const releaseWait = 2 * time.Second

// Close implements cdc.Stream. It ends the stream in order, so that the next reader finds the slot free.
func (s *logStream) Close() {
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
