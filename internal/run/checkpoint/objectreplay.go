package checkpoint

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"slices"

	"github.com/weft-hadoop/weft/internal/fsys"
)

// extent says which entries of an objectJournal count. Each number is 0 if there is no such entry.
type extent struct {
	start int64 // the fence of the newest restart
	image int64 // the newest image after start
	last  int64
}

// survey finds the extent by listing. Probing would take a lost entry for the end.
func (j *objectJournal) survey(ctx context.Context) (e extent, _ error) {
	names, err := j.list(ctx)
	if err != nil {
		return e, err
	}
	if e.start, e.image = startMarks.Newest(names), images.Newest(names); e.image <= e.start {
		e.image = 0
	}
	for _, part := range slices.Backward(numbers(parts, names)) {
		files, err := j.list(ctx, parts.Name(part))
		if err != nil {
			return e, err
		}
		for _, file := range files {
			if n, ok := fileNumber(file.Name); ok {
				e.last = max(e.last, n)
			}
		}
		if e.last > 0 {
			break
		}
	}
	e.last = max(e.last, e.start, e.image)
	return e, nil
}

// surveyPlanned is survey, but refuses a plan without a journal. A journal is created before the plan.
func (j *objectJournal) surveyPlanned(ctx context.Context) (extent, error) {
	e, err := j.survey(ctx)
	if err != nil || e.last > 0 {
		return e, err
	}
	if planned, err := fsys.Exists(ctx, j.store, path.Join(j.folder.Dir, planName)); !planned {
		return e, err
	}
	if e, err = j.survey(ctx); err == nil && e.last == 0 { // again, because a master may just have made both
		err = fmt.Errorf("load journal of %s: %w: there is a plan, and no journal", j.folder.Dir, ErrCorrupt)
	}
	return e, err
}

func (j *objectJournal) read(ctx context.Context) (*State, error) {
	e, err := j.surveyPlanned(ctx)
	if err != nil {
		return nil, err
	}
	return j.load(ctx, e, e.last)
}

// load reads the newest image, and the entries after it up to last.
func (j *objectJournal) load(ctx context.Context, e extent, last int64) (*State, error) {
	r := &replay{state: &State{Splits: map[int]*SplitState{}}}
	for e.image > 0 {
		err := j.loadImage(ctx, e.image, r)
		if err == nil {
			break
		}
		if !errors.Is(err, fs.ErrNotExist) {
			return nil, err
		}
		gone := e.image // a master has replaced it since
		if e, err = j.survey(ctx); err != nil {
			return nil, err
		}
		if e.image == gone {
			e.image = 0 // the entries hold the same
		}
	}
	err := j.eachEntry(ctx, max(e.start, e.image)+1, last, r.add)
	if err == nil {
		err = r.flush()
	}
	if err != nil {
		return nil, fmt.Errorf("load journal of %s: %w", j.folder.Dir, err)
	}
	return r.state, nil
}

func (j *objectJournal) loadImage(ctx context.Context, n int64, r *replay) error {
	name := j.path(images.Name(n))
	image, err := j.readEntry(ctx, name)
	if err == nil {
		r.header, r.pending = image.header, image.frames
		err = r.flush()
		r.first = image.first // that of the next record
	}
	if err != nil {
		return fmt.Errorf("load image %s: %w", name, err)
	}
	return nil
}

// parseEntry refuses incomplete data, because an object appears whole.
func parseEntry(from *bufio.Reader) (entry, error) {
	e, err := parseFile(from)
	if err == nil && !e.isWhole {
		err = ErrCorrupt
	}
	return e, err
}

// readEntry reads an entry or an image. A commit plan is the zero value.
func (j *objectJournal) readEntry(ctx context.Context, name string) (entry, error) {
	return readWith(ctx, j.store, name, func(from *bufio.Reader) (entry, error) {
		switch begins, err := from.Peek(len(commitMagic)); {
		case string(begins) == commitMagic:
			return entry{}, nil
		case err != nil && err != io.EOF:
			return entry{}, err
		}
		return parseEntry(from)
	})
}

// eachEntry visits the entries from first to last in their order. It reads ahead.
func (j *objectJournal) eachEntry(ctx context.Context, first, last int64, visit func(entry) error) error {
	read := func(ctx context.Context, i int) (entry, error) { return j.readEntry(ctx, j.entry(first+int64(i))) }
	return inOrder(ctx, int(last-first+1), read, func(i int, e entry, err error) error {
		switch {
		case errors.Is(err, fs.ErrNotExist):
			err = fmt.Errorf("%w: it is missing; a lifecycle rule of the bucket may have removed it", ErrCorrupt)
		case err == nil:
			err = visit(e)
		}
		if err != nil {
			return fmt.Errorf("entry %d: %w", first+int64(i), err)
		}
		return nil
	})
}

// replay builds a state from entries. It holds back the newest batch: if its write has failed, the next
// batch of its generation has the same first record, and replaces it.
type replay struct {
	state   *State
	header  // of pending
	pending []frame
}

func (r *replay) add(e entry) error {
	switch {
	case e.generation < r.generation, e.generation == 0: // a late fence, or a commit plan
		return nil
	case e.header == r.header:
		r.pending = e.frames
		return nil
	}
	if err := r.flush(); err != nil {
		return err
	}
	if e.generation > r.generation {
		r.header = header{generation: e.generation}
	}
	if e.first != r.first {
		return fmt.Errorf("%w: begins with record %d, expected %d", ErrCorrupt, e.first, r.first)
	}
	r.pending = e.frames
	return nil
}

// flush applies the pending records.
func (r *replay) flush() error {
	for _, record := range r.pending {
		if err := r.state.load(record); err != nil {
			return fmt.Errorf("record %d of generation %d: %w: %w", r.first, r.generation, ErrCorrupt, err)
		}
		r.first++
	}
	r.pending = nil
	return nil
}
