package filetarget

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"time"

	"github.com/weft-hadoop/weft/internal/filesource"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/fsys/hold"
	"github.com/weft-hadoop/weft/internal/retry"
	"github.com/weft-hadoop/weft/plugins"
)

// A run that replaces what is in the target, or wants it empty, owns the target from its look at
// the old files until the new ones have taken their place. Of two such commits at once each would
// keep the files of the other.

const (
	ownerName = ".weft-owner"
	// ownerPatience is how long a commit waits for that of another run, which moves files and
	// no rows; ownerPause is the pause between two tries.
	ownerPatience = time.Minute
	ownerPause    = time.Second
	// ownerAge is how old the newest look at the ownership may be when files are moved.
	ownerAge = 5 * time.Second
)

// ownership is what a target holds while it commits.
type ownership struct {
	hold   *hold.Hold
	dir    string
	looked time.Time
}

// ownerDir is the folder that stands for the ownership: in the target, or beside it as long as
// there is none.
func (t *Target) ownerDir(ctx context.Context) (string, error) {
	there, err := t.exists(ctx, t.at.Name)
	if there || err != nil {
		return path.Join(t.at.Name, ownerName), err
	}
	return path.Join(path.Dir(t.at.Name), ownerName+"-"+path.Base(t.at.Name)), nil
}

// own makes the run the only one that commits to the target, unless it appends in place.
func (t *Target) own(ctx context.Context) error {
	if t.Mode == Append && !t.Versioned || t.owned.hold != nil {
		return nil
	}
	told := false
	for began := time.Now(); ; {
		err := t.take(ctx)
		var taken *hold.TakenError
		switch {
		case err == nil:
			return nil
		case errors.As(err, &taken) && time.Since(began) > ownerPatience:
			return &plugins.Error{Class: plugins.Fatal, Op: "commit to " + t.at.String(), Err: err,
				Hint: fmt.Sprintf("nothing of this run is visible; weft resume %s commits it when %s has ended", t.Run, taken.Owner)}
		case errors.Is(err, fs.ErrPermission), errors.Is(err, fsys.ErrNoSpace):
			t.Log.Warn("the target cannot be marked as this run's own; no other run may overwrite it meanwhile", "err", err)
			return nil
		case taken == nil && !errors.Is(err, errNotExist) && !errors.Is(err, errElsewhere):
			return filesource.Classed("own "+t.at.String(), err)
		case taken != nil && !told:
			t.Log.Warn("another run is committing to the target; waiting for its end", "owner", taken.Owner.String(), "at most", ownerPatience)
			told = true
		}
		if err := retry.Sleep(ctx, ownerPause); err != nil {
			return filesource.Classed("own "+t.at.String(), err)
		}
	}
}

// errElsewhere: the target was made, or taken away, while its ownership was taken.
var errElsewhere = errors.New("the target has appeared or disappeared")

func (t *Target) take(ctx context.Context) error {
	dir, err := t.ownerDir(ctx)
	if err != nil {
		return err
	}
	h, err := hold.Take(ctx, t.fs, dir, hold.Owner{Run: t.Run})
	if err != nil {
		return err
	}
	t.owned = ownership{hold: h, dir: dir, looked: time.Now()}
	now, err := t.ownerDir(ctx)
	if err == nil && now != dir {
		err = errElsewhere
	}
	if err != nil {
		return errors.Join(err, t.disown(ctx))
	}
	return nil
}

// owns returns an error if another run has taken the target over, because this process stood
// still for a minute.
func (t *Target) owns(ctx context.Context) error {
	if t.owned.hold == nil || time.Since(t.owned.looked) < ownerAge {
		return nil
	}
	if err := t.owned.hold.Check(ctx); errors.Is(err, hold.ErrLost) && t.here(ctx) {
		return filesource.Fatal(plugins.ReasonFenced, "commit to "+t.at.String(), "", err)
	} else if err != nil && !errors.Is(err, hold.ErrLost) {
		return err
	}
	t.owned.looked = time.Now()
	return nil
}

// here says that the ownership is still told by the same folder: beside the target it is of no
// more use when that has been made.
func (t *Target) here(ctx context.Context) bool {
	now, err := t.ownerDir(ctx)
	return err != nil || now == t.owned.dir
}

// Close lets others commit to the target. The target may be used again.
func (t *Target) Close(ctx context.Context) error { return t.disown(ctx) }

// disown lets others commit to the target, and leaves nothing behind.
func (t *Target) disown(ctx context.Context) error {
	if t.owned.hold == nil {
		return nil
	}
	owned := t.owned
	t.owned = ownership{}
	if err := owned.hold.Release(ctx); err != nil {
		return err
	}
	entries, err := t.fs.List(ctx, owned.dir)
	if err != nil {
		return ignoreMissing(err)
	}
	for _, e := range entries { // one file says that it is free; with any other the next owner is there
		if len(entries) == 1 && !e.Dir {
			err = t.fs.Remove(ctx, path.Join(owned.dir, e.Name))
		}
	}
	if err == nil {
		err = t.fs.Remove(ctx, owned.dir)
	}
	if errors.Is(err, fsys.ErrNotEmpty) {
		return nil
	}
	return ignoreMissing(err)
}
