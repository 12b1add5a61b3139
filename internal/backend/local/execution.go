package local

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"

	"github.com/weft-hadoop/weft/am/tracker"
	"github.com/weft-hadoop/weft/internal/backend"
	"github.com/weft-hadoop/weft/internal/engine/checkpoint"
	"github.com/weft-hadoop/weft/internal/engine/errcode"
	"github.com/weft-hadoop/weft/internal/engine/job"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/support/retry"
)

// execution is a local run as any process sees it. It implements backend.Execution.
type execution struct {
	session *backend.Session
	run     string
	folder  checkpoint.Folder
	files   processFiles
}

// Info implements backend.Execution.
func (e *execution) Info() backend.Info { return backend.Info{Run: e.run} }

// active reports whether a process executes the run.
func (e *execution) active(ctx context.Context) (bool, error) {
	locked, err := e.files.locked()
	if !errors.Is(err, fs.ErrNotExist) {
		return locked, err
	}
	// An older weft holds only the lock of the journal. Trying that lock would disturb a run that is
	// about to take it, so it is tried only if the run has begun without the other lock.
	if _, err := e.folder.Began(ctx); err != nil {
		return false, backend.IgnoreMissing(err)
	}
	held, _, err := fsys.Lock(ctx, e.folder.FS, e.folder.Dir)
	if held != nil {
		return false, held.Close()
	}
	if errors.Is(err, fsys.ErrLocked) {
		return true, nil
	}
	return false, err
}

// progress returns what the process of an active run has published.
func (e *execution) progress() tracker.Snapshot {
	var s tracker.Snapshot
	if text, err := os.ReadFile(e.files.path(statusName)); err != nil || json.Unmarshal(text, &s) != nil {
		return backend.NoProgress(e.run, "", job.StateRunning)
	}
	return s
}

// storedResult returns the result of a run that is not active.
func (e *execution) storedResult(ctx context.Context) (*job.Result, error) {
	result, err := e.folder.Result(ctx)
	if errors.Is(err, fs.ErrNotExist) {
		problem := errcode.New(errcode.StateUnknown, "run "+e.run, errors.New("it has no result, and its process has ended"))
		problem.Hint = "weft resume " + e.run + " continues it where it stopped"
		return nil, problem
	}
	return result, err
}

// Status implements backend.Execution.
func (e *execution) Status(ctx context.Context) (*backend.Status, error) {
	active, err := e.active(ctx)
	if err != nil {
		return nil, err
	}
	if active {
		return &backend.Status{Snapshot: e.progress(), User: userName(e.session), Source: backend.SourceMaster}, nil
	}
	result, err := e.storedResult(ctx)
	if err != nil {
		return nil, err
	}
	return backend.StatusOf(result), nil
}

// untilEnd calls step again and again while the run is active, and then returns its result.
func (e *execution) untilEnd(ctx context.Context, step func() error) (*job.Result, error) {
	for {
		active, err := e.active(ctx)
		if err != nil {
			return nil, err
		}
		if !active {
			return e.storedResult(ctx)
		}
		if err := step(); err != nil {
			return nil, err
		}
		if retry.Sleep(ctx, pollPause) != nil {
			return nil, context.Cause(ctx)
		}
	}
}

// Wait implements backend.Execution.
func (e *execution) Wait(ctx context.Context, o backend.WaitOptions) (*job.Result, error) {
	result, err := e.untilEnd(ctx, func() error {
		s := e.progress()
		e.session.Warn(s.Warnings...)
		o.Progress(s)
		return nil
	})
	if err != nil && ctx.Err() != nil && o.KillOnCancel {
		return e.Kill(context.WithoutCancel(ctx), context.Cause(ctx).Error())
	}
	return result, err
}

// Kill implements backend.Execution.
func (e *execution) Kill(ctx context.Context, reason string) (*job.Result, error) {
	ctx, cancel := context.WithTimeoutCause(ctx, backend.KillDeadline,
		fmt.Errorf("run %s did not end within %s of being killed", e.run, backend.KillDeadline))
	defer cancel()
	asked := false
	result, err := e.untilEnd(ctx, func() error { // each time, because a process that starts removes the file
		asked = true
		err := e.files.put(killName, []byte(backend.KillCause(userName(e.session), reason)))
		if errors.Is(err, fs.ErrNotExist) {
			problem := errcode.New(errcode.Running, "run "+e.run, errors.New("an older version of weft is running it"))
			problem.Hint = "nothing was changed; send SIGTERM to the process that has locked " + e.folder.Dir
			return problem
		}
		return err
	})
	if err == nil && !asked {
		e.session.Log.Info("the run has ended already", "run", e.run)
	}
	return result, err
}

// Logs implements backend.Execution.
func (e *execution) Logs(_ context.Context, r backend.LogRequest) error {
	file, err := os.Open(e.files.path(logName))
	if errors.Is(err, fs.ErrNotExist) {
		return errcode.New(errcode.NotFound, "logs of run "+e.run, errors.New("it has not begun, or an older version of weft has run it"))
	}
	if err != nil {
		return err
	}
	defer file.Close()
	return r.Visit(backend.Local, logName, file)
}
