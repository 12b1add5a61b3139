package local

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"golang.org/x/sys/unix"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/support/retry"
)

// processFiles is the folder "local" of a run folder on a disk:
//
//	lock         locked while a process executes the run; the kernel unlocks it when that dies
//	status.json  the progress, rewritten every second
//	kill         the cause of a kill; the process looks for it, and ends the run
//	log          the log of all executions
//
// Nobody sends a signal, so a kill cannot hit another process, or another run of the same process.
// None of the files is needed to resume the run.
type processFiles string

const (
	lockName   = "lock"
	statusName = "status.json"
	killName   = "kill"
	logName    = "log"
)

// pollPause is the interval at which processes look at these files.
const pollPause = 100 * time.Millisecond

func (p processFiles) path(name string) string { return filepath.Join(string(p), name) }

// lock takes the lock, and removes what earlier executions have left. It returns fsys.ErrLocked if
// the run is active.
func (p processFiles) lock(ctx context.Context) (io.Closer, error) {
	if err := os.MkdirAll(string(p), 0o700); err != nil {
		return nil, err
	}
	file, err := os.OpenFile(p.path(lockName), os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return nil, err
	}
	for err == nil {
		if err = flock(file, unix.LOCK_EX); !errors.Is(err, fsys.ErrLocked) {
			break
		}
		if locked, _ := p.locked(); !locked { // somebody only looked
			err = retry.Sleep(ctx, time.Millisecond)
		}
	}
	if err == nil {
		err = errors.Join(p.remove(killName), p.remove(statusName))
	}
	if err != nil {
		return nil, errors.Join(err, file.Close())
	}
	return file, nil
}

// locked reports whether a process has the lock. It takes a shared lock for a moment, which the
// method lock can tell from that of a run.
func (p processFiles) locked() (bool, error) {
	file, err := os.Open(p.path(lockName))
	if err != nil {
		return false, err
	}
	defer file.Close()
	if err = flock(file, unix.LOCK_SH); errors.Is(err, fsys.ErrLocked) {
		return true, nil
	}
	return false, err
}

func flock(file *os.File, how int) error {
	switch err := unix.Flock(int(file.Fd()), how|unix.LOCK_NB); {
	case errors.Is(err, unix.EWOULDBLOCK):
		return fsys.ErrLocked
	case err != nil:
		return &fs.PathError{Op: "lock", Path: file.Name(), Err: err}
	}
	return nil
}

// put replaces a file atomically.
func (p processFiles) put(name string, content []byte) error {
	file, err := os.CreateTemp(string(p), "."+name)
	if err != nil {
		return err
	}
	_, err = file.Write(content)
	if err = errors.Join(err, file.Close()); err == nil {
		err = os.Rename(file.Name(), p.path(name))
	}
	if err != nil {
		return errors.Join(err, os.Remove(file.Name()))
	}
	return nil
}

func (p processFiles) remove(name string) error {
	return backend.IgnoreMissing(os.Remove(p.path(name)))
}

func (p processFiles) appendLog() (*os.File, error) {
	return os.OpenFile(p.path(logName), os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
}
