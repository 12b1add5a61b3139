package filetarget

import (
	"context"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/plugins"
)

// Table is a Target whose files go into the folders of partitions. The folder of the run is
// always inside the folder of the table. The Mode applies to each partition by itself:
//
//   - A new partition appears by one rename.
//   - An overwrite renames the old folder away and the new one into its place.
//   - All other files are moved one by one, the old ones first. That includes an overwrite of the
//     table's own folder or of one outside it, whose permissions and quota must stay.
//
// On an object store all new files appear one by one, and then the old ones are deleted.
//
// With Settings.Versioned each partition gets a new folder instead, and the old one stays as it is.
type Table struct{ *Target }

// Partition is a folder that a commit may change.
type Partition struct {
	// Name is the plugins.File.Partition of its files: "dt=2026-03-01", or "" in a table
	// without partitions.
	Name string
	// Location is the folder.
	Location string
	// IsLoaded says that the Mode applies. Other partitions only lose the files of earlier runs
	// with this id.
	IsLoaded bool
	// IsMissing says that the caller has just found no folder at Location, so that it is not listed again.
	IsMissing bool
}

// Content is the size of what a query reads in a folder.
type Content struct {
	Files int64 `json:"files"`
	Bytes int64 `json:"bytes"`
}

func (c *Content) add(fileBytes int64) { c.Files, c.Bytes = c.Files+1, c.Bytes+fileBytes }

// Prepare makes the folders of the table and of the run.
func (t Table) Prepare(ctx context.Context) error {
	if err := t.openFS(ctx); err != nil {
		return err
	}
	err := errNotExist // an object store does not notice a missing parent
	if t.store == nil {
		err = t.prepareInside(ctx, t.listOldPartition)
	}
	if errors.Is(err, errNotExist) {
		if err = fsys.MkdirAllShared(ctx, t.fs, t.at.Name, dirPerm); err == nil {
			err = t.prepareInside(ctx, t.listOldPartition)
		}
	}
	return filesource.Classed(t.at.String(), err)
}

// Check checks the permissions and the free space of the table's folder.
func (t Table) Check(ctx context.Context) []plugins.Finding {
	if err := t.openFS(ctx); err != nil {
		return []plugins.Finding{plugins.FindingOf("table", err)}
	}
	if t.store != nil {
		return t.publisher().checkFolder(ctx, nil)
	}
	for dir := t.at.Name; ; dir = path.Dir(dir) {
		info, err := t.fs.Stat(ctx, dir)
		if err == nil {
			return append([]plugins.Finding{t.checkWritable(ctx, dir, info)}, t.checkSpace(ctx, dir)...)
		}
		if !errors.Is(err, errNotExist) || dir == "/" {
			return []plugins.Finding{plugins.FindingOf("table", filesource.Classed("look at target", err))}
		}
	}
}

// Repeats reports whether the commit removes the files of earlier runs with this id.
func (t Table) Repeats() bool { return t.repeats() }

// Own waits until no other run replaces files of the table, unless this one appends in place. The last
// operation of the commit, or Close, ends the ownership.
func (t Table) Own(ctx context.Context) error {
	if err := t.openFS(ctx); err != nil {
		return err
	}
	if t.store == nil && t.needsLock() && t.owned.hold == nil && t.takeIn(ctx, path.Join(t.at.Name, ownerName)) == nil {
		return nil // a lock inside the table shows that this exists
	}
	if there, err := fsys.Exists(ctx, t.fs, t.at.Name); err != nil {
		return filesource.Classed(t.at.String(), err)
	} else if !there {
		return t.gone(errors.New("the folder is gone: the table was dropped or renamed"))
	}
	return t.own(ctx)
}

// CheckOwner returns an error if another run has taken the table over.
func (t Table) CheckOwner(ctx context.Context) error {
	return filesource.Classed("", t.checkOwner(ctx))
}

// SameServer compares the authorities of two locations. A metastore may add the default port to a NameNode.
func SameServer(a, b string) bool {
	return strings.EqualFold(strings.TrimSuffix(a, ":8020"), strings.TrimSuffix(b, ":8020"))
}

// nameOf returns the name of a location on the file system of the table.
func (t Table) nameOf(ctx context.Context, location string) (string, error) {
	if err := t.openFS(ctx); err != nil {
		return "", err
	}
	at, err := fsys.Parse(location)
	if err == nil && (at.Scheme != "" && at.Scheme != t.at.Scheme || at.Authority != "" && !SameServer(at.Authority, t.at.Authority)) {
		err = fmt.Errorf("it is on another file system than its table, %s", t.at)
	}
	if err == nil {
		err = fsys.CheckOneMount(t.fs, t.at.Name, at.Name)
	}
	if err != nil {
		return "", filesource.Fatal(plugins.ReasonConfig, "write to the partition at "+location, "drop the partition, or move it to the table", err)
	}
	return at.Name, nil
}

// visible lists a folder without its hidden names.
func (t *Target) visible(ctx context.Context, dir string) ([]fsys.Info, error) {
	entries, err := t.fs.List(ctx, dir)
	return slices.DeleteFunc(entries, func(e fsys.Info) bool { return filesource.Hidden(e.Name) }), err
}

// tree has the files that a query reads in a folder, by their paths below it.
type tree struct {
	dir   string
	files map[string]fsys.Info
}

// readTree lists a location. A missing folder has no files.
func (t Table) readTree(ctx context.Context, location string) (found tree, err error) {
	if found.dir, err = t.nameOf(ctx, location); err != nil {
		return found, err
	}
	found.files = map[string]fsys.Info{}
	err = t.walk(ctx, found.dir, fsys.Info{Dir: true}, func(f fsys.Info) { found.files[f.Name] = f })
	return found, filesource.Classed("list "+location, err)
}

// walk visits an entry of dir if it is a file, or else the visible files below it. Their names are paths below dir.
func (t Table) walk(ctx context.Context, dir string, e fsys.Info, visit func(fsys.Info)) error {
	if !e.Dir {
		visit(e)
		return nil
	}
	entries, err := t.visible(ctx, path.Join(dir, e.Name))
	for _, child := range entries {
		child.Name = path.Join(e.Name, child.Name)
		if err := t.walk(ctx, dir, child, visit); err != nil {
			return err
		}
	}
	return ignoreMissing(err)
}

// Measure returns what a folder holds now.
func (t Table) Measure(ctx context.Context, location string) (c Content, _ error) {
	found, err := t.readTree(ctx, location)
	for _, f := range found.files {
		c.add(f.Size)
	}
	return c, err
}

// DuplicateRows is plugins.TargetInfo.DuplicateRows, for each folder as Target does.
func (t Table) DuplicateRows(ctx context.Context, ops []plugins.Op) (string, error) {
	if err := t.openFS(ctx); err != nil || t.Mode == Overwrite {
		return "", err
	}
	folders, err := writtenBy(ops)
	if err != nil {
		return "", err
	}
	for dir, written := range folders {
		if doubled, err := t.folderAt(dir).doubled(ctx, written); doubled != "" || err != nil {
			return doubled, err
		}
	}
	return "", nil
}

// folderAt returns a folder of the table's file system as a Target.
func (t Table) folderAt(dir string) *Target {
	folder := &Target{Settings: t.Settings, fs: t.fs, store: t.store, at: t.at}
	folder.at.Name = dir
	return folder
}

// SealedFile finds file number roll of a unit: where it was sealed, or in the folder of its partition.
func (t Table) SealedFile(ctx context.Context, unit plugins.Manifest, roll int, location string) (filesource.File, error) {
	dir, err := t.nameOf(ctx, location)
	if err != nil {
		return filesource.File{}, err
	}
	return t.folderAt(dir).sealed(ctx, unit, roll, unit.Files[roll])
}
