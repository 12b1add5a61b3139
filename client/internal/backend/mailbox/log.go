package mailbox

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/support/retry"
)

// A log keeps its first part and its newest ones, 4 MiB in all. A process with new lines writes once in logPause.
const (
	partBytes   = 256 << 10
	newestParts = 15
	logPause    = 2 * time.Second
)

func logDir(f checkpoint.Folder, process string) string { return path.Join(f.Dir, "logs", process) }

func partName(f checkpoint.Folder, process string, offset int64) string {
	return path.Join(logDir(f, process), fmt.Sprintf("%012d", offset))
}

// Log is the log of one process. Write never waits for the run folder. The zero value is ready, and safe for concurrent use.
type Log struct {
	mu    sync.Mutex
	parts []logPart // those that are not stored whole, and the last one
	size  int64

	flushing sync.Mutex
	stored   []int64 // offsets of the stored parts
}

type logPart struct {
	offset      int64
	text        []byte
	storedBytes int
}

// Write implements io.Writer. A part ends between two calls, so it has whole lines.
func (l *Log) Write(text []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if n := len(l.parts); n == 0 || len(l.parts[n-1].text) >= partBytes {
		if n > newestParts {
			l.parts = slices.Delete(l.parts, 1, 2)
		}
		l.parts = append(l.parts, logPart{offset: l.size})
	}
	last := &l.parts[len(l.parts)-1]
	last.text = append(last.text, text...)
	l.size += int64(len(text))
	return len(text), nil
}

// Keep stores new lines until ctx ends. The caller then calls Flush.
func (l *Log) Keep(ctx context.Context, f checkpoint.Folder, process string) {
	for retry.Sleep(ctx, logPause) == nil {
		_ = l.Flush(ctx, f, process) // the next call stores these lines; a warning would only add to them
	}
}

// Flush stores the new lines.
func (l *Log) Flush(ctx context.Context, f checkpoint.Folder, process string) error {
	l.flushing.Lock()
	defer l.flushing.Unlock()
	l.mu.Lock()
	parts := slices.Clone(l.parts)
	l.mu.Unlock()
	for _, p := range parts {
		if p.storedBytes < len(p.text) {
			if err := replaceFile(ctx, f, partName(f, process, p.offset), p.text); err != nil {
				return err
			}
		}
		l.markStored(p)
	}
	for len(l.stored) > 1+newestParts {
		if err := f.FS.Remove(ctx, partName(f, process, l.stored[1])); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		l.stored = slices.Delete(l.stored, 1, 2)
	}
	return nil
}

func (l *Log) markStored(p logPart) {
	if !slices.Contains(l.stored, p.offset) {
		l.stored = append(l.stored, p.offset)
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	i := slices.IndexFunc(l.parts, func(have logPart) bool { return have.offset == p.offset })
	switch {
	case i < 0:
	case i < len(l.parts)-1 && len(l.parts[i].text) == len(p.text):
		l.parts = slices.Delete(l.parts, i, i+1)
	default:
		l.parts[i].storedBytes = len(p.text)
	}
}

// Processes returns the processes of all submissions that have stored a log.
func Processes(ctx context.Context, f checkpoint.Folder) (names []string, err error) {
	entries, err := f.FS.List(ctx, logDir(f, ""))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	for _, e := range entries {
		names = append(names, e.Name)
	}
	return names, err
}

// CopyLog writes the stored log of a process from an offset on, and returns the offset for the next call. A line says how much
// is missing in a long log.
func CopyLog(ctx context.Context, w io.Writer, f checkpoint.Folder, process string, from int64) (next int64, err error) {
	entries, err := f.FS.List(ctx, logDir(f, process))
	if errors.Is(err, fs.ErrNotExist) {
		return from, nil
	}
	if err != nil {
		return from, err
	}
	slices.SortFunc(entries, func(a, b fsys.Info) int { return cmp.Compare(a.Name, b.Name) })
	for _, e := range entries {
		offset, err := strconv.ParseInt(e.Name, 10, 64)
		if err != nil || offset+e.Size <= from { // a temporary file, or nothing new
			continue
		}
		text, err := fsys.ReadFile(ctx, f.FS, partName(f, process, offset), maxFileBytes)
		if errors.Is(err, fs.ErrNotExist) { // the process has removed it since
			continue
		}
		if err != nil {
			return from, err
		}
		var out bytes.Buffer
		if offset > from {
			fmt.Fprintf(&out, "[%d bytes of this log were not kept]\n", offset-from)
		}
		out.Write(text[min(max(from-offset, 0), int64(len(text))):])
		if _, err := out.WriteTo(w); err != nil {
			return from, err
		}
		from = max(from, offset+int64(len(text)))
	}
	return from, nil
}
