package local

import (
	"context"
	"io"
	"log/slog"
	"path/filepath"
	"time"

	"github.com/weft-hadoop/weft/am/tracker"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
)

// sharedFiles are the files of a run folder through which the process of the run and other processes
// know of each other. None of them is needed to resume the run.
type sharedFiles interface {
	// active reports whether a process executes the run.
	active(ctx context.Context) (bool, error)
	// hold is that of backend.Backend.
	hold(ctx context.Context) (who string, release io.Closer, err error)
	// refuseActive returns fsys.ErrLocked if a process executes the run. It may wait to be sure.
	refuseActive(ctx context.Context, log *slog.Logger) error
	// progress and requestKill follow a call of active that has returned true.
	progress(ctx context.Context) (tracker.Snapshot, error)
	requestKill(ctx context.Context, cause string) error
	// pause is the interval at which they may be called.
	pause() time.Duration
	// openLog opens the log of all executions; fs.ErrNotExist if there is none.
	openLog(ctx context.Context) (io.ReadCloser, error)
	// take makes this process the one that executes the run, or returns fsys.ErrLocked.
	take(ctx context.Context) (ownership, error)
}

// ownership is the side of the process that executes the run.
type ownership interface {
	// confirm returns am.ErrNotCurrent if another process has taken over.
	confirm(ctx context.Context) error
	// serve publishes the progress and looks for a kill, until ctx ends.
	serve(ctx context.Context, progress func() (_ tracker.Snapshot, hasBegun bool), kill func(cause string), log *slog.Logger)
	appendLog() (io.WriteCloser, error)
	saveHistory(ctx context.Context, text []byte) error
	release(ctx context.Context, log *slog.Logger) error
}

func filesOf(folder checkpoint.Folder) sharedFiles {
	if store, ok := fsys.AsObjectStore(folder.FS); ok {
		return &storeFiles{store: store, folder: folder}
	}
	return diskFiles{processFilesOf(folder), folder}
}

func processFilesOf(folder checkpoint.Folder) processFiles {
	return processFiles(filepath.Join(folder.Dir, "local"))
}
