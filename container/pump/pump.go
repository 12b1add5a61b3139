package pump

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/run/umbilical"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/plugins"
)

// maxRedos limits how often a unit is moved again after panics.
const maxRedos = 64

// pump runs one attempt. Helper goroutines share only progress, waits, orders, watchdog,
// lastHeard and channels with Run.
type pump struct {
	o      Options
	sender umbilical.Sender
	start  time.Time
	cancel context.CancelCauseFunc // ends the attempt from outside, with a cause

	progress  progress
	waits     waits
	orders    orders
	lastHeard atomic.Int64  // since start, in ns
	reportNow chan struct{} // asks the reporter to report at once; room for one

	snapshot      string    // token of the snapshot that the task is read in; empty for none
	loop          *readLoop // of the present cycle
	writer        *abilities.Writer
	hasOpened     bool             // a writer, in any cycle
	from          plugins.Position // after the newest sealed unit
	sequence      int              // of the unit being moved
	unit          unit
	verdict       chan error   // answer to the last offer; nil once received
	offers        chan offered // units to be offered; room for one
	watchdog      *watchdog
	unsealedDirty string // closed dirty file of a unit that Seal did not seal
	// discarded is the dirty file of a unit that a drain could not seal.
	discarded job.DirtyFile
	dirtyRows int64 // of the whole attempt
	redo      unitRedo
	backoff   retry.Failures
	hashes    []uint64
	age       *time.Timer // fires when the unit is UnitInterval old
}

// unit is the unit that is being moved.
type unit struct {
	counters plugins.Counters
	hash     uint64
	rows     int64 // rows handed to the writer, the ones it refused included
	position plugins.Position
	aged     bool
	notes    *plugins.Notes
}

// unitRedo says how to move a unit again after a panic. It counts the rows that the writer gets
// in this unit, from 0.
type unitRedo struct {
	until int64            // batches of one row up to here
	skip  map[int64]string // rows that caused a panic alone, with the cause: they are dirty
	redos int
}

// Run moves the rows of an attempt until the end of the split, an error, or an instruction to
// stop. The caller passes the result on with Link.Done. Reader and writer stay open for the next
// task of the slot, unless they have failed.
func Run(ctx context.Context, o Options) umbilical.AttemptEnd {
	p := &pump{o: o.withDefaults(), start: time.Now(), reportNow: make(chan struct{}, 1),
		snapshot: tokenOf(o.Plugins.snapshot), from: o.Task.From, sequence: o.Task.Sequence, offers: make(chan offered, 1)}
	p.watchdog = newWatchdog(p.o.StallAfter)
	p.orders.changed = make(chan struct{}, 1)
	p.sender = umbilical.Sender{Run: o.Task.Run, Generation: o.Task.Generation, Container: o.Container,
		Split: o.Task.Split.ID, Attempt: o.Task.Number}
	p.backoff = p.o.failures()
	p.age = time.NewTimer(p.o.UnitInterval)
	defer p.age.Stop()
	p.progress.begin(p.unitStart())
	p.progress.markAccepted()

	ctx, p.cancel = context.WithCancelCause(ctx)
	var helpers sync.WaitGroup
	helpers.Go(func() { p.report(ctx) })
	helpers.Go(func() { p.sendOffers(ctx) })
	ending := attemptEndOf(ctx, p.move(ctx))
	p.cancel(nil)
	helpers.Wait()
	last := p.makeReport()
	ending.Sender, ending.Dirty, ending.Sample, ending.Constraint = last.Sender, last.Dirty, last.Sample, last.Constraint
	ending.Discarded, ending.Read, ending.KeepsView = p.discarded, last.Read, o.Plugins.KeepsView()
	ending.ReaderWait, ending.WriterWait, ending.LimitWait = last.ReaderWait, last.WriterWait, last.LimitWait
	return ending
}

// move repeats cycle after errors that a retry can fix.
func (p *pump) move(ctx context.Context) error {
	for {
		err := p.cycle(ctx)
		if err == nil {
			return nil
		}
		if errors.Is(err, errDrained) {
			return errors.Join(err, p.o.Plugins.GiveUpReader(err)) // the reader is in the middle of a split
		}
		p.giveUp(err)
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		switch {
		case isPanic(err):
			err = p.planRedo(err)
		case plugins.ClassOf(err) == plugins.Transient:
			p.o.Log.Warn("unit redone", "split", p.sender.Split, "unit", p.sequence, "err", err)
			err = p.backoff.Wait(ctx, err)
		}
		if err != nil {
			// The units that were sealed before the error can still be accepted.
			return errors.Join(err, p.awaitAccepted(ctx))
		}
	}
}

// cycle moves rows, beginning after the last sealed unit, until the end of the split, an error,
// or a stall. The watchdog cancels only calls of plugins: a unit that was sealed before the stall
// is still offered.
func (p *pump) cycle(ctx context.Context) error {
	p.watchdog.progress(&p.watchdog.reader)
	p.watchdog.progress(&p.watchdog.writer)
	loop := newReadLoop(&p.o, &p.waits, &p.progress, p.watchdog)
	p.loop = loop
	work, abort := context.WithCancelCause(ctx)
	over := make(chan struct{}) // closed when no call is under way
	var watching sync.WaitGroup
	watching.Go(func() { p.stopStalled(ctx, loop, abort, over) })
	err := p.readAndWrite(work, loop)
	close(over)
	watching.Wait()
	stall := context.Cause(work)
	abort(nil)
	if err != nil && stall != nil && ctx.Err() == nil {
		return stall
	}
	return err
}

// readAndWrite is a cycle without its watchdog.
func (p *pump) readAndWrite(ctx context.Context, loop *readLoop) error {
	last, err := p.open(ctx)
	if err != nil {
		return err
	}
	if last {
		return p.awaitAccepted(ctx)
	}
	loop.from, loop.singleRowsUntil = p.from, p.redo.until
	loop.isBulk = plugins.TargetInfoOf(p.writer).WantsLargeBatches
	reading, stop := context.WithCancel(ctx)
	var reader sync.WaitGroup
	reader.Go(func() { loop.run(reading) })
	err = p.write(ctx, loop)
	stop()
	reader.Wait()
	return err
}

// open opens the writer. If the target already has the next unit, that unit is offered. last says
// that it was the last one of the split.
func (p *pump) open(ctx context.Context) (last bool, err error) {
	p.begin()
	if p.verdict == nil {
		p.progress.markAccepted()
	}
	writer, err := p.o.Plugins.Writer()
	if err != nil {
		return false, err
	}
	p.writer = abilities.OfWriter(writer)
	p.watchdog.writer.setCloser(p.writer.Close)
	p.watchdog.enter(&p.watchdog.writer, opening)
	var held *plugins.Manifest
	attempt := p.o.Task.Attempt
	attempt.Sequence, attempt.IsReopened = p.sequence, p.hasOpened
	err = guard(func() (err error) { held, err = p.writer.Open(ctx, attempt); return err })
	if err != nil {
		return false, fmt.Errorf("open writer for %s: %w", p.o.Task.Split, err)
	}
	p.hasOpened = true
	p.watchdog.progress(&p.watchdog.writer)
	if held != nil && held.Sequence > p.sequence {
		return false, bugf("open writer for %s: the target holds unit %d, the journal awaits %d",
			p.o.Task.Split, held.Sequence, p.sequence)
	}
	if held != nil && held.Sequence == p.sequence && p.snapshot != "" && held.Snapshot != p.snapshot {
		return false, otherSnapshot(held.Unit, p.o.Task.Split)
	}
	if held != nil && held.Sequence == p.sequence {
		if err := p.awaitAccepted(ctx); err != nil {
			return false, err
		}
		p.advance(held.Unit)
		p.offer(*held)
		return held.Last, nil
	}
	if p.unsealedDirty != "" {
		err = p.o.Dirty.Remove(ctx, p.unsealedDirty)
		p.unsealedDirty = ""
	}
	return false, err
}

// begin starts an empty unit.
func (p *pump) begin() {
	p.unit = unit{position: p.from}
	p.age.Reset(p.o.UnitInterval)
	p.progress.begin(p.unitStart())
}

// unitStart returns where the present unit begins.
func (p *pump) unitStart() umbilical.UnitStart {
	return umbilical.UnitStart{Unit: p.sequence, From: p.from}
}

// giveUp closes reader and writer after err, and discards what is not sealed. Errors of closing
// are only logged, because err is the cause.
func (p *pump) giveUp(err error) {
	ctx := context.Background() // the attempt's own may have ended
	closing := errors.Join(p.o.Plugins.GiveUp(err), p.o.Dirty.Abort(ctx))
	if closing != nil {
		p.o.Log.Debug("close after an error", "split", p.sender.Split, "err", err, "closing", closing)
	}
	p.writer = nil
}

// planRedo decides how to move the unit again after a panic. After a panic in a batch of many
// rows, the rows up to its end are written one by one. A row that causes a panic alone is dirty.
// In any other case the row cannot be found, and planRedo returns the error.
func (p *pump) planRedo(err error) error {
	c := &p.redo
	c.redos++
	p.o.Log.Error("panic in a plugin", "split", p.sender.Split, "unit", p.sequence, "err", err, "stack", stackOf(err))
	var inWrite *writePanic
	switch {
	case c.redos > maxRedos:
		return fmt.Errorf("redone %d times: %w", maxRedos, err)
	case errors.As(err, &inWrite) && inWrite.rows == 1 && inWrite.row < c.until:
		if c.skip == nil {
			c.skip = make(map[int64]string)
		}
		c.skip[inWrite.row] = panickedRow(err)
	case errors.As(err, &inWrite):
		c.until = max(c.until, inWrite.row+int64(inWrite.rows))
	case c.redos > 1:
		return err
	default:
		c.until = max(c.until, p.unit.rows+int64(p.o.BatchRows))
	}
	return nil
}

// The causes that end an attempt from outside. context.Cause returns them.
var (
	// errFenced: another attempt got the split.
	errFenced = errors.New("fenced: another attempt holds the split")
	// errStopped: the ApplicationMaster has stopped this attempt.
	errStopped = errors.New("the master has stopped this attempt")
	// errLease: no answer from the ApplicationMaster within the lease.
	errLease = errors.New("no answer from the master within the lease")
	// errDrained: the attempt ended early, and its last unit is accepted.
	errDrained = errors.New("drained")
)

// bugf returns the error for a defect of weft or of a plugin.
func bugf(format string, args ...any) error {
	return &plugins.Error{Class: plugins.Bug, Err: fmt.Errorf(format, args...)}
}

// otherSnapshot returns the error for a unit that is already in the target, but was read before the
// present snapshot. It cannot be removed.
func otherSnapshot(u plugins.Unit, s plugins.Split) error {
	return (&plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonSnapshotLost, Op: "read in one snapshot",
		Err: fmt.Errorf("the target holds unit %d of %s, which was read in an earlier one", u.Sequence, s)}).
		WithAdvice(remedy.Hint("%s reads the remaining rows as they are now; %s starts again if the target allows it",
			remedy.Consistency.To("split").Of(remedy.AnyRun), remedy.FromScratch))
}

// attemptEndOf returns the result of the attempt for the error of move.
func attemptEndOf(ctx context.Context, err error) umbilical.AttemptEnd {
	switch cause := context.Cause(ctx); {
	case err == nil:
		return umbilical.AttemptEnd{Outcome: umbilical.OutcomeDone}
	case errors.Is(err, errDrained):
		return umbilical.AttemptEnd{Outcome: umbilical.OutcomeDrained}
	case cause != nil:
		return umbilical.AttemptEnd{Outcome: umbilical.OutcomeStopped, Cause: cause.Error()}
	}
	e := umbilical.AttemptEnd{Outcome: umbilical.OutcomeFailed, Class: plugins.ClassOf(err),
		Reason: plugins.ReasonOf(err), Cause: err.Error()}
	if isPanic(err) {
		e.Class = plugins.Bug
	}
	if classed, ok := errors.AsType[*plugins.Error](err); ok {
		e.Hint, e.Advice = classed.Hint, classed.Advice
	}
	e.Facts = job.FactsOf(err)
	e.Misfit, _ = errors.AsType[*job.Misfit](err)
	return e
}
