package postgresql

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/support/pick"
)

// A stream moves its slot by reporting a flushed LSN. With synchronous_standby_names = '*' the server takes that for the
// answer of a standby, and releases all commits up to that LSN. So a stream reports an LSN only when no such commit waits.

// confirmation is an LSN, and the transactions that may commit before it and still wait. They may be of any database.
type confirmation struct {
	lsn  uint64
	open []string
}

// confirmApplied moves the slot as far as that releases no commit. After an error the slot stays until the next call.
func (s *logStream) confirmApplied(ctx context.Context) {
	applied := parseLogPosition(s.sink.Confirmed()).lsn // before the query, which then sees each transaction that waits for this LSN
	if applied == s.confirmed {
		return
	}
	s.querying.Lock()
	open, err := s.log.openTransactions(ctx, "current_setting('synchronous_standby_names') <> ''")
	s.querying.Unlock()
	if err != nil || slices.ContainsFunc(s.held.open, func(id string) bool { return slices.Contains(open, id) }) {
		return
	}
	if safe := pick.If(len(open) == 0, applied, s.held.lsn); safe > s.confirmed {
		s.sendStatus(safe)
		s.confirmed = safe
	}
	s.held = confirmation{applied, open}
}

// repeat calls a function at statusInterval until ctx ends.
func repeat(ctx context.Context, call func()) {
	ticker := time.NewTicker(statusInterval)
	defer ticker.Stop()
	for {
		select {
		case <-ticker.C:
			call()
		case <-ctx.Done():
			return
		}
	}
}

// warnOfAbsentStandbys precedes each use of the slot. The server holds back the log of a slot with failover until the
// standbys in synchronized_standby_slots have it.
func (l *changeLog) warnOfAbsentStandbys(ctx context.Context) error {
	if l.version < failoverVersion || l.hasWarnedOfStandbys {
		return nil
	}
	absent, err := sqlconn.FirstColumn(l.query(ctx, `SELECT name[1]
		FROM regexp_matches(lower(current_setting('synchronized_standby_slots', true)), '\w+', 'g') name
		WHERE NOT EXISTS (SELECT FROM pg_replication_slots WHERE slot_name = name[1] AND active) AND EXISTS (SELECT`+l.ownSlot()+` AND failover)`))
	if len(absent) > 0 {
		l.hasWarnedOfStandbys = true
		l.reader.Setup.Log.Warn("the run waits for a standby of the source that is not connected: slot "+strings.Join(absent, ", "),
			"subject", "reader", "hint", "start the standby, or remove its slot from synchronized_standby_slots")
	}
	return err
}
