package checkpoint

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
)

// closeDeadline is how long the files of a predecessor may take to be closed.
const closeDeadline = 5 * time.Minute

// fileJournal is the journalStore on a file system. Each generation has a folder, which its successor
// renames. No function makes a missing parent, so the generation cannot write any more.
type fileJournal struct {
	folder     Folder
	generation int64
	dir        string
	number     int64 // of the newest file
	image      int64 // number of the newest image; 0 without
	// filledNames has the names of the files that are empty because their data is in the name, by number.
	filledNames map[int64]string
}

// open takes these steps:
//
//	rename live-<m>, m < n            the predecessor cannot create files any more
//	recover the leases in it          nor write into the one it has open
//	read fenced-*                     the journals can no longer change
//	mkdir live-<n>
func (j *fileJournal) open(ctx context.Context, isNew bool) (*State, error) {
	if isNew {
		return &State{Splits: map[int]*SplitState{}}, j.makeDir(ctx)
	}
	if j.generation > 1 {
		if err := j.fence(ctx); err != nil {
			return nil, err
		}
	}
	state, err := load(ctx, j.folder, fencedJournals)
	if err != nil {
		return nil, err
	}
	return state, j.makeDir(ctx)
}

func (j *fileJournal) makeDir(ctx context.Context) error {
	if err := fsys.EnsureDir(ctx, j.folder.FS, j.dir, dirPerm); err != nil {
		return fmt.Errorf("open journal: %w", err)
	}
	return nil
}

func (j *fileJournal) read(ctx context.Context) (*State, error) {
	return load(ctx, j.folder, fencedJournals, liveJournals)
}

// fence stops all earlier generations from writing to their journals.
func (j *fileJournal) fence(ctx context.Context) error {
	f, generation := j.folder, j.generation
	if err := f.fenceShared(ctx); err != nil {
		return err
	}
	entries, err := f.FS.List(ctx, f.Dir)
	if err != nil {
		return fmt.Errorf("fence predecessors: %w", err)
	}
	for _, e := range entries {
		n, ok := liveJournals.Number(e.Name)
		if !ok || n >= generation {
			continue
		}
		from, to := path.Join(f.Dir, e.Name), path.Join(f.Dir, fencedJournals.Name(n))
		if err := f.FS.RenameNoReplace(ctx, from, to); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("fence generation %d: %w", n, err)
		}
	}
	return recoverLeases(ctx, f, generation)
}

// recoverLeases closes every file of the fenced generations: a rename does not
// stop a stream that is already open.
func recoverLeases(ctx context.Context, f Folder, generation int64) error {
	ctx, cancel := context.WithTimeout(ctx, closeDeadline)
	defer cancel()
	return eachFenced(ctx, f, func(_ int64, dir string, files []fsys.Info) error {
		err := forAll(ctx, len(files), func(ctx context.Context, i int) error {
			return fsys.WaitClosed(ctx, f.FS, path.Join(dir, files[i].Name))
		})
		if err != nil {
			return fmt.Errorf("fence before generation %d: %w", generation, err)
		}
		return nil
	})
}

// eachFenced visits the journals of the fenced generations, oldest first.
func eachFenced(ctx context.Context, f Folder, visit func(generation int64, dir string, files []fsys.Info) error) error {
	entries, err := f.FS.List(ctx, f.Dir)
	if err != nil {
		return fmt.Errorf("list run folder: %w", err)
	}
	slices.SortFunc(entries, func(a, b fsys.Info) int { return strings.Compare(a.Name, b.Name) })
	for _, e := range entries {
		n, ok := fencedJournals.Number(e.Name)
		if !ok {
			continue
		}
		dir := path.Join(f.Dir, e.Name)
		files, err := f.FS.List(ctx, dir)
		if err != nil {
			return fmt.Errorf("list journal: %w", err)
		}
		if err := visit(n, dir, files); err != nil {
			return err
		}
	}
	return nil
}

// write writes data to the next file. After a failure it leaves the incomplete file and
// retries under the next number.
func (j *fileJournal) write(ctx context.Context, data []byte) error {
	var last error
	for range maxWriteTries {
		j.number++
		name, content := j.nameFile(data)
		file, err := j.folder.FS.CreateExclusive(ctx, path.Join(j.dir, name), filePerm)
		if errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("append to journal: %w", j.explainLoss(ctx))
		}
		if err == nil {
			_, err = file.Write(content)
			err = errors.Join(err, file.Close())
		}
		if err == nil {
			return nil
		}
		if ctx.Err() != nil {
			return fmt.Errorf("append to journal: %w", context.Cause(ctx))
		}
		last = err
	}
	// The folder may have been renamed while the file was open.
	if _, err := j.folder.FS.Stat(ctx, j.dir); errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("append to journal: %w", j.explainLoss(ctx))
	}
	return fmt.Errorf("append to journal (tried %d times): %w", maxWriteTries, last)
}

// explainLoss says why the folder of the journal is missing. A successor has renamed it, unless the claims are gone too.
func (j *fileJournal) explainLoss(ctx context.Context) error {
	whole, _ := j.folder.Parent()
	for _, dir := range []string{j.folder.Dir, whole.Dir} { // a table may have its claim in the shared journal
		if entries, err := whole.FS.List(ctx, dir); ignoreAbsent(err) != nil || generations.Newest(entries) > 0 {
			return ErrFenced
		}
	}
	return fault.Fatal(job.ReasonCheckpoint, remedy.Hint("%s. Keep cleaners of temporary files away from that folder", remedy.Repeat),
		"somebody has removed the run folder %s during the run", whole.Dir)
}

// maxBytesInName is enough for a header and the record Prepared or Committing.
const maxBytesInName = 64

// nameFile returns the name and the content of the newest file. A table puts a few bytes into the name, because an empty file
// needs no block of HDFS. A run may have thousands of small tables.
func (j *fileJournal) nameFile(data []byte) (name string, content []byte) {
	if _, isTable := j.folder.Parent(); !isTable || len(data) > maxBytesInName {
		return fileName(j.number), data
	}
	if j.filledNames == nil {
		j.filledNames = map[int64]string{}
	}
	j.filledNames[j.number] = fmt.Sprintf("%06d.%x.j", j.number, data)
	return j.filledNames[j.number], nil
}

// putImage gives the image its own number. It replaces all files with lower numbers, including incomplete ones.
func (j *fileJournal) putImage(ctx context.Context, pieces [][]byte) error {
	j.number++
	name := images.Name(j.number)
	temporary := path.Join(j.dir, "."+name)
	file, err := j.folder.FS.CreateExclusive(ctx, temporary, filePerm)
	if err == nil {
		err = errors.Join(writePieces(file, pieces), file.Close())
	}
	if err == nil {
		err = j.folder.FS.RenameNoReplace(ctx, temporary, path.Join(j.dir, name))
	}
	if errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("compact journal: %w", j.explainLoss(ctx))
	}
	if err != nil {
		return fmt.Errorf("compact journal: %w", err)
	}
	old := j.image
	j.image = j.number
	return j.removeCovered(ctx, old)
}

// removeCovered removes the files and the image that the newest image replaces. Readers
// ignore any that remain.
func (j *fileJournal) removeCovered(ctx context.Context, oldImage int64) error {
	err := forAll(ctx, int(j.image-oldImage-1), func(ctx context.Context, i int) error {
		number := oldImage + 1 + int64(i)
		return ignoreAbsent(j.folder.FS.Remove(ctx, path.Join(j.dir, cmp.Or(j.filledNames[number], fileName(number)))))
	})
	if err == nil && oldImage > 0 {
		err = ignoreAbsent(j.folder.FS.Remove(ctx, path.Join(j.dir, images.Name(oldImage))))
	}
	if err != nil {
		return fmt.Errorf("compact journal: %w", err)
	}
	return nil
}

func (j *fileJournal) removePredecessors(ctx context.Context) error {
	return eachFenced(ctx, j.folder, func(generation int64, dir string, _ []fsys.Info) error {
		if generation >= j.generation {
			return nil // this generation was fenced meanwhile; successors need its image
		}
		return j.folder.FS.RemoveAll(ctx, dir)
	})
}

// putCommit writes the temporary file in the journal's folder, which a takeover and a start from scratch rename.
func (j *fileJournal) putCommit(ctx context.Context, c *Commit) error {
	err := j.folder.PutCommit(ctx, j.dir, c)
	if err == nil || errors.Is(err, fs.ErrExist) {
		return err
	}
	if _, serr := j.folder.FS.Stat(ctx, j.dir); errors.Is(serr, fs.ErrNotExist) {
		return fmt.Errorf("%w: %w", j.explainLoss(ctx), err)
	}
	return err
}

func (j *fileJournal) findCommit(context.Context) (string, error) {
	return path.Join(j.folder.Dir, commitName), nil
}

func (j *fileJournal) setAside(ctx context.Context, backup string) error {
	f := j.folder
	entries, err := f.FS.List(ctx, f.Dir)
	if err != nil {
		return err
	}
	for _, name := range backupEntries(entries) {
		if err := f.FS.RenameNoReplace(ctx, path.Join(f.Dir, name), path.Join(backup, name)); ignoreAbsent(err) != nil {
			return err
		}
	}
	if err := f.setSharedAside(ctx); err != nil {
		return err
	}
	if err := f.Create(ctx); err != nil { // recreates the folder of dirty rows
		return err
	}
	return j.makeDir(ctx)
}
