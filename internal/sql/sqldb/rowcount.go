package sqldb

import (
	"context"
	"errors"
	"fmt"
	"strconv"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/plugins"
)

// A server may skip rows without an error, and a driver may miss an error. So each statement that
// moves rows is compared with the server's count. A higher count is normal: it may include
// replaced rows, and the work of triggers.
//
// No count shows a skipped row of an upsert in MySQL, or of an upsert that writes only the key. The server counts such a row
// like an unchanged one.

// ErrRowSkipped is the error of a Sender whose table skips single rows. The Sender undoes the
// statement, and Load.Bisect then makes these rows dirty.
var ErrRowSkipped = errors.New("a trigger or a rule of the table kept the row out")

// CheckRowCount returns an error that ends the attempt if the server counts fewer rows than a statement had.
func CheckRowCount(counted, rows int64) error {
	if counted >= rows {
		return nil
	}
	return &plugins.Error{Class: plugins.Permanent, Err: fmt.Errorf("the server confirmed %d of %d rows and reported no error", counted, rows),
		Hint: "look for what skips rows: a trigger or a policy of the table, a proxy, or a statement in session such as SET ROWCOUNT or SET NOCOUNT ON"}
}

// ExecCounted runs a statement, and confirms that it has moved as many rows as the query count gives.
func (d *Dialect) ExecCounted(ctx context.Context, c Conn, count, statement string) error {
	rows, err := QueryNumber(ctx, c, count)
	if err != nil {
		return err
	}
	_, changed, err := d.CountChanges(ctx, c, func() (int64, error) { return c.Exec(ctx, statement) })
	if err != nil {
		return err
	}
	return CheckRowCount(changed, rows)
}

// CountChanges returns the count of the statement that exec runs, and that count with the rows that
// triggers have changed, if the database tells them.
func (d *Dialect) CountChanges(ctx context.Context, c Conn, exec func() (int64, error)) (own, all int64, err error) {
	if d.TotalChangesQuery == "" {
		own, err = exec()
		return own, own, err
	}
	before, err := QueryNumber(ctx, c, d.TotalChangesQuery)
	if err == nil {
		own, err = exec()
	}
	if err == nil {
		all, err = QueryNumber(ctx, c, d.TotalChangesQuery)
	}
	return own, all - before, err
}

// QueryNumber returns the integer that a query gives.
func QueryNumber(ctx context.Context, c Conn, query string) (int64, error) {
	text, err := sqlconn.FirstValue(c.Query(ctx, query))
	if err != nil {
		return 0, err
	}
	return strconv.ParseInt(text, 10, 64)
}

// CountRows counts the rows of the target that meet a condition, up to most.
func (db *Database) CountRows(ctx context.Context, condition string, most int64) (int64, error) {
	s, err := db.Connect(ctx)
	if err != nil {
		return 0, err
	}
	some := db.System.Limit("SELECT 1 AS one FROM "+db.Quoted(db.Target)+" WHERE "+condition, int(most))
	rows, err := QueryNumber(ctx, s, "SELECT COUNT(*) FROM ("+some+") counted")
	return rows, db.System.WrapError("count the rows of "+db.Target.String(), err)
}

// RequireRows fails unless a FROM clause has an expected number of rows. what begins the message, as in "the table has".
func RequireRows(ctx context.Context, c Conn, from string, want int64, what string) error {
	rows, err := QueryNumber(ctx, c, "SELECT COUNT(*) FROM "+from)
	if err != nil || rows == want {
		return err
	}
	return &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonMismatch, Err: fmt.Errorf("%s %d rows instead of %d", what, rows, want),
		Hint: "the table has its old rows; sync again. If that fails too, look for another writer, a trigger, or keys that only the target takes for equal"}
}
