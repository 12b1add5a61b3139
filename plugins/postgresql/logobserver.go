package postgresql

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// This file looks at the log beside its consumer. It creates no slot, moves none, and logs no message.

var _ interface {
	changelog.Observer
	changelog.SlotObserver
} = (*changeLog)(nil)

// Head implements changelog.Observer. The place of the next insert also follows the asynchronous commits.
func (l *changeLog) Head(ctx context.Context) (cdc.Position, error) {
	var position string
	err := l.scan(ctx, "SELECT format('%s %s 0 0', lsn, "+serverAtLSN+") FROM pg_control_system(), pg_current_wal_insert_lsn() AS lsn "+
		"WHERE NOT pg_is_in_recovery()", &position)
	if err == nil && position == "" {
		err = errors.New("the source is a standby")
	}
	return cdc.Position(position), err
}

// maxBorrowedBytes limits the log that the server decodes through a borrowed slot. A run that needs the slot waits meanwhile.
const maxBorrowedBytes = 256 << 20

// BorrowSlot implements changelog.SlotObserver. The name of the consumer's slot may be unknown, so it takes the slot of
// weft that is nearest before the position.
func (l *changeLog) BorrowSlot(ctx context.Context, from, head cdc.Position) (bool, error) {
	isOwn := "left(slot_name, 5) = 'weft_'"
	if name := l.reader.config.Slot; name != "" {
		isOwn = "slot_name = " + sqltext.QuoteText(name)
	}
	end := parseLogPosition(head)
	var slot string
	var isFree bool
	err := l.scan(ctx, fmt.Sprintf("SELECT slot_name, NOT active AND %s - restart_lsn <= %d FROM pg_replication_slots s "+
		"WHERE database = current_database() AND %s AND (%s) IS NOT TRUE AND confirmed_flush_lsn <= %s ORDER BY confirmed_flush_lsn DESC, active LIMIT 1",
		end.literal(), maxBorrowedBytes, isOwn, isSlotLost, parseLogPosition(from).literal()), &slot, &isFree)
	switch {
	case err != nil:
		return false, err
	case slot == "":
		return false, &cdc.LostError{Why: "no slot of weft has the log after the position of the target; the reader's setting slot names another one"}
	case !isFree:
		return false, nil
	}
	l.slot = slot
	return true, l.awaitFlush(ctx, end)
}

// awaitFlush waits until a slot shows the asynchronous commits before a position. The server flushes those within three
// times wal_writer_delay. Other records may wait much longer.
func (l *changeLog) awaitFlush(ctx context.Context, p logPosition) error {
	var isFlushed bool
	var delayMillis int64
	err := l.scan(ctx, "SELECT pg_current_wal_flush_lsn() >= "+p.literal()+", setting FROM pg_settings WHERE name = 'wal_writer_delay'", &isFlushed, &delayMillis)
	if err != nil || isFlushed {
		return err
	}
	return retry.Sleep(ctx, 3*time.Duration(delayMillis)*time.Millisecond)
}

// askingName is the application_name by which a session asks for a position. Each account may set it and see it.
const askingName = "'weft diff waits for a position'"

// isAskedForPosition is the condition by which Probe notices AskForPosition.
const isAskedForPosition = "EXISTS (SELECT FROM pg_stat_activity WHERE application_name = " + askingName + " AND datname = current_database())"

// AskForPosition implements changelog.SlotObserver. A follower probes each second. The name ends with the statement, so it
// cannot stay in the session of a pooler.
func (l *changeLog) AskForPosition(ctx context.Context) error {
	return l.scan(ctx, "SELECT set_config('application_name', "+askingName+", true), pg_sleep(1.2)")
}

// TimeOf implements changelog.SlotObserver.
func (l *changeLog) TimeOf(p cdc.Position) time.Time { return time.Unix(parseLogPosition(p).marked, 0) }
