package mysql

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
	"github.com/weft-hadoop/weft/plugins/mysql/wire"
)

var _ changelog.WriteLister = (*Reader)(nil)

// openWritesQuery lists the transactions of the whole server that have changed rows. A prepared one may have no session.
const openWritesQuery = `SELECT trx_id, trx_mysql_thread_id, user FROM information_schema.innodb_trx
	LEFT JOIN information_schema.processlist ON id = trx_mysql_thread_id WHERE trx_rows_modified > 0`

// writeLocksQuery lists the tables that sessions have locked for a write, and the lock of this query itself. That last row
// proves that the server records its locks.
const writeLocksQuery = `SELECT processlist_id, object_schema, object_name, processlist_id = CONNECTION_ID()
	FROM performance_schema.metadata_locks JOIN performance_schema.threads ON thread_id = owner_thread_id
	WHERE object_type = 'TABLE' AND (lock_type <> 'SHARED_READ' OR processlist_id = CONNECTION_ID()) ORDER BY 2, 3`

// OpenWrites implements changelog.WriteLister. Only performance_schema shows the tables of a transaction. Without it, all
// transactions of the server count.
func (r *Reader) OpenWrites(ctx context.Context, tables []cdc.Table) (open []changelog.OpenWrite, _ error) {
	const op = "list the open transactions of the source"
	conn, err := r.catalogConn(ctx, 0)
	if err != nil {
		return nil, err
	}
	transactions, err := conn.query(ctx, openWritesQuery)
	if wire.IsServerError(err, wire.ErrPrivilegeNeeded) {
		a, err := readAccount(ctx, conn.query)
		if err != nil {
			return nil, wire.WrapError(op, err)
		}
		return nil, sqlconn.Fatal(op, plugins.ReasonPermission, remedy.Hint("run: %s", remedy.SQL("GRANT PROCESS ON *.* TO "+a.quoted)), "the account lacks the privilege PROCESS")
	}
	if err != nil || len(transactions) == 0 {
		return nil, wire.WrapError(op, err)
	}
	locks, err := conn.query(ctx, writeLocksQuery)
	if err != nil && wire.ServerErrorOf(err) == nil {
		return nil, wire.WrapError(op, err)
	}
	written, isKnown := tablesBySession(locks, tables, r.Job.Endpoints[0].Targets[0].Database)
	for _, row := range transactions {
		var id, session, user string
		sqlconn.Scan(row, &id, &session, &user)
		switch {
		case session == "0":
			open = append(open, changelog.OpenWrite{ID: id, Session: "a transaction that XA RECOVER shows"})
		case !isKnown || written[session] != nil:
			open = append(open, changelog.OpenWrite{ID: id, Session: "the session " + session + " of " + user, Tables: written[session]})
		}
	}
	return open, nil
}

// tablesBySession reads the rows of writeLocksQuery. It returns false if the server does not show its locks.
func tablesBySession(locks [][]*string, tables []cdc.Table, database string) (written map[string][]string, isKnown bool) {
	written = map[string][]string{}
	for _, row := range locks {
		var session, schema, name string
		var isOwn bool
		sqlconn.Scan(row, &session, &schema, &name, &isOwn)
		isKnown = isKnown || isOwn
		isIt := func(t cdc.Table) bool {
			return strings.EqualFold(t.Name, name) && strings.EqualFold(cmp.Or(t.Schema, database), schema)
		}
		if !isOwn && slices.ContainsFunc(tables, isIt) {
			written[session] = append(written[session], name)
		}
	}
	return written, isKnown
}
