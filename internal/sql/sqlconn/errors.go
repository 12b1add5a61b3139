package sqlconn

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"slices"
	"syscall"
	"time"

	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// ErrorClass says what an error of a database means for the run. The zero value is Permanent.
type ErrorClass struct {
	Class  plugins.Class
	Reason plugins.Reason
	Hint   string
}

// Wrap returns err with the class. op names the operation and its object.
func (c ErrorClass) Wrap(op string, err error) error {
	return &plugins.Error{Class: c.Class, Reason: c.Reason, Op: op, Hint: c.Hint, Err: err}
}

// WrapError adds the operation and the class to err. nil stays nil, and an error that has a class
// keeps it. errors.Is and errors.As find in the result all that they find in err.
func WrapError(op string, err error, classify func(error) ErrorClass) error {
	var classed *plugins.Error
	switch {
	case err == nil:
		return nil
	case errors.As(err, &classed) && classed.Op == "":
		named := *classed // classed may be a sentinel, which must not change
		named.Op, named.Err = op, causeOfCopy{classed.Err, err}
		return &named
	case classed != nil:
		return err
	case errors.Is(err, context.Canceled):
		return fmt.Errorf("%s: %w", op, err)
	case errors.Is(err, context.DeadlineExceeded):
		return &plugins.Error{Class: plugins.Transient, Reason: plugins.ReasonTimeout, Op: op, Err: err}
	}
	return classify(err).Wrap(op, err)
}

// causeOfCopy is the cause in the copy of a plugins.Error. It prints as the cause alone, but matches the original too.
type causeOfCopy struct {
	error
	original error
}

func (c causeOfCopy) Unwrap() error        { return errors.Unwrap(c.error) }
func (c causeOfCopy) Is(target error) bool { return errors.Is(c.original, target) }
func (c causeOfCopy) As(target any) bool   { return errors.As(c.original, target) }

// Fatal returns an error that no retry cures. If op is empty, the caller adds it.
func Fatal[H remedy.Text](op string, reason plugins.Reason, hint H, format string, args ...any) error {
	return remedy.Attach(remedy.AsAdvice(hint), ErrorClass{Class: plugins.Fatal, Reason: reason}.Wrap(op, fmt.Errorf(format, args...)))
}

// TimeoutError names the timeout that has expired, so that the user knows which setting to raise.
func TimeoutError(timeout time.Duration) error {
	return fmt.Errorf("no answer within %s: %w", timeout, context.DeadlineExceeded)
}

// NetworkErrorClass classifies an error that the server did not send, with a hint if one is certain.
// closed lists the driver's errors for a closed connection.
func NetworkErrorClass(err error, closed ...error) ErrorClass {
	var dns *net.DNSError
	var network net.Error
	switch {
	case errors.As(err, &dns) && dns.IsNotFound:
		return ErrorClass{plugins.Permanent, plugins.ReasonUnreachable, "no such host: check the name in the URL"}
	case errors.As(err, new(x509.UnknownAuthorityError)):
		return ErrorClass{plugins.Permanent, plugins.ReasonUnknown, "name the authority that has signed the server's certificate in the setting tls.ca"}
	case errors.As(err, new(x509.HostnameError)):
		return ErrorClass{plugins.Permanent, plugins.ReasonUnknown, "connect by a name that the server's certificate has, or give that name in the setting tls.serverName"}
	case errors.Is(err, syscall.ECONNREFUSED):
		return ErrorClass{plugins.Transient, plugins.ReasonUnreachable, "check that the server is running and listens on this port"}
	case errors.Is(err, context.DeadlineExceeded), errors.Is(err, os.ErrDeadlineExceeded), errors.As(err, &network) && network.Timeout():
		return ErrorClass{plugins.Transient, plugins.ReasonTimeout, ""}
	case isConnectionLost(err, closed):
		return ErrorClass{plugins.Transient, plugins.ReasonUnreachable, ""}
	}
	return ErrorClass{plugins.Permanent, plugins.ReasonUnknown, ""}
}

// isConnectionLost reports whether the connection was lost.
func isConnectionLost(err error, gone []error) bool {
	var network *net.OpError
	return errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) || errors.Is(err, net.ErrClosed) ||
		errors.Is(err, syscall.ECONNRESET) || errors.Is(err, syscall.EPIPE) || errors.As(err, &network) ||
		slices.ContainsFunc(gone, func(e error) bool { return errors.Is(err, e) })
}
