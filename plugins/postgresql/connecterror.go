package postgresql

import (
	"slices"
	"strings"
)

// connectError is a failure of pgconn.ConnectConfig on one line. The library has a line for each address, with and without TLS.
type connectError struct{ error }

// Error leaves out repeated lines. It also leaves out a refusal of TLS if the next try went on without TLS.
func (e connectError) Error() string {
	if e.isOtherSystem() {
		return "the server does not answer as PostgreSQL does"
	}
	head, rest, hasTries := strings.Cut(e.error.Error(), "\n\t")
	if !hasTries {
		return head
	}
	tries := slices.Compact(strings.Split(rest, "\n\t"))
	if others := slices.DeleteFunc(slices.Clone(tries), lacksTLS); len(others) > 0 {
		tries = others
	}
	return head + " " + strings.Join(tries, "; ")
}

// lacksTLS recognizes the library's text about a server without TLS.
func lacksTLS(text string) bool { return strings.HasSuffix(text, "server refused TLS connection") }

// Unwrap returns the error of the library.
func (e connectError) Unwrap() error { return e.error }

// isOtherSystem reports whether the answer was not in PostgreSQL's protocol. The library has no types for that.
func (e connectError) isOtherSystem() bool {
	return slices.ContainsFunc([]string{"received unexpected message", "unknown message type", "invalid body length", "invalid message length"},
		func(text string) bool { return strings.Contains(e.error.Error(), text) })
}
