package checkpoint

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"time"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// Only the owner may read the run folder.
const (
	dirPerm  fs.FileMode = 0o700
	filePerm fs.FileMode = 0o600
)

// maxFileBytes limits a file of the run folder. A plan may have very many splits. Only tests change it.
var maxFileBytes int64 = 1 << 30

// Names inside a run folder.
const (
	specName   = "spec.json"
	planName   = "plan.json"
	masterName = "am.json"
	commitName = "commit.json"
	resultName = "result.json"
	dirtyName  = "dirty"
	keysName   = "synckeys"
)

// Numbered names inside a run folder.
const (
	submissions    fsys.Series = "submit-"
	generations    fsys.Series = "gen-"
	liveJournals   fsys.Series = "live-"
	fencedJournals fsys.Series = "fenced-"
	images         fsys.Series = "image-"
	backups        fsys.Series = "before-"
)

// Folder is a run's folder. It is a value; its methods do the I/O.
type Folder struct {
	// FS holds the folder, Dir is its name there.
	FS  fsys.FS
	Dir string

	// shared is nil unless SharedJournal.For has returned the folder.
	shared *SharedJournal
}

// Create creates the folder, its parents and the folder of dirty rows, and stores the format
// of a new run. The folder may already exist.
func (f Folder) Create(ctx context.Context) error {
	if f.IsOnObjectStore() { // it needs no folders
		if err := f.CheckStore(ctx); err != nil {
			return err
		}
		return f.putFormat(ctx)
	}
	for _, dir := range []string{f.Dir, f.DirtyDir()} {
		if err := fsys.MkdirAll(ctx, f.FS, dir, dirPerm); err != nil {
			return fmt.Errorf("create run folder: %w", err)
		}
	}
	return f.putFormat(ctx)
}

// KeyDir is where a sync keeps the keys of its rows until its commit.
func (f Folder) KeyDir() string { return path.Join(f.Dir, keysName) }

// DirtyDir is the folder of dirty rows.
func (f Folder) DirtyDir() string { return path.Join(f.Dir, dirtyName) }

// PutSpec stores the spec of a new run. fs.ErrExist if the run has one.
func (f Folder) PutSpec(ctx context.Context, s *job.Spec) error {
	return f.putNew(ctx, specName, s)
}

// Spec returns the run's spec; fs.ErrNotExist if it has none.
func (f Folder) Spec(ctx context.Context) (*job.Spec, error) {
	if parent, ok := f.Parent(); ok {
		return f.specOfTable(ctx, parent)
	}
	return get[job.Spec](ctx, f, specName)
}

// ReplaceSpec stores the spec of a run that starts again.
func (f Folder) ReplaceSpec(ctx context.Context, s *job.Spec) error {
	if err := f.raiseFormat(ctx); err != nil {
		return err
	}
	return f.put(ctx, specName, s)
}

// PutResult stores the result. It replaces the one from before a resume.
func (f Folder) PutResult(ctx context.Context, r *job.Result) error {
	return f.put(ctx, resultName, r)
}

// RemoveFailure removes the result of a run that has failed or was killed, because the run continues.
func (f Folder) RemoveFailure(ctx context.Context) error {
	result, err := f.Result(ctx)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil || result.State == job.StateSucceeded {
		return err
	}
	return f.FS.Remove(ctx, path.Join(f.Dir, resultName))
}

// Result returns how the run ended; fs.ErrNotExist while it has not.
func (f Folder) Result(ctx context.Context) (*job.Result, error) {
	return get[job.Result](ctx, f, resultName)
}

// Master is the address of the current ApplicationMaster.
type Master struct {
	// Generation of the master.
	Generation int64 `json:"generation"`
	// Address is host:port of its umbilical.
	Address string `json:"address"`
}

// PutMaster publishes the address of the ApplicationMaster. It may briefly overwrite that of
// a successor, so readers compare the generation.
func (f Folder) PutMaster(ctx context.Context, m Master) error {
	return f.put(ctx, masterName, &m)
}

// Master returns the address of the ApplicationMaster; fs.ErrNotExist if none is published.
func (f Folder) Master(ctx context.Context) (*Master, error) { return get[Master](ctx, f, masterName) }

// putNew creates a file atomically, unless it exists.
func (f Folder) putNew(ctx context.Context, name string, v any) error {
	data, err := encode(name, v)
	if err != nil {
		return err
	}
	return fsys.WriteFileOnce(ctx, f.FS, path.Join(f.Dir, name), data, filePerm)
}

// put creates or replaces a file atomically.
func (f Folder) put(ctx context.Context, name string, v any) error {
	data, err := encode(name, v)
	if err != nil {
		return err
	}
	return fsys.ReplaceFile(ctx, f.FS, path.Join(f.Dir, name), data, filePerm)
}

func encode(name string, v any) ([]byte, error) {
	marshal := func(v any) ([]byte, error) { return json.MarshalIndent(v, "", " ") }
	if name == tableListName || name == commitName {
		marshal = json.Marshal // they may list millions of files, and indenting copies it
	}
	data, err := marshal(v)
	if err != nil {
		return nil, fmt.Errorf("encode %s: %w", name, err)
	}
	return append(data, '\n'), checkSize(name, data)
}

// checkSize refuses the content of a file that could not be read again.
func checkSize(name string, data []byte) error {
	if size := int64(len(data)); size >= maxFileBytes {
		return &plugins.Error{Class: plugins.Fatal, Reason: job.ReasonCheckpoint, Op: "store " + name,
			Err:  fmt.Errorf("it has %d MiB, and a successor could read only %d MiB", size>>20, maxFileBytes>>20),
			Hint: "divide the work among several runs"}
	}
	return nil
}

func get[T any](ctx context.Context, f Folder, name string) (*T, error) {
	data, err := fsys.ReadFile(ctx, f.FS, path.Join(f.Dir, name), maxFileBytes)
	if err != nil {
		data, err = f.readShared(ctx, name, err)
	}
	if err != nil {
		return nil, err
	}
	v := new(T)
	if err := json.Unmarshal(data, v); err != nil {
		return nil, fmt.Errorf("read %s: %w: %w", path.Join(f.Dir, name), ErrCorrupt, err)
	}
	return v, nil
}

func ignoreAbsent(err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}

// Root holds all runs and the state that they share. It is the staging folder on a cluster,
// and ~/.weft locally.
//
//	<root>/runs/<run id>/          a run folder
//	<root>/succeeded/<run id>.zip  a run folder that clean.auto has packed
//	<root>/known-columns/<job>/<table>.json the columns of a source, if the job hides some
//	<root>/known-tables/<job>.json the source tables of the newest run of a job with many tables
//	<root>/kept-plans/<job>.json   the plans of the tables that a sync has found unchanged
//	<root>/successes/<job>.json    when a monitored job and its tables have last succeeded
//	<root>/jobs/<job>/<source>/    the positions of an incremental job; see Position
type Root struct {
	FS  fsys.FS
	Dir string
	// Location is the root as users write it, if that is not Dir. Hints use it.
	Location string
	// Table, if set, selects the positions of this table in jobs with many tables.
	Table string
}

const runsName = "runs"

// Run returns the folder of a run, or of one of its tables. Any other id is mapped by job.ID.
func (r Root) Run(id string) Folder {
	if parent, _, ok := job.CutTableRun(id); ok {
		return r.Run(parent).Table(id)
	}
	return Folder{FS: r.FS, Dir: path.Join(r.Dir, runsName, job.ID(id))}
}

// keyName holds the run's key, which encrypts the secrets in spec.json. Only the
// owner of the run folder can read it (0700, 0600). On an object store, the store's policy decides.
const keyName = "key"

// PutKey stores the key of a new run atomically, because another process may submit the same
// run concurrently. It returns fs.ErrExist if the run has one.
func (f Folder) PutKey(ctx context.Context, key []byte) error {
	if err := fsys.WriteFileOnce(ctx, f.FS, path.Join(f.Dir, keyName), key, filePerm); err != nil {
		return fmt.Errorf("put key of the run: %w", err)
	}
	return nil
}

// Key returns the run's key; fs.ErrNotExist if it has none.
func (f Folder) Key(ctx context.Context) ([]byte, error) {
	f, _ = f.Parent()
	return fsys.ReadFile(ctx, f.FS, path.Join(f.Dir, keyName), 1<<10)
}

// binaryName is the file that names the run's uploaded program.
const binaryName = "binary.json"

// Binary is the uploaded program of a run.
type Binary struct {
	// URI is its location.
	URI string `json:"uri"`
}

// PutBinary stores which program the run's newest application uses. This protects the
// program from removal.
func (f Folder) PutBinary(ctx context.Context, b Binary) error {
	return f.put(ctx, binaryName, &b)
}

// Binary returns the program that the run uses; fs.ErrNotExist if it has never
// been submitted.
func (f Folder) Binary(ctx context.Context) (*Binary, error) { return get[Binary](ctx, f, binaryName) }

// Began returns when the run's first generation was claimed. That file never changes, even
// if the run starts again.
func (f Folder) Began(ctx context.Context) (time.Time, error) {
	info, err := f.FS.Stat(ctx, path.Join(f.Dir, generations.Name(1)))
	if err != nil {
		return time.Time{}, fmt.Errorf("find when the run began: %w", err)
	}
	return info.ModTime, nil
}

// Root returns the state folder of a folder that Root.Run has returned.
func (f Folder) Root() Root {
	run, _ := f.Parent()
	return Root{FS: f.FS, Dir: path.Dir(path.Dir(run.Dir))}
}

// Totals returns the counters and the hash of all rows of some units.
func Totals(units []plugins.Manifest) (counters plugins.Counters, hash uint64) {
	for _, u := range units {
		counters.Add(u.Counters)
		hash += u.Hash
	}
	return counters, hash
}
