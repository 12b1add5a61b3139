package pump

import (
	"context"
	"errors"
	"fmt"
	"io"
	"sync/atomic"
	"time"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/fsys/faultpoint"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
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
	progress        *progress
	watchdog        *watchdog
	from            plugins.Position // where the cycle starts
	singleRowsUntil int64            // batches of one row up to this many rows
	isBulk          bool             // the writer wants large batches

	free chan *plugins.Batch
	full chan *plugins.Batch
	err  error // why reading ended; errEnd at the end of the split

	sighting atomic.Pointer[sqlread.Sighting] // nil unless an SQL reader has delivered something

	ended bool // full is closed, and err has the reason; only the writing side uses it

	idle     []*plugins.Batch // taken from free, not in use
	inFlight int              // batches sent and not yet returned
	bytes    int64            // of the batches under way
	rows     int64            // delivered in this cycle
	began    bool             // a batch was delivered
	failures retry.Failures
	pauser   plugins.Pauser // the open reader, if it can pause
	maxIdle  time.Duration  // how long it can wait between two reads; 0 for no limit
}

func newReadLoop(o *Options, w *waits, shown *progress, watch *watchdog) *readLoop {
	loop := &readLoop{o: o, waits: w, progress: shown, watchdog: watch,
		free:     make(chan *plugins.Batch, o.Batches),
		full:     make(chan *plugins.Batch, o.Batches),
		failures: o.failures()}
	for range o.Batches {
		loop.idle = append(loop.idle, &plugins.Batch{})
	}
	return loop
}

// errEnd is returned at the end of the split, when the reader returned io.EOF itself. An error
// that wraps io.EOF comes from a broken connection, and rows would be lost if it counted as
// the end. Therefore errEnd is compared with == and never wrapped.
var errEnd = errors.New("end of the split")

// run reads until the end of the split, the end of ctx, or an error that no retry can fix.
func (loop *readLoop) run(ctx context.Context) {
	defer close(loop.full)
	at := loop.from
	for {
		err := loop.readFrom(ctx, &at)
		if err == errEnd {
			loop.err = err
			return
		}
		err = errors.Join(err, loop.o.Plugins.GiveUpReader(err))
		if plugins.ClassOf(err) != plugins.Transient || ctx.Err() != nil || !loop.canReopen(at) {
			loop.err = err
			return
		}
		loop.o.Log.Warn("reader interrupted", "split", loop.o.Task.Split.ID, "err", err)
		loop.watchdog.enter(&loop.watchdog.reader, retrying)
		if err := loop.failures.Wait(ctx, err); err != nil {
			loop.err = err
			return
		}
	}
}

// canReopen reports whether the reader can continue at a position without repeating rows.
func (loop *readLoop) canReopen(at plugins.Position) bool { return !loop.began || at != "" }

// readFrom opens the reader and reads. It keeps the position after the last delivered row in
// *at. It returns errEnd at the end of the split.
func (loop *readLoop) readFrom(ctx context.Context, at *plugins.Position) error {
	reader, err := loop.o.Plugins.Reader(ctx)
	if err != nil {
		return err
	}
	known := abilities.OfReader(reader)
	if known.SQL != nil {
		known.SQL.Shared().UseSplitSnapshot(loop.o.SplitSnapshot)
		known.SQL.Shared().IgnoreNewColumns(loop.o.IgnoresNewColumns)
	}
	split := loop.o.Task.Split
	loop.watchdog.reader.setCloser(reader.Close)
	loop.watchdog.enter(&loop.watchdog.reader, opening)
	if err := guard(func() error { return reader.Open(ctx, split, *at) }); err != nil {
		return err // it names the split
	}
	loop.watchdog.progress(&loop.watchdog.reader)
	loop.setMaxIdle(known)
	for {
		faultpoint.Hold(ctx, loop.rows)
		b, err := loop.emptyBatch(ctx)
		if err != nil {
			return err
		}
		err = loop.fill(ctx, reader, b)
		if known.SQL != nil && (err == nil || err == errEnd) {
			loop.see(known.SQL.Shared().Sighting())
		}
		if err != nil {
			loop.idle = append(loop.idle, b)
			return err
		}
		*at = b.Position
		loop.send(b)
		loop.progress.measure(known)
	}
}

// see notes the moment of the rows that were just read.
func (loop *readLoop) see(rows sqlread.Sighting) {
	if earlier := loop.sighting.Load(); earlier == nil {
		loop.sighting.Store(new(rows))
	} else if *earlier != rows {
		loop.sighting.Store(new(earlier.Then(rows)))
	}
}

// moment returns the plugins.Unit.Snapshot of all rows so far. Any goroutine may call it.
func (loop *readLoop) moment() string {
	if s := loop.sighting.Load(); s != nil {
		return s.String()
	}
	return ""
}

// fill reads one batch, then waits as long as the speed limit requires.
func (loop *readLoop) fill(ctx context.Context, reader plugins.Reader, b *plugins.Batch) error {
	loop.prepare(b)
	split := loop.o.Task.Split
	loop.watchdog.enter(&loop.watchdog.reader, reading)
	err := guard(func() error { return reader.Read(ctx, b) })
	if err == nil || err == io.EOF {
		if problem := checkColumns(b, loop.o.Task.Columns); problem != nil {
			return bugf("read %s: %v", split, problem)
		}
	}
	switch {
	case err == io.EOF && b.RowsRead() == 0:
		return loop.finish(ctx)
	case err == io.EOF:
		return bugf("read %s: io.EOF together with %d rows", split, b.RowsRead())
	case err != nil:
		return fmt.Errorf("read %s: %w", split, err)
	}
	loop.failures.Reset()
	loop.watchdog.progress(&loop.watchdog.reader)
	return loop.waitForLimit(ctx, loop.o.Limiter.Book(b.BytesRead, b.RowsRead()))
}

// checkColumns refuses a batch whose columns do not have one value for each row. A writer would
// lose such values, or put them into other rows.
func checkColumns(b *plugins.Batch, columns []plugins.Column) error {
	for i := range b.Columns {
		v := &b.Columns[i]
		stored := len(v.Ints)
		switch {
		case v.InData():
			stored = len(v.Offsets) - 1
		case v.Kind == plugins.KindFloat32 || v.Kind == plugins.KindFloat64:
			stored = len(v.Floats)
		}
		switch {
		case v.Len() != b.Rows:
			return fmt.Errorf("column %q has %d values in %d rows; a reader appends one value to each column, and then calls EndRow", columns[i].Name, v.Len(), b.Rows)
		case stored < b.Rows:
			return fmt.Errorf("column %q is %s, but the reader has appended values of another kind", columns[i].Name, v.Kind)
		}
	}
	return nil
}

// finish waits until the speed limit allows the last batch, and returns errEnd. The reader
// does not need to be kept alive meanwhile.
func (loop *readLoop) finish(ctx context.Context) error {
	faultpoint.HoldEnd(ctx)
	owed := loop.o.Limiter.Owed()
	if owed <= 0 {
		return errEnd
	}
	loop.watchdog.enter(&loop.watchdog.reader, limited)
	loop.waits.limit.Add(int64(owed))
	if err := retry.Sleep(ctx, owed); err != nil {
		return err
	}
	return errEnd
}

func (loop *readLoop) send(b *plugins.Batch) {
	loop.began = true
	loop.rows += int64(b.Rows)
	loop.inFlight++
	loop.bytes += b.BytesRead
	loop.full <- b // never blocks: it has room for all batches
}

// The batches of a writer with WantsLargeBatches grow by these factors after usualBatches of normal
// size. They do not grow if a unit is smaller than that.
const (
	usualBatches = 16
	bulkRows     = 4
	bulkBytes    = 2
)

func (loop *readLoop) hasLargeBatches() bool {
	return loop.isBulk && loop.rows >= usualBatches*int64(loop.o.BatchRows) && loop.o.UnitBytes >= usualBatches*int64(loop.o.BatchBytes)
}

// isOverBudget reports whether another batch would take too much memory. Only two large ones circulate.
func (loop *readLoop) isOverBudget() bool {
	return loop.inFlight > 0 && loop.bytes >= loop.o.BudgetBytes || loop.inFlight >= 2 && loop.hasLargeBatches()
}

// prepare empties a batch and sets its limits.
func (loop *readLoop) prepare(b *plugins.Batch) {
	b.Reset(loop.o.Task.Columns)
	rows, bytes := min(loop.o.BatchRows, max(1, plugins.DefaultBatchValues/max(1, len(b.Columns)))), loop.o.BatchBytes
	if loop.hasLargeBatches() {
		rows, bytes = bulkRows*rows, bulkBytes*bytes
	}
	b.MaxRows, b.MaxBytes = loop.o.Limiter.Batch(rows, bytes)
	if loop.rows < loop.singleRowsUntil {
		b.MaxRows = 1
	}
}

// emptyBatch waits until a batch is free and the memory budget allows to fill it.
func (loop *readLoop) emptyBatch(ctx context.Context) (*plugins.Batch, error) {
	for loop.collect(); len(loop.idle) == 0 || loop.isOverBudget(); loop.collect() {
		if err := loop.awaitRoom(ctx); err != nil {
			return nil, err
		}
	}
	if ctx.Err() != nil {
		return nil, context.Cause(ctx)
	}
	b := loop.idle[len(loop.idle)-1]
	loop.idle = loop.idle[:len(loop.idle)-1]
	return b, nil
}

// collect takes back all batches that the writing side has returned.
func (loop *readLoop) collect() {
	for {
		select {
		case b := <-loop.free:
			loop.accept(b)
		default:
			return
		}
	}
}

func (loop *readLoop) accept(b *plugins.Batch) {
	loop.idle = append(loop.idle, b)
	loop.inFlight--
	loop.bytes -= b.BytesRead
}

// received records for the writing side whether full was closed.
func (loop *readLoop) received(b *plugins.Batch, ok bool) *plugins.Batch {
	loop.ended = loop.ended || !ok
	return b
}

// setMaxIdle asks the open reader how long it can wait between two reads.
func (loop *readLoop) setMaxIdle(reader *abilities.Reader) {
	loop.pauser, loop.maxIdle = nil, 0
	if p := reader.Pauser; p != nil {
		loop.pauser, loop.maxIdle = p, p.Patience()
	}
}

// awaitRoom waits until the writing side returns a batch.
func (loop *readLoop) awaitRoom(ctx context.Context) error {
	loop.watchdog.enter(&loop.watchdog.reader, awaitingRoom)
	start := time.Now()
	defer func() { loop.waits.reader.Add(int64(time.Since(start))) }()
	over, stop := loop.pauseTimer()
	defer stop()
	for {
		select {
		case b := <-loop.free:
			loop.accept(b)
			return nil
		case <-over:
			if err := loop.pauseReader(ctx); err != nil {
				return err
			}
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
}

// waitForLimit waits as long as the speed limit requires.
func (loop *readLoop) waitForLimit(ctx context.Context, pause time.Duration) error {
	if pause <= 0 {
		return nil
	}
	loop.watchdog.enter(&loop.watchdog.reader, limited)
	loop.waits.limit.Add(int64(pause))
	timer := time.NewTimer(pause)
	defer timer.Stop()
	over, stop := loop.pauseTimer()
	defer stop()
	for {
		select {
		case <-timer.C:
			loop.watchdog.progress(&loop.watchdog.reader)
			return nil
		case <-over:
			if err := loop.pauseReader(ctx); err != nil {
				return err
			}
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
}

// pauseTimer returns a channel that receives one value when the reader must be paused. It
// is nil if the reader can wait for any time.
func (loop *readLoop) pauseTimer() (over <-chan time.Time, stop func() bool) {
	if loop.maxIdle <= 0 {
		return nil, func() bool { return true }
	}
	timer := time.NewTimer(loop.maxIdle)
	return timer.C, timer.Stop
}

// pauseReader lets the reader release what its source holds open, such as a query.
func (loop *readLoop) pauseReader(ctx context.Context) error {
	if err := guard(func() error { return loop.pauser.Pause(ctx) }); err != nil {
		return fmt.Errorf("pause %s: %w", loop.o.Task.Split, err)
	}
	return nil
}
