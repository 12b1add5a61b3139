package sqlserver

import (
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"slices"
	"strings"

	mssql "github.com/microsoft/go-mssqldb"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/plugins"
)

// Numbers of the server's errors (sys.messages) that are looked for.
const (
	errorNoObject    = 208
	errorDeadlock    = 1205
	errorLockTimeout = 1222
	errorExists      = 2714
)

// errorClasses says what the server's errors mean. The first line with one of the numbers counts,
// because one statement may get several errors.
var errorClasses = []struct {
	numbers []int32
	class   plugins.Class
	reason  plugins.Reason
	hint    string
}{
	// The server or the database starts, stops or moves, or the session was killed.
	{[]int32{596, 921, 922, 927, 942, 952, 976, 983, 6005, 10928, 10929, 17142, 17809, 18401, 40197, 40501, 40613, 49918}, plugins.Transient, plugins.ReasonUnreachable, ""},
	// A database that recovers after a restart gives the same error as one that does not exist.
	{[]int32{4060, 4063}, plugins.Transient, plugins.ReasonNotFound, "check databaseName, and that the login has a user in this database"},
	{[]int32{18452, 18456, 18470, 18486, 18487, 18488}, plugins.Fatal, plugins.ReasonAuth, "check username and password; the server's error log has the reason"},
	{[]int32{229, 230, 262, 297, 300, 916, 1088, 2760, 15247}, plugins.Fatal, plugins.ReasonPermission, "grant the permission to the user"},
	{[]int32{652, 3906}, plugins.Transient, plugins.ReasonPermission, "the database is read-only; name the primary server"},
	{[]int32{207, errorNoObject, 911, 2812, 4104, 4701}, plugins.Fatal, plugins.ReasonNotFound, ""},
	{[]int32{1101, 1105, 3958, 9002, 40544, 40552}, plugins.Transient, plugins.ReasonSpace, "free space for the database, its log or tempdb; a smaller unitBytes needs less log"},
	{[]int32{601, 701, 1204, errorDeadlock, errorLockTimeout, 3960, 8645}, plugins.Transient, plugins.ReasonTimeout, ""},
	{[]int32{3961, 4891}, plugins.Transient, plugins.ReasonChanged, "the definition of the table was changed meanwhile"},
	{[]int32{3952}, plugins.Fatal, plugins.ReasonConfig, "allow SNAPSHOT isolation in that database, too, or set consistency to none"},
	{[]int32{7420, 41332}, plugins.Fatal, plugins.ReasonConfig, "linked servers and memory-optimized tables have no SNAPSHOT isolation: set consistency to none"},
	{[]int32{1033, 8155, 8156}, plugins.Fatal, plugins.ReasonConfig, "weft uses the query as a subquery: remove ORDER BY, and give each column a name of its own"},
	{[]int32{102, 105, 137, 156, 195, 206, 209, 402, 4145, 8120, 11501, 11509, 11514, 11525, 11526}, plugins.Fatal, plugins.ReasonConfig, ""},
}

// serverErrors returns the errors that the server sent for one request.
func serverErrors(err error) []mssql.Error {
	var e mssql.Error
	switch {
	case !errors.As(err, &e):
		return nil
	case len(e.All) == 0:
		return []mssql.Error{e}
	}
	return e.All
}

// hasErrorNumber returns a test for errors of the server with one of the numbers.
func hasErrorNumber(numbers ...int32) func(error) bool {
	return func(err error) bool {
		return slices.ContainsFunc(serverErrors(err), func(e mssql.Error) bool { return slices.Contains(numbers, e.Number) })
	}
}

// oneLine joins the lines of an error: the driver gives each message of the server its own.
type oneLine struct{ error }

// Error implements error.
func (e oneLine) Error() string { return strings.ReplaceAll(e.error.Error(), "\nmssql: ", "; ") }

// Unwrap returns the driver's error.
func (e oneLine) Unwrap() error { return e.error }

func wrapError(op string, err error) error {
	if len(serverErrors(err)) > 1 {
		err = oneLine{err}
	}
	return sqlconn.WrapError(op, err, func(err error) sqlconn.ErrorClass {
		for _, known := range errorClasses {
			if hasErrorNumber(known.numbers...)(err) {
				return sqlconn.ErrorClass{Class: known.class, Reason: known.reason, Hint: known.hint}
			}
		}
		return sqlconn.NetworkErrorClass(err, driver.ErrBadConn, sql.ErrConnDone)
	})
}

// rowErrorCodes are the errors that a row causes by its content.
var rowErrorCodes = map[int32]plugins.RowCode{
	2601: plugins.RowDuplicate, 2627: plugins.RowDuplicate, 8672: plugins.RowDuplicate, 515: plugins.RowNull, 547: plugins.RowConstraint,
	220: plugins.RowOverflow, 232: plugins.RowOverflow, 242: plugins.RowOverflow, 8115: plugins.RowOverflow, 8134: plugins.RowConversion,
	2628: plugins.RowTooLong, 8152: plugins.RowTooLong, 1946: plugins.RowTooLong, 511: plugins.RowTooLarge, 6522: plugins.RowConversion,
}

// errIgnored says that the server has dropped rows without an error.
var errIgnored = errors.New("the key exists in an index with IGNORE_DUP_KEY")

func rowError(_ *sqldb.LoadTarget, err error) (plugins.RowError, bool) {
	if err == errIgnored {
		return plugins.RowError{Code: plugins.RowDuplicate, Cause: err.Error()}, true
	}
	var classed *plugins.Error
	list := serverErrors(err)
	if len(list) == 0 || errors.As(err, &classed) {
		return plugins.RowError{}, false
	}
	code, ok := rowErrorCodes[list[0].Number]
	row := plugins.RowError{Code: code, Cause: fmt.Sprintf("%s (%d)", list[0].Message, list[0].Number)}
	if m := namedConstraint().FindStringSubmatch(list[0].Message); m != nil && slices.Contains([]int32{547, 1946, 2601, 2627}, list[0].Number) {
		row.Constraint = m[1]
	}
	return row, ok
}

// namedConstraint finds the name of a constraint or an index in a message. It precedes the values.
var namedConstraint = lazyregexp.New(`(?:constraint|index) ['"]([^'"]+)['"]`)

// isTableMissing says that there is no such table. DROP TABLE says so with error 3701 of severity 11;
// with severity 14 the permission is missing.
func isTableMissing(err error) bool {
	return slices.ContainsFunc(serverErrors(err), func(e mssql.Error) bool { return e.Number == errorNoObject || e.Number == 3701 && e.Class == 11 })
}
