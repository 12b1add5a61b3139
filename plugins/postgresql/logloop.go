package postgresql

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// The messages of pgoutput arrive on one of two transports, and readLoop.take handles them all:
//
//	logStream  a replication connection. It sends while it decodes, waits for new transactions, and moves the slot
//	peek       an SQL function. It needs no further connection, but decodes all into a temporary file first

// Read implements cdc.Log.
func (l *changeLog) Read(ctx context.Context, r cdc.Request, sink cdc.Sink) error {
	if r.Until != "" && !slices.ContainsFunc(r.Tables, func(t cdc.TableRequest) bool { return t.From != r.Until }) {
		return nil
	}
	loop, err := l.newReadLoop(ctx, r, sink)
	if err != nil {
		return err
	}
	if r.IsStream {
		err := loop.replicate(ctx)
		refusal, isRefused := errors.AsType[noReplicationError](err)
		if !isRefused {
			return err
		}
		l.reader.Setup.Log.Warn("the log is read with SQL functions, because the source gives no replication connection: "+refusal.Error(),
			"subject", "reader", "hint", "connect to the server itself, without a pooler, and leave room in max_wal_senders")
	}
	for {
		if err := loop.peek(ctx); err != nil || r.Until != "" {
			return err
		}
		if r, err = l.nextPoll(ctx, r, sink); err != nil {
			return err
		}
		if loop, err = l.newReadLoop(ctx, r, sink); err != nil {
			return err
		}
	}
}

// nextPoll waits for an interval, and returns the request for the log after the end of the last one.
func (l *changeLog) nextPoll(ctx context.Context, r cdc.Request, sink cdc.Sink) (_ cdc.Request, err error) {
	if err := retry.Sleep(ctx, r.Interval); err != nil {
		return r, err
	}
	if confirmed := sink.Confirmed(); confirmed != "" { // each peek begins at the slot
		if err := l.Confirm(ctx, confirmed); err != nil {
			return r, err
		}
	}
	last := r.End
	r.Tables = slices.Clone(r.Tables)
	for i := range r.Tables {
		r.Tables[i].From, r.Tables[i].Seen = last, last
	}
	if r.End, err = l.End(ctx); err == nil && parseLogPosition(r.End).server != parseLogPosition(last).server {
		err = changelog.ErrFailoverJustNow
	}
	return r, err
}

// readLoop finds the ends of the transactions, and proves that the log continues the positions of the tables.
type readLoop struct {
	*rangeReader
	log *changeLog
	// end is the end of the request. The proofs must be complete there.
	end logPosition
	// reached follows the last transaction. text is its cdc.Position, or "" until position has made that.
	reached logPosition
	text    cdc.Position
	// currentPosition is the method position. A method value would be allocated for each transaction.
	currentPosition func() cdc.Position
	// isOpen says that a transaction has begun, and isAtEnd that the read has stopped at the end.
	isOpen, isAtEnd bool
	// stopsAtEnd holds unless a replication connection waits for new transactions.
	stopsAtEnd bool
	// hasFreeSender says that max_wal_senders has room for a replication connection.
	hasFreeSender bool
	// strangers are the relations that Inspect has not seen, and that may be new partitions of a table.
	strangers []stranger
}

var errNoMarker = &cdc.LostError{Why: "the log lacks the mark of the last run: the source was restored"}

func (l *changeLog) newReadLoop(ctx context.Context, r cdc.Request, sink cdc.Sink) (_ *readLoop, err error) {
	s := &readLoop{rangeReader: l.newRangeReader(r, sink), log: l, end: parseLogPosition(r.End), stopsAtEnd: r.Until != ""}
	s.currentPosition = s.position
	for i, t := range r.Tables {
		from, seen := parseLogPosition(t.From), parseLogPosition(t.Seen)
		isPromoted := from.database() == s.end.database() && l.version >= messagesVersion
		switch {
		case from.server != s.end.server && !isPromoted || from.lsn > s.end.lsn:
			return nil, &cdc.LostError{Why: "the position is from another server, or from before a failover or a restore"}
		case from.server != s.end.server && seen.server != from.server:
			return nil, cdc.ErrUnsettledFailover
		case from.server != s.end.server:
			s.unmet = appendNew(appendNew(s.unmet, from), seen)
		}
		if from != s.end { // the mark of the end follows the end
			s.unproven = appendNew(s.unproven, from)
		}
		if s.starts[i] = from.offset(); i == 0 || from.offset() < s.reached.offset() {
			s.reached = from
		}
	}
	s.oldest = s.reached.offset()
	if err := s.checkSlot(ctx); err != nil || !r.AwaitsVisible {
		return s, err
	}
	s.open, err = l.openTransactions(ctx, "true")
	return s, err
}

func appendNew(list []logPosition, p logPosition) []logPosition {
	if slices.Contains(list, p) {
		return list
	}
	return append(list, p)
}

// checkSlot is needed because a slot that is ahead of a position skips the gap without an error.
func (s *readLoop) checkSlot(ctx context.Context) error {
	l, server, hasStart := s.log, "", false
	err := l.scan(ctx, "SELECT "+serverAtLSN+", (SELECT confirmed_flush_lsn <= "+s.reached.literal()+l.ownSlot()+"), "+
		"(SELECT count(*) FROM pg_stat_get_wal_senders()) < current_setting('max_wal_senders')::int FROM pg_control_system(), pg_current_wal_lsn() AS lsn",
		&server, &hasStart, &s.hasFreeSender)
	switch {
	case err != nil:
		return err
	case server != s.end.server:
		return changelog.ErrFailoverJustNow
	case !hasStart:
		return &cdc.LostError{Why: "slot " + l.slot + " begins after the position: it was lost or removed, the target was restored, or another job uses it"}
	}
	return l.warnOfAbsentStandbys(ctx)
}

// take handles one message of pgoutput.
func (s *readLoop) take(m *logMessage) error {
	peeked := *m
	kind := peeked.byte()
	switch kind {
	case 'B':
		if err := s.commit(offsetBefore(peeked.uint64())); err != nil || s.isAtEnd {
			return err
		}
		s.isOpen = true
	case 'R':
		s.noteStranger(peeked.uint32())
	}
	if err := s.handle(m); err != nil || kind != 'C' {
		return err
	}
	s.isOpen = false
	if s.isInside {
		s.reached = logPosition{lsn: s.commitLSN, server: s.end.server, marker: s.change.Transaction, marked: s.change.Committed.Unix(), isAfter: true}
		s.text = ""
	}
	return s.commit(offsetBefore(s.commitLSN) + 1)
}

// commit says that the sink has all transactions before an offset.
func (s *readLoop) commit(at cdc.Offset) error {
	switch end := s.end.offset(); {
	case at < end:
	case len(s.unmet) > 0:
		return &cdc.LostError{Why: "the source has had a failover, and this server lacks transactions that the last run has read"}
	case len(s.unproven) > 0:
		return errNoMarker
	case s.stopsAtEnd:
		at, s.isAtEnd = end, true
		s.reached, s.text = s.end, ""
	}
	return s.sink.Commit(at, s.currentPosition)
}

// position returns "" while a proof is missing, or while a change of a new partition may have been passed over.
func (s *readLoop) position() cdc.Position {
	if len(s.unproven)+len(s.unmet)+len(s.strangers) > 0 {
		return ""
	}
	if s.text == "" {
		s.text = s.reached.text()
	}
	return s.text
}

// pluginOptions returns the options of pgoutput, as names and values. New servers send the transaction of End only with its message.
func (l *changeLog) pluginOptions() [][2]string {
	options := [][2]string{{"proto_version", "1"}, {"publication_names", quote(l.publication)}}
	if l.version >= messagesVersion {
		options = append(options, [2]string{"messages", "true"})
	}
	return options
}

// peek reads up to the end of the request with an SQL function. The slot stays where it is.
func (s *readLoop) peek(ctx context.Context) error {
	s.stopsAtEnd = true
	if err := s.log.wrapReadError(s.takePeeked(ctx)); err != nil {
		return err
	}
	if err := s.refuseNewPartitions(ctx); err != nil {
		return err
	}
	s.reached, s.text = s.end, ""
	if err := s.commit(s.end.offset()); err != nil {
		return err
	}
	return s.log.awaitEnd(ctx, s.invisible)
}

func (s *readLoop) takePeeked(ctx context.Context) error {
	session, err := s.log.reader.connect(ctx, 0)
	if err != nil {
		return err
	}
	arguments := fmt.Sprintf("%s, %s, NULL", sqltext.QuoteText(s.log.slot), s.end.literal())
	for _, option := range s.log.pluginOptions() {
		arguments += ", " + sqltext.QuoteText(option[0]) + ", " + sqltext.QuoteText(option[1])
	}
	in := session.in
	rows, err := startCopy(ctx, in, copyOf("SELECT data FROM pg_logical_slot_peek_binary_changes("+arguments+")"), decodeTimeout)
	if err != nil {
		return err
	}
	defer in.CancelOn(ctx)()
	defer func(usual time.Duration) { in.IdleTimeout = usual }(in.IdleTimeout)
	in.IdleTimeout = decodeTimeout
	for {
		tuple, _, err := rows.next(ctx, math.MaxInt32)
		if err == errCopyDone {
			return nil
		} else if err != nil {
			return err
		}
		if data, _, _ := fieldAt(tuple, 2); !s.isAtEnd {
			if err := s.take(&logMessage{rest: data}); err != nil {
				return err
			}
		}
	}
}

// wrapReadError classifies an error of decoding.
func (l *changeLog) wrapReadError(err error) error {
	switch sqlState(err) {
	case undefinedObject:
		return &cdc.LostError{Why: "the publication or the slot was removed since the last run"}
	case notInPrerequisiteState:
		return &cdc.LostError{Why: "the server has removed the log of slot " + l.slot}
	case invalidCharacter, untranslatableCharacter:
		return &cdc.LostError{Why: "the log has a text that the server cannot send as UTF-8"}
	}
	return l.wrapError(err)
}
