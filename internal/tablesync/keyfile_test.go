package tablesync

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/weft-hadoop/weft/internal/fsys/local"
	"github.com/weft-hadoop/weft/plugins"
)

// A key that is lost would delete its row.
func TestDamagedKeysAreNoticed(t *testing.T) {
	folder := keyFolder{fs: local.FS{}, dir: t.TempDir()}
	writer := keyWriter{keyFolder: folder}
	writer.add([]byte("\x02a"), plugins.RowEqual)
	writer.add([]byte("\x02b"), plugins.RowMissing)
	flushed := writer.flush(t.Context())
	store, err := writer.seal()
	name := filepath.Join(folder.dir, writer.name)
	content, read := os.ReadFile(name)
	if err := errors.Join(flushed, err, read); err != nil {
		t.Fatal(err)
	}
	add := func(content []byte) error {
		unit := plugins.Manifest{Unit: plugins.Unit{KeyFile: store, Counters: plugins.Counters{RowsWritten: 2}}}
		if err := os.WriteFile(name, content, 0o600); err != nil {
			t.Fatal(err)
		}
		return folder.readKeys(t.Context(), unit, func([]byte, plugins.RowState) error { return nil })
	}
	if err := add(content); err != nil {
		t.Fatal(err)
	}
	for i := range content {
		flipped := slices.Clone(content)
		flipped[i] ^= 1
		for _, damaged := range [][]byte{content[:i], flipped, slices.Concat(content, content[i:])} {
			if err := add(damaged); plugins.ReasonOf(err) != plugins.ReasonGone {
				t.Errorf("%q: %v", damaged, err)
			}
		}
	}
}
