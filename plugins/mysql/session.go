package mysql

import (
	"context"
	"errors"
	"fmt"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/mysql/wire"
)

// longNetWriteTimeout is a net_write_timeout of one day, in seconds. It is used if a result
// cannot be suspended, or if the connection must not be lost.
const longNetWriteTimeout = 86400

// begin makes r.bulk a connection without a result in flight, and takes the view
// that the split is read in.
func (r *Reader) begin(ctx context.Context, split sqlread.Split) error {
	if err := r.connect(ctx, split.Endpoint); err != nil {
		return err
	}
	if r.snapshot != nil && r.Setup.Table != "" {
		if err := r.checkOneOfMany(ctx); err != nil {
			return err
		}
	}
	if err := r.awaitReplica(ctx, split); err != nil {
		return err
	}
	if err := r.beginTransaction(ctx, split); err != nil {
		return err
	}
	return r.checkTableVersion(ctx, split) // the server detects a later ALTER TABLE
}

func (r *Reader) beginTransaction(ctx context.Context, split sqlread.Split) error {
	if r.notedView != nil {
		r.notedView.Store("")
	}
	switch {
	case r.snapshot != nil:
		return nil
	case r.ContinuesView() && !r.inTransaction:
		return &plugins.Error{Class: plugins.Transient, Err: errors.New("the connection with the view of the table is gone")}
	case !split.Ordered:
		if err := r.allowSlowClient(ctx, r.bulk); err != nil {
			return err
		}
		if r.notedView != nil {
			return r.noteView(ctx)
		}
		if !r.NeedsView() {
			return nil
		}
	case r.Setup.Consistency == plugins.ConsistencyNone:
		return nil
	}
	if r.ContinuesView() {
		return nil
	}
	err := r.bulk.exec(ctx, startSnapshot)
	if r.hasNoViews = wire.ServerErrorOf(err) != nil; r.hasNoViews {
		r.Setup.Log.Debug("no view of a split that outlives a query", "server", r.address(r.bulkEndpoint), "err", err)
		return nil
	}
	r.inTransaction = err == nil
	return err
}

// startSnapshot begins a transaction with a consistent view. Its reads block only DDL such as ALTER
// TABLE.
const startSnapshot = "START TRANSACTION WITH CONSISTENT SNAPSHOT"

// allowSlowClient raises net_write_timeout, so that the server waits for a slow writer.
func (r *Reader) allowSlowClient(ctx context.Context, conn *bulkConn) error {
	if r.IsPrompt {
		return nil
	}
	err := conn.exec(ctx, fmt.Sprintf("SET SESSION net_write_timeout = %d", longNetWriteTimeout))
	if wire.ServerErrorOf(err) != nil {
		return nil // a MySQL derivative without this feature
	}
	conn.allowsSlowClient = true
	return err
}

// EndSplit implements sqlread.RowSource.
func (r *Reader) EndSplit(ctx context.Context) error {
	if !r.inTransaction {
		return nil
	}
	r.inTransaction = false
	if err := r.bulk.exec(ctx, "COMMIT"); err != nil {
		r.unusable = true // all rows were read; the next split gets another connection
	}
	return nil
}

// usable reports whether a new command can be sent over the connection, once its
// result is ended.
func (r *Reader) usable() bool { return r.bulk != nil && !r.unusable && !r.bulk.in.outOfSync }

// connect makes r.bulk an idle connection to the endpoint, at the first address that works.
func (r *Reader) connect(ctx context.Context, endpoint int) error {
	if r.snapshot != nil {
		return r.connectInSnapshot(ctx, endpoint)
	}
	if r.usable() && r.bulkEndpoint == endpoint && !r.inResult && r.prepared == nil {
		return nil
	}
	r.closeBulk()
	if conn, found := r.idleBulks(endpoint).Take(ctx, pingBulk); found {
		r.bulk, r.bulkEndpoint = conn, endpoint
		return nil
	}
	conn, err := tryAddresses(ctx, r, endpoint, func(login sqlconn.Login) (*bulkConn, error) {
		return dialBulk(ctx, login, r.sessionSetup(endpoint))
	})
	if err != nil {
		return err
	}
	r.bulk, r.bulkEndpoint = conn, endpoint
	return nil
}

// closeBulk closes the connection for rows, and with it ends its result and view.
func (r *Reader) closeBulk() {
	switch {
	case r.bulk == nil:
	case r.inResult || !r.usable():
		r.bulk.close()
	default:
		r.bulk.quit()
	}
	r.bulk, r.prepared, r.inResult, r.inTransaction, r.unusable = nil, nil, false, false, false
}
