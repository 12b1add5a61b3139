// Package local executes runs in this process, for `weft run`. The master and the containers are
// goroutines. Other processes watch and kill such a run through files in its folder; see sharedfiles.go.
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
	"slices"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/fsys/faultpoint"
	"github.com/weft-hadoop/weft/internal/fsys/hold"
	localfs "github.com/weft-hadoop/weft/internal/fsys/local"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/remedy"
)

// Backend executes runs in this process. It implements backend.Backend.
type Backend struct {
	session  *backend.Session
	stateDir string
}

var _ backend.Backend = (*Backend)(nil)

// New returns the back end whose runs are in stateDir: an absolute path, or a location on an object store.
func New(s *backend.Session, stateDir string) *Backend {
	return &Backend{session: s, stateDir: stateDir}
}

// IsOnObjectStore reports whether a state folder is on an object store.
func IsOnObjectStore(stateDir string) bool {
	scheme, _, ok := strings.Cut(stateDir, "://")
	return ok && fsys.IsObjectScheme(strings.ToLower(scheme))
}

// openRoot opens a state folder with the connections of a session.
func openRoot(ctx context.Context, s *backend.Session, stateDir string) (checkpoint.Root, error) {
	if !IsOnObjectStore(stateDir) {
		return checkpoint.Root{FS: faultpoint.FS(localfs.FS{}), Dir: stateDir}, nil
	}
	opener, err := s.Files.Opener(fsys.Settings{})
	if err != nil {
		return checkpoint.Root{}, err
	}
	store, dir, err := opener.Open(ctx, stateDir)
	return checkpoint.Root{FS: store, Dir: dir, Location: stateDir}, err
}

// Root implements backend.Backend.
func (b *Backend) Root(ctx context.Context) (checkpoint.Root, error) {
	return openRoot(ctx, b.session, b.stateDir)
}

// Attach implements backend.Backend. It refuses an active run, which ends with its own process.
func (b *Backend) Attach(ctx context.Context, l *backend.Launch) (backend.Execution, error) {
	err := filesOf(l.Folder).refuseActive(ctx, b.session.Log)
	if errors.Is(err, fsys.ErrLocked) {
		return nil, activeError(l, err)
	}
	return nil, err
}

// ErrActive is the cause of the error for a run that another process executes.
var ErrActive = errors.New("another process is running it")

func activeError(l *backend.Launch, locked error) error {
	problem := errcode.New(errcode.Running, "run "+l.Run, job.Overlap.Mark(ErrActive))
	problem.Hint, problem.Advice = remedy.Hint("%s; wait for the process that has locked %s", remedy.NothingChanged, l.Folder.Dir).Fields()
	if taken, ok := errors.AsType[*hold.TakenError](locked); ok {
		problem.Hint, problem.Advice = remedy.Hint("%s; wait for %s, or end it with weft kill",
			remedy.NothingChanged, cmp.Or(taken.Owner.Process, "that process")).Fields()
	}
	return problem
}

// Hold implements backend.Backend.
func (b *Backend) Hold(ctx context.Context, run string) (string, io.Closer, error) {
	root, err := b.Root(ctx)
	if err != nil {
		return "", nil, err
	}
	return filesOf(root.Run(run)).hold(ctx)
}

// Check implements backend.Backend. Nothing refuses a local run; see Launch.
func (b *Backend) Check(context.Context, *backend.Launch, *backend.Checks) error { return nil }

// Find implements backend.Backend.
func (b *Backend) Find(ctx context.Context, id string) (backend.Execution, error) {
	root, err := b.Root(ctx)
	if err != nil {
		return nil, err
	}
	folder := root.Run(id)
	_, err = folder.Spec(ctx)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, backend.UnknownRunError(id, fmt.Errorf("there is no run folder %s", folder.Dir), "")
	}
	if err != nil && !errors.Is(err, checkpoint.ErrCorrupt) {
		return nil, err
	}
	return b.execution(job.ID(id)), nil
}

func (b *Backend) execution(run string) *execution {
	return &execution{session: b.session, stateDir: b.stateDir, run: run}
}

// List implements backend.Backend.
func (b *Backend) List(ctx context.Context, f backend.Filter) (rows []backend.Summary, err error) {
	root, err := b.Root(ctx)
	if err != nil {
		return nil, err
	}
	runs, err := backend.StoredRuns(ctx, root)
	if len(runs) == 0 || err != nil {
		return nil, err
	}
	user := userName(b.session)
	if f.User != "" && f.User != user {
		return nil, nil
	}
	for _, run := range slices.DeleteFunc(runs, job.IsRoundID) {
		c := &connection{execution: b.execution(run), files: filesOf(root.Run(run))}
		active, err := c.files.active(ctx)
		if err != nil {
			b.session.Log.Warn("a run is not listed", "run", run, "err", err)
			continue
		}
		if !active && !f.Ended {
			continue
		}
		row := backend.StoredSummary(ctx, root, run)
		if active {
			s := c.progress(ctx)
			row.State, row.Percent, row.ElapsedSeconds = job.StateRunning, s.Percent, int64(s.ElapsedSeconds)
			row.RowsWritten, row.RowsDirty, row.Outcome = s.RowsWritten, s.RowsDirty, backend.OutcomeSoFar(s)
		}
		row.Backend, row.User = backend.Local, user
		rows = append(rows, row)
	}
	return rows, nil
}

// LogCrash sends the report of a crash of this process to the log of a run. It is for a process without a terminal.
func (b *Backend) LogCrash(run string) {
	if IsOnObjectStore(b.stateDir) { // a process that crashes can only write to a file
		return
	}
	if log, err := processFilesOf(checkpoint.Root{Dir: b.stateDir}.Run(run)).appendLog(); err == nil {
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
