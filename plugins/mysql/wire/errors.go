package wire

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	library "github.com/go-mysql-org/go-mysql/mysql"
	driver "github.com/go-sql-driver/mysql"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/plugins"
)

// ServerError is an error from the server, on any of the three kinds of connection.
type ServerError struct {
	Number  int
	Message string
}

func (e *ServerError) Error() string { return fmt.Sprintf("error %d: %s", e.Number, e.Message) }

// ServerErrorOf finds the server's error in err's chain, or nil.
func ServerErrorOf(err error) *ServerError {
	if own, ok := errors.AsType[*ServerError](err); ok {
		return own
	}
	if fromDriver, ok := errors.AsType[*driver.MySQLError](err); ok {
		return &ServerError{Number: int(fromDriver.Number), Message: fromDriver.Message}
	}
	if fromLibrary, ok := errors.AsType[*library.MyError](err); ok {
		return &ServerError{Number: int(fromLibrary.Code), Message: fromLibrary.Message}
	}
	return nil
}

// Numbers of the server's errors that the code looks for.
const (
	ErrDatabaseDenied    = 1044
	ErrLoginDenied       = 1045
	ErrUnknownCommand    = 1047
	ErrShutdown          = 1053
	ErrNoSuchColumn      = 1054
	ErrDuplicateColumn   = 1060
	ErrTableDenied       = 1142
	ErrColumnDenied      = 1143
	ErrNoSuchTable       = 1146
	ErrLockWait          = 1205
	ErrDeadlock          = 1213
	ErrPrivilegeNeeded   = 1227
	ErrReadingLog        = 1236
	ErrNotSupported      = 1235
	ErrPreventedByOption = 1290
	ErrCannotPrepare     = 1295
	ErrInterrupted       = 1317
	ErrTooManyPrepared   = 1461
	ErrConnectionKilled  = 1927
)

// IsServerError reports whether err is a server error with one of the numbers.
func IsServerError(err error, numbers ...int) bool {
	e := ServerErrorOf(err)
	return e != nil && slices.Contains(numbers, e.Number)
}

// ParseError reads an error packet ("Protocol::ERR_Packet"):
//
//	| 0xff | number, 2 | '#' | SQL state, 5 | message |
func ParseError(p []byte) error {
	s := Parser{Rest: p}
	s.Uint8()
	e := &ServerError{Number: s.Uint16()}
	if len(s.Rest) >= 6 && s.Rest[0] == '#' {
		s.Bytes(6)
	}
	e.Message = string(s.Rest)
	return e
}

// errorClass is local, so that the table below needs no field names.
type errorClass sqlconn.ErrorClass

// errorClasses of the numbers (errmsg.h and the server error reference of MySQL
// and MariaDB). What is not here is Permanent.
var errorClasses = map[int]errorClass{
	1045: {plugins.Fatal, plugins.ReasonAuth, "check username and password, and from which hosts the account may connect"},
	// MySQL 8.4 also says this of some users that do not exist, to hide that they do not.
	1524: {plugins.Fatal, plugins.ReasonAuth, "check username; if the account exists, give it an authentication plugin that the server has loaded"},
	1130: {plugins.Fatal, plugins.ReasonAuth, "let the account connect from this host"},
	1251: {plugins.Fatal, plugins.ReasonAuth, ""},
	1698: {plugins.Fatal, plugins.ReasonAuth, "this account cannot log in with a password"},
	1820: {plugins.Fatal, plugins.ReasonAuth, "the password has expired; set a new one"},
	1862: {plugins.Fatal, plugins.ReasonAuth, "the password has expired; set a new one"},
	3118: {plugins.Fatal, plugins.ReasonAuth, "the account is locked"},
	4151: {plugins.Fatal, plugins.ReasonAuth, "the account is locked"},
	3159: {plugins.Fatal, plugins.ReasonAuth, "the server insists on TLS: set tls.mode"},
	1044: {plugins.Fatal, plugins.ReasonPermission, "check the name of the database; if it is right, grant SELECT on the table"},
	1142: {plugins.Fatal, plugins.ReasonPermission, "grant SELECT on the table"},
	1143: {plugins.Fatal, plugins.ReasonPermission, "grant SELECT on the column"},
	1227: {plugins.Fatal, plugins.ReasonPermission, ""},
	1370: {plugins.Fatal, plugins.ReasonPermission, ""},
	1049: {plugins.Fatal, plugins.ReasonNotFound, "check the name of the database"},
	1051: {plugins.Fatal, plugins.ReasonNotFound, ""},
	1054: {plugins.Fatal, plugins.ReasonNotFound, ""},
	1109: {plugins.Fatal, plugins.ReasonNotFound, ""},
	1298: {plugins.Fatal, plugins.ReasonConfig, "the server has no such time zone: load its tables with mysql_tzinfo_to_sql, or write an offset such as +08:00"},
	1146: {plugins.Fatal, plugins.ReasonNotFound, ""},
	1046: {plugins.Fatal, plugins.ReasonConfig, "name a database in the URL or before the table"},
	1052: {plugins.Fatal, plugins.ReasonConfig, ""},
	1064: {plugins.Fatal, plugins.ReasonConfig, ""},
	1193: {plugins.Fatal, plugins.ReasonConfig, ""},
	1305: {plugins.Fatal, plugins.ReasonConfig, ""},
	1356: {plugins.Fatal, plugins.ReasonPermission, ""},
	1412: {plugins.Fatal, plugins.ReasonChanged, ""},
	1040: {plugins.Transient, plugins.ReasonUnreachable, ""},
	1203: {plugins.Transient, plugins.ReasonUnreachable, ""},
	1226: {plugins.Transient, plugins.ReasonUnreachable, ""},
	1053: {plugins.Transient, plugins.ReasonUnreachable, ""},
	1077: {plugins.Transient, plugins.ReasonUnreachable, ""},
	1158: {plugins.Transient, plugins.ReasonUnreachable, ""},
	1159: {plugins.Transient, plugins.ReasonTimeout, ""},
	1160: {plugins.Transient, plugins.ReasonUnreachable, ""},
	1161: {plugins.Transient, plugins.ReasonTimeout, ""},
	1184: {plugins.Transient, plugins.ReasonUnreachable, ""},
	1205: {plugins.Transient, plugins.ReasonTimeout, ""},
	1213: {plugins.Transient, plugins.ReasonUnknown, ""},
	1080: {plugins.Transient, plugins.ReasonUnreachable, ""},
	1152: {plugins.Transient, plugins.ReasonUnreachable, ""},
	3169: {plugins.Transient, plugins.ReasonUnreachable, ""},
	4031: {plugins.Transient, plugins.ReasonUnreachable, ""},
	1317: {plugins.Transient, plugins.ReasonUnknown, ""},
	1927: {plugins.Transient, plugins.ReasonUnknown, ""},
	1969: {plugins.Permanent, plugins.ReasonTimeout, ""},
	3024: {plugins.Permanent, plugins.ReasonTimeout, ""},
	1021: {plugins.Transient, plugins.ReasonSpace, ""},
	1037: {plugins.Transient, plugins.ReasonSpace, ""},
	1041: {plugins.Transient, plugins.ReasonSpace, ""},
}

// WrapError classifies err, unless it has a class. op names the operation and its object.
func WrapError(op string, err error) error {
	if err == nil || errors.Is(err, context.Canceled) {
		return err
	}
	if _, ok := errors.AsType[*plugins.Error](err); ok {
		return fmt.Errorf("%s: %w", op, err)
	}
	if e := ServerErrorOf(err); e != nil {
		return sqlconn.ErrorClass(errorClasses[e.Number]).Wrap(op, e) // without what libraries wrap around it
	}
	return connectionErrorClass(err).Wrap(op, err)
}

func connectionErrorClass(err error) sqlconn.ErrorClass {
	const tlsHint = `turn on TLS 1.2 in the server (MySQL has it from 5.7.28), or set tls.mode to "off"`
	if LacksTLS(err) {
		return sqlconn.ErrorClass{Class: plugins.Fatal, Reason: plugins.ReasonConfig, Hint: tlsHint}
	}
	class := sqlconn.NetworkErrorClass(err, driver.ErrInvalidConn, library.ErrBadConn)
	if MayLackTLS(err) {
		class.Hint = "if this happens at each login, " + tlsHint
	}
	return class
}

// LacksTLS recognizes a server without TLS 1.2. A MySQL with the library yaSSL, as most are before 5.7.28,
// offers TLS and then answers the handshake with an error packet. The drivers do not keep the types of errors.
func LacksTLS(err error) bool {
	return slices.ContainsFunc([]string{"does not support TLS", "first record does not look like a TLS handshake",
		"tls: server selected unsupported protocol version", "tls: protocol version not supported"},
		func(text string) bool { return strings.Contains(err.Error(), text) })
}

// MayLackTLS recognizes the error packet "Bad handshake", which looks like the start of a TLS record. A connection
// that breaks inside a record gives the same error.
func MayLackTLS(err error) bool {
	return err == io.ErrUnexpectedEOF || strings.Contains(err.Error(), "writeAuthHandshake: unexpected EOF")
}
