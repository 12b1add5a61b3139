package postgresql

import (
	"context"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
)

// waitQuery describes a lock for which a session of weft waits. It leaves out the statement of the holder, which may have values.
const waitQuery = `SELECT coalesce('a lock on ' || l.relation::regclass, 'a lock on a row') || ' that process ' || holder.pid || ' holds'
	|| coalesce(' (user ' || holder.usename || coalesce(', ' || nullif(holder.application_name, ''), '') || coalesce(', ' || holder.state, '') || ')', '')
FROM pg_stat_activity own
JOIN pg_locks l ON l.pid = own.pid AND NOT l.granted
JOIN pg_stat_activity holder ON holder.pid = ANY (pg_blocking_pids(own.pid))
WHERE own.application_name = 'weft' AND own.usename = session_user AND own.datname = current_database()
ORDER BY holder.application_name = 'weft', own.pid LIMIT 1`

// findWait is sqlconn.System.FindWait.
func findWait(ctx context.Context, query sqlconn.RowQuery) (string, error) {
	row, err := query(ctx, waitQuery)
	if len(row) == 0 || row[0] == nil {
		return "", err
	}
	return *row[0], err
}
