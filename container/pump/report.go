package pump

import (
	"context"
	"errors"
	"maps"
	"sync"
	"sync/atomic"
	"time"

	"github.com/weft-hadoop/weft/container/speedlimit"
	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/run/umbilical"
	"github.com/weft-hadoop/weft/plugins"
)

// orders are the last instructions of the ApplicationMaster.
type orders struct {
	wait, drain atomic.Bool
	// changed wakes the writing side after a change. It has room for one value.
	changed chan struct{}
}

// report sends the progress to the ApplicationMaster after each ReportEvery, and at once after
// a signal on reportNow. It follows the instructions in the answers. If there is no answer within the lease,
// it ends the attempt. It returns when ctx ends.
func (p *pump) report(ctx context.Context) {
	ticker := time.NewTicker(p.o.ReportEvery)
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
		case <-p.reportNow:
		}
		p.reportOnce(ctx)
	}
}

func (p *pump) reportOnce(ctx context.Context) {
	// If this ApplicationMaster hangs, there must be time left to find its successor.
	short, cancel := context.WithTimeout(ctx, min(p.o.Lease, umbilical.DefaultLease)/6)
	defer cancel()
	order, err := p.o.Link.Report(short, p.makeReport())
	switch {
	case err == nil:
		p.renewLease()
		p.follow(order)
	case errors.Is(err, umbilical.ErrClosed):
		p.cancel(errStopped)
	case time.Since(p.start)-time.Duration(p.lastHeard.Load()) > p.o.Lease:
		p.cancel(errLease)
	}
}

// renewLease is called after each answer of the ApplicationMaster.
func (p *pump) renewLease() { p.lastHeard.Store(int64(time.Since(p.start))) }

func (p *pump) follow(order umbilical.Instruction) {
	p.o.Limiter.Set(speedlimit.Rate(order.Limits))
	if order.Directive == umbilical.Stop {
		p.cancel(errStopped)
		return
	}
	changed := p.orders.wait.Swap(order.Directive == umbilical.Wait) != (order.Directive == umbilical.Wait)
	if order.Directive == umbilical.Drain {
		changed = !p.orders.drain.Swap(true) || changed
	}
	if changed {
		wake(p.orders.changed)
	}
}

// wake sends to a channel with room for one value. If it is full, nothing is needed.
func wake(to chan struct{}) {
	select {
	case to <- struct{}{}:
	default:
	}
}

// waits are the times that each side waited for the other, in nanoseconds.
type waits struct {
	reader atomic.Int64 // the reader waited for an empty batch: the writer is slower
	writer atomic.Int64 // the writer waited for a full batch: the reader is slower
	limit  atomic.Int64 // the reader waited for the speed limit
}

// progress is what report sends. Each side updates it once for each batch.
type progress struct {
	mu       sync.Mutex
	place    umbilical.UnitStart // where the unit begins
	accepted umbilical.UnitStart // see umbilical.Progress
	counters plugins.Counters
	reached  plugins.Position
	dirty    map[plugins.RowCode]int64
	sample   string
	// constraint has refused the sample.
	constraint string
	read       umbilical.Extent // the reading side sets it
}

// begin starts a new unit. Place and counters change together, so that no report mixes two
// units.
func (l *progress) begin(at umbilical.UnitStart) {
	l.mu.Lock()
	l.place, l.counters, l.reached = at, plugins.Counters{}, at.From
	l.mu.Unlock()
}

// markAccepted records that all units before the present one are accepted.
func (l *progress) markAccepted() {
	l.mu.Lock()
	l.accepted = l.place
	l.mu.Unlock()
}

// count sets the counters of the unit, and the position after its rows.
func (l *progress) count(c plugins.Counters, reached plugins.Position) {
	l.mu.Lock()
	l.counters, l.reached = c, reached
	l.mu.Unlock()
}

// measure notes how far a reader is, if it knows that.
func (l *progress) measure(reader *abilities.Reader) {
	if r := reader.MeasuredReader; r != nil {
		done, total := r.Progress()
		l.mu.Lock()
		l.read = umbilical.Extent{Done: done, Total: total}
		l.mu.Unlock()
	}
}

// refuse counts a dirty row of the attempt. The first one becomes the sample.
func (l *progress) refuse(code plugins.RowCode, constraint string, sample func() string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.dirty == nil {
		l.dirty = make(map[plugins.RowCode]int64)
	}
	l.dirty[code]++
	if l.sample == "" {
		l.sample, l.constraint = sample(), constraint
	}
}

// reasons returns the number of dirty rows by code, and the sample.
func (l *progress) reasons() (map[plugins.RowCode]int64, string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return maps.Clone(l.dirty), l.sample
}

// makeReport returns the present progress.
func (p *pump) makeReport() umbilical.Progress {
	codes, sample := p.progress.reasons()
	p.progress.mu.Lock()
	defer p.progress.mu.Unlock()
	return umbilical.Progress{Sender: p.sender, UnitStart: p.progress.place, Accepted: p.progress.accepted, Counters: p.progress.counters,
		ReaderWait: time.Duration(p.waits.reader.Load()), WriterWait: time.Duration(p.waits.writer.Load()), LimitWait: time.Duration(p.waits.limit.Load()),
		Reached: p.progress.reached, Read: p.progress.read, Dirty: codes, Sample: sample, Constraint: p.progress.constraint}
}
