package pump

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/fsys/faultpoint"
	"github.com/weft-hadoop/weft/internal/run/dirty"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/plugins"
)

// writePanic is a panic of Writer.Write on rows [row, row+rows) of the unit.
type writePanic struct {
	row  int64
	rows int
	err  error
}

func (e *writePanic) Error() string { return e.err.Error() }
func (e *writePanic) Unwrap() error { return e.err }

func stackOf(err error) string {
	if p, ok := errors.AsType[*panicError](err); ok {
		return string(p.stack)
	}
	return ""
}

// write writes batches until the split ends and its last unit is accepted; then it returns
// nil.
func (p *pump) write(ctx context.Context, loop *readLoop) error {
	for {
		if p.orders.drain.Load() {
			return p.drain(ctx)
		}
		b, err := p.next(ctx, loop)
		if err != nil {
			return err
		}
		if b == nil { // a new instruction, an old unit, or the end of the split
			if err := p.idle(ctx, loop); err != nil || loop.ended {
				return err
			}
			continue
		}
		err = p.writeBatch(ctx, b)
		p.watchdog.progress(&p.watchdog.writer)
		loop.free <- b // never blocks: it has room for all batches
		if err != nil {
			return err
		}
		if p.o.MaxDirty >= 0 && p.dirtyRows > p.o.MaxDirty {
			p.reportOnce(ctx) // a unit that cannot be sealed would not be reported later
			return p.drain(ctx)
		}
		if p.due() {
			if err := p.seal(ctx, false); err != nil {
				return err
			}
		}
	}
}

// idle does what is possible without a batch: it ends the split, or seals an old unit.
func (p *pump) idle(ctx context.Context, loop *readLoop) error {
	switch {
	case loop.ended && loop.err != errEnd:
		if p.mustKeepUnit(loop.err) {
			return errors.Join(p.seal(ctx, false), loop.err)
		}
		return loop.err
	case loop.ended:
		if err := p.seal(ctx, true); err != nil {
			return err
		}
		return p.awaitAccepted(ctx)
	case p.due():
		return p.seal(ctx, false)
	}
	return nil
}

// mustKeepUnit reports whether the target shows the rows of a split that has lost its moment. The next attempt would double them.
func (p *pump) mustKeepUnit(err error) bool {
	return p.snapshot == "" && sqlread.IsRefusal(plugins.ClassOf(err), plugins.ReasonOf(err)) && p.unit.counters.RowsRead > 0 && p.unit.position != "" &&
		plugins.DeliveryOf(p.writer).Visible == plugins.VisibleAtWrite
}

// next waits for the next batch. It returns nil when there is something else to do. While the
// ApplicationMaster holds the slot, it returns no batch.
func (p *pump) next(ctx context.Context, loop *readLoop) (*plugins.Batch, error) {
	if !p.orders.wait.Load() {
		select {
		case b, ok := <-loop.full:
			return loop.received(b, ok), nil
		default:
		}
	}
	full := loop.full
	if p.orders.wait.Load() {
		full = nil
	}
	p.watchdog.enter(&p.watchdog.writer, awaitingRows)
	if full == nil {
		p.watchdog.enter(&p.watchdog.writer, held)
	}
	defer p.watchdog.enter(&p.watchdog.writer, working)
	start := time.Now()
	defer func() { p.waits.writer.Add(int64(time.Since(start))) }()
	select {
	case b, ok := <-full:
		return loop.received(b, ok), nil
	case <-p.orders.changed:
		return nil, nil
	case <-p.age.C:
		p.unit.aged = true
		return nil, nil
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	}
}

// due reports whether the unit is old or large enough to be sealed. A unit without a position
// cannot be sealed, because reading cannot continue after it.
func (p *pump) due() bool {
	if p.unit.position == "" || p.unit.counters.RowsRead == 0 {
		return false
	}
	select {
	case <-p.age.C:
		p.unit.aged = true
	default:
	}
	return p.unit.aged || p.unitBytes() >= p.o.UnitBytes
}

func (p *pump) unitBytes() int64 {
	if s := p.writer.UnitSizer; s != nil {
		return s.UnitBytes()
	}
	return p.unit.counters.BytesRead
}

// writeBatch writes one batch and counts all its rows. Dirty rows are reported at once.
func (p *pump) writeBatch(ctx context.Context, b *plugins.Batch) error {
	if err := p.checkDigits(b); err != nil {
		return err
	}
	u := &p.unit
	arrays := p.keepArrays(b)
	refused, err := p.writeRows(ctx, b)
	if err == nil {
		err = cmp.Or(p.checkLists(arrays, refused), p.checkCells(b, refused))
	}
	if err != nil {
		return err
	}
	bad := slices.DeleteFunc(slices.Clone(refused), func(r plugins.RowError) bool { return r.Filtered })
	if err := p.writeDirty(ctx, b, bad); err != nil {
		return err
	}
	if p.o.Checksum {
		p.addHash(b, refused)
	}
	if changed := b.Adjusted.Count(refused); len(changed) > 0 {
		u.note(&plugins.Notes{Adjusted: p.shownAdjustments(changed)})
	}
	u.rows += int64(b.Rows)
	u.position = b.Position
	u.counters.Add(plugins.Counters{
		RowsRead:     b.RowsRead(),
		RowsWritten:  int64(b.Rows - len(refused)),
		RowsDirty:    int64(len(bad) + len(b.Refused)),
		RowsFiltered: b.Filtered + int64(len(refused)-len(bad)),
		BytesRead:    b.BytesRead,
	})
	p.progress.count(u.counters, u.position)
	if len(bad)+len(b.Refused) > 0 {
		wake(p.reportNow) // after the counters have changed
	}
	return nil
}

// writeRows passes the batch to the writer and returns the rows that it refuses.
func (p *pump) writeRows(ctx context.Context, b *plugins.Batch) ([]plugins.RowError, error) {
	if b.Rows == 0 {
		return nil, nil
	}
	if why := p.redo.skip[p.unit.rows]; why != "" && b.Rows == 1 {
		return []plugins.RowError{{Code: plugins.RowPanic, Cause: why}}, nil
	}
	p.watchdog.enter(&p.watchdog.writer, writing)
	err := guard(func() error {
		faultpoint.Poison(b)
		return p.writer.Write(ctx, b)
	})
	p.watchdog.enter(&p.watchdog.writer, working)
	var rows *plugins.RowErrors
	switch {
	case err == nil:
		return nil, nil
	case isPanic(err):
		return nil, &writePanic{row: p.unit.rows, rows: b.Rows, err: fmt.Errorf("write: %w", err)}
	case !errors.As(err, &rows):
		return nil, fmt.Errorf("write: %w", err)
	}
	before := -1
	for _, r := range rows.Rows {
		if r.Index <= before || r.Index >= b.Rows {
			return nil, bugf("write: refused row %d after %d of %d: out of order", r.Index, before, b.Rows)
		}
		before = r.Index
	}
	return rows.Rows, nil
}

// writeDirty writes the dirty rows of a batch to the dirty file of the unit, in the order of the
// source.
func (p *pump) writeDirty(ctx context.Context, b *plugins.Batch, onWrite []plugins.RowError) error {
	if len(onWrite)+len(b.Refused) == 0 {
		return nil
	}
	p.watchdog.enter(&p.watchdog.writer, writingDirty)
	now, first := time.Now().UTC(), p.unit.counters.RowsRead
	onRead := b.Refused
	for len(onRead)+len(onWrite) > 0 {
		row := dirty.Row{Split: p.sender.Split, Unit: p.sequence, Time: now}
		var r plugins.RowError
		if len(onWrite) == 0 || len(onRead) > 0 && onRead[0].Index < b.RowNumber(onWrite[0].Index) {
			r, onRead = onRead[0], onRead[1:]
			row.Row, row.Stage, row.Raw = first+int64(r.Index), dirty.StageRead, plugins.CutRaw(r.Raw)
			row.Readable = r.Values
		} else {
			r, onWrite = onWrite[0], onWrite[1:]
			row.Row, row.Stage = first+int64(b.RowNumber(r.Index)), dirty.StageWrite
			row.SetOriginal(r, p.o.Task.Columns, b)
		}
		row.Column, row.Code, row.Cause = r.Column, r.Code, r.Cause
		row.Place = b.Places.Of(ctx, int(row.Row-first))
		if row.Place != "" && r.Place != "" {
			row.Cause = strings.TrimPrefix(r.Cause, r.Place+": ")
		}
		if err := p.addDirty(ctx, row, r); err != nil {
			return err
		}
	}
	return nil
}

func (p *pump) addDirty(ctx context.Context, row dirty.Row, refusal plugins.RowError) error {
	if err := p.o.Dirty.Add(ctx, row); err != nil {
		return err
	}
	p.dirtyRows++
	p.progress.refuse(row.Code, refusal.Constraint, func() string { return p.shownSample(row, refusal) })
	note := plugins.DirtyNote{Rows: 1}
	if p.unit.notes == nil || p.unit.notes.Dirty[row.Code].Rows == 0 {
		note.Example = p.shownSample(row, refusal)
	}
	p.unit.note(&plugins.Notes{Dirty: map[plugins.RowCode]plugins.DirtyNote{row.Code: note}})
	return nil
}

// note adds notes to the unit.
func (u *unit) note(more *plugins.Notes) {
	if u.notes == nil {
		u.notes = new(plugins.Notes)
	}
	u.notes.Add(more)
}

// causeAndValues describes a dirty row in at most a few hundred characters.
func causeAndValues(r dirty.Row) string {
	what := r.Raw
	if what == "" {
		what = string(r.Value)
	}
	if len(what) > 200 {
		what = what[:200] + "…"
	}
	return r.Cause + ": " + what
}

// addHash adds the hashes of the written rows to that of the unit. Write may have changed the
// values of the batch, so it is called afterwards.
func (p *pump) addHash(b *plugins.Batch, refused []plugins.RowError) {
	p.hashes = plugins.HashRows(p.hashes, b)
	sum := p.unit.hash
	for _, h := range p.hashes {
		sum += h
	}
	for _, r := range refused {
		sum -= p.hashes[r.Index]
	}
	p.unit.hash = sum
}
