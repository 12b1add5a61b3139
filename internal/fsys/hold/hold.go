package hold

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"sync"
	"sync/atomic"
	"time"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/support/retry"
)

const (
	// beatEvery is the interval of an owner's heartbeats.
	beatEvery = 10 * time.Second
	// deadAfter is the time without a heartbeat after which an owner is treated as dead. It starts
	// again after an outage of the file system.
	deadAfter = 60 * time.Second
	// pollEvery is the interval at which a waiting run checks the owner.
	pollEvery = 2 * time.Second

	// lockTries and lockPause wait for a Look, which holds the lock briefly.
	lockTries = 20
	lockPause = 50 * time.Millisecond

	filePerm fs.FileMode = 0o644

	maxOwnerBytes = 64 << 10
)

// The files of an ownership folder.
const (
	owners   fsys.Series = "owner-"
	released fsys.Series = "free-"
	beats    fsys.Series = "beat-"
)

// Owner identifies the owning run.
type Owner struct {
	// Run is the run id. A run may take over from itself, because the new generation has fenced its
	// earlier process.
	Run string `json:"run"`
	// Process is for messages: "weft run, process 4711 on node7", or the id of a YARN application.
	Process string `json:"process,omitempty"`
}

// String names the owner in messages.
func (o Owner) String() string {
	if o.Process == "" {
		return "run " + o.Run
	}
	return "run " + o.Run + " (" + o.Process + ")"
}

// TakenError means that another run is the owner. It matches fsys.ErrLocked.
type TakenError struct {
	Owner Owner
}

// Error implements error.
func (e *TakenError) Error() string { return e.Owner.String() + " holds it" }

// Unwrap returns fsys.ErrLocked.
func (e *TakenError) Unwrap() error { return fsys.ErrLocked }

// ErrLost means that another owner has taken over. The caller must stop without changing anything.
var ErrLost = errors.New("another run has taken over")

// Hold is an acquired ownership. It is safe for concurrent use.
type Hold struct {
	f      fsys.FS
	dir    string
	number int64
	lock   io.Closer // nil where there are no locks

	stop    context.CancelFunc
	running sync.WaitGroup
	lost    chan struct{}
	// hasBeaten says that the file of the heartbeat may exist.
	hasBeaten atomic.Bool
}

// Take makes o the only owner of dir. It creates dir if needed; the parent must exist. It returns a
// *TakenError if another owner is alive. Without locks it needs one heartbeat (10 s) to detect a
// live owner, and a minute to replace a dead one. The caller must release the Hold.
func Take(ctx context.Context, f fsys.FS, dir string, o Owner) (*Hold, error) {
	if err := makeDir(ctx, f, dir); err != nil {
		return nil, fmt.Errorf("make %s: %w", dir, err)
	}
	lock, hasLocks, err := lockDir(ctx, f, dir)
	if errors.Is(err, fsys.ErrLocked) {
		found, ferr := readState(ctx, f, dir)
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
		h.startHeartbeat(ctx)
	}
	return h, nil
}

func (h *Hold) startHeartbeat(ctx context.Context) {
	beating, stop := context.WithCancel(context.WithoutCancel(ctx))
	h.stop = stop
	h.running.Go(func() { h.beat(beating) })
}

// makeDir creates dir with the permissions of its parent, so the same users may own it.
func makeDir(ctx context.Context, f fsys.FS, dir string) error {
	if _, ok := fsys.AsObjectStore(f); ok { // it needs no folders
		return nil
	}
	parent, err := f.Stat(ctx, path.Dir(dir))
	if err != nil {
		return err
	}
	const othersWrite = 0o022 // with an ACL, the bits of the group are its mask
	if parent.Perm&othersWrite == 0 {
		return fsys.EnsureDir(ctx, f, dir, parent.Perm)
	}
	return fsys.MkdirAllShared(ctx, f, dir, parent.Perm)
}

func lockDir(ctx context.Context, f fsys.FS, dir string) (lock io.Closer, hasLocks bool, err error) {
	for range lockTries {
		lock, hasLocks, err = fsys.Lock(ctx, f, dir)
		if !errors.Is(err, fsys.ErrLocked) {
			break
		}
		if err := retry.Sleep(ctx, lockPause); err != nil {
			return nil, false, err
		}
	}
	return lock, hasLocks, err
}

// take creates the next file owner-<n>. Only one caller succeeds.
func (h *Hold) take(ctx context.Context, o Owner, hasLocks bool) error {
	for {
		found, err := readState(ctx, h.f, h.dir)
		if err != nil {
			return err
		}
		if found.held && !hasLocks && !found.ended && found.owner.Run != o.Run {
			dead, err := watch(ctx, h.f, h.dir, found)
			if err != nil {
				return err
			}
			if !dead {
				continue // found.number may be out of date
			}
		}
		if err = h.claim(ctx, o, found.number+1); !errors.Is(err, fs.ErrExist) { // else another run was faster; check it
			return err
		}
	}
}

// claim returns fs.ErrExist if another owner has this number, or a higher one.
func (h *Hold) claim(ctx context.Context, o Owner, number int64) error {
	text, err := json.Marshal(ownerFile{Owner: o, Token: rand.Text(), process: thisProcess()})
	if err != nil {
		return fmt.Errorf("encode owner: %w", err)
	}
	h.number = number
	if err := owners.Claim(ctx, h.f, h.dir, number, text, filePerm); err != nil {
		return fmt.Errorf("take %s: %w", h.dir, err)
	}
	return h.removeOlder(ctx)
}

// ownerFile is the content of owner-<n>.
type ownerFile struct {
	Owner
	process
	// Token tells two claims apart; see PutOnce of fsys.ObjectStore.
	Token string `json:"token"`
}

// watch reports whether the owner has written no heartbeat for deadAfter. It returns false
// if the ownership was released or replaced, and a *TakenError if the owner is alive.
func watch(ctx context.Context, f fsys.FS, dir string, first state) (dead bool, err error) {
	since := time.Now()
	for time.Since(since) < deadAfter {
		if err := retry.Sleep(ctx, pollEvery); err != nil {
			return false, fmt.Errorf("wait for %s: %w", first.owner, err)
		}
		asked := time.Now()
		now, err := readState(ctx, f, dir)
		switch {
		case err != nil:
			return false, err
		case now.number != first.number || !now.held || now.ended:
			return false, nil
		case now.beat != first.beat:
			return false, &TakenError{Owner: now.owner}
		}
		if time.Since(asked) > pollEvery { // the outage has also blocked the owner
			since = time.Now()
		}
	}
	return true, nil
}

// state is the content of an ownership folder.
type state struct {
	number int64 // of the newest owner; 0 if there never was one
	held   bool
	owner  Owner
	beat   time.Time // its last heartbeat, by the clock of the file system
	since  time.Time // when it became the owner, by the same clock
	ended  bool      // its process ran on this machine, and has ended; known only on an object store
}

func readState(ctx context.Context, f fsys.FS, dir string) (state, error) {
	for {
		var s state
		entries, err := f.List(ctx, dir)
		if errors.Is(err, fs.ErrNotExist) {
			return s, nil
		}
		if err != nil {
			return s, fmt.Errorf("look for the owner: %w", err)
		}
		owned, free := owners.Newest(entries), released.Newest(entries)
		s.number, s.held = max(owned, free), owned > free
		if !s.held {
			return s, nil
		}
		for _, e := range entries {
			switch e.Name {
			case beats.Name(s.number):
				s.beat = e.ModTime
			case owners.Name(s.number):
				s.since = e.ModTime
			}
		}
		data, err := fsys.ReadFile(ctx, f, path.Join(dir, owners.Name(s.number)), maxOwnerBytes)
		if errors.Is(err, fs.ErrNotExist) {
			continue // released or replaced meanwhile
		}
		if err != nil {
			return s, fmt.Errorf("read the owner: %w", err)
		}
		var file ownerFile
		if json.Unmarshal(data, &file) != nil { // its writer has not written it yet, or died before
			file = ownerFile{Owner: Owner{Run: "unknown"}}
		}
		_, isStore := fsys.AsObjectStore(f)
		s.owner, s.ended = file.Owner, isStore && file.hasEnded()
		return s, nil
	}
}

// Look returns the owner of dir and changes nothing. Without locks the owner may be dead.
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
	s, err := readState(ctx, f, dir)
	return s.owner, s.held, err
}

// removeOlder removes what earlier owners have left. It returns fs.ErrExist if the number of this
// owner was free only because another one had removed it.
func (h *Hold) removeOlder(ctx context.Context) error {
	entries, err := h.f.List(ctx, h.dir)
	if err != nil {
		return fmt.Errorf("remove earlier owners: %w", err)
	}
	if owners.Newest(entries) > h.number || released.Newest(entries) >= h.number {
		return fsys.PathError("take", h.dir, fs.ErrExist)
	}
	for _, e := range entries {
		for _, series := range []fsys.Series{owners, released, beats} {
			n, ok := series.Number(e.Name)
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

// beat writes heartbeats until ctx ends or another owner has taken over. Most owners end before their first one.
func (h *Hold) beat(ctx context.Context) {
	for retry.Sleep(ctx, beatEvery) == nil {
		if errors.Is(h.Check(ctx), ErrLost) {
			close(h.lost)
			return
		}
		h.hasBeaten.Store(true)
		if file, err := h.f.Create(ctx, path.Join(h.dir, beats.Name(h.number)), filePerm); err == nil {
			_ = file.Close() // the next beat does it again
		}
	}
}

// Check returns ErrLost if another owner has taken over. Call it before a step that only the owner
// may do.
func (h *Hold) Check(ctx context.Context) error {
	entries, err := h.f.List(ctx, h.dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("check whether %s is still held: %w", h.dir, err)
	}
	if owners.Newest(entries) != h.number || released.Newest(entries) >= h.number {
		return ErrLost
	}
	return nil
}

// Lost is closed when another owner has taken over.
func (h *Hold) Lost() <-chan struct{} { return h.lost }

// Release ends the ownership. It may be called twice, and after a takeover.
func (h *Hold) Release(ctx context.Context) error { return h.end(ctx, h.markFree) }

// Remove is Release for a caller that then removes the folder. It leaves no file, so the numbers of the owners begin again.
func (h *Hold) Remove(ctx context.Context) error {
	return h.end(ctx, func(ctx context.Context) error { return h.f.Remove(ctx, path.Join(h.dir, owners.Name(h.number))) })
}

// end ends the ownership by a function that returns fs.ErrNotExist after a takeover.
func (h *Hold) end(ctx context.Context, free func(context.Context) error) error {
	h.stopHeartbeat()
	err := free(ctx)
	if h.hasBeaten.Load() && (err == nil || errors.Is(err, fs.ErrNotExist)) {
		err = h.f.Remove(ctx, path.Join(h.dir, beats.Name(h.number)))
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return errors.Join(fmt.Errorf("release %s: %w", h.dir, err), h.unlock())
	}
	return h.unlock()
}

// markFree replaces owner-<n> by free-<n>. It returns fs.ErrNotExist if the first is gone.
func (h *Hold) markFree(ctx context.Context) error {
	owner, free := path.Join(h.dir, owners.Name(h.number)), path.Join(h.dir, released.Name(h.number))
	store, ok := fsys.AsObjectStore(h.f)
	if !ok {
		return h.f.Rename(ctx, owner, free)
	}
	if _, err := store.Stat(ctx, owner); err != nil {
		return err
	}
	if err := store.Put(ctx, free, nil); err != nil {
		return err
	}
	return store.Remove(ctx, owner)
}

// Abandon stops the heartbeats without a release. The same run can take over at once, others as
// from a dead owner.
func (h *Hold) Abandon(context.Context) error {
	h.stopHeartbeat()
	return h.unlock()
}

func (h *Hold) stopHeartbeat() {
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
