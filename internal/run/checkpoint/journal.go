package checkpoint

import (
	"context"
	"io"
	"iter"
	"path"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// Append writes an image after compactAfter files, or after one file for each imageBytesPerFile of the last image if
// that is more. So the cost of images for each file has a limit, and a successor reads few files.
const (
	compactAfter      = 64
	imageBytesPerFile = 128 << 10
)

// maxWriteTries is how often a journalStore tries to write one batch of records.
const maxWriteTries = 3

// journalStore holds the encoded journal of one generation, and fences the earlier ones. It is not safe
// for concurrent use. A method that writes returns ErrFenced if a later generation has taken over.
type journalStore interface {
	// fence stops all earlier generations from writing. It works on a corrupt journal, too.
	fence(ctx context.Context) error
	// open fences, loads the state, and prepares for write. isNew says that the folder had no journal before the claim.
	open(ctx context.Context, isNew bool) (*State, error)
	// write stores a batch of records durably.
	write(ctx context.Context, data []byte) error
	// putImage stores all records that write has confirmed, and removes what they replace.
	putImage(ctx context.Context, pieces [][]byte) error
	// removePredecessors removes what the first image has replaced.
	removePredecessors(ctx context.Context) error
	// putCommit stores the commit plan, or returns fs.ErrExist.
	putCommit(ctx context.Context, c *Commit) error
	// setAside moves the state of the run to the folder backup, and leaves an empty journal. It follows fence.
	setAside(ctx context.Context, backup string) error

	// read loads the state. findCommit returns the file of the commit plan; without a plan it returns fs.ErrNotExist,
	// or a file that is missing. Both need no generation, and change nothing.
	read(ctx context.Context) (*State, error)
	findCommit(ctx context.Context) (string, error)
}

// journalStore returns the store that suits the folder. Readers pass the generation 0.
func (f Folder) journalStore(generation int64) journalStore {
	if store, ok := fsys.AsObjectStore(f.FS); ok {
		return &objectJournal{folder: f, store: store, generation: generation}
	}
	return f.fileJournal(generation)
}

func (f Folder) fileJournal(generation int64) *fileJournal {
	return &fileJournal{folder: f, generation: generation, dir: path.Join(f.Dir, liveJournals.Name(generation))}
}

// Journal is the journal of the current generation. It is safe for concurrent use.
type Journal struct {
	folder     Folder
	generation int64
	skipped    int64 // the last generation that StartAfter has used up

	// busy has an element while a method runs. A mutex would stop the clock of a simulation.
	busy    chan struct{}
	lock    io.Closer // of the run folder; nil on file systems without locks
	store   journalStore
	first   int64     // number of the next record
	log     recordLog // of all generations
	imageIn int       // files until the next image
	// hasPredecessors says that the next image replaces journals of earlier generations.
	hasPredecessors bool
}

// enter waits until no other method runs. The caller must call leave.
func (j *Journal) enter() { j.busy <- struct{}{} }
func (j *Journal) leave() { <-j.busy }

// Generation returns the journal's generation, counted from 1.
func (j *Journal) Generation() int64 { return j.generation }

// PutResult stores the result. It returns ErrFenced if a later generation was claimed, whose result
// must stay.
func (j *Journal) PutResult(ctx context.Context, r *job.Result) error {
	if j.folder.shared != nil && r.State == job.StateSucceeded { // RemoveFailure could not remove any other result there
		data, err := encode(resultName, r)
		if err != nil {
			return err
		}
		if isStored, err := j.share(ctx, resultName, data); isStored || err != nil {
			return err
		}
	}
	if err := j.folder.checkNewest(ctx, j.generation); err != nil {
		return err
	}
	return j.folder.PutResult(ctx, r)
}

// Append stores records durably in one file, so pass as many as possible in one call. It
// returns ErrFenced if another generation has taken over. After any error the records may or
// may not be stored, and the caller must end its generation.
func (j *Journal) Append(ctx context.Context, records ...Record) error {
	j.enter()
	defer j.leave()
	data, err := j.encode(records)
	if err != nil {
		return err
	}
	if err := j.store.write(ctx, data); err != nil {
		return err
	}
	j.first += int64(len(records))
	j.log.add(data[headerBytes:])
	for _, r := range records {
		if r.Unit != nil {
			j.log.count(r.Unit)
		}
	}
	if j.imageIn--; j.imageIn <= 0 {
		return j.compact(ctx)
	}
	return nil
}

func (j *Journal) encode(records []Record) (data []byte, err error) {
	data = appendHeader(nil, header{generation: j.generation, first: j.first})
	for _, r := range records {
		if data, err = appendRecord(data, r); err != nil {
			return nil, err
		}
	}
	return data, nil
}

// PutCommit stores the commit plan before it is applied. It returns fs.ErrExist if there is
// one, which must be applied instead. It returns ErrFenced after a takeover or a start from
// scratch.
func (j *Journal) PutCommit(ctx context.Context, c *Commit) error {
	j.enter()
	defer j.leave()
	return j.store.putCommit(ctx, c)
}

// Compact writes an image of the whole state and removes the files that it replaces, including the predecessors'
// journals. Call it once after Open. A large journal leaves that to a later Append, so that the run continues soon.
func (j *Journal) Compact(ctx context.Context) error {
	j.enter()
	defer j.leave()
	if j.hasPredecessors = len(j.log.blocks)+len(j.log.tail) > 0; !j.hasPredecessors || j.log.isLarge() {
		return nil
	}
	return j.compact(ctx)
}

func (j *Journal) compact(ctx context.Context) error {
	j.imageIn = max(compactAfter, j.log.blockedBytes/imageBytesPerFile)
	head := appendHeader(nil, header{generation: j.generation, first: j.first})
	if err := j.store.putImage(ctx, append([][]byte{head}, j.log.image()...)); err != nil || !j.hasPredecessors {
		return err
	}
	j.hasPredecessors = false
	return j.store.removePredecessors(ctx)
}

// Units returns the units that all generations have stored, in the order of splits and sequences. It decodes each.
func (j *Journal) Units() []plugins.Manifest {
	j.enter()
	defer j.leave()
	return j.log.decodeUnits("")
}

// EachUnit returns the current Units in the order of the journal. Each pass decodes them again, one at a time.
func (j *Journal) EachUnit() iter.Seq[plugins.Manifest] {
	j.enter()
	defer j.leave()
	log := j.log.clone()
	return log.eachUnit("")
}

// UnitsWithDirtyRows is Units, but may leave out those without a file of dirty rows.
func (j *Journal) UnitsWithDirtyRows() []plugins.Manifest {
	j.enter()
	defer j.leave()
	return j.log.decodeUnits(`"dirty_file":`)
}

// UnitsWithNotes is Units, but may leave out those without notes.
func (j *Journal) UnitsWithNotes() []plugins.Manifest {
	j.enter()
	defer j.leave()
	return j.log.decodeUnits(`"notes":`)
}

// Hash returns the sum of the hashes of all Units.
func (j *Journal) Hash() uint64 {
	j.enter()
	defer j.leave()
	return j.log.hash
}

// Close unlocks the run folder. Appended records are durable without it. It may be called twice.
func (j *Journal) Close() error {
	j.enter()
	defer j.leave()
	if j.lock == nil {
		return nil
	}
	err := j.lock.Close()
	j.lock = nil
	return err
}
