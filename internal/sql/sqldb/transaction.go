package sqldb

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/plugins"
)

// ExecAll runs statements until one fails.
func ExecAll(ctx context.Context, c Conn, statements ...string) error {
	for _, statement := range statements {
		if _, err := c.Exec(ctx, statement); err != nil {
			return err
		}
	}
	return nil
}

// RollbackTimeout bounds the ROLLBACK after an error: a connection that takes
// longer is broken, and closing it rolls back as well.
const RollbackTimeout = 10 * time.Second

// WithTransaction runs f between BEGIN and COMMIT. An error of f rolls back and is
// returned. If COMMIT itself fails, the outcome is unknown unless the error is
// the server's own refusal.
func WithTransaction(ctx context.Context, c Conn, f func() error) error {
	if _, err := c.Exec(ctx, "BEGIN"); err != nil {
		return fmt.Errorf("begin: %w", err)
	}
	if err := f(); err != nil {
		rollback(ctx, c)
		return err
	}
	if _, err := c.Exec(ctx, "COMMIT"); err != nil {
		return fmt.Errorf("commit: %w", err)
	}
	return nil
}

// rollback ignores errors. The server rolls back a lost connection, and the caller reports the
// earlier error.
func rollback(ctx context.Context, c Conn) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), RollbackTimeout)
	defer cancel()
	_, _ = c.Exec(ctx, "ROLLBACK") // see above
}

// WithSavepoint runs f after a SAVEPOINT. If f fails, it rolls back to the savepoint, and the transaction
// can continue. name must need no quotes. Use it where a failed statement aborts the transaction
// (PostgreSQL), or to undo a statement that succeeded.
func WithSavepoint(ctx context.Context, c Conn, name string, f func() error) error {
	if _, err := c.Exec(ctx, "SAVEPOINT "+name); err != nil {
		return fmt.Errorf("set savepoint: %w", err)
	}
	err := f()
	if err == nil {
		return nil
	}
	if _, rerr := c.Exec(ctx, "ROLLBACK TO SAVEPOINT "+name); rerr != nil {
		return errors.Join(err, fmt.Errorf("return to savepoint: %w", rerr))
	}
	return err
}

// DefaultBackoff retries after a deadlock or lock timeout: 8 tries within about 10 s.
func DefaultBackoff() retry.Backoff {
	return retry.Backoff{First: 50 * time.Millisecond, Most: 4 * time.Second, Tries: 8}
}

// CommitTimeout limits COMMIT. Cancellation does not interrupt COMMIT, because its outcome would
// be unknown.
const CommitTimeout = 5 * time.Minute

// ErrTransactionEnded means that the server ended the transaction of a unit.
var ErrTransactionEnded = &plugins.Error{Class: plugins.Transient, Err: errors.New("the server ended the transaction of the unit")}
