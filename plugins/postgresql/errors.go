package postgresql

import (
	"errors"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/plugins"
)

// serverErrorOf finds the server's error in err's chain, or nil.
func serverErrorOf(err error) *pgconn.PgError {
	if server, ok := errors.AsType[*pgconn.PgError](err); ok {
		return server
	}
	return nil
}

// sqlState returns the SQLSTATE of the server's error in err's chain, or "".
func sqlState(err error) string {
	if e := serverErrorOf(err); e != nil {
		return e.Code
	}
	return ""
}

// SQLSTATEs that the code looks for.
const (
	invalidCharacter        = "22021"
	untranslatableCharacter = "22P05"
	uniqueViolation         = "23505"
	dependentObjectsExist   = "2BP01"
	invalidCatalogName      = "3D000"
	serializationFailure    = "40001"
	completionUnknown       = "40003"
	deadlockDetected        = "40P01"
	insufficientPrivilege   = "42501"
	undefinedObject         = "42704"
	duplicateObject         = "42710"
	wrongObjectType         = "42809"
	undefinedTable          = "42P01"
	duplicateTable          = "42P07"
	notInPrerequisiteState  = "55000"
	objectInUse             = "55006"
	lockNotAvailable        = "55P03"
)

// errorClass is local, so that the tables below need no field names.
type errorClass sqlconn.ErrorClass

// errorClasses of SQLSTATEs (PostgreSQL, appendix "Error Codes"), or of the first
// two characters of them. What is not here is Permanent.
var errorClasses = map[string]errorClass{
	"08": {plugins.Transient, plugins.ReasonUnreachable, ""},
	"28": {plugins.Fatal, plugins.ReasonAuth, "check username and password, and what pg_hba.conf allows from this host"},
	"3D": {plugins.Fatal, plugins.ReasonNotFound, "check the database in the URL"},
	"3F": {plugins.Fatal, plugins.ReasonNotFound, ""},
	"40": {plugins.Transient, plugins.ReasonUnknown, ""},
	"42": {plugins.Fatal, plugins.ReasonConfig, ""},
	"53": {plugins.Transient, plugins.ReasonUnknown, ""},
	"57": {plugins.Transient, plugins.ReasonUnknown, ""},
	"0A": {plugins.Fatal, plugins.ReasonConfig, ""},

	"25006": {plugins.Permanent, plugins.ReasonPermission, "the server only reads: it is a standby, or default_transaction_read_only is on; name the primary. " +
		"If the query of a source has failed, remove what writes from it, such as nextval(): weft reads in a read-only transaction"},
	"25P03": {plugins.Transient, plugins.ReasonTimeout, ""},
	"25P04": {plugins.Transient, plugins.ReasonTimeout, ""},
	"42501": {plugins.Fatal, plugins.ReasonPermission, "grant the account the right on the table; where row-level security hides rows from it: " +
		"BYPASSRLS for the account, or SET row_security = on in the setting session, which moves the visible rows alone"},
	"42P01": {plugins.Fatal, plugins.ReasonNotFound, ""},
	"42703": {plugins.Fatal, plugins.ReasonNotFound, ""},
	"53100": {plugins.Transient, plugins.ReasonSpace, "the server's disk is full"},
	"53300": {plugins.Transient, plugins.ReasonUnreachable, "all connections of the server are taken: use a smaller channel, or raise max_connections"},
	"55P03": {plugins.Transient, plugins.ReasonTimeout, ""},
	"57014": {plugins.Permanent, plugins.ReasonTimeout, ""},
	"57P01": {plugins.Transient, plugins.ReasonUnreachable, ""},
	"57P02": {plugins.Transient, plugins.ReasonUnreachable, ""},
	"57P03": {plugins.Transient, plugins.ReasonUnreachable, ""},
}

// WrapError implements sqlread.Querier. After an error the connection may be in an aborted
// transaction or in mid-answer, and is given up.
func (r *Reader) WrapError(op string, err error) error {
	if err == nil {
		return nil
	}
	r.Disconnect()
	return wrapError(op, err)
}

// IsTableMissing implements sqlread.Catalog.
func (r *Reader) IsTableMissing(err error) bool { return sqlState(err) == undefinedTable }

// wrapError adds the operation and the class to err, as sqlconn.WrapError does.
func wrapError(op string, err error) error { return sqlconn.WrapError(op, err, classify) }

func classify(err error) sqlconn.ErrorClass {
	if failed, ok := errors.AsType[connectError](err); ok && failed.isOtherSystem() {
		return sqlconn.ErrorClass{Hint: "check the port: it seems to belong to another system"}
	}
	state := sqlState(err)
	if len(state) != 5 {
		return sqlconn.NetworkErrorClass(err)
	}
	class, ok := errorClasses[state]
	if !ok {
		class = errorClasses[state[:2]]
	}
	return sqlconn.ErrorClass(class)
}
