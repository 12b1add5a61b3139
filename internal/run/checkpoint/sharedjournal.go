package checkpoint

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"strings"
	"sync"
	"time"

	"github.com/weft-hadoop/weft/internal/fsys"
)

// The first master of a run with many tables collects the small files of their first generations, and writes them together:
//
//	shared/<random>/000001.j ...   each is complete, because it gets its name by a rename that replaces nothing
//	shared/<random>/000042.j       an empty file ends the journal
//
// A file has the layout of a journal file. Each payload is "<folder of a table>/<name>\n" and the content of that file. A table
// still has its own folder with its claims, and a file there wins over a shared one. Whoever fences a table ends the shared
// journal by taking its next number. The other tables then continue in their own folders; see sharedStore.
const sharedName = "shared"

// No slot waits for the writes of a commit, so they wait for an urgent write to take them along. They do that for lingerWrites
// times the duration of the last write, and at most for maxLinger.
const (
	lingerWrites = 4
	maxLinger    = 200 * time.Millisecond
)

// errNotShared says that the shared journal has not stored a file, and never will.
var errNotShared = errors.New("the shared journal has ended")

// SharedJournal writes the files that the tables of a run share. It is safe for concurrent use.
type SharedJournal struct {
	index *sharedIndex
	// writing is the context of all writes, so that the end of one table does not fail the others.
	writing context.Context
	cancel  context.CancelFunc
	writers sync.WaitGroup

	mu sync.Mutex
	// open takes further files; nil if none waits. last is the newest batch, and the others end before it.
	open, last *sharedBatch
	linger     time.Duration
	// hasEnded says that no further batch is written. isInDoubt says that the last one may still appear.
	hasEnded, isInDoubt bool
	number              int64 // of the newest file
}

// sharedBatch is one file of the journal, until it is written.
type sharedBatch struct {
	frames []byte
	paths  []string
	// urgent has a value if the batch must not wait for further files.
	urgent chan struct{}
	// done is closed when err is set.
	done chan struct{}
	err  error
}

// ShareWithTables begins the shared journal of a run. It returns nil if each table keeps its own files: after the first
// generation, on an object store, and on a local disk. The result must be closed.
func (j *Journal) ShareWithTables(ctx context.Context) (*SharedJournal, error) {
	f := j.folder
	if j.generation > 1 || j.lock != nil || f.IsOnObjectStore() || !fsys.IsExclusive(f.FS) {
		return nil, nil
	}
	dir := path.Join(f.Dir, sharedName, strings.ToLower(rand.Text()))
	for _, name := range []string{path.Dir(dir), dir} {
		if err := fsys.EnsureDir(ctx, f.FS, name, dirPerm); err != nil {
			return nil, fmt.Errorf("create the journal of the tables: %w", err)
		}
	}
	s := &SharedJournal{index: indexOf(f.FS, dir)}
	s.writing, s.cancel = context.WithCancel(context.WithoutCancel(ctx))
	return s, nil
}

// For returns the folder of a table as the master of s uses it. Open then shares the first generation. s may be nil.
func (s *SharedJournal) For(table Folder) Folder {
	table.shared = s
	return table
}

// put stores one file of a table durably. After any error but errNotShared it may or may not be stored.
func (s *SharedJournal) put(ctx context.Context, name string, data []byte, isUrgent bool) error {
	s.mu.Lock()
	if s.hasEnded {
		s.mu.Unlock()
		return errNotShared
	}
	if s.open == nil {
		s.beginBatch()
	}
	b := s.open
	b.frames = appendFrame(b.frames, append([]byte(name+"\n"), data...))
	b.paths = append(b.paths, name)
	s.mu.Unlock()
	if isUrgent {
		b.hurry()
	}
	if err := b.wait(ctx); err != nil {
		return err
	}
	return b.err
}

// beginBatch needs s.mu.
func (s *SharedJournal) beginBatch() {
	b := &sharedBatch{urgent: make(chan struct{}, 1), done: make(chan struct{})}
	before, timer := s.last, time.NewTimer(s.linger)
	s.open, s.last = b, b
	s.writers.Go(func() {
		defer close(b.done)
		defer timer.Stop()
		if before != nil {
			<-before.done
		}
		select {
		case <-timer.C:
		case <-b.urgent:
		}
		b.err = s.write(b)
	})
}

func (b *sharedBatch) hurry() {
	select {
	case b.urgent <- struct{}{}:
	default:
	}
}

// wait returns when the batch has ended. Its error is only that of ctx.
func (b *sharedBatch) wait(ctx context.Context) error {
	select {
	case <-b.done:
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// write stores the open batch. Only one call runs at a time.
func (s *SharedJournal) write(b *sharedBatch) error {
	s.mu.Lock()
	s.open = nil
	number, hasEnded := s.number+1, s.hasEnded
	s.mu.Unlock()
	if hasEnded {
		return errNotShared
	}
	began := time.Now()
	err := s.createFile(number, append(appendHeader(nil, header{generation: 1, first: number}), b.frames...))
	if err == nil {
		s.index.add(number, b.paths)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if err != nil {
		s.hasEnded, s.isInDoubt = true, !errors.Is(err, errNotShared)
		return err
	}
	s.number, s.linger = number, min(lingerWrites*time.Since(began), maxLinger)
	return nil
}

// createFile returns errNotShared if the end of the journal has the number. Any other file of that number is from an earlier try,
// because the journal has only one writer.
func (s *SharedJournal) createFile(number int64, data []byte) (err error) {
	files, name := s.index.files, s.index.nameOf(number)
	for range maxWriteTries {
		if err = fsys.WriteAndRename(s.writing, files, name, data, filePerm, files.RenameNoReplace); err == nil {
			return nil
		}
		if info, lookErr := files.Stat(s.writing, name); lookErr == nil && info.Size == 0 {
			return errNotShared
		} else if lookErr == nil {
			return nil
		}
	}
	return fmt.Errorf("append to the journal of the tables (tried %d times): %w", maxWriteTries, err)
}

// settle returns when no file that was put before can still appear. So the master fences its own table, and the journal goes on.
func (s *SharedJournal) settle(ctx context.Context) error {
	s.mu.Lock()
	last := s.last
	s.mu.Unlock()
	if last == nil {
		return nil
	}
	last.hurry()
	if err := last.wait(ctx); err != nil {
		return err
	}
	if !s.mayHaveUnknownFile() {
		return nil
	}
	return s.index.end(ctx)
}

// mayHaveUnknownFile reports whether the index may lack a file whose write has failed.
func (s *SharedJournal) mayHaveUnknownFile() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.isInDoubt
}

// Close follows the end of all tables. s may be nil.
func (s *SharedJournal) Close() {
	if s == nil {
		return
	}
	s.mu.Lock()
	s.hasEnded = true
	if s.open != nil {
		s.open.hurry()
	}
	s.mu.Unlock()
	s.cancel()
	s.writers.Wait()
}

// fenceShared keeps the first generation of a table from writing to the shared journal.
func (f Folder) fenceShared(ctx context.Context) error {
	if f.shared != nil {
		return f.shared.settle(ctx)
	}
	index, err := f.findSharedIndex(ctx)
	if index == nil {
		return err
	}
	return index.end(ctx)
}

// end takes the next number of the journal with an empty file, unless it has one. It reads no file.
func (x *sharedIndex) end(ctx context.Context) error {
	number, hasEnded := x.progress()
	if hasEnded {
		return nil
	}
	if number == 0 {
		entries, err := x.list(ctx)
		if err != nil {
			return err
		}
		number = max(newestFile(entries)-1, 0)
	}
	for {
		number++
		info, err := x.files.Stat(ctx, x.nameOf(number))
		if errors.Is(err, fs.ErrNotExist) {
			if err = fsys.WriteFileExclusive(ctx, x.files, x.nameOf(number), nil, filePerm); errors.Is(err, fs.ErrExist) {
				info, err = x.files.Stat(ctx, x.nameOf(number))
			}
		}
		if err != nil {
			return fmt.Errorf("fence the journal of the tables: %w", err)
		}
		if info.Size == 0 {
			return nil
		}
	}
}
