// Package local executes runs in this process, for `weft run`. The master and the containers are
// goroutines. Other processes watch and kill such a run through files in its folder; see processfiles.go.
package local

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/user"
	"runtime/debug"
	"strconv"

	"github.com/weft-hadoop/weft/internal/backend"
	"github.com/weft-hadoop/weft/internal/engine/checkpoint"
	"github.com/weft-hadoop/weft/internal/engine/errcode"
	"github.com/weft-hadoop/weft/internal/engine/job"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/fsys/faultpoint"
	localfs "github.com/weft-hadoop/weft/internal/fsys/local"
)

// Backend executes runs in this process. It implements backend.Backend.
type Backend struct {
	session *backend.Session
	root    checkpoint.Root
}

var _ backend.Backend = (*Backend)(nil)

// New returns the back end whose runs are in the folder dir, an absolute path.
func New(s *backend.Session, dir string) *Backend {
	return &Backend{session: s, root: checkpoint.Root{FS: faultpoint.FS(localfs.FS{}), Dir: dir}}
}

// Root implements backend.Backend.
func (b *Backend) Root(context.Context) (checkpoint.Root, error) { return b.root, nil }

// Attach implements backend.Backend. It refuses an active run, which ends with its own process.
func (b *Backend) Attach(ctx context.Context, l *backend.Launch) (backend.Execution, error) {
	who, release, err := b.Hold(ctx, l.Run)
	if who != "" {
		return nil, activeError(l)
	}
	if release != nil {
		err = release.Close()
	}
	return nil, err
}

// ErrActive is the cause of the error for a run that another process executes.
var ErrActive = errors.New("another process is running it")

func activeError(l *backend.Launch) error {
	problem := errcode.New(errcode.Running, "run "+l.Run, ErrActive)
	problem.Hint = "nothing was changed; wait for the process that has locked " + l.Folder.Dir
	return problem
}

// Hold implements backend.Backend.
func (b *Backend) Hold(ctx context.Context, run string) (string, io.Closer, error) {
	const who = "weft run holds its lock"
	folder := b.root.Run(run)
	if locked, err := filesOf(folder).locked(); locked {
		return who, nil, nil
	} else if backend.IgnoreMissing(err) != nil {
		return "", nil, err
	}
	held, _, err := fsys.Lock(ctx, folder.FS, folder.Dir)
	if errors.Is(err, fsys.ErrLocked) {
		return who, nil, nil
	}
	return "", held, err
}

// Check implements backend.Backend. Nothing refuses a local run; see Launch.
func (b *Backend) Check(context.Context, *backend.Launch, *backend.Checks) error { return nil }

// Find implements backend.Backend.
func (b *Backend) Find(ctx context.Context, id string) (backend.Execution, error) {
	folder := b.root.Run(id)
	_, err := folder.Spec(ctx)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, backend.UnknownRunError(id, fmt.Errorf("there is no run folder %s", folder.Dir), "")
	}
	if err != nil && !errors.Is(err, checkpoint.ErrCorrupt) {
		return nil, err
	}
	return b.execution(job.ID(id)), nil
}

func (b *Backend) execution(run string) *execution {
	return &execution{session: b.session, run: run, folder: b.root.Run(run), files: filesOf(b.root.Run(run))}
}

// List implements backend.Backend.
func (b *Backend) List(ctx context.Context, f backend.Filter) (rows []backend.Summary, err error) {
	runs, err := backend.StoredRuns(ctx, b.root)
	if len(runs) == 0 || err != nil {
		return nil, err
	}
	user := userName(b.session)
	if f.User != "" && f.User != user {
		return nil, nil
	}
	for _, run := range runs {
		e := b.execution(run)
		active, err := e.active(ctx)
		if err != nil {
			b.session.Log.Warn("a run is not listed", "run", run, "err", err)
			continue
		}
		if !active && !f.Ended {
			continue
		}
		row := backend.StoredSummary(ctx, b.root, run)
		if active {
			s := e.progress()
			row.State, row.Percent, row.ElapsedSeconds = job.StateRunning, s.Percent, int64(s.ElapsedSeconds)
			row.RowsWritten, row.RowsDirty = s.RowsWritten, s.RowsDirty
		}
		row.Backend, row.User = backend.Local, user
		rows = append(rows, row)
	}
	return rows, nil
}

// LogCrash sends the report of a crash of this process to the log of a run. It is for a process without a terminal.
func (b *Backend) LogCrash(run string) {
	if log, err := os.OpenFile(filesOf(b.root.Run(run)).path(logName), os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600); err == nil {
		_ = debug.SetCrashOutput(log, debug.CrashOptions{}) // a log is no reason to fail a run
		_ = log.Close()
	}
}

// userName names the user of this process.
func userName(s *backend.Session) string {
	if u, err := user.Current(); err == nil {
		return u.Username
	}
	name, _ := s.Getenv("USER")
	return cmp.Or(name, strconv.Itoa(os.Getuid()))
}

// Close implements backend.Backend.
func (b *Backend) Close() error { return nil }
