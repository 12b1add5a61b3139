package mysql

import (
	"context"

	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/plugins/mysql/wire"
)

var _ sqlread.QueueProber = (*Reader)(nil)

// HasQueue implements sqlread.QueueProber. The query reads no row, but waits as the queries of an application do: behind
// an ALTER or a LOCK TABLES, and in MyISAM behind any writer. A second is the shortest wait that MySQL knows.
func (r *Reader) HasQueue(ctx context.Context, s sqlread.Split) (bool, error) {
	if err := r.connect(ctx, s.Endpoint); err != nil {
		return false, err
	}
	err := r.bulk.exec(ctx, "SET SESSION autocommit = 1, lock_wait_timeout = 1 /*M!100300 - 1 */")
	switch {
	case err != nil:
	case r.ReadsOnlyItsTable(s):
		_, err = r.bulk.queryRow(ctx, "SELECT 1 FROM "+r.Job.FromItem(s)+" LIMIT 0")
	default: // the server might run a subquery
		_, err = r.definitions(ctx, r.Job.Statement(s, r.Setup.Columns, nil))
	}
	if wire.IsServerError(err, wire.ErrLockWait) {
		return true, nil
	}
	return false, r.noteFailure(ctx, err)
}
