package proxy

import (
	"sync"
	"time"
)

// Line is a network link that the connections of several proxies share. It counts their bytes, and limits each direction.
type Line struct {
	// BytesPerSecond must be positive.
	BytesPerSecond int64

	mu    sync.Mutex
	bytes int64
	// freeAt is when each direction has sent what it has got so far.
	freeAt map[bool]time.Time
}

// UseLine sends all bytes over a line from now on.
func (p *Proxy) UseLine(l *Line) { p.line.Store(l) }

// Bytes returns how many bytes have passed in both directions.
func (l *Line) Bytes() int64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.bytes
}

// book returns how long a piece must wait. A nil line takes no time.
func (l *Line) book(n int, isAnswer bool) time.Duration {
	if l == nil {
		return 0
	}
	const burst = 2 * time.Millisecond // a timer is late by about a millisecond, which must not slow the line down
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.freeAt == nil {
		l.freeAt = map[bool]time.Time{}
	}
	start := l.freeAt[isAnswer]
	if earliest := time.Now().Add(-burst); start.Before(earliest) {
		start = earliest
	}
	l.bytes += int64(n)
	l.freeAt[isAnswer] = start.Add(time.Duration(n) * time.Second / time.Duration(l.BytesPerSecond))
	return time.Until(l.freeAt[isAnswer])
}
