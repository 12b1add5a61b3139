package retry

import (
	"context"
	"errors"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/plugins"
)

// FirstContact is the time in which a new run has not reached its servers yet. A failed connection then suggests a
// wrong address rather than an outage, so Insist does not repeat it. The zero value has not begun.
type FirstContact struct{ began atomic.Pointer[time.Time] }

// longestFirstContact ends the first contact of a run that plans for long: it has reached its servers.
const longestFirstContact = time.Minute

type firstContactKey struct{}

// Begin starts the first contact.
func (f *FirstContact) Begin() { f.began.Store(new(time.Now())) }

// End makes all later failures count as outages.
func (f *FirstContact) End() { f.began.Store(nil) }

// Attach returns a context whose calls belong to the first contact while it lasts.
func (f *FirstContact) Attach(ctx context.Context) context.Context {
	return context.WithValue(ctx, firstContactKey{}, f)
}

// FailsFirstContact reports whether a temporary error is a refused or unanswered connection of a first contact. Any
// other error shows that a server was there, and ends the first contact.
func FailsFirstContact(ctx context.Context, err error) bool {
	f, ok := ctx.Value(firstContactKey{}).(*FirstContact)
	if !ok {
		return false
	}
	isRefused := errors.Is(err, syscall.ECONNREFUSED) || strings.Contains(err.Error(), "connection refused") // some drivers keep only the text
	isUnanswered := plugins.ReasonOf(err) == plugins.ReasonTimeout && fault.Connection(err) != nil
	if !isRefused && !isUnanswered {
		f.End()
	}
	began := f.began.Load()
	return began != nil && time.Since(*began) < longestFirstContact
}

// withAddressHint gives a failed first contact a hint, if it has none.
func withAddressHint(err error) error {
	if plugins.FindingOf("", err).Hint != "" {
		return err
	}
	return &plugins.Error{Class: plugins.ClassOf(err), Reason: plugins.ReasonOf(err), Err: err,
		Hint: "check host and port, and that a server of this system listens there"}
}
