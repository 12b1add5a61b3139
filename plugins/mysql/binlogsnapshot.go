package mysql

import (
	"context"
	"errors"
	"fmt"
	"strconv"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

var (
	_ changelog.SnapshotRecorder = (*Reader)(nil)
	_ changelog.SnapshotChecker  = (*binlog)(nil)
)

// RecordSnapshots implements changelog.SnapshotRecorder.
func (r *Reader) RecordSnapshots(into *changelog.RecordedSnapshot) { r.notedView = into }

// viewTries is how often weft looks for a moment in which the log stands still.
const viewTries = 10

// noteView begins the transaction of a split that is one statement. A view is the text "FROM TO": it has seen the log
// before FROM, and nothing from TO on. Both are equal in MariaDB and Percona Server, and while the log stands still.
func (r *Reader) noteView(ctx context.Context) error {
	if r.checkEngines(ctx) != nil { // such a table has no views
		return nil
	}
	opened, err := r.OpenLog(ctx, "")
	if err != nil {
		return err
	}
	log := opened.(*binlog)
	for range viewTries {
		before, err := log.status(ctx)
		if err == nil {
			err = log.AwaitVisible(ctx, "")
		}
		if err == nil {
			err = r.bulk.exec(ctx, startSnapshot)
		}
		r.inTransaction = err == nil
		if err != nil {
			return err
		}
		if err := r.storeView(ctx, log, before.logPosition); !errors.Is(err, errLogMoves) {
			return err
		}
	}
	return nil
}

var errLogMoves = errors.New("the log has grown while a view began")

func (r *Reader) storeView(ctx context.Context, log *binlog, from logPosition) error {
	to, err := r.placeOfSnapshot(ctx)
	if err != nil {
		return err
	}
	if to.file != "" {
		from = to
	} else {
		after, err := log.status(ctx)
		if err != nil {
			return err
		}
		to = after.logPosition
	}
	r.notedView.Store(changelog.Snapshot(fmt.Sprintf("%d %d", from.logOffset(), to.logOffset())))
	if from != to {
		return errLogMoves
	}
	return nil
}

// placeOfSnapshot returns the zero value if the server does not tell it.
func (r *Reader) placeOfSnapshot(ctx context.Context) (seen logPosition, _ error) {
	file, err := r.bulk.queryRow(ctx, "SHOW STATUS LIKE 'binlog_snapshot_file'")
	if err != nil || len(file) != 2 || file[1] == "" {
		return seen, err
	}
	offset, err := r.bulk.queryRow(ctx, "SHOW STATUS LIKE 'binlog_snapshot_position'")
	if len(offset) == 2 && err == nil {
		seen.file = file[1]
		seen.offset, err = strconv.ParseInt(offset[1], 10, 64)
	}
	return seen, err
}

// IsInSnapshot implements changelog.SnapshotChecker.
func (l *binlog) IsInSnapshot(v changelog.Snapshot, at cdc.Offset, _ *cdc.Change) (isSeen, isKnown bool) {
	var from, to cdc.Offset
	if _, err := fmt.Sscan(string(v), &from, &to); err != nil {
		return false, false
	}
	return at < from, at < from || at >= to
}
