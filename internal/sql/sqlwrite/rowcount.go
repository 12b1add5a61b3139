package sqlwrite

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
	rows, err := queryNumber(ctx, c, count)
	if err != nil {
		return err
	}
	_, changed, err := d.countChanges(ctx, c, func() (int64, error) { return c.Exec(ctx, statement) })
	if err != nil {
		return err
	}
	return CheckRowCount(changed, rows)
}

// countChanges returns the count of the statement that exec runs, and that count with the rows that
// triggers have changed, if the database tells them.
func (d *Dialect) countChanges(ctx context.Context, c Conn, exec func() (int64, error)) (own, all int64, err error) {
	if d.TotalChangesQuery == "" {
		own, err = exec()
		return own, own, err
	}
	before, err := queryNumber(ctx, c, d.TotalChangesQuery)
	if err == nil {
		own, err = exec()
	}
	if err == nil {
		all, err = queryNumber(ctx, c, d.TotalChangesQuery)
	}
	return own, all - before, err
}

func queryNumber(ctx context.Context, c Conn, query string) (int64, error) {
	text, err := sqlconn.FirstValue(c.Query(ctx, query))
	if err != nil {
		return 0, err
	}
	return strconv.ParseInt(text, 10, 64)
}
