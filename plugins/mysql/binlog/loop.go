package binlog

import (
	"cmp"
	"context"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/plugins/cdc"
	"github.com/weft-hadoop/weft/plugins/mysql/wire"
)

// logOffset orders the files by the numbers in their names.
func (p logPosition) logOffset() cdc.Offset {
	const offsetBits = 40
	number, _ := strconv.ParseUint(p.file[strings.LastIndexByte(p.file, '.')+1:], 10, 64) // the server adds one to each name
	return cdc.Offset(number<<offsetBits | uint64(p.offset))
}

// OffsetOf implements cdc.Log. Each server has its own files.
func (l *Log) OffsetOf(p, end cdc.Position) (cdc.Offset, bool) {
	parsed := parseLogPosition(p)
	return parsed.logOffset(), parsed.server != "" && parsed.server == parseLogPosition(end).server
}

// Probe implements cdc.Log.
func (l *Log) Probe(ctx context.Context) (cdc.Probe, error) {
	s, err := l.status(ctx)
	return cdc.Probe{End: s.logOffset()}, err
}

// readLoop finds the ends of the transactions among the events, and the start of each table.
type readLoop struct {
	*rangeReader
	// ahead has the starts on this server and the end of the request, as far as they are ahead. The log must have their files.
	ahead []knownPosition
	// failovers has the starts on other servers, until the end of the request has proved them.
	failovers []*failover
	// at follows the last event. fileOffset is the offset at which its file begins.
	at         logPosition
	fileOffset cdc.Offset
	// gtids has the transactions up to at, if hasGTIDs.
	gtids    gtidSet
	hasGTIDs bool
	// isOpen says that at is within a transaction, and isApplied that each table has that transaction already.
	isOpen, isApplied bool
	// currentPosition is the method position. A method value would be allocated for each transaction.
	currentPosition func() cdc.Position
}

// knownPosition is a position of this server that weft has taken before. tables has the one that starts there, if any.
type knownPosition struct {
	logPosition
	tables []int
}

var errLogReset = &cdc.LostError{Why: "the log was reset, or the server was restored"}

// Read implements cdc.Log.
func (l *Log) Read(ctx context.Context, r cdc.Request, sink cdc.Sink) error {
	end := parseLogPosition(r.End)
	if r.Until != "" && !slices.ContainsFunc(r.Tables, func(t cdc.TableRequest) bool { return !parseLogPosition(t.From).isAt(end) }) {
		return nil
	}
	if l.server() != end.server {
		return changelog.ErrFailoverJustNow
	}
	loop := &readLoop{rangeReader: l.newRangeReader(r.Tables, sink)}
	loop.isStream = r.IsStream
	loop.currentPosition = loop.position
	err := loop.run(ctx, end, r.Until == "")
	switch {
	case wire.IsServerError(err, wire.ErrReadingLog):
		return &cdc.LostError{Why: "the log was purged or reset (" + wire.ServerErrorOf(err).Message + ")"}
	case err != nil || !r.AwaitsVisible:
		return err
	}
	return l.AwaitVisible(ctx, r.End)
}

func (s *readLoop) run(ctx context.Context, end logPosition, isEndless bool) (err error) {
	if err := s.findStart(ctx, end); err != nil {
		return err
	}
	var serverID uint32
	if isEndless {
		serverID = 1<<31 | rand.Uint32() // the server waits only for a replica. A second one with this id would end the first
	}
	if s.stream, err = s.log.dumpAs(ctx, s.at, serverID); err != nil {
		return wire.WrapError(readLog, err)
	}
	defer s.stream.Close()
	s.enterFile(s.at.offset)
	for err = s.commit(); err == nil && (isEndless || len(s.ahead) > 0); {
		var e event
		if e, err = s.stream.next(ctx); err != nil {
			return wire.WrapError(readLog, err)
		}
		err = s.take(ctx, e)
	}
	return err
}

// findStart notes the position of each table, and sets at to the oldest one.
func (s *readLoop) findStart(ctx context.Context, end logPosition) error {
	for i, t := range s.tables {
		s.isBeforeStart[i] = true
		switch from := parseLogPosition(t.From); {
		case from.offset > math.MaxUint32:
			return &cdc.LostError{Why: "the position is beyond the first 4 GiB of its file"}
		case from.server != end.server:
			if err := s.addFailover(i, end); err != nil {
				return err
			}
		case from.logOffset() > end.logOffset():
			return errLogReset
		default:
			s.ahead = append(s.ahead, knownPosition{from, []int{i}})
		}
	}
	s.ahead = append(s.ahead, knownPosition{logPosition: end})
	slices.SortStableFunc(s.ahead, func(a, b knownPosition) int { return cmp.Compare(a.logOffset(), b.logOffset()) })
	s.at = s.ahead[0].logPosition
	if s.failovers == nil {
		return nil
	}
	file, err := s.log.fileBefore(ctx, s.failovers, s.at.file)
	s.at = logPosition{file: file, offset: firstOffset, server: end.server}
	return err
}

// enterFile moves at into the file that the server is sending.
func (s *readLoop) enterFile(offset int64) {
	s.at.file, s.at.created = s.stream.file, s.stream.created
	s.fileOffset = logPosition{file: s.at.file}.logOffset()
	s.at.offset = offset
}

// eventsBetweenTransactions are the stop of the server, the lists of GTIDs, checkpoints, and the start of a file.
var eventsBetweenTransactions = []byte{3, 161, eventPreviousGTIDs, eventMariaGTIDList, eventStartEncryption, eventFormat}

// take ends a transaction at its last event, if that shows. After a definition only the next event shows it.
func (s *readLoop) take(ctx context.Context, e event) error {
	kind, begins := e.kind(), e.beginsTransaction()
	isBetween := slices.Contains(eventsBetweenTransactions, kind)
	hasNoOffset := kind == eventRotate || kind == eventHeartbeat || kind == eventHeartbeatV2
	if s.isOpen && (isBetween || hasNoOffset || begins) {
		if err := s.commit(); err != nil {
			return err
		}
	}
	if hasNoOffset || isBetween && e.nextOffset() == 0 { // the server has made it up for this connection
		return nil
	}
	s.isOpen = true
	if s.stream.file != s.at.file {
		s.enterFile(0)
	}
	if next := e.nextOffset(); next != 0 {
		s.at.offset += int64(uint32(next - s.at.offset)) // an event has only the low 32 bits
	}
	var err error
	if begins {
		err = s.beginTransaction(e)
	} else if !s.isApplied {
		err = s.handle(ctx, e)
	}
	isAtKnown := len(s.ahead) > 0 && s.at.offset == s.ahead[0].offset && s.at.file == s.ahead[0].file
	if err == nil && (isBetween || isAtKnown || kind == eventXID || kind == eventPayload || kind == eventXAPrepare || kind == eventQuery && endsWithCommit(e)) {
		return s.commit()
	}
	return err
}

// endsWithCommit recognizes the end of a transaction on an engine without transactions. A zero byte ends the name of the database.
func endsWithCommit(e event) bool {
	return strings.HasSuffix(string(e[max(len(e)-7, 0):]), "\x00COMMIT")
}

// beginTransaction takes the event with a GTID. After a failover, that tells which tables have the transaction already.
func (s *readLoop) beginTransaction(e event) error {
	id, hasID := e.gtid()
	s.begin(e, id, hasID)
	if s.hasGTIDs = s.hasGTIDs && hasID; s.hasGTIDs {
		s.gtids.add(id)
	}
	if s.failovers == nil {
		return nil
	}
	if !hasID {
		return errLostInFailover
	}
	for _, f := range s.failovers {
		s.setBeforeStart(f.tables, f.pass(id))
	}
	s.isApplied = !slices.Contains(s.isBeforeStart, false)
	return nil
}

func (s *readLoop) setBeforeStart(tables []int, isBefore bool) {
	for _, table := range tables {
		s.isBeforeStart[table] = isBefore
	}
}

// commit ends the open transaction. A position that weft has taken before proves the file, and tells the GTIDs.
func (s *readLoop) commit() error {
	s.isOpen, s.isApplied = false, false
	at := s.fileOffset + cdc.Offset(s.at.offset)
	for len(s.ahead) > 0 && s.hasReached(&s.ahead[0].logPosition, at) {
		known := s.ahead[0]
		s.ahead = s.ahead[1:]
		if known.file == s.at.file && known.created != s.at.created {
			return errLogReset
		}
		if set, ok := known.gtidSet(); ok && known.logOffset() == at {
			s.gtids, s.hasGTIDs = set, true
		}
		s.setBeforeStart(known.tables, false)
	}
	if len(s.ahead) == 0 && s.failovers != nil {
		for _, f := range s.failovers {
			if err := f.check(); err != nil {
				return err
			}
			s.setBeforeStart(f.tables, false)
		}
		s.failovers = nil
	}
	return s.sink.Commit(at, s.currentPosition)
}

// hasReached spares the parsing of the name in the file that is read.
func (s *readLoop) hasReached(p *logPosition, at cdc.Offset) bool {
	if p.file == s.at.file {
		return p.offset <= s.at.offset
	}
	return p.logOffset() <= at
}

// position returns "" until the log has reached the starts of all tables, and has proved those of other servers.
func (s *readLoop) position() cdc.Position {
	p := s.at
	if len(s.ahead) > 1 || s.failovers != nil || p.offset > math.MaxUint32 { // no dump can begin beyond 4 GiB. The next file follows at once
		return ""
	}
	p.gtids = ""
	if s.hasGTIDs {
		p.gtids = gtidsPrefix + s.gtids.String()
	}
	return p.text()
}
