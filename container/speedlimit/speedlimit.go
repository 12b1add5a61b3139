// Package speedlimit limits the speed of one slot, in bytes and in rows per second.
//
//	l := speedlimit.New(speedlimit.Rate{BytesPerSecond: 10 << 20})
//	pause := l.Book(batch.BytesRead, batch.RowsRead())
//
// The job sets the limits for all slots together. The ApplicationMaster divides them by the
// number of slots that move rows. Each slot gets its share with every task and with every
// answer to a report. When a slot becomes idle, the others get its share within a second.
//
// A batch is never delayed itself. The next batch waits until the time has passed that the
// earlier ones should have taken. This also works if the limit is smaller than one batch. A
// slot that was slower than its limit may catch up on one second.
package speedlimit

import (
	"sync"
	"time"
)

// carryOver is how much unused time a slot may use later.
const carryOver = time.Second

// batchesPerSecond is the number of batches that a limited slot moves in a second. With larger
// batches the speed and the displayed progress would jump.
const batchesPerSecond = 4

// Rate is a speed limit. 0 means no limit.
type Rate struct {
	BytesPerSecond int64
	RowsPerSecond  int64
}

// Limiter limits the speed of one slot. Several goroutines may use it.
type Limiter struct {
	mu   sync.Mutex
	rate Rate
	due  time.Time // when the next batch may start
}

// New returns a Limiter whose first batch may start at once.
func New(r Rate) *Limiter { return &Limiter{rate: r, due: time.Now()} }

// Set changes the limit for the batches that follow.
func (l *Limiter) Set(r Rate) {
	l.mu.Lock()
	l.rate = r
	l.mu.Unlock()
}

// Batch returns the maximum number of rows and bytes of a batch: the given ones, or fewer if
// the limit is low. Both are at least 1.
func (l *Limiter) Batch(rows, bytes int) (int, int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return lower(rows, l.rate.RowsPerSecond), lower(bytes, l.rate.BytesPerSecond)
}

func lower(most int, perSecond int64) int {
	if perSecond <= 0 {
		return most
	}
	return int(min(int64(most), max(perSecond/batchesPerSecond, 1)))
}

// Book counts a batch, and returns how long the caller must wait before it goes on.
func (l *Limiter) Book(bytes, rows int64) time.Duration { return l.add(time.Now(), bytes, rows) }

// Owed returns how long to wait after the last batch of a split, so that it also keeps the
// limit.
func (l *Limiter) Owed() time.Duration {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.rate == (Rate{}) {
		return 0
	}
	return max(time.Until(l.due), 0)
}

// add adds the time for a batch and returns how long to wait before it.
func (l *Limiter) add(now time.Time, bytes, rows int64) time.Duration {
	l.mu.Lock()
	defer l.mu.Unlock()
	cost := max(durationOf(bytes, l.rate.BytesPerSecond), durationOf(rows, l.rate.RowsPerSecond))
	if cost == 0 {
		return 0
	}
	if oldest := now.Add(-carryOver); l.due.Before(oldest) {
		l.due = oldest
	}
	pause := l.due.Sub(now)
	l.due = l.due.Add(cost)
	return pause
}

// durationOf returns the time that n bytes or rows need at this speed.
func durationOf(n, perSecond int64) time.Duration {
	if perSecond <= 0 || n <= 0 {
		return 0
	}
	return time.Duration(float64(n) / float64(perSecond) * float64(time.Second))
}
