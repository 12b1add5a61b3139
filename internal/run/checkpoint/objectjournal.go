package checkpoint

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"

	"github.com/weft-hadoop/weft/internal/fsys"
)

// objectJournal is the journalStore on an object store. It is one series of entries for all generations:
//
//	journal/part-000001/000001.j ...   the entries, a thousand in a part
//	journal/image-000070               the whole state up to entry 70
//	journal/commit-000093              empty; entry 93 may be the commit plan
//	journal/start-000120               empty; the run has started again, and earlier entries do not count
//
// An entry is a batch of records or a commit plan. It is created only if it does not exist, and only
// after the entry before it exists. A generation begins with a batch without records, its fence. The fence takes
// the number that the predecessor needs next, so the predecessor finds it and stops.
//
// No entry is removed while the run has a folder: a predecessor could create it again, and would go on.
//
// A slow master may put its fence after that of its successor. Everybody skips such a fence, and its master
// ends in Open.
type objectJournal struct {
	folder     Folder
	store      fsys.ObjectStore
	generation int64
	last       int64 // the highest entry that is known to exist
	confirmed  int64 // the fence, or the last batch that write has confirmed
	image      int64 // the newest image of this generation; 0 without
}

// Names in the folder of an objectJournal, beside images.
const (
	journalName             = "journal"
	parts       fsys.Series = "part-"
	commitMarks fsys.Series = "commit-"
	startMarks  fsys.Series = "start-"
)

// entriesPerPart is what one request can list. So two requests find the end of a million entries.
const entriesPerPart = 1000

// yieldEvery is the number of entries after which a generation looks for a successor. One that writes
// without a pause could otherwise win every race for the next number.
const yieldEvery = 16

// maxPutBytes is the size of the largest image that is stored in one request.
const maxPutBytes = 16 << 20

// commitMagic begins an entry that is a commit plan. The JSON of Commit follows.
const commitMagic = "weft-c1\n"

func (j *objectJournal) path(names ...string) string {
	return path.Join(j.folder.Dir, journalName, path.Join(names...))
}

func (j *objectJournal) entry(n int64) string {
	return j.path(parts.Name((n-1)/entriesPerPart+1), fileName(n))
}

func (j *objectJournal) fence(ctx context.Context) error {
	found, err := j.survey(ctx)
	if err != nil {
		return err
	}
	return j.fenceAfter(ctx, found.last)
}

// fenceAfter puts the fence at the first free number after last.
func (j *objectJournal) fenceAfter(ctx context.Context, last int64) error {
	j.last = last
	for {
		_, isOwn, err := j.putNext(ctx, appendHeader(nil, header{generation: j.generation}))
		if err != nil {
			return fmt.Errorf("fence before generation %d: %w", j.generation, err)
		}
		if j.last++; isOwn {
			j.confirmed = j.last
			return nil
		}
		if err := j.folder.checkNewest(ctx, j.generation); err != nil {
			return err
		}
	}
}

func (j *objectJournal) open(ctx context.Context, _ bool) (*State, error) {
	// A restart that has not seen this generation's claim has put its marker by now, or has ended.
	if err := j.folder.refuseHalfway(ctx); err != nil {
		return nil, err
	}
	found, err := j.surveyPlanned(ctx)
	if err != nil {
		return nil, err
	}
	if err := j.fenceAfter(ctx, found.last); err != nil {
		return nil, err
	}
	return j.load(ctx, found, j.last-1)
}

// putNext creates the entry after the last one. If it exists with other data, putNext returns those.
func (j *objectJournal) putNext(ctx context.Context, data []byte) (found []byte, isOwn bool, err error) {
	name := j.entry(j.last + 1)
	for range maxWriteTries {
		if err = j.store.PutOnce(ctx, name, data); err == nil {
			return nil, true, nil
		}
		if errors.Is(err, fs.ErrExist) {
			if found, err = fsys.ReadFile(ctx, j.store, name, maxFileBytes); err == nil {
				return found, bytes.Equal(found, data), nil // equal after a lost answer
			}
		}
		if ctx.Err() != nil {
			return nil, false, context.Cause(ctx)
		}
		if errors.Is(err, fsys.ErrGaveUp) {
			break
		}
	}
	return nil, false, err
}

// add creates the next entry. If it is taken by a failed write of this generation or by a late fence, add
// returns false, and the caller tries again.
func (j *objectJournal) add(ctx context.Context, data []byte) (added bool, _ error) {
	if j.last%yieldEvery == 0 {
		if err := j.folder.checkNewest(ctx, j.generation); err != nil {
			return false, err
		}
	}
	found, isOwn, err := j.putNext(ctx, data)
	if err != nil {
		return false, err
	}
	if !isOwn && !bytes.HasPrefix(found, []byte(commitMagic)) { // a successor's commit plan would follow its fence
		e, err := parseEntry(bufio.NewReader(bytes.NewReader(found)))
		if err != nil {
			return false, fmt.Errorf("%s: %w", j.entry(j.last+1), err)
		}
		if e.generation > j.generation {
			return false, ErrFenced
		}
	}
	j.last++
	return isOwn, nil
}

func (j *objectJournal) write(ctx context.Context, data []byte) error {
	for {
		added, err := j.add(ctx, data)
		if err != nil {
			return fmt.Errorf("append to journal: %w", err)
		}
		if added {
			j.confirmed = j.last
			return nil
		}
	}
}

// putImage needs no fence: the entries that an image replaces never change.
func (j *objectJournal) putImage(ctx context.Context, pieces [][]byte) error {
	if err := j.putPieces(ctx, j.path(images.Name(j.confirmed)), pieces); err != nil {
		return fmt.Errorf("compact journal: %w", err)
	}
	old := j.image
	if j.image = j.confirmed; old == 0 || old == j.image {
		return nil
	}
	return j.removeImage(ctx, old)
}

// putPieces stores an image. A large one is uploaded, which needs no copy of it. Before that, putPieces aborts the
// uploads of older images, which masters have left when they died.
func (j *objectJournal) putPieces(ctx context.Context, name string, pieces [][]byte) (err error) {
	size := 0
	for _, piece := range pieces {
		size += len(piece)
	}
	if size <= maxPutBytes {
		return j.store.Put(ctx, name, slices.Concat(pieces...))
	}
	left, err := j.store.Uploads(ctx, j.path())
	for _, u := range left {
		if n, ok := images.Number(path.Base(u.Name)); ok && n < j.confirmed && err == nil {
			err = j.store.Abort(ctx, u)
		}
	}
	if err != nil {
		return err
	}
	uploader, err := j.store.StartUpload(ctx, name)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, uploader.Close()) }()
	if err := writePieces(uploader, pieces); err != nil {
		return err
	}
	upload, err := uploader.Seal()
	if err != nil {
		return err
	}
	return j.store.Complete(ctx, upload)
}

func (j *objectJournal) removeImage(ctx context.Context, n int64) error {
	if err := j.store.Remove(ctx, j.path(images.Name(n))); ignoreAbsent(err) != nil {
		return fmt.Errorf("compact journal: %w", err)
	}
	return nil
}

func (j *objectJournal) removePredecessors(ctx context.Context) error {
	names, err := j.list(ctx)
	for _, n := range numbers(images, names) {
		if err == nil && n < j.image {
			err = j.removeImage(ctx, n)
		}
	}
	return err
}

// putCommit makes the commit plan an entry, so the fence holds for it. The mark before it lets readers find
// it without reading the journal.
func (j *objectJournal) putCommit(ctx context.Context, c *Commit) error {
	data, err := c.encode(commitMagic)
	if err != nil {
		return err
	}
	for added := false; !added; {
		if _, err := j.findCommit(ctx); err == nil {
			return fsys.PathError("put", j.path(commitName), fs.ErrExist)
		} else if !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		if err = j.store.Put(ctx, j.path(commitMarks.Name(j.last+1)), nil); err == nil {
			added, err = j.add(ctx, data)
		}
		if err != nil {
			return fmt.Errorf("put commit plan: %w", err)
		}
	}
	return nil
}

func (j *objectJournal) findCommit(ctx context.Context) (string, error) {
	names, err := j.list(ctx)
	if err != nil {
		return "", err
	}
	start := startMarks.Newest(names)
	for _, n := range numbers(commitMarks, names) {
		if n <= start {
			continue
		}
		switch e, err := j.readEntry(ctx, j.entry(n)); {
		case errors.Is(err, fs.ErrNotExist): // its master has died after the mark
		case err != nil:
			return "", fmt.Errorf("read commit plan %s: %w", j.entry(n), err)
		case e.generation == 0: // all other entries have one
			return j.entry(n), nil
		}
	}
	return "", fsys.PathError("find the commit plan in", j.path(), fs.ErrNotExist)
}

// setAside leaves the entries and the dirty rows where they are; no manifest names those rows any more.
func (j *objectJournal) setAside(ctx context.Context, backup string) error {
	f := j.folder
	if err := f.checkNewest(ctx, j.generation); err != nil {
		return err
	}
	c, err := f.Commit(ctx)
	if err == nil {
		err = Folder{FS: f.FS, Dir: backup}.put(ctx, commitName, c)
	}
	if ignoreAbsent(err) != nil && !errors.Is(err, ErrCorrupt) {
		return err
	}
	if err := j.store.Put(ctx, j.path(startMarks.Name(j.last)), nil); err != nil {
		return err
	}
	entries, err := f.FS.List(ctx, f.Dir)
	if err != nil {
		return err
	}
	for _, name := range backupEntries(entries) {
		if name == dirtyName {
			continue
		}
		if err := j.move(ctx, path.Join(f.Dir, name), path.Join(backup, name), name == notesName); ignoreAbsent(err) != nil {
			return err
		}
	}
	return nil
}

// move copies an object, or those of a folder, and then removes it. scratch.json keeps others away meanwhile.
func (j *objectJournal) move(ctx context.Context, from, to string, isDir bool) error {
	if isDir {
		entries, err := j.store.List(ctx, from)
		for i := 0; err == nil && i < len(entries); i++ {
			err = ignoreAbsent(j.move(ctx, path.Join(from, entries[i].Name), path.Join(to, entries[i].Name), entries[i].Dir))
		}
		return err
	}
	data, err := fsys.ReadFile(ctx, j.store, from, maxFileBytes)
	if err != nil {
		return err
	}
	if err := j.store.Put(ctx, to, data); err != nil {
		return err
	}
	return j.store.Remove(ctx, from)
}

// list lists a folder of the journal. A missing one is empty.
func (j *objectJournal) list(ctx context.Context, dir ...string) ([]fsys.Info, error) {
	names, err := j.store.List(ctx, j.path(dir...))
	if ignoreAbsent(err) != nil {
		return nil, fmt.Errorf("list journal: %w", err)
	}
	return names, nil
}

// numbers returns the numbers of a series among the entries of a folder, ascending.
func numbers(s fsys.Series, entries []fsys.Info) (all []int64) {
	for _, e := range entries {
		if n, ok := s.Number(e.Name); ok {
			all = append(all, n)
		}
	}
	slices.Sort(all)
	return all
}
