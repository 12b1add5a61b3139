package mysql

import (
	"context"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
)

const ownSession = `p.user = substring_index(user(), '@', 1) AND p.time >= 5`

// waitQueries describe a lock for which a session of this account waits. The second needs the privilege PROCESS, and so
// does oldTransactionQuery.
var waitQueries = []string{
	`SELECT concat('a ', lower(substring(p.state, 13))) FROM information_schema.processlist p WHERE p.state LIKE 'Waiting for %lock' AND ` + ownSession,
	`SELECT 'a lock on a row' FROM information_schema.innodb_trx t JOIN information_schema.processlist p ON p.id = t.trx_mysql_thread_id
	WHERE t.trx_state = 'LOCK WAIT' AND ` + ownSession,
}

// oldTransactionQuery names the likely holder. Only performance_schema knows it for sure, and that is often off.
const oldTransactionQuery = `SELECT concat('; the oldest open transaction is that of connection ', p.id, ' (user ', p.user, ')')
FROM information_schema.innodb_trx t JOIN information_schema.processlist p ON p.id = t.trx_mysql_thread_id
WHERE t.trx_state != 'LOCK WAIT' AND p.id != connection_id() ORDER BY t.trx_started LIMIT 1`

// findWait is sqlconn.System.FindWait.
func findWait(ctx context.Context, query sqlconn.RowQuery) (string, error) {
	for _, text := range waitQueries {
		lock, err := query(ctx, text+" LIMIT 1")
		if err != nil {
			return "", err
		}
		if len(lock) == 0 || lock[0] == nil {
			continue
		}
		if holder, err := query(ctx, oldTransactionQuery); err == nil && len(holder) > 0 && holder[0] != nil {
			return *lock[0] + *holder[0], nil
		}
		return *lock[0], nil
	}
	return "", nil
}
