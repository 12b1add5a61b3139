package sqlconn

import (
	"context"
	"errors"
	"io"
	"net"
	"os"
	"slices"
	"syscall"

	"github.com/weft-hadoop/weft/plugins"
)

// NetworkFault classifies an error that the server did not send, with a hint if one is certain.
// gone lists the driver's errors for a closed connection.
func NetworkFault(err error, gone ...error) (class plugins.Class, reason plugins.Reason, hint string) {
	var name *net.DNSError
	var timeout net.Error
	switch {
	case errors.As(err, &name) && name.IsNotFound:
		return plugins.Permanent, plugins.ReasonUnreachable, "no such host: check the name in the URL"
	case errors.Is(err, syscall.ECONNREFUSED):
		return plugins.Transient, plugins.ReasonUnreachable, "is the server running and listening on this port?"
	case errors.Is(err, context.DeadlineExceeded), errors.Is(err, os.ErrDeadlineExceeded):
		return plugins.Transient, plugins.ReasonTimeout, ""
	case errors.As(err, &timeout) && timeout.Timeout():
		return plugins.Transient, plugins.ReasonTimeout, ""
	case isGone(err, gone):
		return plugins.Transient, plugins.ReasonUnreachable, ""
	}
	return plugins.Permanent, plugins.ReasonUnknown, ""
}

// isGone reports whether the connection was lost.
func isGone(err error, gone []error) bool {
	var network *net.OpError
	return errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) || errors.Is(err, net.ErrClosed) ||
		errors.Is(err, syscall.ECONNRESET) || errors.Is(err, syscall.EPIPE) || errors.As(err, &network) ||
		slices.ContainsFunc(gone, func(e error) bool { return errors.Is(err, e) })
}
