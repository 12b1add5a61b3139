package pump

import (
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"time"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/plugins"
)

// PluginPair holds the reader and the writer of one slot. They are made when they are first
// needed, and kept for the next task, so that their connections stay open. After an error they
// are closed, and made again when needed.
//
// A reader that is attached to a snapshot of the source is kept after an error, unless the
// error says that the snapshot is lost; see plugins.Snapshotter.
type PluginPair struct {
	// NewReader and NewWriter make the values. They do no I/O.
	NewReader func() (plugins.Reader, error)
	NewWriter func() (plugins.Writer, error)

	reader   plugins.Reader
	writer   plugins.Writer
	snapshot *plugins.Snapshot // the snapshot that readers must be attached to; nil for none
	attached string            // the token that reader is attached to
}

// Reader returns the reader. If there is none, it makes one and attaches it to the snapshot.
func (e *PluginPair) Reader(ctx context.Context) (plugins.Reader, error) {
	switch {
	case e.reader != nil:
		return e.reader, nil
	case e.snapshot == nil:
		return e.makeReader()
	case !e.snapshot.Late:
		return nil, lost(e.snapshot, errors.New("the connection of this slot is lost"))
	}
	err := e.join(ctx, *e.snapshot)
	return e.reader, err
}

func (e *PluginPair) makeReader() (plugins.Reader, error) {
	r, err := e.NewReader()
	if err != nil {
		return nil, fmt.Errorf("make reader: %w", err)
	}
	e.reader = r
	return r, nil
}

// Replace makes the pair serve another table. The new reader keeps the snapshot of the old one. If it cannot, the slot
// has lost that snapshot.
func (e *PluginPair) Replace(newReader func() (plugins.Reader, error), newWriter func() (plugins.Writer, error)) error {
	e.NewReader, e.NewWriter = newReader, newWriter
	if e.attached == "" || e.snapshot == nil || e.snapshot.Late {
		return e.Close()
	}
	old := e.reader
	e.reader = nil
	err := guard(func() error {
		r, err := e.makeReader()
		if err != nil {
			return err
		}
		heir := abilities.OfReader(r).SnapshotHeir
		if heir == nil {
			return errors.New("the reader cannot keep a snapshot for another table")
		}
		return heir.InheritSnapshot(old)
	})
	if err != nil {
		err = errors.Join(err, e.DropReader())
	}
	return errors.Join(err, guard(old.Close), e.DropWriter())
}

// Attach makes a new reader and attaches it to a snapshot. After an error the slot is attached
// to no snapshot.
func (e *PluginPair) Attach(ctx context.Context, s plugins.Snapshot) error {
	dropped := e.DropReader()
	e.snapshot = nil
	if err := e.join(ctx, s); err != nil {
		return errors.Join(err, dropped)
	}
	e.snapshot = &s
	return nil
}

// join makes a reader and attaches it to a snapshot.
func (e *PluginPair) join(ctx context.Context, s plugins.Snapshot) error {
	r, err := e.makeReader()
	if err != nil {
		return err
	}
	joiner := abilities.OfReader(r).Snapshotter
	if joiner == nil {
		return errors.Join(bugf("attach to a snapshot: the reader does not support snapshots"), e.DropReader())
	}
	if err := guard(func() error { return joiner.Attach(ctx, s) }); err != nil {
		return errors.Join(fmt.Errorf("attach to the snapshot: %w", err), e.DropReader())
	}
	e.attached = s.Token
	return nil
}

// Expect sets the snapshot of the next task; nil for none. A reader that is attached to another
// one is closed.
func (e *PluginPair) Expect(s *plugins.Snapshot) error {
	e.snapshot = s
	if e.attached != tokenOf(s) {
		return e.DropReader()
	}
	return nil
}

// Attached returns the token of the snapshot that the slot can read; empty for none.
func (e *PluginPair) Attached() string {
	if e.snapshot != nil && (e.snapshot.Late || e.reader != nil) {
		return e.snapshot.Token
	}
	return ""
}

// KeepsView reports whether the reader has kept the view of its last split for a further one.
func (e *PluginPair) KeepsView() bool {
	database := abilities.OfReader(e.reader).SQL
	return database != nil && database.Shared().KeepsView()
}

// endViewDeadline is how long a source may take to end a transaction that has only read.
const endViewDeadline = 5 * time.Second

// EndView ends such a view. The error is for the log.
func (e *PluginPair) EndView(ctx context.Context) error {
	if !e.KeepsView() {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, endViewDeadline)
	defer cancel()
	if err := guard(func() error { return abilities.OfReader(e.reader).SQL.Shared().EndView(ctx) }); err != nil {
		return errors.Join(err, e.DropReader())
	}
	return nil
}

func tokenOf(s *plugins.Snapshot) string {
	if s == nil {
		return ""
	}
	return s.Token
}

// lost returns the error of a slot that has lost its snapshot.
func lost(s *plugins.Snapshot, err error) error {
	return &plugins.Error{Class: plugins.Lost, Reason: plugins.ReasonSnapshotLost,
		Op: "read in snapshot " + s.Token, Err: err}
}

// GiveUpReader closes the reader after err, unless it still has its snapshot.
func (e *PluginPair) GiveUpReader(err error) error {
	gone := plugins.ReasonOf(err) == plugins.ReasonSnapshotLost
	if gone {
		e.snapshot = nil
	}
	if e.attached != "" && !gone && !isPanic(err) {
		return nil
	}
	return e.DropReader()
}

// GiveUp calls GiveUpReader and closes the writer.
func (e *PluginPair) GiveUp(err error) error { return errors.Join(e.GiveUpReader(err), e.DropWriter()) }

// Writer returns the writer. If there is none, it makes one.
func (e *PluginPair) Writer() (plugins.Writer, error) {
	if e.writer != nil {
		return e.writer, nil
	}
	w, err := e.NewWriter()
	if err != nil {
		return nil, fmt.Errorf("make writer: %w", err)
	}
	e.writer = w
	return w, nil
}

// DropReader closes the reader. The error is for the log: a reader that failed before often
// cannot be closed either.
func (e *PluginPair) DropReader() error {
	r := e.reader
	e.reader, e.attached = nil, ""
	if r == nil {
		return nil
	}
	return guard(r.Close)
}

// DropWriter closes the writer. What it has not sealed is discarded.
func (e *PluginPair) DropWriter() error {
	w := e.writer
	e.writer = nil
	if w == nil {
		return nil
	}
	return guard(w.Close)
}

// Close closes reader and writer. It may be called twice.
func (e *PluginPair) Close() error { return errors.Join(e.DropReader(), e.DropWriter()) }

// panicError is a recovered panic of a plugin.
type panicError struct {
	value any
	stack []byte
}

func (e *panicError) Error() string { return fmt.Sprintf("panic: %v", e.value) }

// guard calls a plugin and returns a panic as an error.
func guard(call func() error) (err error) {
	defer func() {
		if r := recover(); r != nil {
			err = &panicError{value: r, stack: debug.Stack()}
		}
	}()
	return call()
}

func isPanic(err error) bool {
	var p *panicError
	return errors.As(err, &p)
}
