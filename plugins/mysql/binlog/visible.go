package binlog

import (
	"context"
	"regexp"
	"slices"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// AwaitVisible implements cdc.Log. A transaction is logged before it is visible, and may wait for a replica in between.
func (l *Log) AwaitVisible(ctx context.Context, _ cdc.Position) error {
	list := func() ([]string, error) { return l.committingSessions(ctx) }
	ids, err := list()
	if err != nil {
		return err
	}
	return changelog.AwaitEnd(ctx, l.logger, ids, list, "SHOW PROCESSLIST shows the sessions with these ids")
}

var _ changelog.TransactionWaiter = (*Log)(nil)

// AwaitTransactions implements changelog.TransactionWaiter. The list of sessions does not name their transactions, so it waits for all.
func (l *Log) AwaitTransactions(ctx context.Context, _ []string) error {
	return l.AwaitVisible(ctx, "")
}

// committing selects the sessions that may be within a commit. MySQL 5.7 shows an explicit one as starting. A session that
// waits for the lock of a backup has logged nothing yet. Nor has the applier of a replica that waits for its turn, unless
// another session commits for it.
const committing = `SELECT id FROM information_schema.processlist
	WHERE id <> CONNECTION_ID() AND command NOT LIKE 'Binlog Dump%' AND command <> 'Sleep'
	AND (state LIKE '%commit%' OR state LIKE '%semi-sync ACK%' OR state IN ('query end', 'Writing to binlog', 'closing tables')
		OR state IN ('starting', 'init') AND info IS NOT NULL)
	AND state <> 'Waiting for commit lock' AND state NOT LIKE 'Waiting for % transaction to %commit%'`

// committingSessions returns the sessions whose transactions may be logged, but not visible. A thread of the server, such
// as the applier of a group, can rest in the state of its last commit. GTIDs tell it apart: a session owns one from before
// it logs a transaction until that is visible.
func (l *Log) committingSessions(ctx context.Context) ([]string, error) {
	ids, err := sqlconn.FirstColumn(l.query(ctx, committing))
	if err != nil || len(ids) == 0 || l.variables["gtid_mode"] != "ON" {
		return ids, err
	}
	owned, err := sqlconn.FirstValue(l.query(ctx, "SELECT @@GLOBAL.gtid_owned"))
	isOwner := map[string]bool{}
	for _, match := range gtidOwner.FindAllStringSubmatch(owned, -1) {
		isOwner[match[1]] = true
	}
	return slices.DeleteFunc(ids, func(id string) bool { return !isOwner[id] }), err
}

// gtidOwner finds the sessions in a text like UUID:7#12:8#13. The next UUID may follow a session without a separator.
var gtidOwner = regexp.MustCompile(`#(\d+?)(?:[0-9a-f]{8}-|\b)`)
