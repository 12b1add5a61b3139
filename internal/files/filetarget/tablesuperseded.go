package filetarget

import (
	"context"
	"encoding/json"
	"errors"
	"maps"
	"path"
	"slices"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/plugins"
)

// A versioned commit leaves the old files in their folders for queries that still run. It lists them in
// .weft-<run>/replaced/<hash>.json, where weft clean also finds the lists of earlier runs with this id.

// fileTimes has the modification time of files in milliseconds, by their paths below a folder.
type fileTimes map[string]int64

// readTimes lists the visible files below a folder, which may be missing.
func (t Table) readTimes(ctx context.Context, dir string) (fileTimes, error) {
	return t.timesOf(ctx, dir, []fsys.Info{{Dir: true}})
}

// timesOf is readTimes for a folder whose visible entries are known.
func (t Table) timesOf(ctx context.Context, dir string, entries []fsys.Info) (fileTimes, error) {
	times := fileTimes{}
	for _, e := range entries {
		if err := t.walk(ctx, dir, e, func(f fsys.Info) { times[f.Name] = f.ModTime.UnixMilli() }); err != nil {
			return nil, err
		}
	}
	return times, nil
}

const listExtension = ".json"

func (t *Target) supersededList() string {
	return path.Join(t.inside(), replacedName, t.hash()+listExtension)
}

// listSuperseded adds the operation that stores the old files of folders.
func (p *planner) listSuperseded(folders map[string]fileTimes) {
	data, err := json.Marshal(folders)
	p.err = errors.Join(p.err, err)
	to := p.supersededList()
	p.add(doWrite, "list the old files in "+to, step{To: to, Text: string(data)})
}

// readSuperseded reads all lists.
func (t Table) readSuperseded(ctx context.Context) (map[string]fileTimes, error) {
	const limitBytes = 64 << 20
	dir, folders := path.Join(t.inside(), replacedName), map[string]fileTimes{}
	lists, err := t.fs.List(ctx, dir)
	for _, list := range lists {
		if path.Ext(list.Name) != listExtension {
			continue
		}
		data, err := fsys.ReadFile(ctx, t.fs, path.Join(dir, list.Name), limitBytes)
		if err == nil {
			err = json.Unmarshal(data, &folders)
		}
		if err != nil {
			return nil, err
		}
	}
	return folders, ignoreMissing(err)
}

// Superseded is a folder with files that the table no longer uses.
type Superseded struct {
	plugins.Leftover
	names []string
}

// FindSuperseded returns the listed files that are unchanged. It skips folders that are in use
// (isUsed), and folders outside the table's folder, which others may use.
func (t Table) FindSuperseded(ctx context.Context, isUsed map[string]bool) (found []Superseded, _ error) {
	if err := t.openFS(ctx); err != nil {
		return nil, err
	}
	folders, err := t.readSuperseded(ctx)
	if err != nil {
		return nil, filesource.Classed("read the lists of replaced files", err)
	}
	for _, dir := range slices.Sorted(maps.Keys(folders)) {
		if isUsed[dir] || !fsys.Within(dir, t.at.Name) {
			continue
		}
		now, err := t.readTree(ctx, dir)
		if err != nil {
			return nil, err
		}
		s := Superseded{Leftover: plugins.Leftover{Path: dir}}
		for name, changed := range folders[dir] {
			if f, exists := now.files[name]; exists && f.ModTime.UnixMilli() == changed {
				s.names, s.Files, s.Bytes = append(s.names, name), s.Files+1, s.Bytes+f.Size
				if f.ModTime.After(s.Changed) {
					s.Changed = f.ModTime
				}
			}
		}
		found = append(found, s)
	}
	return found, nil
}

// RemoveSuperseded removes the files, and the folders that become empty.
func (t Table) RemoveSuperseded(ctx context.Context, s Superseded) (err error) {
	for _, name := range s.names {
		if err := t.fs.Remove(ctx, path.Join(s.Path, name)); ignoreMissing(err) != nil {
			return filesource.Classed("remove replaced files", err)
		}
	}
	for dir := s.Path; err == nil && dir != t.at.Name; dir = path.Dir(dir) {
		err = ignoreMissing(t.fs.Remove(ctx, dir))
	}
	if errors.Is(err, fsys.ErrNotEmpty) {
		return nil
	}
	return filesource.Classed("remove an empty folder", err)
}
