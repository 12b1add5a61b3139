package postgresql

import (
	"errors"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/plugins"
)

// writeErrorClasses overrides errorClasses for writers.
var writeErrorClasses = map[string]errorClass{
	"42501": {plugins.Fatal, plugins.ReasonPermission, "grant the account SELECT, INSERT, UPDATE and DELETE on the table, and CREATE on its schema. " +
		"To sync or replace a table, it must own it: ALTER TABLE ... OWNER TO. A sync also needs TEMP on the database"},
	"25006": {plugins.Transient, plugins.ReasonUnreachable, "the server only reads: it may have become a standby; name the one that takes writes"},
	"53100": {plugins.Transient, plugins.ReasonSpace, "the server's disk is full; what was committed is safe: make room, then resume the run"},
	"22P04": {plugins.Bug, plugins.ReasonUnknown, ""}, // bad COPY format: ours
}

// wrapWriteError is wrapError for writers.
func wrapWriteError(op string, err error) error {
	var classed *plugins.Error
	if m, ok := writeErrorClasses[sqlState(err)]; ok && !errors.As(err, &classed) {
		return sqlconn.ErrorClass(m).Wrap(op, err)
	}
	if refusal, ok := errors.AsType[*pgconn.PgError](err); ok && refusal.Routine == "CheckCmdReplicaIdentity" && !errors.As(err, &classed) {
		return &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonSchema, Op: op, Err: err,
			Hint: "a publication of the target has this table. Take it out, or run: ALTER TABLE ... REPLICA IDENTITY FULL"}
	}
	return wrapError(op, err)
}

// isLockConflict reports whether err is a deadlock, lock timeout or serialization failure. A retry may
// succeed.
func isLockConflict(err error) bool {
	return slices.Contains([]string{deadlockDetected, lockNotAvailable, serializationFailure}, sqlState(err))
}

// rowErrorCodes are the server's errors that one row causes by its content
// (PostgreSQL, "Error Codes"), by SQLSTATE or by class.
var rowErrorCodes = map[string]plugins.RowCode{
	"22": plugins.RowConversion, "22001": plugins.RowTooLong, "22003": plugins.RowOverflow, "22008": plugins.RowOverflow,
	"22021": plugins.RowEncoding, "22P05": plugins.RowEncoding, "22P04": "",
	"23": plugins.RowConstraint, "23502": plugins.RowNull, "23505": plugins.RowDuplicate,
	"44000": plugins.RowConstraint, "P0001": plugins.RowConstraint, "54000": plugins.RowTooLarge,
}

// inputErrorStates can come from a bad statement, or from the input function of a type such as name,
// tsvector or regclass. Extensions such as hstore use XX000.
var inputErrorStates = []string{"XX000", "42601", "42602", "42622", "42704", "42725", "42883", "42P01", "3F000"}

// tooDeep comes from JSON with thousands of levels, or from a trigger that calls itself.
const tooDeep = "54001"

func rowErrorCode(err error) plugins.RowCode {
	state := sqlState(err)
	if len(state) != 5 {
		return ""
	}
	if slices.Contains(inputErrorStates, state) && inCopiedRow(serverErrorOf(err).Where) {
		return plugins.RowConversion
	}
	if state == tooDeep && inCopiedRow(serverErrorOf(err).Where) {
		return plugins.RowTooLarge
	}
	if code, ok := rowErrorCodes[state]; ok {
		return code
	}
	return rowErrorCodes[state[:2]]
}

// copiedRow matches the row in the context of an error, in any server language. If it is the first
// line, a value caused the error and not a trigger:
//
//	COPY orders, line 3, column amount: "x"
//	COPY orders, Zeile 3, Spalte amount: »x«
var copiedRow = lazyregexp.New(`(?m)^.*COPY.*?[,、][^\d\n]*\d+[,、](.*)$`)

func inCopiedRow(where string) bool {
	at := copiedRow().FindStringIndex(where)
	return at != nil && at[0] == 0
}

// columnIn finds the column that such a context names: the first name in it.
func columnIn(where string, columns []sqldb.SentColumn) string {
	found := copiedRow().FindStringSubmatch(where)
	if found == nil {
		return ""
	}
	name, first := "", len(found[1])
	for _, c := range columns {
		if at := strings.Index(found[1], " "+c.Name); at >= 0 && (at < first || at == first && len(c.Name) > len(name)) {
			name, first = c.Name, at
		}
	}
	return name
}

// rowError converts a server error to a refused row.
func rowError(l *sqldb.LoadTarget, err error) (row plugins.RowError, isRowError bool) {
	code := rowErrorCode(err)
	if code == "" {
		return row, false
	}
	e := serverErrorOf(err)
	row = plugins.RowError{Code: code, Column: e.ColumnName, Constraint: e.ConstraintName, Cause: e.Message}
	if e.Detail != "" {
		row.Cause += ": " + e.Detail
	}
	if row.Column == "" {
		row.Column = columnIn(e.Where, l.Columns)
	}
	return row, true
}
