package mysql

import (
	"cmp"
	"context"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/plugins/cdc"
)

var _ cdc.Streamer = (*binlog)(nil)

// place orders the files by the numbers in their names.
func (p logPosition) place() cdc.Offset {
	const offsetBits = 40
	number, _ := strconv.ParseUint(p.file[strings.LastIndexByte(p.file, '.')+1:], 10, 64) // the server adds one to each name
	return cdc.Offset(number<<offsetBits | uint64(p.offset))
}

// OffsetOf implements cdc.Streamer.
func (l *binlog) OffsetOf(p, end cdc.Position) (cdc.Offset, bool) {
	parsed := parseLogPosition(p)
	return parsed.place(), parsed.server != "" && parsed.server == parseLogPosition(end).server && parsed.offset <= math.MaxUint32
}

// Probe implements cdc.Streamer.
func (l *binlog) Probe(ctx context.Context) (cdc.Probe, error) {
	s, err := l.status(ctx)
	return cdc.Probe{End: s.place()}, err
}

// EvictStream implements cdc.Streamer. Any number of streams can read the log.
func (l *binlog) EvictStream(context.Context) error { return nil }

// AwaitTransactions implements cdc.Streamer.
func (l *binlog) AwaitTransactions(ctx context.Context, _ []string) error {
	return l.AwaitVisible(ctx, "")
}

// logStream finds the ends of the transactions among the events.
type logStream struct {
	window *windowReader
	// known has the starts and an end, as far as they are ahead. The log must have their files.
	known []logPosition
	// at follows the last event, and reached the last transaction.
	at, reached logPosition
	// gtids has the transactions up to at, if hasGTIDs.
	gtids    gtidSet
	hasGTIDs bool
	isOpen   bool // within a transaction
}

// OpenStream implements cdc.Streamer.
func (l *binlog) OpenStream(ctx context.Context, r cdc.StreamRequest) (cdc.Stream, error) {
	end, err := l.End(ctx)
	if err != nil {
		return nil, err
	}
	s := &logStream{window: l.newWindowReader(r.Tables)}
	for _, p := range append(slices.Clone(r.Starts), end) {
		s.known = append(s.known, parseLogPosition(p))
	}
	s.at, s.reached = s.known[0], s.known[0]
	if last := s.known[len(s.known)-1]; s.at.server != last.server {
		return nil, &cdc.LostError{Why: "the source has had a failover"}
	} else if s.at.place() > last.place() {
		return nil, errLogReset
	}
	var serverID uint32
	if r.IsEndless {
		serverID = 1<<31 | rand.Uint32() // the server waits only for a replica. A second one with this id would end the first
	}
	if s.window.stream, err = l.dumpAs(ctx, s.at, serverID); err != nil {
		return nil, wrapReadError(err)
	}
	return s, nil
}

// wrapReadError classifies the error of a dump.
func wrapReadError(err error) error {
	if isServerError(err, errReadingLog) {
		return &cdc.LostError{Why: "the log was purged or reset (" + serverErrorOf(err).Message + ")"}
	}
	return wrapError(readLog, err)
}

// Confirm implements cdc.Stream.
func (s *logStream) Confirm(cdc.Position) {}

// Close implements cdc.Stream.
func (s *logStream) Close() { s.window.stream.close() }

// Position implements cdc.Stream.
func (s *logStream) Position() cdc.Position {
	p := s.reached
	if p.offset > math.MaxUint32 { // no dump can begin there. The next file follows at once
		return ""
	}
	p.gtids = ""
	if s.hasGTIDs {
		p.gtids = gtidsPrefix + s.gtids.String()
	}
	return p.text()
}

// Read implements cdc.Stream.
func (s *logStream) Read(ctx context.Context, sink cdc.StreamSink) error {
	events := s.window.stream
	defer events.conn.in.CancelOn(ctx)()
	s.window.sink, s.window.streamSink = sink, sink
	if err := s.reach(sink); err != nil {
		return err
	}
	for {
		e, err := events.next(ctx)
		if err != nil {
			return wrapReadError(err)
		}
		if err := s.handle(ctx, e, sink); err != nil {
			return err
		}
	}
}

// eventsBetweenTransactions are the stop of the server, the lists of GTIDs, checkpoints, and the start of a file.
var eventsBetweenTransactions = []byte{3, 161, eventPreviousGTIDs, eventMariaGTIDList, eventStartEncryption, eventFormat}

// handle ends a transaction at its last event, if that shows. After a definition only the next event shows it.
func (s *logStream) handle(ctx context.Context, e event, sink cdc.StreamSink) error {
	kind := e.kind()
	isBetween := slices.Contains(eventsBetweenTransactions, kind)
	hasNoPlace := kind == eventRotate || kind == eventHeartbeat || kind == eventHeartbeatV2
	if s.isOpen && (isBetween || hasNoPlace || e.beginsTransaction()) {
		if err := s.reach(sink); err != nil {
			return err
		}
	}
	if hasNoPlace || isBetween && e.nextOffset() == 0 { // the server has made it up for this connection
		return nil
	}
	if !s.isOpen {
		sink.Begin()
		s.isOpen = true
	}
	if events := s.window.stream; events.file != s.at.file {
		s.at.file, s.at.offset, s.at.created = events.file, 0, events.created
	}
	if next := e.nextOffset(); next != 0 {
		s.at.offset += int64(uint32(next - s.at.offset)) // an event has only the low 32 bits
	}
	if e.beginsTransaction() {
		id, ok := e.gtid()
		s.hasGTIDs = s.hasGTIDs && ok
		if s.hasGTIDs {
			s.gtids.add(id)
		}
	}
	if err := s.window.handle(ctx, e); err != nil {
		return err
	}
	isAtKnown := len(s.known) > 0 && s.at.offset == s.known[0].offset && s.at.file == s.known[0].file
	if isBetween || isAtKnown || kind == eventXID || kind == eventPayload || kind == eventXAPrepare || kind == eventQuery && endsWithCommit(e) {
		return s.reach(sink)
	}
	return nil
}

// endsWithCommit recognizes the end of a transaction on an engine without transactions. A zero byte ends the name of the database.
func endsWithCommit(e event) bool {
	return strings.HasSuffix(string(e[max(len(e)-7, 0):]), "\x00COMMIT")
}

// reach ends the open transaction. A position that weft has taken before proves the file, and tells the GTIDs.
func (s *logStream) reach(sink cdc.StreamSink) error {
	s.isOpen, s.reached = false, s.at
	for len(s.known) > 0 && s.known[0].place() <= s.at.place() {
		known := s.known[0]
		s.known = s.known[1:]
		if known.file == s.window.stream.file && known.created != s.window.stream.created {
			return errLogReset
		}
		if set, ok := known.gtidSet(); ok && known.place() == s.at.place() {
			s.gtids, s.hasGTIDs = set, true
		}
	}
	return sink.Reach(s.at.place())
}

// mayConcern reports whether a definition may have created or altered a table in a schema of the stream.
func (w *windowReader) mayConcern(database string, s loggedStatement) bool {
	if s.has("TEMPORARY") || !s.has("TABLE", "TABLES", "INDEX", "VIEW", "DATABASE", "SCHEMA") {
		return false
	}
	isNamed := map[string]bool{strings.ToLower(database): true}
	for len(s) > 0 {
		rest := s
		isNamed[strings.ToLower(cmp.Or(rest.identifier(), database))] = true
		s = s[1:]
	}
	for name := range w.log.tables {
		if isNamed[strings.ToLower(name.Schema)] {
			return true
		}
	}
	return false
}
