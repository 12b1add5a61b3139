package local

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"path"
	"sync"
	"time"

	"github.com/weft-hadoop/weft/am"
	"github.com/weft-hadoop/weft/am/tracker"
	"github.com/weft-hadoop/weft/client/internal/backend/mailbox"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/fsys/hold"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
)

// storeFiles are the sharedFiles of a run folder on an object store, which has no locks. The process holds the
// folder "local" (package hold). Its number there names its mailbox and its log.
//
// A process that only seems dead may be replaced. It notices that in confirm, and the journal fences it.
type storeFiles struct {
	store  fsys.ObjectStore
	folder checkpoint.Folder
	seen   hold.Sighting // by the last call of active
	// ahead is the difference between the clock of the store and that of this machine; nil until it is needed.
	ahead *time.Duration
}

// executions begins the name of each execution of a local run on an object store. Its number is that of the owner in
// the folder local/, and names the folders mailbox/local-<n>/ and logs/local-<n>/ of the run.
const executions fsys.Series = "local-"

// clockMargin covers the error of ahead, because stores report whole seconds. So an owner that was watched in vain seems dead.
const clockMargin = 3 * time.Second

func (s *storeFiles) pause() time.Duration { return mailbox.Pause }

func (s *storeFiles) active(ctx context.Context) (_ bool, err error) {
	if s.seen, err = hold.Sight(ctx, s.store, path.Join(s.folder.Dir, "local")); err != nil || !s.seen.IsHeld() {
		return false, err
	}
	if s.ahead == nil {
		ahead, err := s.folder.Since(ctx, time.Now())
		if err != nil && !errors.Is(err, fs.ErrPermission) { // who may only read relies on this machine's clock
			return false, err
		}
		s.ahead = &ahead
	}
	return s.seen.SeemsAlive(time.Now().Add(*s.ahead + clockMargin)), nil
}

// hold cannot keep the run from starting, because an ownership would make the folder young.
func (s *storeFiles) hold(ctx context.Context) (string, io.Closer, error) {
	if active, err := s.active(ctx); !active {
		return "", nil, err
	}
	return s.seen.Owner().Process, nil, nil
}

func (s *storeFiles) refuseActive(ctx context.Context, log *slog.Logger) error {
	if active, err := s.active(ctx); !active {
		return err
	}
	log.Info("waiting up to a minute for a sign of life", "process", s.seen.Owner().Process)
	if err := s.seen.Watch(ctx); err != nil {
		return err
	}
	if active, err := s.active(ctx); !active {
		return err
	}
	return &hold.TakenError{Owner: s.seen.Owner()}
}

func (s *storeFiles) box(number int64) mailbox.Box {
	return mailbox.Box{Folder: s.folder, Submission: executions.Name(number)}
}

func (s *storeFiles) progress(ctx context.Context) (tracker.Snapshot, error) {
	p, err := s.box(s.seen.Number()).Progress(ctx)
	if err != nil {
		return tracker.Snapshot{}, err
	}
	return p.Snapshot, nil
}

func (s *storeFiles) requestKill(ctx context.Context, cause string) error {
	return s.box(s.seen.Number()).RequestKill(ctx, cause)
}

func (s *storeFiles) openLog(ctx context.Context) (io.ReadCloser, error) {
	processes, err := mailbox.Processes(ctx, s.folder)
	if err == nil && len(processes) == 0 {
		err = fs.ErrNotExist
	}
	var text bytes.Buffer
	for i := 0; err == nil && i < len(processes); i++ {
		_, err = mailbox.CopyLog(ctx, &text, s.folder, processes[i], 0)
	}
	return io.NopCloser(&text), err
}

func (s *storeFiles) take(ctx context.Context) (ownership, error) {
	if err := s.refuseActive(ctx, slog.New(slog.DiscardHandler)); err != nil {
		return nil, err
	}
	held, err := s.seen.TakeOver(ctx, hold.Owner{Run: path.Base(s.folder.Dir), Process: thisProcess()})
	if err != nil {
		return nil, err
	}
	return &storeOwnership{held: held, box: s.box(s.seen.Number() + 1)}, nil
}

// storeOwnership is the ownership of a run on an object store.
type storeOwnership struct {
	held *hold.Hold
	box  mailbox.Box
	log  mailbox.Log

	mu        sync.Mutex
	confirmed time.Time // when the last successful check began
}

// confirmEvery limits the requests of a master that sends heartbeats in quick succession.
const confirmEvery = time.Second

func (o *storeOwnership) confirm(ctx context.Context) error {
	o.mu.Lock()
	defer o.mu.Unlock()
	began := time.Now()
	if began.Sub(o.confirmed) < confirmEvery {
		return nil
	}
	err := o.held.Check(ctx)
	if errors.Is(err, hold.ErrLost) {
		return fmt.Errorf("another process has taken over the run: %w", am.ErrNotCurrent)
	}
	if err == nil {
		o.confirmed = began
	}
	return err
}

func (o *storeOwnership) serve(ctx context.Context, progress func() (tracker.Snapshot, bool), kill func(string), log *slog.Logger) {
	var logging sync.WaitGroup
	defer logging.Wait()
	logging.Go(func() { o.log.Keep(ctx, o.box.Folder, o.box.Submission) })
	o.box.Serve(ctx, func() mailbox.Progress {
		s, _ := progress()
		return mailbox.Progress{Process: o.box.Submission, Snapshot: s}
	}, kill, log)
}

// keptOpen is a log that release stores.
type keptOpen struct{ io.Writer }

func (keptOpen) Close() error { return nil }

func (o *storeOwnership) appendLog() (io.WriteCloser, error) { return keptOpen{&o.log}, nil }

func (o *storeOwnership) saveHistory(ctx context.Context, text []byte) error {
	return o.box.Folder.PutHistory(ctx, text)
}

// releaseDeadline limits the wait for a store that is down. The ownership ends by itself a minute later.
const releaseDeadline = 20 * time.Second

// release only warns of a failure, which must not hide the result.
func (o *storeOwnership) release(ctx context.Context, log *slog.Logger) error {
	ctx, cancel := context.WithTimeout(ctx, releaseDeadline)
	defer cancel()
	if err := errors.Join(o.log.Flush(ctx, o.box.Folder, o.box.Submission), o.held.Release(ctx)); err != nil {
		log.Warn("the run may seem active for another minute, and its log may be incomplete", "err", err)
	}
	return nil
}
