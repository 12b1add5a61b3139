package filesource

import (
	"context"
	"fmt"
	"path"
	"strings"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/plugins"
)

// Markers are files by which a sender says that data files are complete.
type Markers struct {
	// Suffix names the marker of a data file: a.csv.ok or a.ok for a.csv.
	Suffix string
	// File is the name of the marker of a whole folder.
	File string
}

// isMarker reports whether a file is a marker, and not data.
func (m Markers) isMarker(name string) bool {
	return path.Base(name) == m.File || m.Suffix != "" && strings.HasSuffix(name, m.Suffix)
}

// markedPaths limits another rule to files that have markers. A file without its own marker is left
// out. A folder without its marker is an error.
type markedPaths struct {
	Rule PathRule
	Markers
	// LeftOut is called for each file that is left out.
	LeftOut func(name string)
}

func (m markedPaths) find(ctx context.Context, store fsys.FS, pattern string, found foundFile) (bool, error) {
	if m.File != "" { // list again after the marker was seen, or the last file may be missing
		first := m
		first.LeftOut = func(string) {}
		if exists, err := first.findMarked(ctx, store, pattern, func(string, fsys.Info) error { return nil }); !exists || err != nil {
			return exists, err
		}
	}
	return m.findMarked(ctx, store, pattern, found)
}

func (m markedPaths) findMarked(ctx context.Context, store fsys.FS, pattern string, found foundFile) (bool, error) {
	folder := markerFolder{store: store}
	marked, unmarked := 0, 0
	_, err := m.Rule.find(ctx, store, pattern, func(name string, info fsys.Info) error {
		if m.isMarker(name) {
			return nil
		}
		dir, base := path.Dir(name), path.Base(name)
		if err := folder.list(ctx, dir, m.Markers); err != nil {
			return err
		}
		if m.File != "" && !folder.markers[m.File] {
			return notMarked(pattern, fmt.Errorf("the marker %s is not there", path.Join(dir, m.File)))
		}
		if m.Suffix != "" && !folder.markers[base+m.Suffix] && !folder.markers[strings.TrimSuffix(base, path.Ext(base))+m.Suffix] {
			unmarked++
			m.LeftOut(name)
			return nil
		}
		marked++
		return found(name, info)
	})
	if err == nil && marked == 0 && unmarked > 0 {
		err = notMarked(pattern, fmt.Errorf("none of the %d files has a marker that ends in %s", unmarked, m.Suffix))
	}
	return marked > 0, err
}

func notMarked(pattern string, err error) error {
	return Fatal(plugins.ReasonNotFound, "list "+pattern, "start the job when the sender has finished", err)
}

func (m markedPaths) covers(pattern, name string) bool {
	return !m.isMarker(name) && m.Rule.covers(pattern, name)
}

// markerFolder knows the markers of the folder that was listed last.
type markerFolder struct {
	store   fsys.FS
	dir     string
	markers map[string]bool
}

func (f *markerFolder) list(ctx context.Context, dir string, m Markers) error {
	if dir == f.dir {
		return nil
	}
	entries, err := f.store.List(ctx, dir)
	f.dir, f.markers = dir, map[string]bool{}
	for _, e := range entries {
		if m.isMarker(e.Name) {
			f.markers[e.Name] = true
		}
	}
	return err
}
