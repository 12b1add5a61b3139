package filetarget

import (
	"context"
	"errors"
	"io/fs"
	"path"
	"time"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/fsys/hold"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/plugins"
)

// A run that overwrites the target, or needs it empty, must own it. Ownership is a lock. The run holds
// it from listing the old files until the new ones are visible. Without the lock, two concurrent
// commits would keep each other's files.

const (
	ownerName = ".weft-owner"
	// ownerTimeout is how long a commit waits for the commit of another run, which only renames files.
	// ownerPause is the pause between two tries.
	ownerTimeout = time.Minute
	ownerPause   = time.Second
	// ownerAge is how long a check of the ownership stays valid while files are moved.
	ownerAge = 5 * time.Second
)

// ownership is the lock that a Target holds during the commit.
type ownership struct {
	hold   *hold.Hold
	dir    string
	looked time.Time
}

// needsLock is false for a run that appends in place. An upload would replace a Single of another run.
func (t *Target) needsLock() bool {
	return t.Mode != Append || t.Versioned || t.store != nil && t.Single.Name != ""
}

// own makes the run the only one that commits to the target, if it needs that.
func (t *Target) own(ctx context.Context) error {
	if !t.needsLock() || t.owned.hold != nil {
		return nil
	}
	warned := false
	for began := time.Now(); ; {
		err := t.take(ctx)
		var taken *hold.TakenError
		switch {
		case err == nil:
			return nil
		case errors.As(err, &taken) && time.Since(began) > ownerTimeout:
			return (&plugins.Error{Class: plugins.Fatal, Op: "commit to " + t.at.String(), Err: err}).
				WithAdvice(remedy.Hint("nothing of this run is visible; %s commits it when %s has ended", remedy.Resume.Of(t.Run), taken.Owner))
		case errors.Is(err, fs.ErrPermission), errors.Is(err, fsys.ErrNoSpace), errors.Is(err, fsys.ErrUnsupported) && t.store != nil:
			t.Log.Warn("the target cannot be marked as this run's own; no other run may overwrite it meanwhile", "err", err)
			return nil
		case taken == nil && !errors.Is(err, errNotExist) && !errors.Is(err, errLockMoved):
			return filesource.Classed("own "+t.at.String(), err)
		case taken != nil && !warned:
			t.Log.Warn("another run is committing to the target; waiting for its end", "owner", taken.Owner.String(), "at most", ownerTimeout)
			warned = true
		}
		if err := retry.Sleep(ctx, ownerPause); err != nil {
			return filesource.Classed("own "+t.at.String(), err)
		}
	}
}

// errLockMoved means that the target was created or removed while it was being locked.
var errLockMoved = errors.New("the target has appeared or disappeared")

// take tries once to get the lock. A lock inside the target needs no look at the target, because it shows that this exists.
func (t *Target) take(ctx context.Context) error {
	if err := t.takeIn(ctx, path.Join(t.at.Name, ownerName)); !errors.Is(err, errNotExist) {
		return err
	}
	dir, err := t.publisher().ownerDir(ctx)
	if err == nil {
		err = t.takeIn(ctx, dir)
	}
	if err != nil {
		return err
	}
	now, err := t.publisher().ownerDir(ctx)
	if err == nil && now != dir {
		err = errLockMoved
	}
	if err != nil {
		return errors.Join(err, t.disown(ctx))
	}
	return nil
}

func (t *Target) takeIn(ctx context.Context, dir string) error {
	h, err := hold.Take(ctx, t.fs, dir, hold.Owner{Run: t.Run})
	if err == nil {
		t.owned = ownership{hold: h, dir: dir, looked: time.Now()}
	}
	return err
}

// checkOwner fails if another run has taken the lock. That happens if this process was paused for a
// minute.
func (t *Target) checkOwner(ctx context.Context) error {
	if t.owned.hold == nil || time.Since(t.owned.looked) < ownerAge {
		return nil
	}
	if err := t.owned.hold.Check(ctx); errors.Is(err, hold.ErrLost) && t.lockApplies(ctx) {
		return filesource.Fatal(plugins.ReasonFenced, "commit to "+t.at.String(), "", err)
	} else if err != nil && !errors.Is(err, hold.ErrLost) {
		return err
	}
	t.owned.looked = time.Now()
	return nil
}

// lockApplies reports whether the lock is still in the right folder. A lock beside the target has no
// effect once the target exists.
func (t *Target) lockApplies(ctx context.Context) bool {
	now, err := t.publisher().ownerDir(ctx)
	return err != nil || now == t.owned.dir
}

// Close lets others commit to the target. The target may be used again.
func (t *Target) Close(ctx context.Context) error { return t.disown(ctx) }

// disown releases the lock and removes its files.
func (t *Target) disown(ctx context.Context) error {
	if t.owned.hold == nil {
		return nil
	}
	owned := t.owned
	t.owned = ownership{}
	if err := owned.hold.Remove(ctx); err != nil {
		return err
	}
	return ignoreMissing(t.removeIfEmpty(ctx, owned.dir)) // any file in it belongs to the next owner
}
