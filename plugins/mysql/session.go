package mysql

import (
	"context"
	"fmt"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/plugins"
)

// unpausedNetWrite is a net_write_timeout of one day, in seconds. It is used if a result
// cannot be suspended, or if the connection must not be lost.
const unpausedNetWrite = 86400

// begin makes r.bulk a connection without a result in flight, and takes the view
// that the split is read in.
func (r *Reader) begin(ctx context.Context, p sqlread.Split) error {
	if err := r.connect(ctx, p.Endpoint); err != nil {
		return err
	}
	if err := r.awaitReplica(ctx, p); err != nil {
		return err
	}
	if err := r.beginView(ctx, p); err != nil {
		return err
	}
	return r.sameDefinition(ctx, p) // the server detects a later ALTER TABLE
}

func (r *Reader) beginView(ctx context.Context, p sqlread.Split) error {
	switch {
	case r.view != nil:
		return nil
	case !p.Ordered:
		return r.allowSlowClient(ctx, r.bulk)
	case r.Setup.Consistency == plugins.ConsistencyNone:
		return nil
	}
	err := r.bulk.run(ctx, startView)
	if serverErrorOf(err) != nil {
		r.Setup.Log.Debug("no view of a split that outlives a query", "server", r.address(r.bulkEnd), "err", err)
		return nil
	}
	r.begun = err == nil
	return err
}

// startView begins a transaction with a consistent view. Its reads block only DDL such as ALTER
// TABLE.
const startView = "START TRANSACTION WITH CONSISTENT SNAPSHOT"

// allowSlowClient raises net_write_timeout, so that the server waits for a slow writer.
func (r *Reader) allowSlowClient(ctx context.Context, w *bulkConn) error {
	err := w.run(ctx, fmt.Sprintf("SET SESSION net_write_timeout = %d", unpausedNetWrite))
	if serverErrorOf(err) != nil {
		return nil // a MySQL derivative without this feature
	}
	return err
}

// End implements sqlread.Rows.
func (r *Reader) End(ctx context.Context) error {
	if !r.begun {
		return nil
	}
	r.begun = false
	if err := r.bulk.run(ctx, "COMMIT"); err != nil {
		r.unusable = true // all rows were read; the next split gets another connection
	}
	return nil
}

// usable reports whether a new command can be sent over the connection, once its
// result is ended.
func (r *Reader) usable() bool { return r.bulk != nil && !r.unusable && !r.bulk.in.torn }

// connect makes r.bulk an idle connection to the endpoint, at the first address that works.
func (r *Reader) connect(ctx context.Context, end int) error {
	if r.view != nil {
		return r.connectInView(ctx, end)
	}
	if r.usable() && r.bulkEnd == end && !r.inResult && r.prepared == nil {
		return nil
	}
	r.closeBulk()
	w, err := tryAddresses(ctx, r, end, func(s sqlconn.Login) (*bulkConn, error) {
		return dialBulk(ctx, s, r.sessionSetup(end))
	})
	if err != nil {
		return err
	}
	r.bulk, r.bulkEnd = w, end
	return nil
}

// closeBulk closes the connection for rows, and with it ends its result and view.
func (r *Reader) closeBulk() {
	switch {
	case r.bulk == nil:
	case r.inResult || !r.usable():
		r.bulk.close()
	default:
		r.bulk.leave()
	}
	r.bulk, r.prepared, r.inResult, r.begun, r.unusable = nil, nil, false, false, false
}

// setup is a statement that a session starts with.
type setup struct {
	statement string
	// optional: the server may refuse it; proxies and MySQL derivatives do
	// not know every variable.
	optional bool
}

// allRows removes sql_select_limit, which would silently truncate results.
var allRows = setup{statement: "SET SESSION sql_select_limit = 18446744073709551615", optional: true}

// sessionStatements returns the statements of a session: must, rest and own. It repeats must after own,
// because DataX's examples set sql_mode, and SET NAMES utf8 turns characters into question marks.
func sessionStatements(must, rest []setup, own []string, again ...setup) []setup {
	list := append(append([]setup(nil), must...), rest...)
	for _, statement := range own {
		list = append(list, setup{statement: statement})
	}
	if len(own) > 0 {
		list = append(append(list, must...), again...)
	}
	return list
}

// inUTF8 keeps texts unchanged.
var inUTF8 = setup{statement: "SET NAMES utf8mb4"}

// sessionSetup returns the first statements of a reader's session. They allow zero dates in
// literals, because a position can be one. They lift timeouts for slow writers and long reads.
// REPEATABLE READ gives all queries of a transaction one view without blocking. Estimate needs
// current statistics and the traditional EXPLAIN format.
func sessionSetup(zone sessionZone, own []string) []setup {
	return sessionStatements(append(zone.statements(), inUTF8, allRows,
		setup{statement: "SET SESSION sql_mode = REPLACE(REPLACE(REPLACE(@@SESSION.sql_mode, 'NO_ZERO_DATE', ''), " +
			"'NO_ZERO_IN_DATE', ''), 'PAD_CHAR_TO_FULL_LENGTH', '')", optional: true},
	), []setup{
		{statement: "SET SESSION TRANSACTION ISOLATION LEVEL REPEATABLE READ", optional: true},
		{statement: "SET SESSION wait_timeout = 86400 /*M!100101 , max_statement_time = 0 */ /*!50708 , max_execution_time = 0 */ " +
			"/*!80003 , information_schema_stats_expiry = 0 */ /*!80032 , explain_format = 'TRADITIONAL' */", optional: true},
	}, own)
}
