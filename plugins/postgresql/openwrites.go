package postgresql

import (
	"context"
	"slices"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

var _ changelog.WriteLister = (*Reader)(nil)

// openWritesQuery lists the tables, with their ancestors, on which a transaction with an id has the lock of a write. A
// prepared transaction has no process. Autovacuum takes such a lock to cut off empty pages.
const openWritesQuery = `WITH RECURSIVE locks AS (SELECT * FROM pg_locks WHERE granted AND pid IS DISTINCT FROM pg_backend_pid()),
written (virtualtransaction, pid, relation) AS (
	SELECT virtualtransaction, pid, relation FROM locks
	WHERE database = (SELECT oid FROM pg_database WHERE datname = current_database())
		AND mode IN ('RowExclusiveLock', 'ShareRowExclusiveLock', 'ExclusiveLock', 'AccessExclusiveLock')
		AND virtualtransaction IN (SELECT virtualtransaction FROM locks WHERE locktype = 'transactionid')
	UNION SELECT virtualtransaction, pid, inhparent FROM written JOIN pg_inherits ON inhrelid = relation)
SELECT virtualtransaction,
	CASE WHEN written.pid IS NULL THEN 'a transaction in pg_prepared_xacts' ELSE format('the session %s of %s', written.pid, usename) END,
	nspname, relname, pg_table_is_visible(c.oid)
FROM written JOIN pg_class c ON c.oid = relation JOIN pg_namespace n ON n.oid = relnamespace LEFT JOIN pg_stat_activity a ON a.pid = written.pid
WHERE written.pid IS NULL OR usename IS NOT NULL
ORDER BY 1, 3, 4`

// OpenWrites implements changelog.WriteLister.
func (r *Reader) OpenWrites(ctx context.Context, tables []cdc.Table) (open []changelog.OpenWrite, _ error) {
	s, err := r.connect(ctx, 0)
	if err != nil {
		return nil, err
	}
	rows, err := s.lookUp(ctx, openWritesQuery)
	for _, row := range rows {
		var write changelog.OpenWrite
		var schema, name string
		var isVisible bool
		sqlconn.Scan(row, &write.ID, &write.Session, &schema, &name, &isVisible)
		if !slices.ContainsFunc(tables, func(t cdc.Table) bool { return t.Name == name && (t.Schema == schema || t.Schema == "" && isVisible) }) {
			continue
		}
		if len(open) == 0 || open[len(open)-1].ID != write.ID {
			open = append(open, write)
		}
		last := &open[len(open)-1]
		last.Tables = append(last.Tables, name)
	}
	return open, r.WrapError("list the open transactions of the source", err)
}
