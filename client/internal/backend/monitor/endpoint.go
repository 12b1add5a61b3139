package monitor

import (
	"net/http"
	"sync/atomic"
)

// Endpoint keeps metrics.listen open between the rounds of a repeated run. It serves the last round that has ended.
// The zero value is ready.
type Endpoint struct {
	server *http.Server
	last   atomic.Pointer[figures]
}

// Close frees the port.
func (e *Endpoint) Close() {
	if e.server != nil {
		_ = e.server.Close() // the port is free even then
	}
}

// served returns the figures for a scrape.
func (m *Monitor) served() *figures {
	if e := m.o.Endpoint; e != nil && e.last.Load() != nil {
		return e.last.Load()
	}
	return m.active()
}
