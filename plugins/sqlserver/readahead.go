package sqlserver

import "sync"

// readAheadBytes is how much the driver may read while nobody waits for a row.
const readAheadBytes = 256 << 10

// readAhead limits what the driver reads in advance. A goroutine of the driver decodes six rows
// before they are asked for, whatever their size.
type readAhead struct {
	mu        sync.Mutex
	isLimited bool
	bytes     int           // read since the last call of setLimited
	resume    chan struct{} // not nil while the driver waits
}

// setLimited starts or ends the limit. It must end before any call that waits for the driver.
func (a *readAhead) setLimited(isLimited bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.isLimited, a.bytes = isLimited, 0
	if a.resume != nil {
		close(a.resume)
		a.resume = nil
	}
}

// count adds bytes that the driver has read. Above the limit it waits until the limit ends.
func (a *readAhead) count(bytes int) {
	a.mu.Lock()
	if a.bytes += bytes; a.isLimited && a.bytes > readAheadBytes && a.resume == nil {
		a.resume = make(chan struct{})
	}
	resume := a.resume
	a.mu.Unlock()
	if resume != nil {
		<-resume
	}
}
