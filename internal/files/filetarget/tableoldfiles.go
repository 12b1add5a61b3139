package filetarget

import (
	"context"
	"errors"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
)

// OldFiles are the files that a folder has before it becomes that of a table or partition. Their names are paths below it.
type OldFiles []fsys.Info

// Look says whether a location is a folder, and whether it may have visible files.
func (t Table) Look(ctx context.Context, location string) (exists, isFilled bool, _ error) {
	dir, err := t.nameOf(ctx, location)
	if err != nil {
		return false, false, err
	}
	entries, err := t.visible(ctx, dir)
	switch {
	case errors.Is(err, errNotExist), errors.Is(err, fsys.ErrNotDir):
		return false, false, nil
	case errors.Is(err, fs.ErrPermission):
		return true, true, nil
	}
	return true, len(entries) > 0, filesource.Classed("list "+location, err)
}

// IsMissing reports whether nothing has the name of a location. It is false after an error, which the next call meets too.
func (t Table) IsMissing(ctx context.Context, location string) bool {
	dir, err := t.nameOf(ctx, location)
	if err == nil {
		_, err = t.fs.List(ctx, dir)
	}
	return errors.Is(err, errNotExist)
}

// FindOldFiles lists the visible files below a location that are not empty. It leaves out those of this run, and those
// of earlier runs with its id that the commit replaces.
func (t Table) FindOldFiles(ctx context.Context, location string) (OldFiles, error) {
	found, err := t.readTree(ctx, location)
	var old OldFiles
	for _, name := range slices.Sorted(maps.Keys(found.files)) {
		isOwn := t.isFromThisRun(name) || t.repeats() && t.isFromEarlierRun(name)
		if f := found.files[name]; f.Size > 0 && !isOwn {
			old = append(old, f)
		}
	}
	return old, err
}

// HasRunFolder reports whether a run with this id has begun to write into the table, and has left its folder there.
func (t Table) HasRunFolder(ctx context.Context) (bool, error) {
	if err := t.openFS(ctx); err != nil {
		return false, err
	}
	exists, err := fsys.Exists(ctx, t.fs, t.inside())
	return exists, filesource.Classed("look at target", err)
}

// Without leaves out the files of a run with the plan of that time.
func (old OldFiles) Without(run string, planned time.Time) OldFiles {
	mark := "-" + hashOf(run, planned)
	return slices.DeleteFunc(slices.Clone(old), func(f fsys.Info) bool { return strings.Contains(f.Name, mark) })
}

var ownFileName = lazyregexp.New(`part-.*\d{4}-\d{2,}-[0-9a-f]{12}(\.|$)`)

// HasAnyOfWeft reports whether a file has a name as weft gives them.
func (old OldFiles) HasAnyOfWeft() bool {
	return slices.ContainsFunc(old, func(f fsys.Info) bool { return ownFileName().MatchString(path.Base(f.Name)) })
}

// Span returns when the oldest and the newest file were written. Both are zero without files.
func (old OldFiles) Span() (oldest, newest time.Time) {
	if len(old) == 0 {
		return oldest, newest
	}
	byTime := func(a, b fsys.Info) int { return a.ModTime.Compare(b.ModTime) }
	return slices.MinFunc(old, byTime).ModTime, slices.MaxFunc(old, byTime).ModTime
}
