package iceberg

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/plugins"
)

// weft deletes a file that may have been committed only if no snapshot of the table reaches it. Every snapshot counts,
// with or without a tag or a branch, because a user can name it or roll back to it at any time.

// fileSet has manifest lists, manifests, data files and delete files. Its keys come from pathOf.
type fileSet map[string]bool

func (s fileSet) has(location string) bool { return s[pathOf(location)] }

// pathOf leaves out the scheme and the host, because engines spell them in different ways for the same file.
func pathOf(location string) string {
	if _, rest, hasHost := strings.Cut(location, "://"); hasHost {
		_, path, _ := strings.Cut(rest, "/")
		return "/" + path
	}
	return strings.TrimPrefix(location, "file:")
}

// reachable tells which of the files in question the kept snapshots reach. It may lack other files.
//
// A snapshot of weft has only files of its parent, and those that its own run has written. So it is not read if its
// parent is kept, unless mayHaveWritten says that its run may have written a file in question.
func (t *table) reachable(ctx context.Context, m *metadata, kept []snapshot, mayHaveWritten func(snapshot) bool) (fileSet, error) {
	isKept, files := map[int64]bool{}, fileSet{}
	for _, s := range kept {
		isKept[s.ID] = true
	}
	for _, s := range kept {
		if s.Summary[runSummary] != "" && s.Parent != nil && isKept[*s.Parent] && !mayHaveWritten(s) {
			continue
		}
		if _, err := t.addFilesOf(ctx, m, &s, files); err != nil {
			return nil, err
		}
	}
	return files, nil
}

// addFilesOf adds the files of a snapshot to a set. It returns the locations of those that were not in it.
func (t *table) addFilesOf(ctx context.Context, m *metadata, s *snapshot, files fileSet) (added []string, _ error) {
	add := func(location string) (isNew bool) {
		isNew = !files.has(location)
		if isNew {
			files[pathOf(location)] = true
			added = append(added, location)
		}
		return isNew
	}
	list, err := t.manifests(ctx, s)
	if err != nil {
		return nil, m.unreadable(s, err)
	}
	add(s.ManifestList)
	for _, of := range list {
		if !add(text(of["manifest_path"])) {
			continue
		}
		entries, err := t.entries(ctx, m, of)
		if err != nil {
			return nil, m.unreadable(s, err)
		}
		for _, e := range entries {
			add(e.Path)
		}
	}
	return added, nil
}

const damagedSnapshotHint = "drop each tag and branch that has a damaged snapshot, and let Spark call expire_snapshots"

// unreadable names the snapshot, and its tag or branch, if the error is a missing file.
func (m *metadata) unreadable(s *snapshot, err error) error {
	if !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	subject := fmt.Sprint("snapshot ", s.ID)
	if name := m.namedSnapshots()[s.ID]; name != "" {
		subject += fmt.Sprintf(" of %q", name)
	}
	return fault.Fatal(plugins.ReasonGone, damagedSnapshotHint, "%s has lost a file: %v", subject, err)
}
