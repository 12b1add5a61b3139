package checkpoint

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"encoding/hex"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/fsys"
)

// ReadState reads the journals of a run without claiming a generation or changing anything.
// While an ApplicationMaster runs, it may fail or return an outdated state. It returns the
// same errors as Open.
func ReadState(ctx context.Context, f Folder) (*State, error) {
	if err := f.checkUsable(ctx); err != nil {
		return nil, err
	}
	state, err := f.journalStore(0).read(ctx)
	if err != nil {
		if isOutdated, _ := f.isOutdated(ctx); !isOutdated { // the first error says more
			return nil, err
		}
		state = new(State) // a part of it was moved aside, and the next master moves the rest
	}
	state.Generations, err = newestGeneration(ctx, f)
	return state, err
}

// checkUsable checks that a run can continue in the folder.
func (f Folder) checkUsable(ctx context.Context) error {
	if err := f.CheckFormat(ctx); err != nil {
		return err
	}
	return f.refuseHalfway(ctx)
}

// refuseHalfway returns ErrHalfway during a restart.
func (f Folder) refuseHalfway(ctx context.Context) error {
	_, err := f.FS.Stat(ctx, path.Join(f.Dir, scratchName))
	if err == nil {
		return f.halfwayError()
	}
	return ignoreAbsent(err)
}

func (f Folder) halfwayError() error { return fmt.Errorf("run folder %s: %w", f.Dir, ErrHalfway) }

// journals lists the journals whose folders are of one of the kinds, oldest first. A
// journal is created before the plan, so a plan without one is an error.
func journals(ctx context.Context, f Folder, kinds ...fsys.Series) ([]*pastJournal, error) {
	entries, err := f.FS.List(ctx, f.Dir)
	if err != nil {
		return nil, fmt.Errorf("list run folder: %w", err)
	}
	var all []*pastJournal
	for _, e := range entries {
		for _, kind := range kinds {
			if n, ok := kind.Number(e.Name); ok {
				all = append(all, &pastJournal{folder: f, dir: path.Join(f.Dir, e.Name), generation: n})
			}
		}
	}
	planned := slices.ContainsFunc(entries, func(e fsys.Info) bool { return e.Name == planName })
	if len(all) == 0 && planned {
		return nil, fmt.Errorf("load journal of %s: %w: there is a plan, and no journal", f.Dir, ErrCorrupt)
	}
	slices.SortFunc(all, func(a, b *pastJournal) int { return cmp.Compare(a.generation, b.generation) })
	for _, j := range all {
		files, err := f.FS.List(ctx, j.dir)
		if err != nil {
			return nil, fmt.Errorf("list journal: %w", err)
		}
		j.sort(files)
	}
	return withSharedFiles(ctx, f, all)
}

// withSharedFiles adds the files that the first generation of a table has in the shared journal. It looks for them after the
// others, which follow them. An image replaces them all.
func withSharedFiles(ctx context.Context, f Folder, all []*pastJournal) ([]*pastJournal, error) {
	if slices.ContainsFunc(all, func(j *pastJournal) bool { return len(j.images) > 0 }) {
		return all, nil
	}
	shared, err := f.findShared(ctx, func(name string) bool { return path.Ext(name) == ".j" })
	if err != nil || len(shared.numbers) == 0 {
		return all, err
	}
	if len(all) == 0 || all[0].generation > 1 {
		all = slices.Insert(all, 0, &pastJournal{folder: f, dir: path.Join(f.Dir, liveJournals.Name(1)), generation: 1})
	}
	for name := range shared.numbers {
		number, _ := fileNumber(name)
		all[0].files = append(all[0].files, journalFile{number: number, name: name, shared: &shared})
	}
	all[0].sort(nil)
	return all, nil
}

// load reads the journals whose folders are of one of the kinds. It starts at the newest
// image, which includes all earlier generations. Their folders may be partly deleted.
func load(ctx context.Context, f Folder, kinds ...fsys.Series) (*State, error) {
	found, err := journals(ctx, f, kinds...)
	if err != nil {
		return nil, err
	}
	for i, j := range slices.Backward(found) {
		if len(j.images) > 0 {
			found = found[i:]
			break
		}
	}
	state := &State{Splits: map[int]*SplitState{}}
	for _, j := range found {
		if err := j.loadImage(ctx, state); err != nil {
			return nil, err
		}
		if err := j.replay(ctx, state); err != nil {
			return nil, err
		}
	}
	return state, nil
}

// pastJournal is one generation's folder being read.
type pastJournal struct {
	folder     Folder
	dir        string
	generation int64

	files  []journalFile // ascending
	images []int64       // numbers of the images, ascending
	after  int64         // files up to this number are in the image
	first  int64         // number of the first record after the image
}

// journalFile is a file of a pastJournal.
type journalFile struct {
	number int64
	name   string
	// inName is its data in hexadecimal digits; "" if the data is in the file.
	inName string
	// shared is nil unless the file is in the shared journal.
	shared *sharedFiles
}

func (j *pastJournal) sort(files []fsys.Info) {
	for _, file := range files {
		if n, ok := images.Number(file.Name); ok {
			j.images = append(j.images, n)
		} else if n, ok := fileNumber(file.Name); ok {
			j.files = append(j.files, journalFile{number: n, name: file.Name})
		} else if digits, rest, _ := strings.Cut(file.Name, "."); path.Ext(rest) == ".j" {
			if n, ok := fsys.Series("").Number(digits); ok {
				j.files = append(j.files, journalFile{number: n, name: file.Name, inName: strings.TrimSuffix(rest, ".j")})
			}
		}
	}
	slices.SortFunc(j.files, func(a, b journalFile) int { return cmp.Compare(a.number, b.number) })
	slices.Sort(j.images)
}

func fileName(n int64) string { return fmt.Sprintf("%06d.j", n) }

func fileNumber(name string) (int64, bool) {
	if path.Ext(name) != ".j" {
		return 0, false
	}
	return fsys.Series("").Number(strings.TrimSuffix(name, ".j"))
}

// loadImage applies the newest image, if any. Images are written atomically, so an
// incomplete one is corrupt.
func (j *pastJournal) loadImage(ctx context.Context, state *State) error {
	if len(j.images) == 0 {
		return nil
	}
	newest := j.images[len(j.images)-1]
	name := path.Join(j.dir, images.Name(newest))
	image, err := j.parse(ctx, journalFile{name: images.Name(newest)})
	if err == nil && !image.isWhole {
		err = ErrCorrupt
	}
	if err != nil {
		return fmt.Errorf("load image %s: %w", name, err)
	}
	for i, r := range image.frames {
		if err := state.load(r); err != nil {
			return fmt.Errorf("load image %s: record %d: %w: %w", name, i, ErrCorrupt, err)
		}
	}
	j.after, j.first = newest, image.first
	return nil
}

func (j *pastJournal) parse(ctx context.Context, file journalFile) (e entry, err error) {
	if file.shared != nil {
		var data []byte
		if data, err = file.shared.read(ctx, file.name); err == nil {
			e, err = parseFile(bufio.NewReader(bytes.NewReader(data)))
		}
	} else if file.inName == "" {
		e, err = readWith(ctx, j.folder.FS, path.Join(j.dir, file.name), parseFile)
	} else if e, err = parseFile(bufio.NewReader(hex.NewDecoder(strings.NewReader(file.inName)))); err != nil || !e.isWhole {
		err = fmt.Errorf("%w: the name has no whole records", ErrCorrupt) // no kill cuts a name
	}
	if err == nil && e.generation != 0 && e.generation != j.generation {
		err = fmt.Errorf("%w: a journal of generation %d", ErrCorrupt, e.generation)
	}
	return e, err
}

// replay applies the records after the image. Records that a retry wrote twice are applied once.
func (j *pastJournal) replay(ctx context.Context, state *State) error {
	var records []frame // those after the image; record i has number j.first+i
	files := slices.DeleteFunc(j.files, func(file journalFile) bool { return file.number <= j.after })
	name := func(i int) string { return path.Join(j.dir, files[i].name) }
	read := func(ctx context.Context, i int) (entry, error) { return j.parse(ctx, files[i]) }
	err := inOrder(ctx, len(files), read, func(i int, e entry, err error) error { // ignores an incomplete end; the next header reveals a gap
		switch {
		case err != nil:
			return fmt.Errorf("load journal %s: %w", name(i), err)
		case e.header == header{}:
			return nil // no header: the writer died or retried
		case e.first < j.first || e.first > j.first+int64(len(records)):
			return fmt.Errorf("load journal %s: %w: begins with record %d, expected at most %d",
				name(i), ErrCorrupt, e.first, j.first+int64(len(records)))
		}
		records = append(records[:e.first-j.first], e.frames...)
		return nil
	})
	if err != nil {
		return err
	}
	for i, r := range records {
		if err := state.load(r); err != nil {
			return fmt.Errorf("load journal %s: record %d: %w: %w", j.dir, j.first+int64(i), ErrCorrupt, err)
		}
	}
	return nil
}
