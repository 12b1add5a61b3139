package mysql

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/mysql/wire"
)

var (
	_ plugins.Snapshotter  = (*Reader)(nil)
	_ plugins.ViewOpener   = (*Reader)(nil)
	_ plugins.SnapshotHeir = (*Reader)(nil)
)

// lockSeconds limits how long other writers are blocked: once while we wait for the lock, and once
// while we hold it.
const lockSeconds = 5

// snapshotState is a reader's state in a snapshot. InnoDB cannot export a view, so a spare connection
// is opened at the start.
type snapshotState struct {
	token   string
	spare   *bulkConn
	session []sessionStatement // of both connections
	// isInherited says that the connection still has the metadata locks of the previous table.
	isInherited bool
}

// Acquire implements plugins.Snapshotter with FLUSH TABLES WITH READ LOCK, like mysqldump and
// mydumper. If this process freezes, the server's idle timeout ends the lock, and Release fails.
func (r *Reader) Acquire(ctx context.Context) (plugins.Snapshot, error) {
	const op = "lock the source for a snapshot"
	if len(r.Job.Endpoints) != 1 {
		return plugins.Snapshot{}, sqlconn.Fatal(op, plugins.ReasonConfig, "use consistency: split, or a job for each server",
			"the job reads from %d servers, which have no moment in common", len(r.Job.Endpoints))
	}
	if err := r.Job.Resolve(ctx, r); err != nil {
		return plugins.Snapshot{}, wire.WrapError(op, err)
	}
	if r.Setup.Table == "" { // otherwise each table is checked for itself, and fails alone
		if err := r.checkEngines(ctx); err != nil {
			return plugins.Snapshot{}, err
		}
	}
	conn, err := r.dial(ctx)
	if err != nil {
		return plugins.Snapshot{}, err
	}
	if err := conn.family.CheckSnapshot(); err != nil {
		conn.close()
		return plugins.Snapshot{}, err
	}
	if err := lock(ctx, conn); err != nil {
		conn.close()
		return plugins.Snapshot{}, wrapLockError(op, err)
	}
	r.lockConn = conn
	return plugins.Snapshot{Token: conn.server.name + "/" + rand.Text(), Point: binlogPosition(ctx, conn)}, nil
}

func lock(ctx context.Context, conn *bulkConn) error {
	for _, statement := range []string{
		fmt.Sprintf("SET SESSION lock_wait_timeout = %d, SESSION wait_timeout = %d", lockSeconds, 2*lockSeconds),
		"FLUSH TABLES WITH READ LOCK",
	} {
		if err := conn.exec(ctx, statement); err != nil {
			return err
		}
	}
	return nil
}

// wrapLockError adds a hint to the error of a failed lock.
func wrapLockError(op string, err error) error {
	e := wire.ServerErrorOf(err)
	switch {
	case wire.IsServerError(err, wire.ErrPrivilegeNeeded, wire.ErrLoginDenied, wire.ErrDatabaseDenied, wire.ErrPreventedByOption):
		return &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonPermission, Op: op, Err: e,
			Hint: "GRANT RELOAD ON *.* to the user of the job, or set consistency: split"}
	case wire.IsServerError(err, wire.ErrLockWait):
		return &plugins.Error{Class: plugins.Transient, Reason: plugins.ReasonTimeout, Op: op,
			Hint: "long queries or ALTER TABLE keep tables busy: run when they have ended, or set consistency: split",
			Err:  fmt.Errorf("no lock within %d s: %w", lockSeconds, e)}
	}
	return wire.WrapError(op, err)
}

// binlogPosition returns the binlog position and the GTIDs, if the account may see them.
func binlogPosition(ctx context.Context, conn *bulkConn) string {
	var parts []string
	for _, query := range []string{"SHOW MASTER STATUS", "SHOW BINARY LOG STATUS"} {
		if row, err := conn.queryRow(ctx, query); err == nil && len(row) >= 2 {
			parts = append(parts, "binlog "+row[0]+":"+row[1])
			break
		}
	}
	for _, variable := range []string{"@@GLOBAL.gtid_executed", "@@GLOBAL.gtid_binlog_pos"} {
		if row, err := conn.queryRow(ctx, "SELECT "+variable); err == nil && len(row) == 1 && row[0] != "" {
			parts = append(parts, "gtid "+strings.ReplaceAll(row[0], "\n", ""))
			break
		}
	}
	return strings.Join(parts, ", ")
}

// checkEngines refuses tables without transactions.
func (r *Reader) checkEngines(ctx context.Context) error {
	for _, table := range r.Job.Endpoints[0].Tables {
		conn, err := r.catalogConn(ctx, 0)
		if err != nil {
			return err
		}
		row, err := conn.queryRow(ctx, "SELECT t.engine, e.transactions FROM information_schema.tables t JOIN information_schema.engines e "+
			"ON e.engine = t.engine WHERE t.table_schema = COALESCE(NULLIF(?, ''), DATABASE()) AND t.table_name = ?", table.Schema, table.Name)
		if err != nil {
			return wire.WrapError("look at table "+table.String(), err)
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
	if r.lockConn == nil {
		return r.snapshotLostError(errors.New("there is no lock"))
	}
	defer r.dropLock()
	if err := r.lockConn.exec(ctx, "UNLOCK TABLES"); err != nil {
		return r.snapshotLostError(fmt.Errorf("the lock ended before all had their view: %w", err))
	}
	return nil
}

func (r *Reader) dropLock() {
	if r.lockConn != nil {
		r.lockConn.quit()
		r.lockConn = nil
	}
}

// Attach implements plugins.Snapshotter.
func (r *Reader) Attach(ctx context.Context, s plugins.Snapshot) error {
	r.leaveSnapshot()
	server, _, _ := strings.Cut(s.Token, "/")
	first, err := r.joinSnapshot(ctx, server)
	if err != nil {
		return err
	}
	spare, err := r.joinSnapshot(ctx, server)
	if err != nil {
		first.close()
		return err
	}
	r.closeBulk()
	r.bulk, r.bulkEndpoint = first, 0
	r.snapshot = &snapshotState{token: s.Token, spare: spare, session: r.sessionSetup(0)}
	return nil
}

// OpenView implements plugins.ViewOpener. One connection needs no lock. It has no spare, which would see another moment.
func (r *Reader) OpenView(ctx context.Context) (plugins.Snapshot, error) {
	if len(r.Job.Endpoints) != 1 {
		return plugins.Snapshot{}, errors.ErrUnsupported
	}
	r.leaveSnapshot()
	conn, err := r.joinSnapshot(ctx, "")
	if err != nil {
		return plugins.Snapshot{}, err
	}
	r.closeBulk()
	r.bulk, r.bulkEndpoint = conn, 0
	r.snapshot = &snapshotState{token: conn.server.name + "/" + rand.Text(), session: r.sessionSetup(0)}
	return plugins.Snapshot{Token: r.snapshot.token}, nil
}

// InheritSnapshot implements plugins.SnapshotHeir.
func (r *Reader) InheritSnapshot(from plugins.Reader) error {
	old, ok := plugins.As[*Reader](from)
	if !ok || old.snapshot == nil {
		return r.snapshotLostError(errors.New("the previous reader has no view"))
	}
	r.leaveSnapshot()
	r.closeBulk()
	r.snapshot, r.bulk, r.bulkEndpoint = old.snapshot, old.bulk, 0
	r.prepared, r.inResult, r.unusable = old.prepared, old.inResult, old.unusable
	r.snapshot.isInherited = true
	old.snapshot, old.bulk, old.prepared, old.inResult, old.unusable = nil, nil, nil, false, false
	return nil
}

// checkOneOfMany refuses a table that cannot be read in the snapshot of a run with many tables.
func (r *Reader) checkOneOfMany(ctx context.Context) error {
	if !slices.Equal(r.snapshot.session, r.sessionSetup(0)) {
		return sqlconn.Fatal("read in the snapshot", plugins.ReasonConfig, "set session for the whole job, or use consistency: split",
			"the table has other session statements than the connections that have the view")
	}
	return r.checkEngines(ctx)
}

// A return to this savepoint frees the metadata locks of the tables that were read, and keeps the view. mysqldump
// does the same. Otherwise the run would block ALTER TABLE for all its tables.
const tableSavepoint = "SAVEPOINT weft_table"

// joinSnapshot opens a connection that sees what the server shows now. With an empty name, any server will do.
func (r *Reader) joinSnapshot(ctx context.Context, server string) (*bulkConn, error) {
	conn, err := r.dial(ctx)
	if err != nil {
		return nil, err
	}
	if server != "" && conn.server.name != server {
		conn.close()
		return nil, r.snapshotLostError(fmt.Errorf("the address leads to %s, the lock is on %s: name one server in the URL", conn.server.name, server))
	}
	if err = r.allowSlowClient(ctx, conn); err == nil {
		err = conn.queryGTIDPosition(ctx) // ask first, so that the view includes these transactions
	}
	if err == nil {
		err = conn.exec(ctx, startSnapshot)
	}
	if err == nil && r.Setup.Table != "" {
		err = conn.exec(ctx, tableSavepoint)
	}
	if err != nil {
		conn.close()
		return nil, wire.WrapError("take the view", err)
	}
	return conn, nil
}

func (r *Reader) dial(ctx context.Context) (*bulkConn, error) {
	own := append(r.sessionSetup(0), sessionStatement{optional: true,
		statement: "SET SESSION idle_transaction_timeout = 0, SESSION idle_readonly_transaction_timeout = 0"})
	return tryAddresses(ctx, r, 0, func(login sqlconn.Login) (*bulkConn, error) { return dialBulk(ctx, login, own) })
}

// connectInSnapshot sets r.bulk to an idle connection in the snapshot. It uses the spare
// connection if the first one is lost.
func (r *Reader) connectInSnapshot(ctx context.Context, endpoint int) error {
	if r.usable() && r.inResult {
		if err := r.interrupt(ctx); err != nil && ctx.Err() != nil {
			return ctx.Err()
		} else if err != nil {
			r.unusable = true
			r.Setup.Log.Warn("a connection with the snapshot is lost", "server", r.address(endpoint), "err", err)
		}
	}
	if r.usable() && r.prepared != nil {
		if err := r.bulk.closeStatement(*r.prepared); err != nil {
			r.unusable = true
		}
		r.prepared = nil
	}
	if r.usable() && r.snapshot.isInherited {
		r.unusable = r.bulk.exec(ctx, "ROLLBACK TO "+tableSavepoint) != nil
	}
	if r.snapshot.isInherited = false; r.usable() {
		return nil
	}
	r.closeBulk()
	r.bulk, r.snapshot.spare = r.snapshot.spare, nil
	if r.bulk == nil {
		return r.snapshotLostError(errors.New("both connections that had the view are gone"))
	}
	return nil
}

// leaveSnapshot closes what is attached.
func (r *Reader) leaveSnapshot() {
	if r.snapshot == nil {
		return
	}
	if r.snapshot.spare != nil {
		r.snapshot.spare.quit()
	}
	r.snapshot = nil
	r.closeBulk()
}

func (r *Reader) snapshotLostError(err error) error {
	return &plugins.Error{Class: plugins.Lost, Reason: plugins.ReasonSnapshotLost, Op: "read in the snapshot", Err: err}
}
