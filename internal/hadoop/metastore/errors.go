package metastore

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/hadoop/metastore/thrift"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/yarnrpc/krb"
	"github.com/weft-hadoop/weft/yarnrpc/sasl"
)

// Answers of the server about an object. Test for them with errors.Is.
var (
	// ErrNotFound says that the database, table or partition does not exist.
	ErrNotFound = errors.New("not found")
	// ErrExists says that an object with this name exists already.
	ErrExists = errors.New("exists already")
)

// The exceptions that methods declare. Field 1 of each has the message.
const (
	noSuchObject     = "NoSuchObjectException"
	unknownDatabase  = "UnknownDBException"
	alreadyExists    = "AlreadyExistsException"
	invalidObject    = "InvalidObjectException"
	invalidOperation = "InvalidOperationException"
	metaException    = "MetaException"
)

// declared converts a declared exception into an error.
func declared(op, class, text string) error {
	e := &plugins.Error{Class: plugins.Fatal, Op: op, Err: errors.New(text)}
	if hasAny(text, rollbackTexts) {
		return rolledBack(op, e.Err)
	}
	if hasAny(text, vagueTexts) { // it keeps its class, because only the few tries of the client are worth their time
		e.Err = fmt.Errorf("%w: %s", errRolledBack, text)
	}
	if hasAny(text, vagueTexts) || hasAny(text, lostDatabaseTexts) { // get_database turns each failure into NoSuchObjectException
		class = pick.If(class == noSuchObject, metaException, class)
	}
	switch class {
	case noSuchObject, unknownDatabase:
		e.Reason, e.Err = plugins.ReasonNotFound, fmt.Errorf("%w: %s", ErrNotFound, text)
	case alreadyExists:
		e.Reason, e.Err = plugins.ReasonExists, fmt.Errorf("%w: %s", ErrExists, text)
	case invalidObject, invalidOperation:
		e.Reason = plugins.ReasonConfig
	case metaException:
		e.Class, e.Reason = classOf(text)
		if strings.Contains(text, otherSpellingText) {
			e.Err = fmt.Errorf("%w: %s", errUnsureSpelling, text)
		}
	}
	return e
}

// Only the text of a MetaException says what happened: the server uses it for every exception
// of its database, of HDFS and of authorizers.
var (
	deniedTexts    = []string{"AccessControlException", "Permission denied", "HiveAccessControlException", "not authorized", "does not have privileges", "not allowed to impersonate"}
	transientTexts = []string{"ConnectException", "SocketTimeoutException", "StandbyException", "SafeModeException", "RetriableException",
		"JDOException", "JDODataStoreException", "SQLException", "SQLTransientConnectionException",
		"NoRouteToHostException", "EOFException", "deadlock", "Deadlock"}
	// lostDatabaseTexts say that the metastore cannot reach its database. They are in lower case.
	lostDatabaseTexts = []string{"communications link failure", "unable to acquire a connection", "could not create connection",
		"connection is closed", "connection has been closed", "connection is not available", "after connection closed"}
)

func classOf(text string) (plugins.Class, plugins.Reason) {
	switch inText := func(word string) bool { return strings.Contains(text, word) }; {
	case slices.ContainsFunc(deniedTexts, inText):
		return plugins.Fatal, plugins.ReasonPermission
	case slices.ContainsFunc(transientTexts, inText), hasAny(text, lostDatabaseTexts):
		return plugins.Transient, plugins.ReasonUnreachable
	}
	return plugins.Permanent, plugins.ReasonUnknown
}

// transport converts an error of the connection, or an undeclared exception.
func transport(op string, err error) error {
	e := &plugins.Error{Class: plugins.Transient, Reason: plugins.ReasonUnreachable, Op: op, Err: err}
	var refused *thrift.Exception
	var denied *thrift.RefusedError
	var login *krb.Error
	switch {
	case errors.As(err, &login):
		e.Hint = login.Hint
		if !login.Temporary {
			e.Class, e.Reason = plugins.Fatal, plugins.ReasonAuth
		}
	case errors.As(err, new(*tls.CertificateVerificationError)):
		e.Class, e.Reason = plugins.Fatal, plugins.ReasonConfig
		e.Hint = "hive.metastore.truststore.path must name a file with the authority of the certificate, and the address must have a host name of the certificate"
	case errors.As(err, &denied): // a token may be refused by one server only, and a new one may be on its way
		e.Reason = plugins.ReasonAuth
	case errors.Is(err, sasl.ErrNoMechanism), errors.Is(err, sasl.ErrProof):
		e.Class, e.Reason = plugins.Fatal, plugins.ReasonAuth
	case errors.As(err, &refused) && hasAny(refused.Message, rollbackTexts):
		return rolledBack(op, err)
	case errors.As(err, &refused):
		// INTERNAL_ERROR is any runtime exception of the server. It may be temporary, so
		// the caller may try again for a limited time.
		e.Reason = plugins.ReasonUnknown
		if refused.Kind == thrift.ExceptionUnknownMethod {
			e.Class = plugins.Fatal
		}
	case errors.Is(err, context.Canceled):
		e.Reason = plugins.ReasonUnknown
	case errors.Is(err, context.DeadlineExceeded):
		e.Reason = plugins.ReasonTimeout
	case errors.Is(err, thrift.ErrMalformed), errors.Is(err, sasl.ErrProtocol):
		e.Class, e.Reason = plugins.Fatal, plugins.ReasonConfig
		e.Hint = "check that the address is the metastore's Thrift port, and that hive.metastore.sasl.enabled says whether it requires Kerberos, and hive.metastore.use.SSL whether it requires TLS"
	}
	return e
}

// IsUnseen reports whether an object is missing, or the user may not see it.
func IsUnseen(err error) bool {
	return errors.Is(err, ErrNotFound) || plugins.ReasonOf(err) == plugins.ReasonPermission
}

// isRefusal reports whether the server has answered a call with an exception that the method does not declare.
func isRefusal(err error) bool {
	var refused *thrift.Exception
	return errors.As(err, &refused)
}

// lacksMethod reports whether the server does not know the method that was called.
func lacksMethod(err error) bool {
	var refused *thrift.Exception
	return errors.As(err, &refused) && refused.Kind == thrift.ExceptionUnknownMethod
}
