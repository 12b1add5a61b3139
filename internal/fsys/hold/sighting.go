package hold

import (
	"context"
	"errors"
	"io/fs"
	"time"

	"github.com/weft-hadoop/weft/internal/fsys"
)

// Sighting is the ownership of a folder on an object store at one moment. It serves those who cannot
// watch an owner for a minute, and whom something else protects from a wrong guess.
type Sighting struct {
	f     fsys.ObjectStore
	dir   string
	found state
}

// Sight looks at the ownership of dir, and changes nothing.
func Sight(ctx context.Context, f fsys.ObjectStore, dir string) (Sighting, error) {
	found, err := readState(ctx, f, dir)
	return Sighting{f, dir, found}, err
}

// Owner returns the owner, if IsHeld.
func (s Sighting) Owner() Owner { return s.found.owner }

// Number counts the owners of the folder.
func (s Sighting) Number() int64 { return s.found.number }

// IsHeld reports whether there is an owner that is not known to have ended.
func (s Sighting) IsHeld() bool { return s.found.held && !s.found.ended }

// SeemsAlive reports whether the owner has given a sign in the last minute. now must be the time of the store.
func (s Sighting) SeemsAlive(now time.Time) bool {
	return s.IsHeld() && (now.Sub(s.found.since) < deadAfter || now.Sub(s.found.beat) < deadAfter)
}

// Watch returns a *TakenError at the next heartbeat of the owner. It returns nil when the ownership
// changes, or after a minute.
func (s Sighting) Watch(ctx context.Context) error {
	_, err := watch(ctx, s.f, s.dir, s.found)
	return err
}

// TakeOver makes o the owner at once. It returns a *TakenError if another one has done that since the sighting.
func (s Sighting) TakeOver(ctx context.Context, o Owner) (*Hold, error) {
	h := &Hold{f: s.f, dir: s.dir, lost: make(chan struct{})}
	err := h.claim(ctx, o, s.found.number+1)
	if errors.Is(err, fs.ErrExist) {
		found, err := readState(ctx, s.f, s.dir)
		return nil, errors.Join(&TakenError{Owner: found.owner}, err)
	}
	if err != nil {
		return nil, err
	}
	h.startHeartbeat(ctx)
	return h, nil
}
