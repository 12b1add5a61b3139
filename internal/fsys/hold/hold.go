package hold

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/weft-hadoop/weft/internal/fsys"
)

const (
	// beatEvery is the pause between two signs of life of an owner.
	beatEvery = 10 * time.Second
	// deadAfter is how long an owner must be watched without a sign of life before it
	// is treated as dead. The time during which the file system does not answer does
	// not count.
	deadAfter = 60 * time.Second
	// lookEvery is the pause between two looks at an owner that is watched.
	lookEvery = 2 * time.Second

	// lockTries and lockPause let a Look end that has the lock for a moment.
	lockTries = 20
	lockPause = 50 * time.Millisecond

	filePerm fs.FileMode = 0o644

	maxOwnerBytes = 64 << 10
)

// Owner says who holds a thing.
type Owner struct {
	// Run is the run id. A run may take what it holds already: its earlier process
	// has been fenced by its generation.
	Run string `json:"run"`
	// Process says more, for people: "weft run, process 4711 on node7", or the id of
	// a YARN application.
	Process string `json:"process,omitempty"`
}

// String names the owner in messages.
func (o Owner) String() string {
	if o.Process == "" {
		return "run " + o.Run
	}
	return "run " + o.Run + " (" + o.Process + ")"
}

// TakenError says that somebody else holds the thing. errors.Is(err, fsys.ErrLocked)
// is true for it.
type TakenError struct {
	Owner Owner
}

// Error implements error.
func (e *TakenError) Error() string { return e.Owner.String() + " holds it" }

// Unwrap returns fsys.ErrLocked.
func (e *TakenError) Unwrap() error { return fsys.ErrLocked }

// ErrLost: another owner has taken over, because it saw no sign of life of this one.
// Whoever sees it stops without changing anything.
var ErrLost = errors.New("another run has taken over")

// Hold is what an owner has. Its methods may be called by many goroutines.
type Hold struct {
	f      fsys.FS
	dir    string
	number int64
	lock   io.Closer // nil where there are no locks

	stop    context.CancelFunc
	running sync.WaitGroup
	lost    chan struct{}
}

// Take makes o the only owner of the thing that dir stands for, and makes dir where it is
// missing; the folder above it must exist. If another owner lives, the error is a *TakenError;
// where there are no locks that takes until its next sign of life (10 s), and the
// takeover from a dead one a minute. The Hold must be released.
func Take(ctx context.Context, f fsys.FS, dir string, o Owner) (*Hold, error) {
	if err := makeDir(ctx, f, dir); err != nil {
		return nil, fmt.Errorf("make %s: %w", dir, err)
	}
	lock, hasLocks, err := lockDir(ctx, f, dir)
	if errors.Is(err, fsys.ErrLocked) {
		found, ferr := look(ctx, f, dir)
		if ferr != nil {
			return nil, errors.Join(err, ferr)
		}
		return nil, &TakenError{Owner: found.owner}
	}
	if err != nil {
		return nil, fmt.Errorf("lock %s: %w", dir, err)
	}
	h := &Hold{f: f, dir: dir, lock: lock, lost: make(chan struct{})}
	if err := h.take(ctx, o, hasLocks); err != nil {
		return nil, errors.Join(err, h.unlock())
	}
	if !hasLocks {
		beating, stop := context.WithCancel(context.WithoutCancel(ctx))
		h.stop = stop
		h.running.Go(func() { h.beat(beating) })
	}
	return h, nil
}

// makeDir makes the folder. Whoever may write in the folder above may own the thing.
func makeDir(ctx context.Context, f fsys.FS, dir string) error {
	above, err := f.Stat(ctx, path.Dir(dir))
	if err != nil {
		return err
	}
	return fsys.MkdirAll(ctx, f, dir, above.Perm)
}

func lockDir(ctx context.Context, f fsys.FS, dir string) (lock io.Closer, hasLocks bool, err error) {
	for range lockTries {
		lock, hasLocks, err = fsys.Lock(ctx, f, dir)
		if !errors.Is(err, fsys.ErrLocked) {
			break
		}
		select {
		case <-ctx.Done():
			return nil, false, context.Cause(ctx)
		case <-time.After(lockPause):
		}
	}
	return lock, hasLocks, err
}

// take makes the next file owner-<n>, which one caller can do.
func (h *Hold) take(ctx context.Context, o Owner, hasLocks bool) error {
	text, err := json.Marshal(o)
	if err != nil {
		return fmt.Errorf("encode owner: %w", err)
	}
	for {
		found, err := look(ctx, h.f, h.dir)
		if err != nil {
			return err
		}
		if found.held && !hasLocks && found.owner.Run != o.Run {
			dead, err := h.watch(ctx, found)
			if err != nil {
				return err
			}
			if !dead {
				continue // found.number may be out of date
			}
		}
		h.number = found.number + 1
		err = fsys.WriteFileExclusive(ctx, h.f, path.Join(h.dir, numbered("owner-", h.number)), text, filePerm)
		if errors.Is(err, fs.ErrExist) {
			continue // somebody else was faster: is it alive?
		}
		if err != nil {
			return fmt.Errorf("take %s: %w", h.dir, err)
		}
		return h.removeOlder(ctx)
	}
}

// watch reports whether the owner has written no heartbeat for deadAfter. It returns false
// if the ownership was released or replaced, and a *TakenError if the owner is alive.
func (h *Hold) watch(ctx context.Context, first found) (dead bool, err error) {
	since := time.Now()
	for time.Since(since) < deadAfter {
		select {
		case <-ctx.Done():
			return false, fmt.Errorf("wait for %s: %w", first.owner, context.Cause(ctx))
		case <-time.After(lookEvery):
		}
		asked := time.Now()
		now, err := look(ctx, h.f, h.dir)
		switch {
		case err != nil:
			return false, err
		case now.number != first.number || !now.held:
			return false, nil
		case now.beat != first.beat:
			return false, &TakenError{Owner: now.owner}
		}
		if time.Since(asked) > lookEvery { // the file system was away, for the owner too
			since = time.Now()
		}
	}
	return true, nil
}

// found is what lies in the folder of a thing.
type found struct {
	number int64 // of the newest owner; 0 if there never was one
	held   bool
	owner  Owner
	beat   time.Time // its newest sign of life by the clock of the file system
}

func look(ctx context.Context, f fsys.FS, dir string) (found, error) {
	for {
		var is found
		entries, err := f.List(ctx, dir)
		if errors.Is(err, fs.ErrNotExist) {
			return is, nil
		}
		if err != nil {
			return is, fmt.Errorf("look for the owner: %w", err)
		}
		for _, e := range entries {
			n, held := number(e.Name, "owner-")
			if !held {
				n, _ = number(e.Name, "free-")
			}
			if n > is.number {
				is.number, is.held = n, held
			}
		}
		if !is.held {
			return is, nil
		}
		for _, e := range entries {
			if n, ok := number(e.Name, "beat-"); ok && n == is.number {
				is.beat = e.ModTime
			}
		}
		data, err := fsys.ReadFile(ctx, f, path.Join(dir, numbered("owner-", is.number)), maxOwnerBytes)
		if errors.Is(err, fs.ErrNotExist) {
			continue // released or replaced meanwhile
		}
		if err != nil {
			return is, fmt.Errorf("read the owner: %w", err)
		}
		if json.Unmarshal(data, &is.owner) != nil { // its writer has not written it yet, or died before
			is.owner = Owner{Run: "unknown"}
		}
		return is, nil
	}
}

// Look returns who holds the thing that dir stands for, without changing anything.
// Where there are no locks the owner may be dead.
func Look(ctx context.Context, f fsys.FS, dir string) (o Owner, held bool, err error) {
	lock, hasLocks, err := fsys.Lock(ctx, f, dir)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return o, false, nil
	case err != nil && !errors.Is(err, fsys.ErrLocked):
		return o, false, fmt.Errorf("look for the owner: %w", err)
	case err == nil && hasLocks:
		return o, false, lock.Close()
	}
	is, err := look(ctx, f, dir)
	return is.owner, is.held, err
}

// removeOlder removes what earlier owners have left.
func (h *Hold) removeOlder(ctx context.Context) error {
	entries, err := h.f.List(ctx, h.dir)
	if err != nil {
		return fmt.Errorf("remove earlier owners: %w", err)
	}
	for _, e := range entries {
		for _, prefix := range []string{"owner-", "free-", "beat-"} {
			n, ok := number(e.Name, prefix)
			if !ok || n >= h.number {
				continue
			}
			if err := h.f.Remove(ctx, path.Join(h.dir, e.Name)); err != nil && !errors.Is(err, fs.ErrNotExist) {
				return fmt.Errorf("remove earlier owners: %w", err)
			}
		}
	}
	return nil
}

// beat gives signs of life until ctx ends or another owner has taken over.
func (h *Hold) beat(ctx context.Context) {
	for {
		if errors.Is(h.Check(ctx), ErrLost) {
			close(h.lost)
			return
		}
		if file, err := h.f.Create(ctx, path.Join(h.dir, numbered("beat-", h.number)), filePerm); err == nil {
			_ = file.Close() // the next beat does it again
		}
		select {
		case <-ctx.Done():
			return
		case <-time.After(beatEvery):
		}
	}
}

// Check returns ErrLost if another owner has taken over. Ask it before what must be
// done by the only owner.
func (h *Hold) Check(ctx context.Context) error {
	entries, err := h.f.List(ctx, h.dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("look whether %s is still held: %w", h.dir, err)
	}
	for _, e := range entries {
		if n, ok := number(e.Name, "owner-"); ok && n == h.number {
			return h.newest(entries)
		}
	}
	return ErrLost
}

func (h *Hold) newest(entries []fsys.Info) error {
	for _, e := range entries {
		if n, ok := number(e.Name, "owner-"); ok && n > h.number {
			return ErrLost
		}
	}
	return nil
}

// Lost is closed when another owner has taken over.
func (h *Hold) Lost() <-chan struct{} { return h.lost }

// Release gives the thing back. It may be called twice, and after a takeover.
func (h *Hold) Release(ctx context.Context) error {
	h.rest()
	err := h.f.Rename(ctx, path.Join(h.dir, numbered("owner-", h.number)), path.Join(h.dir, numbered("free-", h.number)))
	if errors.Is(err, fs.ErrNotExist) {
		err = nil
	}
	if err == nil {
		err = h.f.Remove(ctx, path.Join(h.dir, numbered("beat-", h.number)))
	}
	if errors.Is(err, fs.ErrNotExist) {
		err = nil
	}
	if err != nil {
		err = fmt.Errorf("release %s: %w", h.dir, err)
	}
	return errors.Join(err, h.unlock())
}

// Abandon ends the signs of life and leaves the thing to the next process of the same
// run, or to whoever finds its owner dead.
func (h *Hold) Abandon(context.Context) error {
	h.rest()
	return h.unlock()
}

func (h *Hold) rest() {
	if h.stop != nil {
		h.stop()
		h.running.Wait()
	}
}

func (h *Hold) unlock() error {
	if h.lock == nil {
		return nil
	}
	err := h.lock.Close()
	h.lock = nil
	return err
}

func numbered(prefix string, n int64) string { return fmt.Sprintf("%s%06d", prefix, n) }

func number(name, prefix string) (int64, bool) {
	digits, ok := strings.CutPrefix(name, prefix)
	if !ok {
		return 0, false
	}
	n, err := strconv.ParseInt(digits, 10, 64)
	return n, err == nil && n > 0
}
