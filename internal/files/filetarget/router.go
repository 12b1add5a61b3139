package filetarget

import (
	"context"
	"errors"
	"fmt"

	"github.com/weft-hadoop/weft/internal/format/fileformat"
	"github.com/weft-hadoop/weft/plugins"
)

// Group is the rows that share files: a partition, or one of its buckets.
type Group struct {
	Partition string
	// Prefix begins the names of the files. It is empty, or has digits and _ and ends with _.
	Prefix string
}

// Partitioner finds the group of each row.
type Partitioner interface {
	// Begin starts a batch that has the types of the target. It may change values to the form in which
	// they are read back.
	Begin(b *plugins.Batch)
	// Group returns the group of a row, or refuses the row. An error ends the attempt.
	Group(b *plugins.Batch, row int, refused *plugins.Refusals) (Group, error)
}

// Destination has the files of a Router.
type Destination interface {
	// Open begins an attempt.
	Open(ctx context.Context, a plugins.Attempt) error
	// NewWriter returns a writer of converted rows.
	NewWriter(a plugins.Attempt) (GroupWriter, error)
	// CheckFence fails if a later generation has taken the run over.
	CheckFence(ctx context.Context) error
}

// GroupWriter writes the files of one group after the other.
type GroupWriter interface {
	plugins.UnitSizer
	BeginGroup(Group)
	Write(ctx context.Context, b *plugins.Batch) error
	// EndGroup closes the files of the group.
	EndGroup(ctx context.Context) ([]plugins.File, error)
	// Discard ends the writer. No unit will have its open file, or the closed ones that are given.
	Discard(closed []plugins.File) error
}

// Router writes the rows of an attempt into separate files for each group:
//
//	batch -> convert, refuse -> rows of a group -> its open file, if it has one
//	                                            -> else the spill file -> its file, at Seal
//
// A group therefore gets one file in each unit, in whatever order the rows come, and
// neither memory nor the number of open files grows with the number of groups.
type Router struct {
	files       Destination
	newFormat   func() fileformat.Format
	partitioner Partitioner
	maxOpen     int

	attempt plugins.Attempt
	// converter converts the rows of a batch and refuses bad ones. It writes no file.
	converter fileformat.Encoder
	refused   plugins.Refusals

	// writers are reused. writers[:open] belong to groups of this unit.
	writers []GroupWriter
	open    int
	routes  map[Group]*route
	order   []*route
	touched []*route // those with rows of the current batch
	// heldBytes is the size of all rows in memory.
	heldBytes int64
	// scratch has the rows that are being packed or unpacked. It is empty between two calls of the Router.
	scratch *plugins.Batch
	spill   spill
	sealed  []plugins.File
}

// route has the rows of one group in the current unit.
type route struct {
	group  Group
	picked []int // its rows of the current batch

	// A route with an open file collects its rows in held. BytesRead is their size in memory.
	writer GroupWriter
	held   *plugins.Batch

	// Any other route has its older rows in spilled, and the newer ones in packed.
	spilled    []extent
	packed     []byte
	packedRows int
}

// isFull reports whether the route has the rows of a whole batch in memory.
func (to *route) isFull() bool {
	if to.held != nil {
		return to.held.Full()
	}
	return to.packedRows >= plugins.DefaultBatchRows || len(to.packed) >= plugins.DefaultBatchBytes
}

const (
	// maxHeldBytes limits the size of all rows in memory.
	maxHeldBytes = 8 << 20
	// valueBytes is the size of a value in a batch, without its text.
	valueBytes = 8
)

// NewRouter returns a plugins.Writer with at most maxOpen open files. It does no I/O.
func NewRouter(t Table, newFormat func() fileformat.Format, p Partitioner, maxOpen int) *Router {
	return NewRouterInto(&tableFiles{table: t, newFormat: newFormat}, newFormat, p, maxOpen)
}

// NewRouterInto is NewRouter for any Destination. The format only converts and refuses rows.
func NewRouterInto(files Destination, newFormat func() fileformat.Format, p Partitioner, maxOpen int) *Router {
	return &Router{files: files, newFormat: newFormat, partitioner: p, maxOpen: maxOpen}
}

// Open implements plugins.Writer.
func (r *Router) Open(ctx context.Context, a plugins.Attempt) (held *plugins.Manifest, err error) {
	if err := r.Close(); err != nil {
		return nil, err
	}
	if r.converter, err = r.newFormat().NewEncoder(a); err != nil {
		return nil, err
	}
	r.attempt = a
	r.scratch = plugins.NewBatch(a.Target)
	r.attempt.Columns = a.Target // the writers get converted rows
	return nil, r.files.Open(ctx, a)
}

// Write implements plugins.Writer.
func (r *Router) Write(ctx context.Context, b *plugins.Batch) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	r.refused.Reset(b.Rows)
	r.converter.Begin(b, &r.refused)
	if err := r.pick(b); err != nil {
		return err
	}
	wasFull := false
	for _, to := range r.touched {
		err := r.buffer(to, b)
		wasFull = wasFull || r.heldBytes > maxHeldBytes
		if err == nil && (to.isFull() || wasFull) {
			err = r.release(ctx, to)
		}
		if err != nil {
			return err
		}
	}
	if wasFull {
		for _, to := range r.order {
			if err := r.release(ctx, to); err != nil {
				return err
			}
		}
	}
	return r.refused.Err()
}

// pick gives each row that is not refused to its route.
func (r *Router) pick(b *plugins.Batch) error {
	r.partitioner.Begin(b)
	r.touched = r.touched[:0]
	var to *route
	for row := range b.Rows {
		if r.refused.Has(row) {
			continue
		}
		group, err := r.partitioner.Group(b, row, &r.refused)
		if err != nil {
			return err
		}
		if r.refused.Has(row) {
			continue
		}
		if to == nil || to.group != group {
			if to = r.routes[group]; to == nil {
				to = &route{group: group}
				r.routes[group], r.order = to, append(r.order, to)
			}
		}
		if len(to.picked) == 0 {
			r.touched = append(r.touched, to)
		}
		to.picked = append(to.picked, row)
	}
	return nil
}

// buffer copies the picked rows of a route out of the batch.
func (r *Router) buffer(to *route, b *plugins.Batch) error {
	picked := to.picked
	to.picked = picked[:0]
	if to.held != nil {
		size, err := r.copyRows(to.held, b, picked)
		r.heldBytes += size
		return err
	}
	if _, err := r.copyRows(r.scratch, b, picked); err != nil {
		return err
	}
	before := len(to.packed)
	for row := range picked {
		to.packed = packRow(to.packed, r.scratch, row)
	}
	to.packedRows += len(picked)
	r.heldBytes += int64(len(to.packed) - before)
	r.scratch.Reset(r.attempt.Target)
	return nil
}

// copyRows adds some rows of one batch to another, and returns their size. It parses the values that are in text form.
func (r *Router) copyRows(to, from *plugins.Batch, rows []int) (int64, error) {
	size := valueBytes * len(rows) * len(from.Columns)
	for i := range from.Columns {
		src, dst := &from.Columns[i], &to.Columns[i]
		size -= len(dst.Data)
		for _, row := range rows {
			if !src.Text || src.IsNull(row) {
				dst.Append(src, row)
			} else if err := plugins.ParseText(dst, src.Bytes(row)); err != nil {
				return 0, fmt.Errorf("column %q: %w", r.attempt.Target[i].Name, err)
			}
		}
		size += len(dst.Data)
	}
	to.Rows += len(rows)
	to.BytesRead += int64(size)
	return int64(size), nil
}

// release moves the rows that a route has in memory to its file or to the spill file.
func (r *Router) release(ctx context.Context, to *route) error {
	switch {
	case to.held != nil:
		r.heldBytes -= to.held.BytesRead
		return r.write(ctx, to.writer, to.held)
	case to.packedRows == 0:
		return nil
	case r.open < r.maxOpen:
		to.held = plugins.NewBatch(r.attempt.Target)
		return r.beginFile(ctx, to)
	}
	at, err := r.spill.put(r.takePacked(to))
	to.spilled = append(to.spilled, at)
	return err
}

// takePacked removes the packed rows from a route.
func (r *Router) takePacked(from *route) []byte {
	packed := from.packed
	from.packed, from.packedRows, from.picked = nil, 0, nil
	r.heldBytes -= int64(len(packed))
	return packed
}

// beginFile gives a route a writer, and writes the rows that have waited for it.
func (r *Router) beginFile(ctx context.Context, to *route) (err error) {
	if to.writer, err = r.takeWriter(to.group); err != nil {
		return err
	}
	for _, at := range to.spilled {
		packed, err := r.spill.get(at)
		if err != nil {
			return err
		}
		if err := r.unpack(ctx, to.writer, packed); err != nil {
			return err
		}
	}
	if err := r.unpack(ctx, to.writer, r.takePacked(to)); err != nil {
		return err
	}
	return r.write(ctx, to.writer, r.scratch)
}

// unpack adds rows to scratch, and writes that batch whenever it is full.
func (r *Router) unpack(ctx context.Context, w GroupWriter, packed []byte) (err error) {
	for len(packed) > 0 && err == nil {
		packed = unpackRow(r.scratch, packed)
		if r.scratch.Full() {
			err = r.write(ctx, w, r.scratch)
		}
	}
	return err
}

// takeWriter returns a writer without an open file.
func (r *Router) takeWriter(group Group) (_ GroupWriter, err error) {
	if r.open == len(r.writers) {
		w, err := r.files.NewWriter(r.attempt)
		if err != nil {
			return nil, err
		}
		r.writers = append(r.writers, w)
	}
	r.writers[r.open].BeginGroup(group)
	r.open++
	return r.writers[r.open-1], nil
}

// write writes converted rows, and empties the batch.
func (r *Router) write(ctx context.Context, w GroupWriter, b *plugins.Batch) error {
	if b.Rows == 0 {
		return nil
	}
	err := w.Write(ctx, b)
	b.Reset(r.attempt.Target)
	if plugins.ClassOf(err) == plugins.Dirty {
		return &plugins.Error{Class: plugins.Bug, Err: fmt.Errorf("rows that were accepted cannot be written: %v", err)}
	}
	return err
}

// Seal implements plugins.Writer. It closes the open files first, and then writes those of the
// other groups one after the other.
func (r *Router) Seal(ctx context.Context, u plugins.Unit) (plugins.Manifest, error) {
	m := plugins.ManifestOf(r.attempt, u)
	var waiting []*route
	for _, to := range r.order {
		if to.writer == nil {
			waiting = append(waiting, to)
		} else if err := r.finish(ctx, to); err != nil {
			return m, err
		}
	}
	for _, to := range waiting {
		r.open = 0
		if err := r.beginFile(ctx, to); err != nil {
			return m, err
		}
		if err := r.finish(ctx, to); err != nil {
			return m, err
		}
	}
	if err := r.files.CheckFence(ctx); err != nil {
		return m, err
	}
	m.Files, m.Counters.BytesWritten = r.sealed, 0
	for _, f := range m.Files {
		m.Counters.BytesWritten += f.Bytes
	}
	return m, r.endUnit()
}

// finish writes the remaining rows of a route and closes its file.
func (r *Router) finish(ctx context.Context, to *route) error {
	if err := r.release(ctx, to); err != nil {
		return err
	}
	closed, err := to.writer.EndGroup(ctx)
	for _, f := range closed {
		f.Partition = to.group.Partition
		r.sealed = append(r.sealed, f)
	}
	return err
}

func (r *Router) endUnit() error {
	r.routes = map[Group]*route{}
	r.order, r.touched, r.sealed, r.open, r.heldBytes = nil, nil, nil, 0, 0
	return r.spill.close()
}

// UnitBytes implements plugins.UnitSizer. Rows that wait count with their size before encoding.
func (r *Router) UnitBytes() int64 {
	n := r.heldBytes + r.spill.bytes
	for _, w := range r.writers {
		n += w.UnitBytes()
	}
	return n
}

// Close implements plugins.Writer.
func (r *Router) Close() error {
	var errs []error
	for _, w := range r.writers {
		errs, r.sealed = append(errs, w.Discard(r.sealed)), nil
	}
	r.writers, r.scratch = nil, nil
	return errors.Join(append(errs, r.endUnit())...)
}

// tableFiles is the Destination of a Table.
type tableFiles struct {
	*Attempt
	table     Table
	newFormat func() fileformat.Format
}

func (t *tableFiles) Open(ctx context.Context, a plugins.Attempt) (err error) {
	t.Attempt, err = t.table.OpenAttempt(ctx, a)
	return err
}

func (t *tableFiles) NewWriter(a plugins.Attempt) (_ GroupWriter, err error) {
	w := &Writer{Target: t.table.Target, format: t.newFormat(), files: t.Attempt}
	w.encoder, err = w.format.NewEncoder(a)
	return groupWriter{w}, err
}

type groupWriter struct{ *Writer }

func (w groupWriter) BeginGroup(g Group) { w.group = g }

func (w groupWriter) EndGroup(ctx context.Context) (closed []plugins.File, err error) {
	err = w.finishFiles(ctx)
	closed, w.sealed = w.sealed, nil
	return closed, err
}

func (w groupWriter) Discard(closed []plugins.File) error {
	w.sealed = append(w.sealed, closed...) // Close removes them
	return w.Close()
}
