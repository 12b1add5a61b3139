package filetarget

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"path"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

// Settings configure a Target.
type Settings struct {
	// Find returns the opener for the file systems that Files describes.
	Find  fsys.Find
	Files fsys.Settings
	// Location is the folder that receives the files.
	Location string
	// Prefix starts every file name. NonConflict and Overwrite apply only to files whose names begin with
	// Scope, which is Prefix or its beginning.
	Prefix, Scope string
	// Infix follows "part-" in every file name.
	Infix string
	// ScopeExtension, if set, also limits the modes to the names that end with it.
	ScopeExtension string
	// Extension is the suffix of the file names, such as ".gz". OlderExtension is another one under which the stored
	// commit plan of a resumed run may publish them.
	Extension, OlderExtension string
	// Single replaces Prefix, Scope and Extension, if it has a name.
	Single Single
	// EmptyFile asks for a file without rows, if the run has no other.
	EmptyFile bool
	// Compose makes the files that Single and EmptyFile ask for.
	Compose Compose
	// Mode says what happens to existing files.
	Mode Mode
	// Sync makes an Overwrite a sync, unless it is nil. A Table then loads only Partition.
	Sync *rowsync.Settings
	// Transforms says that the job may hide values, so no copy of the old files may outlast its success.
	Transforms bool
	// RecordsAreFiles says that no record of a sync may be in a hidden folder.
	RecordsAreFiles bool
	// Versioned makes a Table put the files of each partition into a new folder.
	Versioned bool
	// EmptiesFirst makes a Table rename the old files of all partitions away before a new one appears.
	EmptiesFirst bool
	// Partition is that of all files, unless a Router writes them. Folders has the locations of the partitions that are
	// not at their names below Location. A Table needs both on an object store, where a file begins under its final name.
	Partition string
	Folders   map[string]string
	// Keys are the columns whose values name the folders of the files, in a Target that is no Table.
	Keys []string
	// Layout is set in a sync by log. It stands for the settings that decide how the files are read.
	Layout string
	// SyncScope names the partitions that a sync replaces, if the rows choose theirs.
	SyncScope string
	// SuccessFile asks for the file _SUCCESS when all files are visible.
	SuccessFile bool
	// Markers are written, empty, when all files are visible.
	Markers filesource.Markers
	// MaxFileBytes is the size after which a Writer begins the next file.
	MaxFileBytes int64
	// Compressed says that the size of a file is known only when it is closed.
	Compressed bool

	// Run is the run id. Planned is the time of the plan; it may be zero if no final names are needed.
	Run     string
	Planned time.Time
	// Earlier has the plan times of successful runs with the same id. Their files are replaced, unless
	// Continues is set, which means that this run reads only newer rows.
	Earlier   []time.Time
	Continues bool
	// Reads and Source come from plugins.Setup, and say which rows the run reads. Source may be nil.
	Reads  string
	Source plugins.SelectionComparer
	Log    *slog.Logger
}

// Target is the folder that a run writes files into. All files of the run are on its file
// system, and hidden from Hive and MapReduce by a leading dot until the commit.
//
//	the target exists                         it does not
//	<target>/                                 <parent>/
//	   part-00000-0000-00-<hash>  visible        <name>/               made by one rename
//	   .weft-<run>/                              .weft-<run>/
//	      g1/                                       g1/ ...
//	         0-1/                split-attempt      out/               becomes <name>
//	            000000           sealed file
//	      g2/ ...                a later generation
//	      _adopted-g2.json       attempts of g1 that continue
//	      _committing.json       the commit has begun
//	      replaced/              old files that cannot be moved out; see backup.go
//
// Prepare chooses the layout once. Later calls detect it from the location of the run's folder.
//
// A Target is not safe for concurrent use.
type Target struct {
	Settings

	fs fsys.FS // nil until the first call
	at fsys.Path
	// store is fs if that is an object store. It decides the publisher.
	store fsys.ObjectStore
	// owned is the lock that is held during the commit.
	owned ownership
	// noted is when this value last wrote the note of its commit.
	noted time.Time
	// found is the folder of the run, as Prepare or staging has last seen it.
	found stagingFolder
	// hasAudited says that this value has checked the sizes of all sealed files, for the commit plan that it has made.
	hasAudited bool
	// sealedRights are the listedRights that all sealed files had in the last audit; zero if they differ.
	sealedRights fsys.Info
	// keepsReceipt is set by KeepReceipt.
	keepsReceipt bool
}

var (
	_ plugins.Committer = (*Target)(nil)
	_ plugins.Checker   = (*Target)(nil)
)

// New returns a target. It does no I/O.
func New(s Settings) *Target { return &Target{Settings: s} }

// Short names for the two errors that steps ask about.
var (
	errExist    = fs.ErrExist
	errNotExist = fs.ErrNotExist
)

// Permissions of new files and folders, before the umask. The umask is that of the process on a local
// disk, and fs.permissions.umask-mode on HDFS. The target and its files get Hadoop's usual
// permissions, unless they replace others; see keptrights.go.
// Those who may write a folder may also write the folders that a run creates in it. Only they may
// read the folder of the run, which they need to complete or remove it.
const (
	dirPerm  fs.FileMode = 0o777
	filePerm fs.FileMode = 0o666
	// privatePerm is what fsys.MkdirForWriters gives a folder whose parent has no other writers.
	privatePerm fs.FileMode = 0o700
)

// Names inside the folder of the run.
const (
	outName      = "out"
	replacedName = "replaced"
	// Spark would read a file without the underscore for the pattern target/*, also after the run has failed.
	adoptedName = "_adopted-"
)

const (
	runFolderPrefix = ".weft-"
	successName     = "_SUCCESS"
)

// openFS opens the target's file system, unless it is open.
func (t *Target) openFS(ctx context.Context) error {
	if t.fs != nil {
		return nil
	}
	opener, err := t.Find(t.Files)
	if err != nil {
		return filesource.Fatal(plugins.ReasonConfig, "open target", "", err)
	}
	if t.at, err = opener.Resolve(t.Location); err != nil {
		return filesource.Fatal(plugins.ReasonConfig, "open target", "give the whole path: /data/out on the default file system, or file:///data/out", err)
	}
	if err := filesource.CheckUTF8("open target", t.at.String()); err != nil { // it may lie below the working folder
		return err
	}
	f, _, err := opener.Open(ctx, t.at.String())
	store, _ := fsys.AsObjectStore(f)
	if t.at.Name == "/" && !t.isFileServer() && store == nil { // on a file server the root is often the user's own folder
		return filesource.Fatal(plugins.ReasonConfig, "open target", "a local folder has three slashes: file:///data/out", errors.New("the root folder cannot be a target"))
	}
	if err != nil {
		return filesource.Classed("open target "+t.at.String(), err)
	}
	if err := fsys.CheckOneMount(f, t.at.Name); err != nil {
		return filesource.Fatal(plugins.ReasonConfig, "open target "+t.at.String(), "choose a folder within one mount point", err)
	}
	t.fs, t.store = f, store
	return nil
}

// isFileServer reports whether the target is on an FTP, FTPS or SFTP server.
func (t *Target) isFileServer() bool {
	scheme, _, _ := strings.Cut(t.Location, "://")
	return scheme == "ftp" || scheme == "ftps" || scheme == "sftp"
}

// isInHadoop reports whether the target is in HDFS, or behind a mount table.
func (t *Target) isInHadoop() bool { return t.at.Scheme == "hdfs" || t.at.Scheme == "viewfs" }

func (t *Target) folder() string { return runFolderPrefix + t.Run }
func (t *Target) inside() string { return path.Join(t.at.Name, t.folder()) }
func (t *Target) beside() string { return path.Join(path.Dir(t.at.Name), t.folder()) }

// location returns a name of this file system as a full location.
func (t *Target) location(name string) string {
	p := t.at
	p.Name = name
	return p.String()
}

// TargetInfo implements plugins.TargetDescriber.
func (t *Target) TargetInfo() plugins.TargetInfo {
	return plugins.TargetInfo{Folder: t.visiblePrefix, Resources: t.resources, Guarantee: t.Guarantee, Delivery: t.delivery(),
		Removal: t.Removal(), CountRemoved: t.CountRemoved, Sync: t.syncInfo(),
		FindRows: t.FindRows, Audit: t.Audit, CheckCommit: t.CheckCommit, DuplicateRows: t.DuplicateRows,
		KeepsOrder: t.Single.Name != ""} // a file with a fixed name is joined in the order of the splits
}

func (t *Target) visiblePrefix(ctx context.Context) (string, error) {
	if err := t.openFS(ctx); err != nil {
		return "", err
	}
	return strings.TrimSuffix(t.at.String(), "/") + "/" + t.scope(), nil
}

// resources returns the folder, or the single file.
func (t *Target) resources() []plugins.Resource {
	opener, err := t.Find(t.Files)
	if err != nil {
		return nil // the run reports it
	}
	at, err := opener.Resolve(t.Location)
	if err != nil {
		return nil
	}
	if t.Single.Channels <= 1 {
		at = at.Join(t.Single.Name)
	}
	return []plugins.Resource{{Dataset: filesource.DatasetOf(at)}}
}

// scope returns the beginning of all names that the mode applies to.
func (t *Target) scope() string {
	if t.Single.Name == "" || t.Single.OwnsFolder || t.Single.ClearsFolder || t.Single.Channels > 1 {
		return t.Scope
	}
	return t.Single.Name
}

// stagingFolder describes the folder of the run. The zero value stands for none.
type stagingFolder struct {
	name      string
	isPrivate bool
}

// isPrivate reports whether only its owner may write a folder. With an ACL, the bits of the group are its mask.
func isPrivate(dir fsys.Info) bool { return dir.Dir && dir.Perm&0o022 == 0 }

// staging finds the folder of the run; fs.ErrNotExist before Prepare, and after
// the end of the run.
func (t *Target) staging(ctx context.Context) (string, error) {
	t.found = stagingFolder{}
	return t.tryStagingPlaces(func(name string) error {
		info, err := t.fs.Stat(ctx, name)
		if err == nil {
			t.found = stagingFolder{name: name, isPrivate: isPrivate(info)}
		}
		return err
	})
}

// listStaging is staging for a caller that needs the entries of the folder.
func (t *Target) listStaging(ctx context.Context) (staging string, entries []fsys.Info, err error) {
	staging, err = t.tryStagingPlaces(func(name string) (err error) {
		entries, err = t.fs.List(ctx, name)
		return err
	})
	return staging, entries, err
}

// tryStagingPlaces returns the first place at which look finds the folder of the run.
func (t *Target) tryStagingPlaces(look func(name string) error) (string, error) {
	for _, name := range t.publisher().stagingPlaces() {
		if err := look(name); !errors.Is(err, errNotExist) && !errors.Is(err, fsys.ErrNotDir) { // the target may be a file
			return name, err
		}
	}
	return "", errNotExist
}

// isInPrivateStaging reports whether a new folder needs no rights for other users, because they may not write its parent.
func (t *Target) isInPrivateStaging(dir string) bool {
	return t.found.isPrivate && t.found.name == path.Dir(dir)
}

func generationName(generation int64) string { return fmt.Sprintf("g%d", generation) }

func attemptName(a plugins.Attempt) string { return fmt.Sprintf("%d-%d", a.Split.ID, a.Number) }

// hash identifies the files of this run. It also differs from the hash of an earlier run with the same
// id whose run folder was deleted, as when a day is loaded again.
func (t *Target) hash() string { return hashOf(t.Run, t.Planned) }

func hashOf(run string, planned time.Time) string {
	sum := sha256.Sum256([]byte(run + "\n" + planned.UTC().Format(time.RFC3339Nano)))
	return hex.EncodeToString(sum[:6])
}

// isFromThisRun reports whether this run wrote a visible file. A new ApplicationMaster sees such files
// after an interrupted commit.
func (t *Target) isFromThisRun(name string) bool {
	if len(t.Keys) > 0 {
		name = path.Base(name)
	}
	name, hasPrefix := strings.CutPrefix(strings.TrimSuffix(name, t.Markers.Suffix), t.Prefix)
	return hasPrefix && strings.HasPrefix(name, groupPrefixOf(name)+"part-") && strings.Contains(name, "-"+t.hash())
}

// listExisting lists the visible files and folders that the mode applies to. Files of this run are
// left out.
func (t *Target) listExisting(ctx context.Context) (files, folders []fsys.Info, err error) {
	entries, err := t.listEntries(ctx)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, nil, filesource.Classed("list target", err)
	}
	if entries, err = t.withUnlistedSingle(ctx, entries); err != nil {
		return nil, nil, filesource.Classed("look at target", err)
	}
	for _, e := range entries {
		switch {
		case filesource.Hidden(e.Name), e.Name == t.Markers.File, !t.concerns(e), !e.Dir && t.isFromThisRun(e.Name):
		case e.Dir && t.store != nil && len(folders) == 0: // it may be only a marker; one real folder decides
			if hasFiles, err := filesource.HasFiles(ctx, t.fs, path.Join(t.at.Name, e.Name)); err != nil {
				return nil, nil, filesource.Classed("list target", err)
			} else if hasFiles {
				folders = append(folders, e)
			}
		case e.Dir:
			folders = append(folders, e)
		default:
			files = append(files, e)
		}
	}
	return files, folders, nil
}
