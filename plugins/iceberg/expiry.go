package iceberg

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"math"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/tidwall/gjson"
)

// A commit expires the oldest snapshots of a table that has maxSnapshotsProperty. It lists the files that only they need
// in a file, and names that in expiredProperty. A later commit deletes them, when no query can need them any more. So a
// commit that fails or is killed deletes nothing, and forgets nothing. The later commit does not trust the list: it asks
// again which files the table reaches.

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

// sequenceLine begins the first line of a list. The highest sequence number of the expired snapshots follows. A list
// without that line may name files of tags and branches.
const sequenceLine = "sequence="

// expire adds the expiry to a change that has snapshots.
func (w *writer) expire(ctx context.Context, c *change) error {
	m := w.design.metadata
	if strings.EqualFold(m.Properties["gc.enabled"], "false") { // another table may share the files
		return nil
	}
	var pending []expiredFiles
	_ = json.Unmarshal([]byte(m.Properties[expiredProperty]), &pending) // without a list, files only stay
	now := m.now()
	isDue := func(e expiredFiles) bool { return e.Due <= now }
	due := slices.DeleteFunc(slices.Clone(pending), func(e expiredFiles) bool { return !isDue(e) })
	if err := w.deleteExpired(ctx, due, slices.Concat(m.Snapshots, c.snapshots)); err != nil { // the next commit tries again
		w.setup.Log.Warn("the files of expired snapshots are not deleted: "+err.Error(), "subject", "writer")
	} else {
		pending = slices.DeleteFunc(pending, isDue)
	}
	if expired, oldestKept := m.expiring(int64(len(c.snapshots))); len(expired) > 0 {
		list, err := w.listFilesOnlyOf(ctx, expired)
		if err != nil {
			return err
		}
		grace := m.setting(graceProperty, time.Hour.Milliseconds())
		next := expiredFiles{List: fmt.Sprintf("weft-expired-%016x.txt", w.snapshotID()), Due: oldestKept.Time + grace}
		if err := w.ReplaceFile(ctx, m.locationOf(next), []byte(list)); err != nil {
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

func (m *metadata) locationOf(e expiredFiles) string {
	return m.folder("metadata") + "/" + path.Base(e.List)
}

// expiring returns the old ancestors of the current snapshot that no tag or branch needs. It waits until a tenth of them
// can go together. added is the number of snapshots that the commit adds.
//
// Only the unbroken history of main expires. A snapshot whose tag was dropped, or that a rollback has left behind, may stay
// until Spark calls expire_snapshots. If an expiring snapshot gets a tag or a branch meanwhile, a REST catalog drops that.
func (m *metadata) expiring(added int64) (expired []*snapshot, oldestKept *snapshot) {
	most := m.setting(maxSnapshotsProperty, 0)
	if most == 0 {
		return nil, nil
	}
	main := gjson.ParseBytes(m.Refs["main"])
	least := max(main.Get("min-snapshots-to-keep").Int(), m.setting("history.expire.min-snapshots-to-keep", 1))
	age := max(main.Get("max-snapshot-age-ms").Int(), m.setting("history.expire.max-snapshot-age-ms", (5*24*time.Hour).Milliseconds()))
	line := m.ancestorsOf(m.Current)
	isOld := func(s *snapshot) bool { return s.Time < m.now()-age }
	kept := most - added
	if int64(len(line)) > kept {
		kept -= most / 10
	}
	if first := slices.IndexFunc(line, isOld); first >= 0 {
		kept = min(kept, int64(first))
	}
	kept = max(kept, least-added, 1)
	if m.allowsCompaction() {
		if kept = max(kept, m.neededByCompaction(line)); int64(len(line))-kept < most/10 {
			return nil, nil
		}
	}
	if int64(len(line)) <= kept {
		return nil, nil
	}
	named := m.namedSnapshots()
	return slices.DeleteFunc(slices.Clone(line[kept:]), func(s *snapshot) bool { return named[s.ID] != "" }), line[kept-1]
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

// namedSnapshots returns the tagged snapshots, and the history of each branch but main. It maps each to one tag or branch that has it.
func (m *metadata) namedSnapshots() map[int64]string {
	named := map[int64]string{}
	for name, ref := range m.Refs {
		id := gjson.GetBytes(ref, "snapshot-id").Int()
		named[id] = name
		if name == "main" || gjson.GetBytes(ref, "type").Str != "branch" {
			continue
		}
		for _, s := range m.ancestorsOf(id) {
			named[s.ID] = name
		}
	}
	return named
}

// listFilesOnlyOf returns the text of a list. It names the files in the table's own folders that no other snapshot reaches.
func (w *writer) listFilesOnlyOf(ctx context.Context, expired []*snapshot) (string, error) {
	m := w.design.metadata
	isExpired := map[int64]bool{}
	var newest int64
	for _, s := range expired {
		isExpired[s.ID] = true
		newest = max(newest, s.Sequence)
	}
	kept := slices.DeleteFunc(slices.Clone(m.Snapshots), func(s snapshot) bool { return isExpired[s.ID] })
	seen, err := w.reachable(ctx, m, kept, func(s snapshot) bool { return s.Sequence <= newest })
	if err != nil {
		return "", err
	}
	lines := []string{fmt.Sprint(sequenceLine, newest)}
	for _, s := range expired {
		files, err := w.addFilesOf(ctx, m, s, seen)
		if err != nil {
			return "", err
		}
		lines = append(lines, slices.DeleteFunc(files, func(file string) bool { return !m.hasInFolders(file) })...)
	}
	return strings.Join(lines, "\n"), nil
}

// hasInFolders is false for a file that was imported from elsewhere.
func (m *metadata) hasInFolders(file string) bool {
	isInside := strings.HasPrefix(file, m.folder("data")+"/") || strings.HasPrefix(file, m.folder("metadata")+"/")
	return isInside && !strings.Contains(file, "/../")
}

// deleteExpired deletes the files of some lists that no kept snapshot reaches, and then the lists. A file that stays is
// listed again when its last snapshot expires.
func (w *writer) deleteExpired(ctx context.Context, due []expiredFiles, kept []snapshot) error {
	m := w.design.metadata
	var files []string
	var newest int64
	for _, e := range due {
		list, err := w.ReadFile(ctx, m.locationOf(e))
		if errors.Is(err, fs.ErrNotExist) {
			continue
		} else if err != nil {
			return err
		}
		lines := strings.Split(string(list), "\n")
		sequence, err := strconv.ParseInt(strings.TrimPrefix(lines[0], sequenceLine), 10, 64)
		if err != nil {
			sequence = math.MaxInt64
		}
		newest = max(newest, sequence)
		files = append(files, slices.DeleteFunc(lines, func(file string) bool { return !m.hasInFolders(file) })...)
		files = append(files, m.locationOf(e))
	}
	if len(files) == 0 {
		return nil
	}
	folders := map[string]bool{} // after a rollback, a resumed run may commit its listed files again
	for _, file := range files {
		folders[path.Base(path.Dir(file))] = true
	}
	needed, err := w.reachable(ctx, m, kept, func(s snapshot) bool { return s.Sequence <= newest || folders[runFolderName(s.ID)] })
	if err != nil {
		return err
	}
	for _, file := range slices.DeleteFunc(files, needed.has) {
		if err := w.removeFile(ctx, file); err != nil {
			return err
		}
	}
	return nil
}
