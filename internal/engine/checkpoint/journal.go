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
func (j *Journal) Generation() int64 { return j.generation }

// Append stores records durably in one file, so pass as many as possible in one call. It
// returns ErrFenced if another generation has taken over. After any error the records may or
// may not be stored, and the caller must end its generation.
func (j *Journal) Append(ctx context.Context, records ...Record) error {
	j.mu.Lock()
	defer j.mu.Unlock()
	data, err := j.encode(records)
	if err != nil {
		return err
	}
	if err := j.write(ctx, data); err != nil {
		return err
	}
	j.first += int64(len(records))
	j.records = append(j.records, records...)
	if j.since++; j.since >= compactAfter {
		return j.compact(ctx)
	}
	return nil
}

func (j *Journal) encode(records []Record) (data []byte, err error) {
	data = appendHeader(nil, header{generation: j.generation, first: j.first})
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
func (j *Journal) PutCommit(ctx context.Context, c *Commit) error {
	err := j.folder.PutCommit(ctx, j.dir, c)
	if err == nil || errors.Is(err, fs.ErrExist) {
		return err
	}
	if _, serr := j.folder.FS.Stat(ctx, j.dir); errors.Is(serr, fs.ErrNotExist) {
		return fmt.Errorf("%w: %w", ErrFenced, err)
	}
	return err
}

// write writes data to the next file. After a failure it leaves the incomplete file and
// retries under the next number.
func (j *Journal) write(ctx context.Context, data []byte) error {
	var last error
	for range maxWriteTries {
		j.number++
		name := path.Join(j.dir, fileName(j.number))
		file, err := j.folder.FS.CreateExclusive(ctx, name, filePerm)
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
	if _, err := j.folder.FS.Stat(ctx, j.dir); errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("append to journal: %w", ErrFenced)
	}
	return fmt.Errorf("append to journal (tried %d times): %w", maxWriteTries, last)
}

// Compact writes an image of the whole state and removes the files that it replaces,
// including the predecessors' journals. Call it once with the State from Open, before the
// first Append.
func (j *Journal) Compact(ctx context.Context, state *State) error {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.records = append(state.records(), j.records...)
	if len(j.records) == 0 {
		return nil
	}
	if err := j.compact(ctx); err != nil {
		return err
	}
	return eachFenced(ctx, j.folder, func(generation int64, dir string, _ []fsys.Info) error {
		if generation >= j.generation {
			return nil // this generation was fenced meanwhile; successors need its image
		}
		return j.folder.FS.RemoveAll(ctx, dir)
	})
}

func (j *Journal) compact(ctx context.Context) error {
	data, err := j.encode(j.records)
	if err != nil {
		return err
	}
	// An image has its own number. It replaces all files with lower numbers, including incomplete ones.
	j.number++
	name := images.Name(j.number)
	err = j.putImage(ctx, name, data)
	if errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("compact journal: %w", ErrFenced)
	}
	if err != nil {
		return fmt.Errorf("compact journal: %w", err)
	}
	old := j.image
	j.image, j.since = j.number, 0
	return j.removeCovered(ctx, old)
}

func (j *Journal) putImage(ctx context.Context, name string, data []byte) error {
	temporary := path.Join(j.dir, "."+name)
	if err := fsys.WriteFileExclusive(ctx, j.folder.FS, temporary, data, filePerm); err != nil {
		return err
	}
	return j.folder.FS.RenameNoReplace(ctx, temporary, path.Join(j.dir, name))
}

// removeCovered removes the files and the image that the newest image replaces. Readers
// ignore any that remain.
func (j *Journal) removeCovered(ctx context.Context, oldImage int64) error {
	for n := oldImage + 1; n < j.image; n++ {
		if err := ignoreAbsent(j.folder.FS.Remove(ctx, path.Join(j.dir, fileName(n)))); err != nil {
			return fmt.Errorf("compact journal: %w", err)
		}
	}
	if oldImage == 0 {
		return nil
	}
	err := ignoreAbsent(j.folder.FS.Remove(ctx, path.Join(j.dir, images.Name(oldImage))))
	if err != nil {
		return fmt.Errorf("compact journal: %w", err)
	}
	return nil
}

// Close unlocks the run folder. Appended records are durable without it. It may be called twice.
func (j *Journal) Close() error {
	j.mu.Lock()
	defer j.mu.Unlock()
	if j.lock == nil {
		return nil
	}
	err := j.lock.Close()
	j.lock = nil
	return err
}
