package fsys

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"time"

	"github.com/weft-hadoop/weft/internal/support/retry"
)

// MkdirAll creates a directory and its missing parents, all with perm. No other function creates
// parents. Use it only where fencing does not depend on the folder, as for a staging root or a
// target. An existing directory is accepted; a file gives ErrNotDir.
func MkdirAll(ctx context.Context, f interface {
	Reader
	Creator
}, dir string, perm fs.FileMode) error {
	switch info, err := f.Stat(ctx, dir); {
	case err == nil && info.Dir:
		return nil
	case err == nil:
		return &fs.PathError{Op: "mkdir", Path: dir, Err: ErrNotDir}
	case !errors.Is(err, fs.ErrNotExist):
		return err
	}
	if parent := path.Dir(dir); parent != dir {
		if err := MkdirAll(ctx, f, parent, perm); err != nil {
			return err
		}
	}
	err := f.Mkdir(ctx, dir, perm)
	if !errors.Is(err, fs.ErrExist) {
		return err
	}
	// Another process created it first. It must be a directory.
	if info, serr := f.Stat(ctx, dir); serr != nil || !info.Dir {
		return err
	}
	return nil
}

// Exists reports whether a file or directory is there.
func Exists(ctx context.Context, f Reader, name string) (bool, error) {
	_, err := f.Stat(ctx, name)
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	return err == nil, err
}

// ReadFile reads a whole file of at most limitBytes; a longer one is an error,
// so that a wrong path cannot fill the memory.
func ReadFile(ctx context.Context, f Reader, name string, limitBytes int64) (data []byte, err error) {
	file, err := f.Open(ctx, name)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, file.Close()) }()
	data, err = io.ReadAll(io.LimitReader(file, limitBytes+1))
	if err != nil {
		return nil, err
	}
	if int64(len(data)) > limitBytes {
		return nil, &fs.PathError{Op: "read", Path: name, Err: fmt.Errorf("longer than %d bytes", limitBytes)}
	}
	return data, nil
}

// WriteFileExclusive creates a file that must not exist, writes data and closes it. To hide a
// partial file from readers, use [WriteFileOnce]. On an object store both are PutOnce.
func WriteFileExclusive(ctx context.Context, f Creator, name string, data []byte, perm fs.FileMode) error {
	if whole, ok := f.(FS); ok {
		if store, ok := AsObjectStore(whole); ok {
			return store.PutOnce(ctx, name, data)
		}
	}
	file, err := f.CreateExclusive(ctx, name, perm)
	if err != nil {
		return err
	}
	_, err = file.Write(data)
	return errors.Join(err, file.Close())
}

// WaitClosed recovers the lease of a file and waits until the file has its final length. The poll
// interval grows from 50 ms to 1 s. It waits until the deadline of ctx, or 5 minutes if there is
// none.
func WaitClosed(ctx context.Context, f Recoverer, name string) error {
	if _, ok := ctx.Deadline(); !ok {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, 5*time.Minute)
		defer cancel()
	}
	start := time.Now()
	closed, err := f.RecoverLease(ctx, name)
	backoff := retry.Backoff{First: 50 * time.Millisecond, Most: time.Second, Factor: 1.5}
	for try := 1; err == nil && !closed; try++ {
		if err := retry.Sleep(ctx, backoff.Pause(try)); err != nil {
			return &fs.PathError{Op: "recover lease", Path: name,
				Err: fmt.Errorf("still open after %s: %w", time.Since(start).Round(time.Millisecond), err)}
		}
		closed, err = f.IsClosed(ctx, name)
	}
	return err
}

// Usage is the size of a file or directory.
type Usage struct {
	Files int
	Bytes int64
	// Changed is the latest modification time in it.
	Changed time.Time
}

// Measure returns the usage of a directory tree. It ignores entries that are removed meanwhile.
func Measure(ctx context.Context, f Reader, dir string) (Usage, error) {
	info, err := f.Stat(ctx, dir)
	if err != nil {
		return Usage{}, err
	}
	u := Usage{Changed: info.ModTime}
	for open := []string{dir}; len(open) > 0; {
		here := open[len(open)-1]
		open = open[:len(open)-1]
		entries, err := f.List(ctx, here)
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return Usage{}, err
		}
		for _, e := range entries {
			if e.ModTime.After(u.Changed) {
				u.Changed = e.ModTime
			}
			if e.Dir {
				open = append(open, path.Join(here, e.Name))
				continue
			}
			u.Files++
			u.Bytes += e.Size
		}
	}
	return u, nil
}
