package pump

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/weft-hadoop/weft/internal/fsys/faultpoint"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/plugins"
)

// readLoop fills batches from the reader while the pump writes them. Only the goroutine of run
// uses the reader.
//
// The batches circulate: free -> Read -> full -> Write -> free. run sets err and then closes
// full. free is never closed.
type readLoop struct {
	o               *Options
	waits           *waits
	watchdog        *watchdog
	from            plugins.Position // where the cycle starts
	singleRowsUntil int64            // batches of one row up to this many rows
	isBulk          bool             // the writer wants large batches

	free chan *plugins.Batch
	full chan *plugins.Batch
	err  error // why reading ended; errEnd at the end of the split

	over bool // full is closed; only the writing side uses it

	idle     []*plugins.Batch // taken from free, not in use
	underWay int              // batches sent and not yet returned
	bytes    int64            // of the batches under way
	rows     int64            // delivered in this cycle
	began    bool             // a batch was delivered
	failures retry.Failures
	pauser   plugins.Pauser // the open reader, if it can pause
	patience time.Duration  // how long it can wait between two reads; 0 for no limit
}

func newReadLoop(o *Options, w *waits, watch *watchdog) *readLoop {
	f := &readLoop{o: o, waits: w, watchdog: watch,
		free:     make(chan *plugins.Batch, o.Batches),
		full:     make(chan *plugins.Batch, o.Batches),
		failures: o.failures()}
	for range o.Batches {
		f.idle = append(f.idle, &plugins.Batch{})
	}
	return f
}

// errEnd is returned at the end of the split, when the reader returned io.EOF itself. An error
// that wraps io.EOF comes from a broken connection, and rows would be lost if it counted as
// the end. Therefore errEnd is compared with == and never wrapped.
var errEnd = errors.New("end of the split")

// run reads until the end of the split, the end of ctx, or an error that no retry can fix.
func (f *readLoop) run(ctx context.Context) {
	defer close(f.full)
	at := f.from
	for {
		err := f.readFrom(ctx, &at)
		if err == errEnd {
			f.err = err
			return
		}
		err = errors.Join(err, f.o.Plugins.GiveUpReader(err))
		if plugins.ClassOf(err) != plugins.Transient || ctx.Err() != nil || !f.canReopen(at) {
			f.err = err
			return
		}
		f.o.Log.Warn("reader interrupted", "split", f.o.Task.Split.ID, "err", err)
		f.watchdog.enter(&f.watchdog.reader, retrying)
		if err := f.failures.Wait(ctx, err); err != nil {
			f.err = err
			return
		}
	}
}

// canReopen reports whether the reader can continue at a position without repeating rows.
func (f *readLoop) canReopen(at plugins.Position) bool { return !f.began || at != "" }

// readFrom opens the reader and reads. It keeps the position after the last delivered row in
// *at. It returns errEnd at the end of the split.
func (f *readLoop) readFrom(ctx context.Context, at *plugins.Position) error {
	reader, err := f.o.Plugins.Reader(ctx)
	if err != nil {
		return err
	}
	split := f.o.Task.Split
	f.watchdog.reader.setCloser(reader.Close)
	f.watchdog.enter(&f.watchdog.reader, opening)
	if err := guard(func() error { return reader.Open(ctx, split, *at) }); err != nil {
		return err // it names the split
	}
	f.watchdog.progress(&f.watchdog.reader)
	f.setPatience(reader)
	for {
		faultpoint.Hold(ctx, f.rows)
		b, err := f.emptyBatch(ctx)
		if err != nil {
			return err
		}
		if err := f.fill(ctx, reader, b); err != nil {
			f.idle = append(f.idle, b)
			return err
		}
		*at = b.Position
		f.send(b)
	}
}

// fill reads one batch, then waits as long as the speed limit requires.
func (f *readLoop) fill(ctx context.Context, reader plugins.Reader, b *plugins.Batch) error {
	f.prepare(b)
	split := f.o.Task.Split
	f.watchdog.enter(&f.watchdog.reader, reading)
	switch err := guard(func() error { return reader.Read(ctx, b) }); {
	case err == io.EOF && b.RowsRead() == 0:
		return f.finish(ctx)
	case err == io.EOF:
		return bugf("read %s: io.EOF together with %d rows", split, b.RowsRead())
	case err != nil:
		return fmt.Errorf("read %s: %w", split, err)
	}
	f.failures.Reset()
	f.watchdog.progress(&f.watchdog.reader)
	return f.waitForLimit(ctx, f.o.Limiter.Book(b.BytesRead, b.RowsRead()))
}

// finish waits until the speed limit allows the last batch, and returns errEnd. The reader
// does not need to be kept alive meanwhile.
func (f *readLoop) finish(ctx context.Context) error {
	faultpoint.HoldEnd(ctx)
	owed := f.o.Limiter.Owed()
	if owed <= 0 {
		return errEnd
	}
	f.watchdog.enter(&f.watchdog.reader, limited)
	if err := retry.Sleep(ctx, owed); err != nil {
		return err
	}
	return errEnd
}

func (f *readLoop) send(b *plugins.Batch) {
	f.began = true
	f.rows += int64(b.Rows)
	f.underWay++
	f.bytes += b.BytesRead
	f.full <- b // never blocks: it has room for all batches
}

// The batches of a plugins.BulkWriter grow by these factors after usualBatches of normal
// size. They do not grow if a unit is smaller than that.
const (
	usualBatches = 16
	bulkRows     = 4
	bulkBytes    = 2
)

func (f *readLoop) hasLargeBatches() bool {
	return f.isBulk && f.rows >= usualBatches*int64(f.o.BatchRows) && f.o.UnitBytes >= usualBatches*int64(f.o.BatchBytes)
}

// isOverBudget reports whether another batch would take too much memory. Only two large ones circulate.
func (f *readLoop) isOverBudget() bool {
	return f.underWay > 0 && f.bytes >= f.o.BudgetBytes || f.underWay >= 2 && f.hasLargeBatches()
}

// prepare empties a batch and sets its limits.
func (f *readLoop) prepare(b *plugins.Batch) {
	b.Reset(f.o.Task.Columns)
	rows, bytes := f.o.BatchRows, f.o.BatchBytes
	if f.hasLargeBatches() {
		rows, bytes = bulkRows*rows, bulkBytes*bytes
	}
	b.MaxRows, b.MaxBytes = f.o.Limiter.Batch(rows, bytes)
	if f.rows < f.singleRowsUntil {
		b.MaxRows = 1
	}
}

// emptyBatch waits until a batch is free and the memory budget allows to fill it.
func (f *readLoop) emptyBatch(ctx context.Context) (*plugins.Batch, error) {
	for f.collect(); len(f.idle) == 0 || f.isOverBudget(); f.collect() {
		if err := f.awaitRoom(ctx); err != nil {
			return nil, err
		}
	}
	if ctx.Err() != nil {
		return nil, context.Cause(ctx)
	}
	b := f.idle[len(f.idle)-1]
	f.idle = f.idle[:len(f.idle)-1]
	return b, nil
}

// collect takes back all batches that the writing side has returned.
func (f *readLoop) collect() {
	for {
		select {
		case b := <-f.free:
			f.accept(b)
		default:
			return
		}
	}
}

func (f *readLoop) accept(b *plugins.Batch) {
	f.idle = append(f.idle, b)
	f.underWay--
	f.bytes -= b.BytesRead
}

// received records for the writing side whether full was closed.
func (f *readLoop) received(b *plugins.Batch, ok bool) *plugins.Batch {
	f.over = f.over || !ok
	return b
}

// ended reports whether no more batches will come. err has the reason. Only the writing side
// calls it.
func (f *readLoop) ended() bool { return f.over }

// setPatience asks the open reader how long it can wait between two reads.
func (f *readLoop) setPatience(reader plugins.Reader) {
	f.pauser, f.patience = nil, 0
	if p, ok := plugins.As[plugins.Pauser](reader); ok {
		f.pauser, f.patience = p, p.Patience()
	}
}

// awaitRoom waits until the writing side returns a batch.
func (f *readLoop) awaitRoom(ctx context.Context) error {
	f.watchdog.enter(&f.watchdog.reader, awaitingRoom)
	start := time.Now()
	defer func() { f.waits.reader.Add(int64(time.Since(start))) }()
	over, stop := f.pauseTimer()
	defer stop()
	for {
		select {
		case b := <-f.free:
			f.accept(b)
			return nil
		case <-over:
			if err := f.pauseReader(ctx); err != nil {
				return err
			}
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
}

// waitForLimit waits as long as the speed limit requires.
func (f *readLoop) waitForLimit(ctx context.Context, pause time.Duration) error {
	if pause <= 0 {
		return nil
	}
	f.watchdog.enter(&f.watchdog.reader, limited)
	timer := time.NewTimer(pause)
	defer timer.Stop()
	over, stop := f.pauseTimer()
	defer stop()
	for {
		select {
		case <-timer.C:
			f.watchdog.progress(&f.watchdog.reader)
			return nil
		case <-over:
			if err := f.pauseReader(ctx); err != nil {
				return err
			}
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
}

// pauseTimer returns a channel that receives one value when the reader must be paused. It
// is nil if the reader can wait for any time.
func (f *readLoop) pauseTimer() (over <-chan time.Time, stop func() bool) {
	if f.patience <= 0 {
		return nil, func() bool { return true }
	}
	timer := time.NewTimer(f.patience)
	return timer.C, timer.Stop
}

// pauseReader lets the reader release what its source holds open, such as a query.
func (f *readLoop) pauseReader(ctx context.Context) error {
	if err := guard(func() error { return f.pauser.Pause(ctx) }); err != nil {
		return fmt.Errorf("pause %s: %w", f.o.Task.Split, err)
	}
	return nil
}
