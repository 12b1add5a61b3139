package binlog

import (
	"context"
	"slices"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/plugins/cdc"
	"github.com/weft-hadoop/weft/plugins/mysql/wire"
)

// A position has the GTIDs of all transactions before it, if the server gives them out. After a failover they find the
// same point in the log of the new primary.

// endWithGTIDs returns the end of the log. No statement tells an offset and its GTIDs of one moment. So it reads the
// GTIDs between two offsets, and adds those that the log has between them.
func (l *Log) endWithGTIDs(ctx context.Context) (logPosition, error) {
	before, err := l.status(ctx)
	if err != nil {
		return logPosition{}, err
	}
	variable := "gtid_binlog_pos"
	if l.variables["gtid_mode"] == "ON" {
		variable = "gtid_executed"
		if err := l.AwaitVisible(ctx, ""); err != nil { // MySQL counts a transaction only when it is visible
			return logPosition{}, err
		}
	}
	text, err := sqlconn.FirstValue(l.query(ctx, "SELECT @@GLOBAL."+variable))
	if err != nil {
		return logPosition{}, err
	}
	after, err := l.status(ctx)
	if err != nil {
		return logPosition{}, err
	}
	stream, err := l.dump(ctx, before.logPosition)
	if err != nil {
		return logPosition{}, wire.WrapError(readLog, err)
	}
	defer stream.Close()
	end := after.logPosition
	set, isKnown := parseGTIDSet(text)
	if before.logPosition != end {
		err = stream.each(ctx, end, func(e event) error {
			if e.beginsTransaction() {
				id, ok := e.gtid()
				isKnown = isKnown && ok
				set.add(id)
			}
			return nil
		})
	}
	end.created = stream.created
	if isKnown {
		end.gtids = gtidsPrefix + set.String()
	}
	return end, err
}

// hasGTIDs reports whether each new transaction gets one. The nodes of Galera may number theirs each on its own.
func (l *Log) hasGTIDs() bool {
	_, isMariaDB := l.variables["gtid_slave_pos"]
	return isMariaDB && l.variables["wsrep_on"] != "ON" || l.variables["gtid_mode"] == "ON"
}

// failover follows the log of a new primary. Each set has the transactions that this log has not shown yet.
type failover struct {
	// applied is the position, and seen has all that may have reached the target beside the log.
	applied, seen, end gtidSet
	// tables are the indexes of the requested tables that have these positions.
	tables []int
}

var errLostInFailover = &cdc.LostError{Why: "the position is from another server, and the log of this one lacks some of its transactions"}

func newFailover(from, seen, end logPosition) (*failover, error) {
	f := new(failover)
	var hasApplied, hasSeen, hasEnd bool
	f.applied, hasApplied = from.gtidSet()
	f.seen, hasSeen = seen.gtidSet()
	f.end, hasEnd = end.gtidSet()
	switch {
	case mayLackReplicated(from, end):
		return nil, errUnloggedReplication
	case !hasApplied || !hasEnd || len(f.applied) == 0: // any server has an empty set
		return nil, &cdc.LostError{Why: "the position is from another server, as after a failover without GTIDs"}
	case !hasSeen || seen.server != from.server:
		return nil, cdc.ErrUnsettledFailover
	case !f.end.includes(f.applied) || !f.end.includes(f.seen):
		return nil, errLostInFailover
	}
	return f, nil
}

// addFailover notes a table whose position is from another server.
func (s *readLoop) addFailover(table int, end logPosition) error {
	t := s.tables[table]
	for _, f := range s.failovers {
		if other := s.tables[f.tables[0]]; other.From == t.From && other.Seen == t.Seen {
			f.tables = append(f.tables, table)
			return nil
		}
	}
	f, err := newFailover(parseLogPosition(t.From), parseLogPosition(t.Seen), end)
	if err != nil {
		return err
	}
	f.tables = []int{table}
	s.failovers = append(s.failovers, f)
	return nil
}

// fileBefore returns the newest file, up to last, before which the log has nothing that one of the positions lacks.
func (l *Log) fileBefore(ctx context.Context, failovers []*failover, last string) (string, error) {
	files, err := sqlconn.FirstColumn(l.query(ctx, "SHOW BINARY LOGS"))
	if err != nil {
		return "", err
	}
	for _, file := range slices.Backward(files[:slices.Index(files, last)+1]) {
		stream, err := l.dump(ctx, logPosition{file: file, offset: firstOffset})
		if err != nil {
			return "", wire.WrapError(readLog, err)
		}
		earlier, ok, err := stream.earlierGTIDs(ctx)
		stream.Close()
		if err != nil {
			return "", wire.WrapError(readLog, err)
		}
		if !ok || slices.ContainsFunc(failovers, func(f *failover) bool { return !f.applied.includes(earlier) }) {
			continue
		}
		for _, f := range failovers {
			for _, r := range earlier {
				f.pass(r)
			}
		}
		return file, nil
	}
	return "", errLostInFailover
}

// earlierGTIDs reads the head of a file. It returns false if that has no list which weft can read.
func (s *eventStream) earlierGTIDs(ctx context.Context) (_ gtidSet, ok bool, _ error) {
	e, err := s.next(ctx)
	if err == nil && e.kind() == eventStartEncryption {
		e, err = s.next(ctx)
	}
	if err != nil || e.kind() != eventPreviousGTIDs && e.kind() != eventMariaGTIDList {
		return nil, false, err
	}
	set, ok := e.earlierGTIDs()
	return set, ok, nil
}

// pass notes transactions of the log, and reports whether they are before the position.
func (f *failover) pass(shown gtidRange) (isApplied bool) {
	f.seen.remove(shown)
	f.end.remove(shown)
	return f.applied.remove(shown)
}

// check follows the last event. The log must have had the position, and all that the server counts as its own.
func (f *failover) check() error {
	if len(f.applied)+len(f.seen)+len(f.end) > 0 {
		return errLostInFailover
	}
	return nil
}
