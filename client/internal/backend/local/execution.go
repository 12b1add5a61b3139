package local

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"time"

	"github.com/weft-hadoop/weft/am/tracker"
	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/support/retry"
)

// execution is a local run as any process sees it. It implements backend.Execution.
type execution struct {
	session  *backend.Session
	stateDir string
	run      string
}

// Info implements backend.Execution.
func (e *execution) Info() backend.Info { return backend.Info{Run: e.run} }

// connection is an execution with its folder.
type connection struct {
	*execution
	root   checkpoint.Root
	folder checkpoint.Folder
	files  sharedFiles
	close  func()
}

// connect opens the folder. timeout limits the wait for an object store; 0 is the default. The caller calls close.
func (e *execution) connect(ctx context.Context, timeout time.Duration) (*connection, error) {
	s, close := e.session, func() {}
	if IsOnObjectStore(e.stateDir) { // the connections of the session may have ended
		s = s.Fork()
		s.Files.Wait(timeout, s.Log)
		close = s.Close
	}
	root, err := openRoot(ctx, s, e.stateDir)
	if err != nil {
		close()
		return nil, err
	}
	folder := root.Run(e.run)
	return &connection{execution: e, root: root, folder: folder, files: filesOf(folder), close: close}, nil
}

// progress returns what the process of an active run has published.
func (c *connection) progress(ctx context.Context) tracker.Snapshot {
	s, err := c.files.progress(ctx)
	if err != nil {
		return backend.NoProgress(c.run, "", job.StateRunning)
	}
	return s
}

// storedResult returns the result of a run that is not active.
func (c *connection) storedResult(ctx context.Context) (*job.Result, error) {
	result, err := c.folder.Result(ctx)
	if errors.Is(err, fs.ErrNotExist) {
		problem := errcode.New(errcode.StateUnknown, "run "+c.run, errors.New("it has no result, and its process has ended"))
		problem.Hint, problem.Advice = remedy.Hint("%s continues it where it stopped", remedy.Resume.Of(c.run)).Fields()
		return nil, problem
	}
	return result, err
}

// Status implements backend.Execution.
func (e *execution) Status(ctx context.Context) (*backend.Status, error) {
	c, err := e.connect(ctx, 0)
	if err != nil {
		return nil, err
	}
	defer c.close()
	active, err := c.files.active(ctx)
	if err != nil {
		return nil, err
	}
	if active {
		return &backend.Status{Snapshot: c.progress(ctx), User: userName(e.session), Source: backend.SourceMaster}, nil
	}
	result, err := c.storedResult(ctx)
	if err != nil {
		return nil, err
	}
	return backend.StatusOf(result), nil
}

// untilEnd calls step again and again while the run is active, and then returns its result.
func (e *execution) untilEnd(ctx context.Context, step func(*connection) error) (*job.Result, error) {
	c, err := e.connect(ctx, 0)
	if err != nil {
		return nil, err
	}
	defer c.close()
	for {
		active, err := c.files.active(ctx)
		if err != nil {
			return nil, err
		}
		if !active {
			return c.storedResult(ctx)
		}
		if err := step(c); err != nil {
			return nil, err
		}
		if retry.Sleep(ctx, c.files.pause()) != nil {
			return nil, context.Cause(ctx)
		}
	}
}

// Wait implements backend.Execution.
func (e *execution) Wait(ctx context.Context, o backend.WaitOptions) (*job.Result, error) {
	result, err := e.untilEnd(ctx, func(c *connection) error {
		s := c.progress(ctx)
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
	result, err := e.untilEnd(ctx, func(c *connection) error { // each time, because a process that starts ignores earlier requests
		asked = true
		err := c.files.requestKill(ctx, backend.KillCause(userName(e.session), reason))
		if errors.Is(err, fs.ErrNotExist) {
			problem := errcode.New(errcode.Running, "run "+e.run, errors.New("an earlier weft is running it"))
			problem.Hint, problem.Advice = remedy.Hint("%s; send SIGTERM to the process that has locked %s", remedy.NothingChanged, c.folder.Dir).Fields()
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
func (e *execution) Logs(ctx context.Context, r backend.LogRequest) error {
	c, err := e.connect(ctx, 0)
	if err != nil {
		return err
	}
	defer c.close()
	log, err := c.files.openLog(ctx)
	if errors.Is(err, fs.ErrNotExist) {
		return errcode.New(errcode.NotFound, "logs of run "+e.run, errors.New("it has not begun, or an earlier weft has run it"))
	}
	if err != nil {
		return err
	}
	defer log.Close()
	return r.Visit(backend.Local, logName, log)
}
