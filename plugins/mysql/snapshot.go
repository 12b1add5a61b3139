package mysql

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/plugins"
)

var _ plugins.Snapshotter = (*Reader)(nil)

// lockSeconds limits how long other writers are blocked: once while we wait for the lock, and once
// while we hold it.
const lockSeconds = 5

// attachment is a reader's state in a snapshot. InnoDB cannot export a view, so a spare connection
// is opened at the start.
type attachment struct {
	token string
	spare *bulkConn
}

// Acquire implements plugins.Snapshotter with FLUSH TABLES WITH READ LOCK, like mysqldump and
// mydumper. If this process freezes, the server's idle timeout ends the lock, and Release fails.
func (r *Reader) Acquire(ctx context.Context) (plugins.Snapshot, error) {
	const op = "lock the source for a snapshot"
	if len(r.Job.Ends) != 1 {
		return plugins.Snapshot{}, sqlconn.Fatal(op, plugins.ReasonConfig, "use consistency: split, or a job for each server",
			"the job reads from %d servers, which have no moment in common", len(r.Job.Ends))
	}
	if err := r.Job.Resolve(ctx, r); err != nil {
		return plugins.Snapshot{}, fault(op, err)
	}
	if err := r.checkEngines(ctx); err != nil {
		return plugins.Snapshot{}, err
	}
	w, err := r.dial(ctx)
	if err != nil {
		return plugins.Snapshot{}, err
	}
	if err := lock(ctx, w); err != nil {
		w.close()
		return plugins.Snapshot{}, lockFault(op, err)
	}
	r.lock = w
	return plugins.Snapshot{Token: w.who.server + "/" + rand.Text(), Point: pointOf(ctx, w)}, nil
}

func lock(ctx context.Context, w *bulkConn) error {
	for _, statement := range []string{
		fmt.Sprintf("SET SESSION lock_wait_timeout = %d, SESSION wait_timeout = %d", lockSeconds, 2*lockSeconds),
		"FLUSH TABLES WITH READ LOCK",
	} {
		if err := w.run(ctx, statement); err != nil {
			return err
		}
	}
	return nil
}

// lockFault adds a hint to the error of a failed lock.
func lockFault(op string, err error) error {
	e := serverErrorOf(err)
	switch {
	case isServerError(err, errPrivilegeNeeded, errLoginDenied, errDatabaseDenied, errPreventedByOption):
		return &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonPermission, Op: op, Err: e,
			Hint: "GRANT RELOAD ON *.* to the user of the job, or set consistency: split"}
	case isServerError(err, errLockWait):
		return &plugins.Error{Class: plugins.Transient, Reason: plugins.ReasonTimeout, Op: op,
			Hint: "long queries or ALTER TABLE keep tables busy: run when they have ended, or set consistency: split",
			Err:  fmt.Errorf("no lock within %d s: %w", lockSeconds, e)}
	}
	return fault(op, err)
}

// pointOf returns the binlog position and the GTIDs, if the account may see them.
func pointOf(ctx context.Context, w *bulkConn) string {
	var parts []string
	for _, query := range []string{"SHOW MASTER STATUS", "SHOW BINARY LOG STATUS"} {
		if row, err := w.ask(ctx, query); err == nil && len(row) >= 2 {
			parts = append(parts, "binlog "+row[0]+":"+row[1])
			break
		}
	}
	for _, variable := range []string{"@@GLOBAL.gtid_executed", "@@GLOBAL.gtid_binlog_pos"} {
		if row, err := w.ask(ctx, "SELECT "+variable); err == nil && len(row) == 1 && row[0] != "" {
			parts = append(parts, "gtid "+strings.ReplaceAll(row[0], "\n", ""))
			break
		}
	}
	return strings.Join(parts, ", ")
}

// checkEngines refuses tables without transactions.
func (r *Reader) checkEngines(ctx context.Context) error {
	for _, table := range r.Job.Ends[0].Tables {
		m, err := r.catalog(ctx, 0)
		if err != nil {
			return err
		}
		row, err := m.row(ctx, "SELECT t.engine, e.transactions FROM information_schema.tables t JOIN information_schema.engines e "+
			"ON e.engine = t.engine WHERE t.table_schema = COALESCE(NULLIF(?, ''), DATABASE()) AND t.table_name = ?", table.Schema, table.Name)
		if err != nil {
			return fault("look at table "+table.String(), err)
		}
		if row != nil && sqlconn.Text(row[1]) != "YES" {
			return sqlconn.Fatal("take a snapshot of table "+table.String(), plugins.ReasonConfig, "use consistency: split, or ENGINE=InnoDB",
				"its engine %s has no transactions", sqlconn.Text(row[0]))
		}
	}
	return nil
}

// Release implements plugins.Snapshotter. If the connection still answers, it held the lock
// throughout.
func (r *Reader) Release(ctx context.Context) error {
	if r.lock == nil {
		return r.lost(errors.New("there is no lock"))
	}
	defer r.dropLock()
	if err := r.lock.run(ctx, "UNLOCK TABLES"); err != nil {
		return r.lost(fmt.Errorf("the lock ended before all had their view: %w", err))
	}
	return nil
}

func (r *Reader) dropLock() {
	if r.lock != nil {
		r.lock.leave()
		r.lock = nil
	}
}

// Attach implements plugins.Snapshotter.
func (r *Reader) Attach(ctx context.Context, s plugins.Snapshot) error {
	r.leaveView()
	server, _, _ := strings.Cut(s.Token, "/")
	first, err := r.joinView(ctx, server)
	if err != nil {
		return err
	}
	spare, err := r.joinView(ctx, server)
	if err != nil {
		first.close()
		return err
	}
	r.closeBulk()
	r.bulk, r.bulkEnd = first, 0
	r.view = &attachment{token: s.Token, spare: spare}
	return nil
}

// joinView opens a connection that sees what the server shows now.
func (r *Reader) joinView(ctx context.Context, server string) (*bulkConn, error) {
	w, err := r.dial(ctx)
	if err != nil {
		return nil, err
	}
	if w.who.server != server {
		w.close()
		return nil, r.lost(fmt.Errorf("the address leads to %s, the lock is on %s: name one server in the URL", w.who.server, server))
	}
	if err = r.allowSlowClient(ctx, w); err == nil {
		err = w.askProgress(ctx) // ask first, so that the view includes these transactions
	}
	if err == nil {
		err = w.run(ctx, startView)
	}
	if err != nil {
		w.close()
		return nil, fault("take the view", err)
	}
	return w, nil
}

func (r *Reader) dial(ctx context.Context) (*bulkConn, error) {
	own := append(r.sessionSetup(0), setup{optional: true,
		statement: "SET SESSION idle_transaction_timeout = 0, SESSION idle_readonly_transaction_timeout = 0"})
	return tryAddresses(ctx, r, 0, func(s sqlconn.Login) (*bulkConn, error) { return dialBulk(ctx, s, own) })
}

// connectInView sets r.bulk to an idle connection in the snapshot. It uses the spare
// connection if the first one is lost.
func (r *Reader) connectInView(ctx context.Context, end int) error {
	if r.usable() && r.inResult {
		if err := r.interrupt(ctx); err != nil && ctx.Err() != nil {
			return ctx.Err()
		} else if err != nil {
			r.unusable = true
			r.Setup.Log.Warn("a connection with the snapshot is lost", "server", r.address(end), "err", err)
		}
	}
	if r.usable() && r.prepared != nil {
		if err := r.bulk.forget(*r.prepared); err != nil {
			r.unusable = true
		}
		r.prepared = nil
	}
	if r.usable() {
		return nil
	}
	r.closeBulk()
	r.bulk, r.view.spare = r.view.spare, nil
	if r.bulk == nil {
		return r.lost(errors.New("both connections that had the view are gone"))
	}
	return nil
}

// leaveView closes what is attached.
func (r *Reader) leaveView() {
	if r.view == nil {
		return
	}
	if r.view.spare != nil {
		r.view.spare.leave()
	}
	r.view = nil
	r.closeBulk()
}

func (r *Reader) lost(err error) error {
	return &plugins.Error{Class: plugins.Lost, Reason: plugins.ReasonSnapshotLost, Op: "read in the snapshot", Err: err}
}
