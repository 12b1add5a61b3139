package oracle

import (
	"context"
	"database/sql/driver"
	"errors"
	"fmt"
	"strings"
	"time"

	ora "github.com/sijms/go-ora/v2"
	"github.com/sijms/go-ora/v2/network"

	"github.com/weft-hadoop/weft/internal/sql/sqltext"
)

// begin is not sent to Oracle. It turns off the autocommit of a conn.
const begin = "BEGIN"

// closeLimit bounds the closing of a cursor or a session.
const closeLimit = 30 * time.Second

// breakLimit is the time that a cancelled call has to send its break.
const breakLimit = time.Second

// conn is a connection of go-ora that can be cancelled at any time. It then sends a break, so that
// the server ends the statement, and closes its socket. The driver itself would wait for an answer.
type conn struct {
	driver *ora.Connection
	server string
	tx     driver.Tx      // nil if no transaction is open
	zone   *time.Location // DBTIMEZONE; nil until a query needs it
	// life is cancelled by abort, which also closes the socket.
	life  context.Context
	abort context.CancelFunc
	readLimiter
}

func newConn(server string) *conn {
	c := &conn{server: server}
	c.life, c.abort = context.WithCancel(context.Background())
	c.reading, c.stopReading = context.WithCancel(c.life)
	return c
}

// interrupt makes the running call fail, and failure then sends the break. Another goroutine must
// not use the driver.
func (c *conn) interrupt() {
	c.stopReading()
	time.AfterFunc(breakLimit, c.abort)
}

// recovered turns a panic into an error. The driver trusts the lengths in answers and wallets.
func recovered(f func() error) (err error) {
	defer func() {
		if cause := recover(); cause != nil {
			err = fmt.Errorf("the driver cannot read what it got: %v", cause)
		}
	}()
	return f()
}

// call runs f, which uses the driver, until ctx ends.
func (c *conn) call(ctx context.Context, f func() error) error {
	if c.beforeRead != nil { // the driver is in the middle of a fetch
		c.abort()
	}
	if !c.IsValid() {
		return errLost
	}
	defer context.AfterFunc(ctx, c.interrupt)()
	return c.failure(ctx, recovered(f))
}

// failure closes the connection after an error, unless the server only refused one statement.
func (c *conn) failure(ctx context.Context, err error) error {
	code := codeOf(err)
	if code != 0 {
		err = oneLineError{err}
	}
	if code == oraConversion {
		noInlineLOBs.Store(c.server, true)
	}
	if err == nil || code != 0 && !endsSession(code) {
		return err
	}
	if !c.IsValid() && c.life.Err() == nil {
		_ = recovered(func() error { return sessionOf(c.driver).BreakConnection() }) // best effort
	}
	c.abort()
	switch {
	case ctx.Err() != nil:
		return ctx.Err()
	case c.readErr != nil:
		return c.readErr
	case errors.Is(err, driver.ErrBadConn):
		return errLost
	case code != 0:
		return fmt.Errorf("%w: %w", errLost, err)
	}
	return err
}

// closing runs f, which closes something, for closeLimit at most.
func (c *conn) closing(f func() error) error {
	ctx, cancel := context.WithTimeout(context.Background(), closeLimit)
	defer cancel()
	return c.call(ctx, f)
}

// CheckNamedValue implements driver.NamedValueChecker. It lets arrays pass, and makes a LOB of a
// long text.
func (c *conn) CheckNamedValue(v *driver.NamedValue) error {
	if text, ok := v.Value.(string); ok && len(text) > maxTextBind {
		v.Value = ora.Clob{String: text, Valid: true}
	}
	return nil
}

// ExecContext implements driver.ExecerContext.
func (c *conn) ExecContext(ctx context.Context, statement string, args []driver.NamedValue) (result driver.Result, err error) {
	result = driver.RowsAffected(0)
	err = c.call(ctx, func() (err error) {
		switch {
		case statement == begin:
			c.tx, err = c.driver.Begin()
		case statement == "COMMIT" && c.tx != nil:
			err = c.end(c.tx.Commit)
		case statement == "ROLLBACK" && c.tx != nil:
			err = c.end(c.tx.Rollback)
		default:
			statement = withoutLeadingComments(statement)
			result, err = c.exec(statement, args)
			if err == nil && c.tx == nil && isCall(statement) {
				_, err = c.exec("COMMIT", nil)
			}
		}
		return err
	})
	return result, err
}

func (c *conn) exec(statement string, args []driver.NamedValue) (driver.Result, error) {
	s := ora.NewStmt(statement, c.driver)
	result, err := s.ExecContext(context.Background(), args)
	if err == nil && !isQuery(s) {
		err = c.missedError()
	}
	if closeErr := s.Close(); err == nil {
		err = closeErr
	}
	return result, err
}

// missedError returns ORA-01403 if that was the last answer. The driver takes it for the end of a
// fetch, but it is also the error of a SELECT INTO in PL/SQL.
func (c *conn) missedError() error {
	s := sessionOf(c.driver).Summary
	if s == nil || s.RetCode != oraNoData {
		return nil
	}
	return &network.OracleError{ErrCode: oraNoData, ErrMsg: converterOf(charsetsOf(c.driver).database).Decode(s.ErrorMessage)}
}

// withoutLeadingComments lets the driver see the first word, which decides whether it fetches and
// commits. A quote in a comment would hide it.
func withoutLeadingComments(statement string) string { return sqltext.TrimComments(statement, true) }

// isCall finds CALL, which the driver does not commit by itself.
func isCall(statement string) bool {
	return strings.HasPrefix(strings.ToUpper(statement), "CALL")
}

// end ends the transaction. After an error it counts as open.
func (c *conn) end(how func() error) error {
	err := how()
	if err == nil {
		err = c.missedError()
	}
	if err == nil {
		c.tx = nil
	}
	return err
}

// Close implements driver.Conn. It does not log off within a transaction: Oracle may commit then.
func (c *conn) Close() error {
	defer c.abort()
	if c.tx != nil || !c.IsValid() {
		return nil
	}
	return c.closing(c.driver.Close)
}

// IsValid implements driver.Validator.
func (c *conn) IsValid() bool { return c.reading.Err() == nil }

// Prepare implements driver.Conn. Nothing calls it.
func (c *conn) Prepare(string) (driver.Stmt, error) { return nil, errors.ErrUnsupported }

// Begin implements driver.Conn. Transactions start with the statement begin instead.
func (c *conn) Begin() (driver.Tx, error) { return nil, errors.ErrUnsupported }
