package sqlite

import (
	"errors"
	"strings"

	driver "modernc.org/sqlite"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/plugins"
)

// errorClasses of primary result codes (sqlite.org/rescode.html).
// What is not here is Permanent.
var errorClasses = map[int]sqlconn.ErrorClass{
	codeError:  {Class: plugins.Fatal, Reason: plugins.ReasonConfig},
	3:          {Class: plugins.Fatal, Reason: plugins.ReasonPermission},
	codeBusy:   {Class: plugins.Transient, Reason: plugins.ReasonTimeout, Hint: "another process writes to the file, or reads it in one long transaction"},
	codeLocked: {Class: plugins.Transient, Reason: plugins.ReasonTimeout},
	8:          {Class: plugins.Fatal, Reason: plugins.ReasonPermission, Hint: "the query of a source may only read; the file of a target and its folder must be writable"},
	codeDisk:   {Class: plugins.Transient, Hint: "the disk reports an error"},
	11:         {Class: plugins.Fatal, Hint: "the file is damaged: PRAGMA integrity_check says where"},
	13:         {Class: plugins.Transient, Reason: plugins.ReasonSpace, Hint: "the disk is full"},
	14: {Class: plugins.Fatal, Reason: plugins.ReasonNotFound, Hint: "check the path. With weft submit it is one of the node on which a container runs: " +
		"use weft run, or a folder that all nodes share"},
	codeSchema: {Class: plugins.Transient, Reason: plugins.ReasonChanged},
	26:         {Class: plugins.Fatal, Reason: plugins.ReasonConfig, Hint: "the file is no SQLite database, or an encrypted one"},
}

// Result codes that are looked for.
const (
	codeError      = 1
	codeBusy       = 5
	codeLocked     = 6
	codeDisk       = 10
	codeSchema     = 17
	codeConstraint = 19
)

func wrapError(op string, err error) error {
	return sqlconn.WrapError(op, err, func(err error) sqlconn.ErrorClass {
		// A missing table, column or function has no code of its own. It gets that of a changed schema if another
		// connection creates a table at the same moment.
		code := primaryCode(err)
		if (code == codeError || code == codeSchema) && strings.Contains(err.Error(), "no such ") { // the words of SQLite
			return sqlconn.ErrorClass{Class: plugins.Fatal, Reason: plugins.ReasonNotFound}
		}
		return errorClasses[code]
	})
}

// codeOf returns the result code of the database's error in err's chain, or 0.
func codeOf(err error) int {
	if e, ok := errors.AsType[*driver.Error](err); ok {
		return e.Code()
	}
	return 0
}

// primaryCode returns the primary result code, which is the low byte of an extended one.
func primaryCode(err error) int { return codeOf(err) & 0xff }

// isBusy reports whether somebody else has the lock of the file or of a table.
func isBusy(err error) bool {
	code := primaryCode(err)
	return code == codeBusy || code == codeLocked
}

// isTableMissing reports whether there is no such table.
func isTableMissing(err error) bool {
	return err != nil && strings.Contains(err.Error(), "no such table") // the words of SQLite
}

// rowErrorCodes lists result codes that a row causes. rowError handles other constraints.
var rowErrorCodes = map[int]plugins.RowCode{18: plugins.RowTooLong, 20: plugins.RowConversion, 3091: plugins.RowConversion, 1299: plugins.RowNull,
	1555: plugins.RowDuplicate, 2067: plugins.RowDuplicate, 2579: plugins.RowDuplicate}

func rowError(l *sqldb.LoadTarget, err error) (plugins.RowError, bool) {
	code := codeOf(err)
	row := plugins.RowError{Code: rowErrorCodes[code]}
	if row.Code == "" && primaryCode(err) == codeConstraint {
		row.Code = plugins.RowConstraint
	}
	if row.Code == "" {
		return row, false
	}
	row.Cause = strings.ReplaceAll(err.Error(), unitTable, l.Into.Name)
	if _, columns, ok := strings.Cut(row.Cause, "UNIQUE constraint failed: "); ok { // the words of SQLite: "t.a, t.b (2067)" stands for the index
		columns, _, _ = strings.Cut(columns, " (")
		table, _, _ := strings.Cut(columns, ".")
		row.Constraint = strings.ReplaceAll(columns, table+".", "")
	}
	_, name, _ := strings.Cut(row.Cause, l.Into.Name+".") // "NOT NULL constraint failed: t.a (1299)"
	name, _, _ = strings.Cut(name, " (")
	if c, ok := l.Table.Column(name); ok && row.Code != plugins.RowDuplicate {
		row.Column = c.Name
	}
	return row, true
}
