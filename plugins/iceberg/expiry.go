package iceberg

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/tidwall/gjson"
)

// A commit expires the oldest snapshots of a table that has maxSnapshotsProperty. It lists the files that only they need
// in a file, and names that in expiredProperty. A later commit deletes them, when no query can need them any more. So a
// commit that fails or is killed deletes nothing, and forgets nothing.

// The properties by which a table asks for maintenance.
const (
	maxSnapshotsProperty = "weft.max-snapshots"
	foldsProperty        = "weft.fold-files"
	// graceProperty is how long the files of a snapshot stay after it was replaced.
	graceProperty = "weft.expired-files-kept-ms"
	// expiredProperty has a list of expiredFiles.
	expiredProperty = "weft.expired"
)

// maintainedProperties are those of a new table.
var maintainedProperties = map[string]string{
	maxSnapshotsProperty:                         "100",
	"history.expire.min-snapshots-to-keep":       "10",
	"commit.manifest.min-count-to-merge":         "10",
	"write.metadata.delete-after-commit.enabled": "true",
	"write.metadata.previous-versions-max":       "10",
}

// expiredFiles names a file in the metadata folder, which has one path in each line. Due is in milliseconds.
type expiredFiles struct {
	List string `json:"list"`
	Due  int64  `json:"due"`
}

// expire adds the expiry to a change that has a snapshot.
func (w *writer) expire(ctx context.Context, c *change) error {
	m := w.design.metadata
	var pending []expiredFiles
	_ = json.Unmarshal([]byte(m.Properties[expiredProperty]), &pending) // without a list, files only stay
	pending = slices.DeleteFunc(pending, func(e expiredFiles) bool { return e.Due <= m.now() && w.deleteExpired(ctx, e) })
	if expired, oldestKept := m.expiring(); len(expired) > 0 {
		files, err := w.filesOnlyOf(ctx, expired, oldestKept)
		if err != nil {
			return err
		}
		grace := m.setting(graceProperty, time.Hour.Milliseconds())
		next := expiredFiles{List: fmt.Sprintf("weft-expired-%016x.txt", w.snapshotID()), Due: oldestKept.Time + grace}
		if err := w.replaceFile(ctx, m.folder("metadata")+"/"+next.List, []byte(strings.Join(files, "\n"))); err != nil {
			return err
		}
		pending = append(pending, next)
		for _, s := range expired {
			c.expired = append(c.expired, s.ID)
		}
	}
	if text := jsonOf(pending); pending != nil && text != m.Properties[expiredProperty] {
		c.properties[expiredProperty] = text
	}
	return nil
}

// expiring returns the old ancestors of the current snapshot that no tag or branch needs. It waits until a tenth of them
// can go together.
func (m *metadata) expiring() (expired []*snapshot, oldestKept *snapshot) {
	most := m.setting(maxSnapshotsProperty, 0)
	if most == 0 || strings.EqualFold(m.Properties["gc.enabled"], "false") {
		return nil, nil
	}
	main := gjson.ParseBytes(m.Refs["main"])
	least := max(main.Get("min-snapshots-to-keep").Int(), m.setting("history.expire.min-snapshots-to-keep", 1))
	age := max(main.Get("max-snapshot-age-ms").Int(), m.setting("history.expire.max-snapshot-age-ms", (5*24*time.Hour).Milliseconds()))
	line := m.ancestorsOf(m.Current)
	isOld := func(s *snapshot) bool { return s.Time < m.now()-age }
	kept := most - 1 // the commit adds one
	if int64(len(line)) > kept {
		kept -= most / 10
	}
	if first := slices.IndexFunc(line, isOld); first >= 0 {
		kept = min(kept, int64(first))
	}
	if kept = max(kept, least-1, 1); int64(len(line)) <= kept {
		return nil, nil
	}
	named := m.namedSnapshots()
	return slices.DeleteFunc(slices.Clone(line[kept:]), func(s *snapshot) bool { return named[s.ID] }), line[kept-1]
}

// ancestorsOf returns a snapshot and those before it, as far as the table has them.
func (m *metadata) ancestorsOf(id int64) (line []*snapshot) {
	byID := make(map[int64]*snapshot, len(m.Snapshots))
	for i := range m.Snapshots {
		byID[m.Snapshots[i].ID] = &m.Snapshots[i]
	}
	for s := byID[id]; s != nil && len(line) < len(byID); {
		line = append(line, s)
		if s.Parent == nil {
			break
		}
		s = byID[*s.Parent]
	}
	return line
}

// namedSnapshots returns those of the tags, and the whole history of each other branch.
func (m *metadata) namedSnapshots() map[int64]bool {
	named := map[int64]bool{}
	for name, ref := range m.Refs {
		id := gjson.GetBytes(ref, "snapshot-id").Int()
		named[id] = true
		if name == "main" || gjson.GetBytes(ref, "type").Str != "branch" {
			continue
		}
		for _, s := range m.ancestorsOf(id) {
			named[s.ID] = true
		}
	}
	return named
}

// filesOnlyOf lists the files in the table's own folders that no other snapshot has. A snapshot of weft has an earlier
// file only if its parent has it. So most of those that stay need not be read.
func (w *writer) filesOnlyOf(ctx context.Context, expired []*snapshot, oldestKept *snapshot) ([]string, error) {
	m := w.design.metadata
	isExpired, gone := map[int64]bool{}, map[string]bool{}
	for _, s := range expired {
		isExpired[s.ID], gone[s.ManifestList] = true, true
	}
	var witnesses []*snapshot
	for i := range m.Snapshots {
		s := &m.Snapshots[i]
		followsKept := s.Summary[runSummary] != "" && s.Parent != nil && !isExpired[*s.Parent] && m.snapshot(*s.Parent) != nil
		if !isExpired[s.ID] && (s == oldestKept || !followsKept) {
			witnesses = append(witnesses, s)
		}
	}
	old, err := w.manifestsOf(ctx, expired)
	if err != nil {
		return nil, err
	}
	needed, err := w.manifestsOf(ctx, witnesses)
	if err != nil {
		return nil, err
	}
	maps.DeleteFunc(old, func(location string, _ manifest) bool { return needed[location] != nil })
	if err := w.eachFileIn(ctx, old, func(file string) { gone[file] = true }); err != nil {
		return nil, err
	}
	if err := w.eachFileIn(ctx, needed, func(file string) { delete(gone, file) }); err != nil {
		return nil, err
	}
	files := slices.AppendSeq(slices.Collect(maps.Keys(gone)), maps.Keys(old))
	return slices.DeleteFunc(files, func(file string) bool { return !m.hasInFolders(file) }), nil
}

// hasInFolders is false for a file that was imported from elsewhere.
func (m *metadata) hasInFolders(file string) bool {
	isInside := strings.HasPrefix(file, m.folder("data")+"/") || strings.HasPrefix(file, m.folder("metadata")+"/")
	return isInside && !strings.Contains(file, "/../")
}

// manifestsOf returns those of some snapshots, by their locations.
func (w *writer) manifestsOf(ctx context.Context, snapshots []*snapshot) (map[string]manifest, error) {
	all := map[string]manifest{}
	for _, s := range snapshots {
		list, err := w.manifests(ctx, s)
		if err != nil {
			return nil, err
		}
		for _, of := range list {
			all[text(of["manifest_path"])] = of
		}
	}
	return all, nil
}

func (w *writer) eachFileIn(ctx context.Context, manifests map[string]manifest, visit func(file string)) error {
	for _, of := range manifests {
		entries, err := w.entries(ctx, w.design.metadata, of)
		if err != nil {
			return err
		}
		for _, e := range entries {
			visit(e.Path)
		}
	}
	return nil
}

// deleteExpired reports whether the files of a list are gone. A failure only leaves them to the next commit.
func (w *writer) deleteExpired(ctx context.Context, e expiredFiles) bool {
	m := w.design.metadata
	location := m.folder("metadata") + "/" + path.Base(e.List)
	list, err := w.readFile(ctx, location)
	if errors.Is(err, fs.ErrNotExist) {
		return true
	}
	for file := range strings.SplitSeq(string(list), "\n") {
		if err == nil && m.hasInFolders(file) {
			err = w.removeFile(ctx, file)
		}
	}
	if err == nil {
		err = w.removeFile(ctx, location)
	}
	if err != nil {
		w.setup.Log.Warn("the files of expired snapshots are not deleted: "+err.Error(), "subject", "writer")
	}
	return err == nil
}
