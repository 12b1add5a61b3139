package checkpoint

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"sync"

	"github.com/weft-hadoop/weft/internal/fsys"
)

// compactAfter is the number of journal files after which Append compacts.
const compactAfter = 64

// maxWriteTries is how often Append tries to write a file, each time under the next number.
const maxWriteTries = 3

// Journal is the journal of the current generation. Append and Compact are safe for concurrent use.
type Journal struct {
	folder     Folder
	generation int64
	dir        string
	lock       io.Closer // of the run folder; nil on file systems with leases

	mu      sync.Mutex
	number  int64    // of the newest file
	first   int64    // number of the next record
	since   int      // files since the newest image
	image   int64    // number of the newest image; 0 without
	records []Record // of all generations, for the next image
}

// Generation returns the journal's generation, counted from 1.
func (s *Journal) Generation() int64 { return s.generation }

// Append stores records durably in one file, so pass as many as possible in one call. It
// returns ErrFenced if another generation has taken over. After any error the records may or
// may not be stored, and the caller must end its generation.
func (s *Journal) Append(ctx context.Context, records ...Record) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	data, err := s.encode(records)
	if err != nil {
		return err
	}
	if err := s.write(ctx, data); err != nil {
		return err
	}
	s.first += int64(len(records))
	s.records = append(s.records, records...)
	if s.since++; s.since >= compactAfter {
		return s.compact(ctx)
	}
	return nil
}

func (s *Journal) encode(records []Record) (data []byte, err error) {
	data = appendHeader(nil, header{generation: s.generation, first: s.first})
	for _, r := range records {
		if data, err = appendRecord(data, r); err != nil {
			return nil, err
		}
	}
	return data, nil
}

// PutCommit stores the commit plan before it is applied. It returns fs.ErrExist if there is
// one, which must be applied instead. It returns ErrFenced after a takeover or a start from
// scratch: both rename the journal's folder, where the temporary file is written.
func (s *Journal) PutCommit(ctx context.Context, c *Commit) error {
	err := s.folder.PutCommit(ctx, s.dir, c)
	if err == nil || errors.Is(err, fs.ErrExist) {
		return err
	}
	if _, serr := s.folder.FS.Stat(ctx, s.dir); errors.Is(serr, fs.ErrNotExist) {
		return fmt.Errorf("%w: %w", ErrFenced, err)
	}
	return err
}

// write writes data to the next file. After a failure it leaves the incomplete file and
// retries under the next number.
func (s *Journal) write(ctx context.Context, data []byte) error {
	var last error
	for range maxWriteTries {
		s.number++
		name := path.Join(s.dir, fileName(s.number))
		file, err := s.folder.FS.CreateExclusive(ctx, name, filePerm)
		if errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("append to journal: %w", ErrFenced)
		}
		if err == nil {
			_, err = file.Write(data)
			err = errors.Join(err, file.Close())
		}
		if err == nil {
			return nil
		}
		if ctx.Err() != nil {
			return fmt.Errorf("append to journal: %w", context.Cause(ctx))
		}
		last = err
	}
	// The folder may have been renamed while the file was open.
	if _, err := s.folder.FS.Stat(ctx, s.dir); errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("append to journal: %w", ErrFenced)
	}
	return fmt.Errorf("append to journal (tried %d times): %w", maxWriteTries, last)
}

// Compact writes an image of the whole state and removes the files that it replaces,
// including the predecessors' journals. Call it once with the State from Open, before the
// first Append.
func (s *Journal) Compact(ctx context.Context, state *State) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.records = append(state.records(), s.records...)
	if len(s.records) == 0 {
		return nil
	}
	if err := s.compact(ctx); err != nil {
		return err
	}
	return eachFenced(ctx, s.folder, func(generation int64, dir string, _ []fsys.Info) error {
		if generation >= s.generation {
			return nil // this generation was fenced meanwhile; successors need its image
		}
		return s.folder.FS.RemoveAll(ctx, dir)
	})
}

func (s *Journal) compact(ctx context.Context) error {
	data, err := s.encode(s.records)
	if err != nil {
		return err
	}
	// An image has its own number. It replaces all files with lower numbers, including incomplete ones.
	s.number++
	name := images.Name(s.number)
	err = s.putImage(ctx, name, data)
	if errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("compact journal: %w", ErrFenced)
	}
	if err != nil {
		return fmt.Errorf("compact journal: %w", err)
	}
	old := s.image
	s.image, s.since = s.number, 0
	return s.removeCovered(ctx, old)
}

func (s *Journal) putImage(ctx context.Context, name string, data []byte) error {
	temporary := path.Join(s.dir, "."+name)
	if err := fsys.WriteFileExclusive(ctx, s.folder.FS, temporary, data, filePerm); err != nil {
		return err
	}
	return s.folder.FS.RenameNoReplace(ctx, temporary, path.Join(s.dir, name))
}

// removeCovered removes the files and the image that the newest image replaces. Readers
// ignore any that remain.
func (s *Journal) removeCovered(ctx context.Context, oldImage int64) error {
	for n := oldImage + 1; n < s.image; n++ {
		if err := ignoreAbsent(s.folder.FS.Remove(ctx, path.Join(s.dir, fileName(n)))); err != nil {
			return fmt.Errorf("compact journal: %w", err)
		}
	}
	if oldImage == 0 {
		return nil
	}
	err := ignoreAbsent(s.folder.FS.Remove(ctx, path.Join(s.dir, images.Name(oldImage))))
	if err != nil {
		return fmt.Errorf("compact journal: %w", err)
	}
	return nil
}

// Close unlocks the run folder. Appended records are durable without it. It may be called twice.
func (s *Journal) Close() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.lock == nil {
		return nil
	}
	err := s.lock.Close()
	s.lock = nil
	return err
}
