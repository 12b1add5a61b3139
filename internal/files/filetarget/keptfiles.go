package filetarget

import (
	"context"
	"errors"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/fsys"
)

// NewestKept returns some of the files that an append adds to, the newest first. It leaves out empty files, and those whose
// names accept refuses. It lists the target once, and opens no file.
func (t *Target) NewestKept(ctx context.Context, most int, accept func(name string) bool) ([]filesource.File, error) {
	if t.Mode != Append || t.Single.Name != "" {
		return nil, nil
	}
	return t.NewestFiles(ctx, most, accept)
}

// NewestOfOtherDay is NewestKept for the newest other day with files, if the target has a date in its name.
func (t *Target) NewestOfOtherDay(ctx context.Context, most int, accept func(name string) bool) ([]filesource.File, error) {
	series, err := t.Series(ctx)
	if err != nil {
		return nil, err
	}
	for day, err := range series.Days(ctx) {
		if err != nil {
			return nil, err
		}
		if day.Order == 0 {
			continue
		}
		if files, err := t.ofDay(day.Name).NewestFiles(ctx, most, accept); err != nil || len(files) > 0 {
			return files, err
		}
	}
	return nil, nil
}

// NewestOfOtherPartition is NewestKept for a folder beside the target, if both have names such as region=cn. It tries only a few.
func (t *Target) NewestOfOtherPartition(ctx context.Context, most int, accept func(name string) bool) ([]filesource.File, error) {
	if err := t.openFS(ctx); err != nil {
		return nil, err
	}
	parent, own := path.Split(t.at.Name)
	key, _, isPartition := strings.Cut(own, "=")
	if !isPartition {
		return nil, nil
	}
	names, err := t.FoldersAbove(ctx, 1)
	if err != nil {
		return nil, err
	}
	names = slices.DeleteFunc(names, func(name string) bool { return name == own || !strings.HasPrefix(name, key+"=") })
	for _, name := range names[:min(most, len(names))] {
		other := &Target{Settings: t.Settings, fs: t.fs, at: t.at, store: t.store}
		other.at.Name = parent + name
		if files, err := other.NewestFiles(ctx, most, accept); err != nil || len(files) > 0 {
			return files, err
		}
	}
	return nil, nil
}

// NewestFiles is NewestKept for each mode.
func (t *Target) NewestFiles(ctx context.Context, most int, accept func(name string) bool) (newest []filesource.File, _ error) {
	if err := t.openFS(ctx); err != nil {
		return nil, err
	}
	files, _, err := t.listExisting(ctx)
	if errors.Is(err, fs.ErrPermission) || errors.Is(err, fsys.ErrNotDir) { // one may write into a folder without reading it
		return nil, nil
	}
	files = slices.DeleteFunc(files, func(f fsys.Info) bool {
		return f.Size == 0 || !accept(f.Name) || t.repeats() && t.isFromEarlierRun(f.Name)
	})
	sortNewestFirst(files)
	for _, f := range files[:min(most, len(files))] {
		folder, base := path.Split(t.location(path.Join(t.at.Name, f.Name)))
		newest = append(newest, filesource.File{Folder: folder, Name: base, End: f.Size, Size: f.Size, ModTime: f.ModTime.UnixMilli()})
	}
	return newest, err
}

// FoldersAbove returns the names of the subfolders of a folder that is some levels above the target.
func (t *Target) FoldersAbove(ctx context.Context, levels int) (names []string, _ error) {
	if err := t.openFS(ctx); err != nil {
		return nil, err
	}
	above := t.at.Name
	for range levels {
		above = path.Dir(above)
	}
	entries, err := t.fs.List(ctx, above)
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, fs.ErrPermission) || errors.Is(err, fsys.ErrNotDir) {
		return nil, nil
	}
	for _, e := range entries {
		if e.Dir {
			names = append(names, e.Name)
		}
	}
	return names, filesource.Classed("list "+t.location(above), err)
}
