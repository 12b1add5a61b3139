package hiveserver

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/apache/thrift/lib/go/thrift"
	tcli "github.com/beltran/gohive/v2/hiveserver"

	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/yarnrpc/krb"
	"github.com/weft-hadoop/weft/yarnrpc/sasl"
)

// ErrNoAddress says that neither the job nor the site names a HiveServer2.
var ErrNoAddress = errors.New("no HiveServer2 is known")

// Error is a failure that the server reported. After any other error of a statement, the statement may
// have succeeded or may still run.
type Error struct {
	// Message is Hive's text.
	Message string
	// State is the SQLSTATE; it may be empty.
	State string
	// Code is the number of Hive's ErrorMsg, or the return code of the failed task.
	Code int
}

// Error implements error.
func (e *Error) Error() string {
	if e.State == "" && e.Code == 0 {
		return e.Message
	}
	return fmt.Sprintf("%s (state %s, code %d)", e.Message, e.State, e.Code)
}

// maxMessageBytes cuts the messages of Tez, which have the stack trace of every attempt.
const maxMessageBytes = 2000

func reported(message, state string, code int32) *Error {
	var lines []string
	for line := range strings.Lines(message) {
		if line = strings.TrimSpace(line); line != "" && !strings.HasPrefix(line, "at ") && !strings.HasPrefix(line, "... ") {
			lines = append(lines, line)
		}
	}
	if message = strings.Join(lines, " "); len(message) > maxMessageBytes {
		message = strings.ToValidUTF8(message[:maxMessageBytes], "") + "..."
	}
	return &Error{Message: message, State: state, Code: int(code)}
}

// answer is the response to any call.
type answer interface{ GetStatus() *tcli.TStatus }

// checked returns the response of a call, or the failure that it reports.
func checked[R any, A interface {
	*R
	answer
}](response A, err error) (A, error) {
	if err != nil {
		return nil, err
	}
	if response == nil || response.GetStatus() == nil {
		return nil, errors.New("the answer has no status")
	}
	s := response.GetStatus()
	if s.StatusCode <= tcli.TStatusCode_STILL_EXECUTING_STATUS {
		return response, nil
	}
	message := s.GetErrorMessage()
	if message == "" && len(s.InfoMessages) > 0 {
		message = s.InfoMessages[0] // the class of the exception
	}
	if s.StatusCode == tcli.TStatusCode_INVALID_HANDLE_STATUS || containsAny(message, "Invalid SessionHandle", "Invalid OperationHandle", "Session does not exist") {
		return nil, fmt.Errorf("the server has lost the session: %s", message)
	}
	return nil, reported(message, s.GetSqlState(), s.GetErrorCode())
}

func containsAny(text string, words ...string) bool {
	return slices.ContainsFunc(words, func(word string) bool { return strings.Contains(text, word) })
}

// class says what to do about the failure. Hive's codes 10000 to 19999 are errors of analysis, 30000 to 39999
// may pass, and 40000 is any other error of the compiler.
func (e *Error) class() (plugins.Class, plugins.Reason) {
	switch {
	case containsAny(e.Message, "AccessControlException", "Permission denied", "not allowed to impersonate", "Failed to validate proxy privilege", "No valid privileges"):
		return plugins.Fatal, plugins.ReasonPermission
	case containsAny(e.Message, "LockException", "Error in acquiring locks", "ConnectException", "SocketTimeoutException", "TTransportException", "StandbyException",
		"SafeModeException", "RetriableException", "background threadpool cannot accept", "Connection limit", "inactive HS2"), e.Code/10000 == 3:
		return plugins.Transient, plugins.ReasonUnreachable
	case e.State == "42S02", e.Code == 10001, e.Code == 10004, e.Code == 10006, e.Code == 10072, containsAny(e.Message, "Database does not exist", "Table not found"),
		strings.Contains(e.Message, "Failed to open new session: Database "):
		return plugins.Fatal, plugins.ReasonNotFound
	case containsAny(e.Message, "AlreadyExistsException", "already exists"):
		return plugins.Fatal, plugins.ReasonExists
	case containsAny(e.Message, "QuotaExceededException", "No space left"):
		return plugins.Fatal, plugins.ReasonSpace
	case strings.HasPrefix(e.State, "42"), e.Code/10000 == 1, containsAny(e.Message, "at runtime. It is"):
		return plugins.Fatal, plugins.ReasonConfig
	}
	return plugins.Permanent, plugins.ReasonUnknown
}

// misconfigured is an error that only other settings can cure.
func misconfigured(hint string, err error) error {
	return &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonConfig, Hint: hint, Err: err}
}

// classified gives an error its class. op says what was done.
func classified(op string, err error) error {
	if err == nil {
		return nil
	}
	e := &plugins.Error{Class: plugins.Transient, Reason: plugins.ReasonUnreachable, Op: op, Err: err}
	var inner *plugins.Error
	var failure *Error
	var login *krb.Error
	var exception thrift.TApplicationException
	switch {
	case errors.As(err, &inner):
		e.Class, e.Reason, e.Hint = inner.Class, inner.Reason, inner.Hint
	case errors.As(err, &failure):
		e.Class, e.Reason = failure.class()
	case errors.As(err, &login):
		e.Hint = login.Hint
		if !login.Temporary {
			e.Class, e.Reason = plugins.Fatal, plugins.ReasonAuth
		}
	case errors.As(err, new(*tls.CertificateVerificationError)):
		e.Class, e.Reason = plugins.Fatal, plugins.ReasonConfig
		e.Hint = "sslTrustStore in the URL must name a file with the authority of the certificate, and the URL must have a host name of the certificate"
	case errors.Is(err, sasl.ErrNoMechanism), errors.Is(err, sasl.ErrProof):
		e.Class, e.Reason = plugins.Fatal, plugins.ReasonAuth
	case errors.Is(err, context.Canceled), errors.As(err, &exception):
		e.Reason = plugins.ReasonUnknown
	case errors.Is(err, context.DeadlineExceeded):
		e.Reason = plugins.ReasonTimeout
	}
	return e
}
