package local

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"time"

	"github.com/weft-hadoop/weft/am/tracker"
	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/support/retry"
)

// diskFiles are the sharedFiles of a run folder on a disk.
type diskFiles struct {
	processFiles
	folder checkpoint.Folder
}

func (d diskFiles) pause() time.Duration { return pollPause }

func (d diskFiles) active(ctx context.Context) (bool, error) {
	locked, err := d.locked()
	if !errors.Is(err, fs.ErrNotExist) {
		return locked, err
	}
	// An older weft holds only the lock of the journal. Trying that lock would disturb a run that is
	// about to take it, so it is tried only if the run has begun without the other lock.
	if _, err := d.folder.Began(ctx); err != nil {
		return false, backend.IgnoreMissing(err)
	}
	held, _, err := fsys.Lock(ctx, d.folder.FS, d.folder.Dir)
	if held != nil {
		return false, held.Close()
	}
	if errors.Is(err, fsys.ErrLocked) {
		return true, nil
	}
	return false, err
}

func (d diskFiles) hold(ctx context.Context) (string, io.Closer, error) {
	const who = "weft run holds its lock"
	if locked, err := d.locked(); locked {
		return who, nil, nil
	} else if backend.IgnoreMissing(err) != nil {
		return "", nil, err
	}
	held, _, err := fsys.Lock(ctx, d.folder.FS, d.folder.Dir)
	if errors.Is(err, fsys.ErrLocked) {
		return who, nil, nil
	}
	return "", held, err
}

func (d diskFiles) refuseActive(ctx context.Context, _ *slog.Logger) error {
	who, release, err := d.hold(ctx)
	if who != "" {
		return fsys.ErrLocked
	}
	if release != nil {
		err = release.Close()
	}
	return err
}

func (d diskFiles) progress(context.Context) (s tracker.Snapshot, _ error) {
	text, err := os.ReadFile(d.path(statusName))
	if err == nil {
		err = json.Unmarshal(text, &s)
	}
	return s, err
}

func (d diskFiles) requestKill(_ context.Context, cause string) error {
	return d.put(killName, []byte(cause))
}

func (d diskFiles) openLog(context.Context) (io.ReadCloser, error) { return os.Open(d.path(logName)) }

func (d diskFiles) take(ctx context.Context) (ownership, error) {
	lock, err := d.lock(ctx)
	if err != nil {
		return nil, err
	}
	return diskOwnership{d, lock}, nil
}

// diskOwnership is the lock of a run. The kernel frees it only when its process has ended.
type diskOwnership struct {
	diskFiles
	held io.Closer
}

func (o diskOwnership) confirm(context.Context) error { return nil }

func (o diskOwnership) appendLog() (io.WriteCloser, error) { return o.processFiles.appendLog() }

// saveHistory replaces the history without a sync, which would slow a short run.
func (o diskOwnership) saveHistory(_ context.Context, text []byte) error {
	return processFiles(o.folder.Dir).put(checkpoint.HistoryName, text)
}

// The progress is published every statusPause, and less often if it lists more than splitsPerPause splits.
const (
	statusPause    = time.Second
	splitsPerPause = 5000
)

func (o diskOwnership) serve(ctx context.Context, progress func() (tracker.Snapshot, bool), kill func(string), _ *slog.Logger) {
	var next time.Time
	for retry.Sleep(ctx, pollPause) == nil {
		if cause, err := os.ReadFile(o.path(killName)); err == nil {
			kill(string(cause))
		}
		if time.Now().Before(next) {
			continue
		}
		if s, ok := progress(); ok {
			next = time.Now().Add(statusPause * time.Duration(1+len(s.Detail)/splitsPerPause))
			if text, err := json.Marshal(s); err == nil {
				_ = o.put(statusName, text) // progress is not worth ending a run for
			}
		}
	}
}

func (o diskOwnership) release(context.Context, *slog.Logger) error {
	_ = o.remove(statusName) // only that of an active run is read
	return o.held.Close()
}
