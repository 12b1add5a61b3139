package mysql

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/weft-hadoop/weft/plugins/mysql/wire"
)

const (
	// A result may stay unread for net_write_timeout / writeTimeoutShare.
	writeTimeoutShare = 3
	// interruptDeadline limits cancelling a result, including killQuery.
	interruptDeadline = 10 * time.Second
)

// IdleLimit implements sqlread.Suspender. It returns a third of net_write_timeout.
func (r *Reader) IdleLimit() time.Duration {
	if r.bulk == nil {
		return 0
	}
	return r.bulk.server.netWriteTimeout / writeTimeoutShare
}

// Suspend implements sqlread.Suspender. It kills the query and keeps the transaction with its
// view. If that fails, it closes the connection; in a snapshot it returns the error.
func (r *Reader) Suspend(ctx context.Context) (txEnded bool, err error) {
	err = errNoSnapshot
	if r.snapshot != nil || r.inTransaction {
		err = r.interrupt(ctx)
	}
	switch {
	case err == nil:
		return false, nil
	case ctx.Err() != nil:
		return false, ctx.Err()
	case r.snapshot != nil:
		r.unusable = true
		return false, err
	}
	r.Setup.Log.Debug("connection given up to end a result", "server", r.address(r.bulkEndpoint), "err", err)
	r.closeBulk()
	return true, nil
}

// errNoSnapshot makes the caller close the connection instead of cancelling its query.
var errNoSnapshot = errors.New("no view to keep")

// interrupt cancels the current result and leaves the connection idle. After an error the
// connection is unusable.
func (r *Reader) interrupt(ctx context.Context) error {
	ctx, cancel := context.WithTimeoutCause(ctx, interruptDeadline, fmt.Errorf("not ended within %s", interruptDeadline))
	defer cancel()
	if r.bulk.in.outOfSync {
		return errors.New("end a query: a packet was truncated")
	}
	if err := r.bulk.killQuery(ctx); err != nil {
		return fmt.Errorf("kill the query: %w", err)
	}
	if err := r.bulk.drainKilled(ctx); err != nil {
		return fmt.Errorf("end a query: %w", err)
	}
	r.inResult = false
	if st := r.prepared; st != nil {
		r.prepared = nil
		return r.bulk.closeStatement(*st)
	}
	return nil
}

// killQuery ends the query whose result the connection is receiving.
func (conn *bulkConn) killQuery(ctx context.Context) error {
	conn.hasKilled = conn.server.connectionID != ""
	return runningQuery{connectionID: conn.server.connectionID, server: conn.server.name}.kill(ctx, conn.login)
}

// drainKilled discards the rest of a killed result. If the result ended first, an empty statement
// absorbs the KILL.
func (conn *bulkConn) drainKilled(ctx context.Context) error {
	stop := conn.in.CancelOn(ctx)
	err := conn.discardRows(ctx)
	if !stop() && err == nil {
		err = ctx.Err()
	}
	if wire.IsServerError(err, wire.ErrInterrupted) {
		return nil
	}
	if err == nil {
		err = conn.exec(ctx, "DO 0")
	}
	if wire.IsServerError(err, wire.ErrInterrupted) {
		return nil
	}
	return err
}

// discardRows reads to the end of the result.
func (conn *bulkConn) discardRows(ctx context.Context) error {
	for {
		p, size, err := conn.in.next(ctx, controlBytes)
		if err != nil {
			return err
		}
		if done, err := endOfRows(p, size); done || err != nil {
			return err
		}
	}
}
