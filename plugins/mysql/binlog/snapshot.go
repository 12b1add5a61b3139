package binlog

import (
	"context"
	"fmt"
	"strconv"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

var _ changelog.SnapshotChecker = (*Log)(nil)

// viewTries is how often weft looks for a moment in which the log stands still.
const viewTries = 10

// BeginView calls begin, which starts a transaction with a consistent snapshot, and returns what that has seen. queryRow
// must use the connection of this transaction. A view is the text "FROM TO": it has seen the log before FROM, and nothing
// from TO on. Both are equal in MariaDB and Percona Server, and while the log stands still.
func (l *Log) BeginView(ctx context.Context, begin func() error, queryRow func(string) ([]string, error)) (changelog.Snapshot, error) {
	for try := 1; ; try++ {
		from, to, err := l.tryView(ctx, begin, queryRow)
		if err != nil {
			return "", err
		}
		if from == to || try == viewTries {
			return changelog.Snapshot(fmt.Sprintf("%d %d", from.logOffset(), to.logOffset())), nil
		}
	}
}

func (l *Log) tryView(ctx context.Context, begin func() error, queryRow func(string) ([]string, error)) (from, to logPosition, _ error) {
	before, err := l.status(ctx)
	if err == nil {
		err = l.AwaitVisible(ctx, "")
	}
	if err == nil {
		err = begin()
	}
	if err == nil {
		to, err = placeOfSnapshot(queryRow)
	}
	if err != nil || to.file != "" {
		return to, to, err
	}
	after, err := l.status(ctx)
	return before.logPosition, after.logPosition, err
}

// placeOfSnapshot returns the zero value if the server does not tell it.
func placeOfSnapshot(queryRow func(string) ([]string, error)) (seen logPosition, _ error) {
	file, err := queryRow("SHOW STATUS LIKE 'binlog_snapshot_file'")
	if err != nil || len(file) != 2 || file[1] == "" {
		return seen, err
	}
	offset, err := queryRow("SHOW STATUS LIKE 'binlog_snapshot_position'")
	if len(offset) == 2 && err == nil {
		seen.file = file[1]
		seen.offset, err = strconv.ParseInt(offset[1], 10, 64)
	}
	return seen, err
}

// IsInSnapshot implements changelog.SnapshotChecker.
func (l *Log) IsInSnapshot(v changelog.Snapshot, at cdc.Offset, _ *cdc.Change) (isSeen, isKnown bool) {
	var from, to cdc.Offset
	if _, err := fmt.Sscan(string(v), &from, &to); err != nil {
		return false, false
	}
	return at < from, at < from || at >= to
}
