package checkpoint

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"path"

	"github.com/weft-hadoop/weft/internal/fsys/faultpoint"
)

// maxSharedBytes limits a file in the shared journal, because a reader of one table reads those of all.
const maxSharedBytes = 128 << 10

// sharedStore is the journalStore of a table's first generation, if its master has a SharedJournal. It leaves that journal for
// the folder of the table when a file is large, when an image is due, or when the journal has ended. The numbers of its files
// continue there.
type sharedStore struct {
	*fileJournal
	hasLeft bool
	// leaveErr is why it could not leave. A second try could make the folder again that a successor has renamed.
	leaveErr error
}

// openShared claims the first generation of a table without a look at its folder. It returns nil if somebody else has claimed that.
// It need not look for a successor, because the first write notices one.
func (j *Journal) openShared(ctx context.Context) (*State, error) {
	generation, err := claimAfter(ctx, j.folder, "", 0)
	if errors.Is(err, ErrFenced) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	j.generation, j.imageIn = generation, compactAfter
	j.store = &sharedStore{fileJournal: j.folder.fileJournal(generation)}
	return &State{Splits: map[int]*SplitState{}, Generations: generation, IsNew: true}, nil
}

// share stores a file in the shared journal. If it returns false and nil, the caller stores the file in the folder of the table.
func (s *sharedStore) share(ctx context.Context, name string, data []byte, isUrgent bool) (isStored bool, _ error) {
	if !s.hasLeft && len(data) <= maxSharedBytes {
		err := s.folder.shared.put(ctx, path.Join(path.Base(s.folder.Dir), name), data, isUrgent)
		if !errors.Is(err, errNotShared) {
			return err == nil, err
		}
	}
	return false, s.leave(ctx)
}

// leave ends as Open does: a successor either finds the folder of the journal and renames it, or is found here.
func (s *sharedStore) leave(ctx context.Context) error {
	if s.hasLeft {
		return s.leaveErr
	}
	s.hasLeft = true
	if s.leaveErr = s.makeDir(ctx); s.leaveErr == nil {
		s.leaveErr = s.folder.checkNewest(ctx, s.generation)
	}
	return s.leaveErr
}

func (s *sharedStore) write(ctx context.Context, data []byte) error {
	isOfCommit := bytes.HasSuffix(data, []byte(`{"committing":true}`))
	isStored, err := s.share(ctx, fileName(s.number+1), data, !isOfCommit)
	if !isStored && err == nil {
		return s.fileJournal.write(ctx, data)
	}
	s.number++
	if err != nil {
		return fmt.Errorf("append to journal: %w", err)
	}
	return nil
}

func (s *sharedStore) putImage(ctx context.Context, pieces [][]byte) error {
	if err := s.leave(ctx); err != nil {
		return err
	}
	return s.fileJournal.putImage(ctx, pieces)
}

func (s *sharedStore) putCommit(ctx context.Context, c *Commit) error {
	if len(c.Ops) > maxSharedOps {
		if err := s.leave(ctx); err != nil {
			return err
		}
		return s.fileJournal.putCommit(ctx, c)
	}
	data, err := c.encode("")
	if err != nil {
		return err
	}
	faultpoint.At("create.commit.before") // the points that a file of its own has
	if isStored, err := s.share(ctx, commitName, data, false); isStored || err != nil {
		faultpoint.At("rename.commit.after")
		return err
	}
	return s.fileJournal.putCommit(ctx, c)
}

// maxSharedOps keeps a large commit plan from being encoded twice.
const maxSharedOps = 1000

// share is sharedStore.share for a journal with any store.
func (j *Journal) share(ctx context.Context, name string, data []byte) (isStored bool, _ error) {
	j.enter()
	defer j.leave()
	if store, ok := j.store.(*sharedStore); ok {
		return store.share(ctx, name, data, name == planName)
	}
	return false, nil
}
