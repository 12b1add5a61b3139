package cli

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"sync"
	"time"

	"golang.org/x/sys/unix"
	"golang.org/x/term"
)

// stderrBufferBytes limits the queued text. Beyond it the oldest text is dropped.
const stderrBufferBytes = 1 << 20

// readerPause is how long standard output waits for earlier text on standard error, to keep their
// order on a terminal.
const readerPause = time.Second

// stderrWriter writes to standard error in the background. Write never blocks or fails, so a pager,
// Ctrl-S, a full pipe or a full disk cannot stop a run.
type stderrWriter struct {
	file   *os.File
	wakeup chan struct{} // wakes the writing goroutine; room for one
	over   chan struct{} // closed when that has ended

	mu      sync.Mutex
	queue   [][]byte      // texts not written yet, the one being written left out
	bytes   int           // in the queue
	lost    int           // texts left out since the last one written
	written chan struct{} // closed when all is written; nil when it is
	since   time.Time     // when the writing of the present text began
	closed  bool
}

var _ io.Writer = (*stderrWriter)(nil)

// newStderrWriter writes to a duplicate of file's descriptor, because Go ends a process that writes
// to a broken pipe on descriptor 2.
func newStderrWriter(file *os.File) *stderrWriter {
	if fd, err := unix.FcntlInt(file.Fd(), unix.F_DUPFD_CLOEXEC, 3); err == nil {
		file = os.NewFile(uintptr(fd), file.Name())
	}
	o := &stderrWriter{file: file, wakeup: make(chan struct{}, 1), over: make(chan struct{})}
	go o.run()
	return o
}

// Write implements io.Writer.
func (o *stderrWriter) Write(p []byte) (int, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for len(o.queue) > 0 && o.bytes+len(p) > stderrBufferBytes {
		o.bytes -= len(o.queue[0])
		o.queue = o.queue[1:]
		o.lost++
	}
	o.queue, o.bytes = append(o.queue, bytes.Clone(p)), o.bytes+len(p)
	if o.written == nil {
		o.written, o.since = make(chan struct{}), time.Now()
	}
	o.wake()
	return len(p), nil
}

func (o *stderrWriter) wake() {
	select {
	case o.wakeup <- struct{}{}:
	default:
	}
}

// run writes until close.
func (o *stderrWriter) run() {
	defer close(o.over)
	defer o.file.Close() // there is no place to report its error
	for range o.wakeup {
		for text := o.next(); text != nil; text = o.next() {
			_, _ = o.file.Write(text) // a log that cannot be written is no reason to end a run
		}
		if o.done() {
			return
		}
	}
}

// next takes the oldest text; nil if there is none.
func (o *stderrWriter) next() []byte {
	o.mu.Lock()
	defer o.mu.Unlock()
	if len(o.queue) == 0 {
		if o.written != nil {
			close(o.written)
			o.written = nil
		}
		return nil
	}
	o.since = time.Now()
	if o.lost > 0 {
		text := fmt.Appendf(nil, "(%d messages omitted: nobody read them in time)\n", o.lost)
		o.lost = 0
		return text
	}
	text := o.queue[0]
	o.queue, o.bytes = o.queue[1:], o.bytes-len(text)
	return text
}

func (o *stderrWriter) done() bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.closed && len(o.queue) == 0
}

// close waits without limit until all is written: the last lines say why a process failed.
func (o *stderrWriter) close() {
	o.mu.Lock()
	o.closed = true
	o.mu.Unlock()
	o.wake()
	<-o.over
}

// awaitWritten waits until all is written, or a write has blocked for readerPause.
func (o *stderrWriter) awaitWritten() {
	o.mu.Lock()
	written, left := o.written, readerPause-time.Since(o.since)
	o.mu.Unlock()
	if written == nil || left <= 0 {
		return
	}
	timer := time.NewTimer(left)
	defer timer.Stop()
	select {
	case <-written:
	case <-timer.C:
	}
}

// isTerminal reports whether w is a terminal.
func isTerminal(w io.Writer) bool {
	file := fileOf(w)
	return file != nil && term.IsTerminal(int(file.Fd()))
}

// terminalWidth is how wide the terminal behind w is now; 0 if that is not known.
func terminalWidth(w io.Writer) int {
	file := fileOf(w)
	if file == nil {
		return 0
	}
	width, _, err := term.GetSize(int(file.Fd()))
	if err != nil {
		return 0
	}
	return width
}

// fileOf is the file that a stream of this process ends in; nil in tests.
func fileOf(w io.Writer) *os.File {
	switch w := unescaped(w).(type) {
	case *stderrWriter:
		return w.file
	case stdoutWriter:
		return w.file
	case *os.File:
		return w
	}
	return nil
}

// stdoutWriter is standard output beside a stderrWriter.
type stdoutWriter struct {
	file   *os.File
	stderr *stderrWriter
}

var _ io.Writer = stdoutWriter{}

// Write implements io.Writer.
func (a stdoutWriter) Write(p []byte) (int, error) {
	a.stderr.awaitWritten()
	return a.file.Write(p)
}
