package sqldriver

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"net"
	"time"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/plugins"
)

// DB implements most of Session for any database/sql driver. A plugin embeds it and adds ReadOnly,
// DescribeTable and ServerVersion.
type DB struct {
	pool *sql.DB
	conn *sql.Conn
	// begin is the statement that begins a transaction; "" leaves it to the driver.
	begin         string
	tx            *sql.Tx       // that of the driver
	timeout       time.Duration // for each statement
	inTransaction bool
	broken        bool
	prepared      map[string]*sql.Stmt
}

// OpenDB takes one connection from the pool; Close closes both. begin starts a transaction, such
// as BEGIN IMMEDIATE; "" leaves that to the driver. limit is the timeout of each statement.
func OpenDB(ctx context.Context, pool *sql.DB, begin string, limit time.Duration) (*DB, error) {
	conn, err := pool.Conn(ctx)
	if err != nil {
		return nil, errors.Join(err, pool.Close())
	}
	return &DB{pool: pool, conn: conn, begin: begin, timeout: limit, prepared: make(map[string]*sql.Stmt)}, nil
}

// Broken implements Session.
func (d *DB) Broken() bool { return d.broken }

// InTransaction implements Session.
func (d *DB) InTransaction() bool { return d.inTransaction }

// Close implements Session.
func (d *DB) Close() {
	if d.tx != nil {
		_ = d.tx.Rollback() // the connection may be gone, and the transaction with it
	}
	_ = d.conn.Close() // what is open is rolled back
	_ = d.pool.Close() // nothing is left in it
}

// beginRequest applies the timeout and ctx to one request. finish releases the timer and returns the
// request's final error.
func (d *DB) beginRequest(ctx context.Context) (limited context.Context, finish func(error) error, err error) {
	if ctx.Err() != nil {
		return nil, nil, context.Cause(ctx)
	}
	if d.broken {
		return nil, nil, net.ErrClosed
	}
	limited, cancel := context.WithTimeout(ctx, d.timeout)
	return limited, func(err error) error {
		defer cancel()
		if err == nil {
			return nil
		}
		reason := sqlconn.NetworkErrorClass(err, driver.ErrBadConn, sql.ErrConnDone).Reason
		d.broken = limited.Err() != nil || reason == plugins.ReasonUnreachable
		switch {
		case ctx.Err() != nil:
			return context.Cause(ctx)
		case limited.Err() != nil:
			return sqlconn.TimeoutError(d.timeout)
		}
		return err
	}, nil
}

// Exec implements Conn.
func (d *DB) Exec(ctx context.Context, statement string, args ...any) (int64, error) {
	limited, finish, err := d.beginRequest(ctx)
	if err != nil {
		return 0, err
	}
	switch statement {
	case "BEGIN":
		return 0, finish(d.beginNow(limited))
	case "COMMIT", "ROLLBACK":
		return 0, finish(d.endNow(limited, statement))
	}
	result, err := d.conn.ExecContext(limited, statement, args...)
	return rowsAffected(result, finish(err))
}

func rowsAffected(result sql.Result, err error) (int64, error) {
	if err != nil {
		return 0, err
	}
	return result.RowsAffected()
}

func (d *DB) beginNow(ctx context.Context) (err error) {
	if d.begin != "" {
		_, err = d.conn.ExecContext(ctx, d.begin)
	} else {
		d.tx, err = d.conn.BeginTx(context.WithoutCancel(ctx), nil) // cancellation would roll it back
	}
	d.inTransaction = err == nil
	return err
}

// endNow ends the transaction. It rolls back after a failed COMMIT, so that the outcome is known.
func (d *DB) endNow(ctx context.Context, statement string) (err error) {
	tx := d.tx
	d.tx, d.inTransaction = nil, false
	switch {
	case tx != nil && statement == "COMMIT":
		return tx.Commit()
	case tx != nil:
		return tx.Rollback()
	}
	if _, err = d.conn.ExecContext(ctx, statement); err != nil && statement == "COMMIT" {
		rollback, cancel := context.WithTimeout(context.WithoutCancel(ctx), sqldb.RollbackTimeout)
		defer cancel()
		if _, rerr := d.conn.ExecContext(rollback, "ROLLBACK"); rerr != nil {
			err = errors.Join(err, rerr)
		}
	}
	return err
}

// execPrepared runs a statement and keeps it prepared.
func (d *DB) execPrepared(ctx context.Context, statement string, args []any) (int64, error) {
	limited, finish, err := d.beginRequest(ctx)
	if err != nil {
		return 0, err
	}
	s := d.prepared[statement]
	if s == nil {
		if s, err = d.conn.PrepareContext(limited, statement); err != nil {
			return 0, finish(err)
		}
		d.prepared[statement] = s
	}
	result, err := s.ExecContext(limited, args...)
	return rowsAffected(result, finish(err))
}

// Query implements Conn.
func (d *DB) Query(ctx context.Context, query string, args ...any) ([][]*string, error) {
	limited, finish, err := d.beginRequest(ctx)
	if err != nil {
		return nil, err
	}
	rows, err := d.conn.QueryContext(limited, query, args...)
	if err != nil {
		return nil, finish(err)
	}
	_, list, err := sqlconn.ReadRows(rows)
	return list, finish(err)
}
