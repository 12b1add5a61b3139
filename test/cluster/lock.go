package cluster

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"syscall"
	"time"
)

// ErrLocked says that another process, or another holder in this one, has the lock.
var ErrLocked = errors.New("held by another process")

// fileLock is an flock(2) lock. The kernel releases it when its holder dies, so it cannot become stale.
type fileLock struct{ f *os.File }

// TryLock takes the lock at path or returns ErrLocked at once. It creates the file and its folder if necessary. Close
// or the end of the process releases the lock.
func TryLock(path string) (io.Closer, error) {
	l, err := tryLock(path)
	if err != nil {
		return nil, err // a nil *fileLock would be a Closer that is not nil
	}
	return l, nil
}

func tryLock(path string) (*fileLock, error) {
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return nil, fmt.Errorf("lock %s: %w", path, err)
	}
	f, err := os.OpenFile(path, os.O_CREATE|os.O_RDWR, 0o644)
	if err != nil {
		return nil, fmt.Errorf("lock %s: %w", path, err)
	}
	if err := syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); err != nil {
		f.Close()
		if errors.Is(err, syscall.EWOULDBLOCK) {
			return nil, ErrLocked
		}
		return nil, fmt.Errorf("lock %s: %w", path, err)
	}
	return &fileLock{f}, nil
}

// lock waits for the lock at path, for at most limit.
func lock(ctx context.Context, path string, limit time.Duration) (*fileLock, error) {
	var l *fileLock
	err := Await(ctx, limit, "lock "+path, func(context.Context) (err error) {
		l, err = tryLock(path)
		if err != nil && !errors.Is(err, ErrLocked) {
			return fmt.Errorf("%w: %w", errPermanent, err)
		}
		return err
	})
	return l, err
}

// Close releases the lock. It keeps the file, because otherwise two processes could lock different files with one name.
func (l *fileLock) Close() error { return l.f.Close() }
