package mysql

import (
	"errors"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/mysql/wire"
)

// errorClass is local, so that the table below needs no field names.
type errorClass sqlconn.ErrorClass

// writeErrorClasses has the errors that mean something else to a writer than wire.WrapError says.
var writeErrorClasses = map[int]errorClass{
	1044: {plugins.Fatal, plugins.ReasonPermission, "check the name of the database; if it is right, grant the account INSERT, and CREATE for the table of checkpoints"},
	1142: {plugins.Fatal, plugins.ReasonPermission, "grant the account INSERT, SELECT, UPDATE, DELETE and CREATE on the database, which also has the table of checkpoints. " +
		"To sync or replace a table, it also needs ALTER, DROP and CREATE TEMPORARY TABLES"},
	1143: {plugins.Fatal, plugins.ReasonPermission, "grant the account INSERT on the column"},
	1021: {plugins.Transient, plugins.ReasonSpace, "the server's disk is full; what was committed is safe: make room, then resume the run"},
	1114: {plugins.Transient, plugins.ReasonSpace, "the table, its tablespace or tmp_table_size is full; what was committed is safe: make room, then resume the run"},
	3019: {plugins.Transient, plugins.ReasonSpace, "the undo tablespace is full; make room, then resume the run"},
	1290: {plugins.Transient, plugins.ReasonUnreachable, "the server is read-only: it may have become a replica; name the one that takes writes"},
	1792: {plugins.Transient, plugins.ReasonUnreachable, "the server is read-only: it may have become a replica; name the one that takes writes"},
	1836: {plugins.Transient, plugins.ReasonUnreachable, "the server is read-only: it may have become a replica; name the one that takes writes"},
	1180: {plugins.Transient, plugins.ReasonUnknown, ""},
	1015: {plugins.Transient, plugins.ReasonUnknown, ""},
	1197: {plugins.Permanent, plugins.ReasonSpace, "the unit is larger than max_binlog_cache_size: make the job's unit smaller"},
	1206: {plugins.Permanent, plugins.ReasonSpace, "the unit takes more locks than the server has room for: make the job's unit smaller"},
	1637: {plugins.Transient, plugins.ReasonUnknown, "too many transactions at once"},
	3100: {plugins.Fatal, plugins.ReasonSpace, "the transaction may exceed group_replication_transaction_size_limit. " +
		"weft cannot cut the changes of a sync, a refill or a split without a key, so raise that limit"},
	1173: {plugins.Fatal, plugins.ReasonSchema, requiredKeyHint},
	3098: {plugins.Fatal, plugins.ReasonSchema, requiredKeyHint},
	3750: {plugins.Fatal, plugins.ReasonSchema, requiredKeyHint},
	3101: {plugins.Transient, plugins.ReasonUnknown, "another node of the group changed the same rows"},
	1412: {plugins.Transient, plugins.ReasonChanged, ""},
}

const requiredKeyHint = "the server requires a primary key in each table: name the columns of one, or create the table with one"

// errCommittedUnasked ends the run, because each further attempt would store the rows once more.
var errCommittedUnasked = sqlconn.Fatal("", plugins.ReasonConfig,
	"do not resume the run: remove its rows from the table, and start a new one with the writer's setting loadData: never",
	"the server ended weft's transaction by itself, so the table may have rows that no checkpoint counts")

// wrapWriteError is wire.WrapError for writers.
func wrapWriteError(op string, err error) error {
	var classed *plugins.Error
	if e := wire.ServerErrorOf(err); e != nil && !errors.As(err, &classed) {
		if m, ok := writeErrorClasses[e.Number]; ok {
			return sqlconn.ErrorClass(m).Wrap(op, e)
		}
	}
	return wire.WrapError(op, err)
}

// errCertification says that another member of Group Replication has changed the same rows. Galera calls that a deadlock.
const errCertification = 3101

// isLockConflict reports whether err is a deadlock, a lock timeout or a conflict between nodes. A retry may succeed.
func isLockConflict(err error) bool {
	return wire.IsServerError(err, wire.ErrLockWait, wire.ErrDeadlock, errCertification)
}

// rowErrorCodes are the server's errors that one row causes by its content (server
// error reference of MySQL and MariaDB).
var rowErrorCodes = map[int]plugins.RowCode{
	1022: plugins.RowDuplicate, 1062: plugins.RowDuplicate, 1169: plugins.RowDuplicate, 1586: plugins.RowDuplicate,
	1048: plugins.RowNull, 1263: plugins.RowNull, 1364: plugins.RowNull,
	1406: plugins.RowTooLong, 1118: plugins.RowTooLarge, 1301: plugins.RowTooLarge, 3157: plugins.RowTooLarge,
	1264: plugins.RowOverflow, 1441: plugins.RowOverflow, 1690: plugins.RowOverflow, 1916: plugins.RowOverflow,
	1300: plugins.RowEncoding, 1366: plugins.RowEncoding, 1977: plugins.RowEncoding, 3854: plugins.RowEncoding, 3988: plugins.RowEncoding,
	1265: plugins.RowConversion, 1292: plugins.RowConversion, 1367: plugins.RowConversion, 1411: plugins.RowConversion,
	1416: plugins.RowConversion, 3140: plugins.RowConversion, 3156: plugins.RowConversion, 3903: plugins.RowConversion,
	1216: plugins.RowConstraint, 1217: plugins.RowConstraint, 1369: plugins.RowConstraint, 1451: plugins.RowConstraint,
	1452: plugins.RowConstraint, 1526: plugins.RowConstraint, 1644: plugins.RowConstraint, 1748: plugins.RowConstraint,
	3819: plugins.RowConstraint, 4025: plugins.RowConstraint,
}

func isRowError(err error) bool {
	e := wire.ServerErrorOf(err)
	return e != nil && rowErrorCodes[e.Number] != ""
}

// quotedName finds what stands in quotes in messages such as "Data too long for column 'a'
// at row 1" and "... for column `db`.`t`.`a` at row 1", in every language of the server.
var quotedName = lazyregexp.New("'([^']+)'|`([^`]+)`")

// namedConstraint finds the name in "Duplicate entry 'a' for key 't.name'", which has the table only in MySQL 8, in
// "Check constraint 'name' is violated." and in "CONSTRAINT `name` failed".
var namedConstraint = lazyregexp.New("(?s)^Duplicate entry .* for key '(?:[^'.]*\\.)?([^']+)'$|^Check constraint '([^']+)'|^[^']*?CONSTRAINT `([^`]+)`")

func constraintIn(message string) string {
	if m := namedConstraint().FindStringSubmatch(message); m != nil {
		return m[1] + m[2] + m[3]
	}
	return ""
}

// rowError converts a server error to a refused row. The column is the last one in the message.
// The message of a duplicate names a key instead.
func rowError(l *sqldb.LoadTarget, err error) (row plugins.RowError, ok bool) {
	if !isRowError(err) {
		return row, false
	}
	if isGuardError(err) {
		return plugins.RowError{Code: plugins.RowDuplicate, Cause: "a unique key of the table finds another row than the one with this row's key"}, true
	}
	if isCascadeGuardError(err) {
		return plugins.RowError{Code: plugins.RowConstraint, Cause: "the row changes a unique value, to which a table may refer that the account cannot see. " + seeChildrenHint}, true
	}
	e := wire.ServerErrorOf(err)
	row = plugins.RowError{Code: rowErrorCodes[e.Number], Cause: e.Message}
	if row.Code == plugins.RowDuplicate || row.Code == plugins.RowConstraint {
		row.Constraint = constraintIn(e.Message)
		return row, true
	}
	for _, m := range quotedName().FindAllStringSubmatch(e.Message, -1) {
		if c, ok := l.Table.Column(m[1] + m[2]); ok {
			row.Column = c.Name
		}
	}
	return row, true
}
