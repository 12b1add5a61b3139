package cli

import (
	"io/fs"
	"os"
	"path/filepath"
	"testing"
)

// visibleFiles returns the paths of the files that match a pattern, without hidden ones.
func visibleFiles(t *testing.T, pattern string) (files []string) {
	t.Helper()
	names, _ := filepath.Glob(pattern) // the pattern is valid
	for _, name := range names {
		if first := filepath.Base(name)[0]; first != '.' && first != '_' {
			files = append(files, name)
		}
	}
	if len(files) == 0 {
		t.Fatalf("no file matches %s", pattern)
	}
	return files
}

func setModes(t *testing.T, pattern string, mode fs.FileMode) {
	t.Helper()
	for _, name := range visibleFiles(t, pattern) {
		if err := os.Chmod(name, mode); err != nil {
			t.Fatal(err)
		}
	}
}

func haveMode(t *testing.T, pattern string, want fs.FileMode) {
	t.Helper()
	for _, name := range visibleFiles(t, pattern) {
		if info, err := os.Stat(name); err != nil {
			t.Error(err)
		} else if info.Mode().Perm() != want {
			t.Errorf("%s has the mode %04o, want %04o", name, info.Mode().Perm(), want)
		}
	}
}

func TestReplacedFilesKeepTheirMode(t *testing.T) {
	for name, c := range map[string]struct {
		target, files string
		args          []string
	}{
		"file":   {"t.csv", "t.csv", []string{"copy", "--replace"}},
		"sync":   {"t.csv", "t.csv", []string{"sync"}},
		"folder": {"out/", "out/t/*", []string{"copy", "--replace", "--as", "t"}},
		"day":    {"out/", "out/t/dt=1/*", []string{"copy", "--replace", "--as", "t", "--partition", "dt=1"}},
	} {
		t.Run(name, func(t *testing.T) {
			n := newNightShift(t)
			load, files := append(c.args, n.source+"/t", n.dir+"/"+c.target), n.dir+"/"+c.files
			n.run(load...).want(t, 0)
			for _, mode := range []fs.FileMode{0o600, 0o664, 0o440} {
				setModes(t, files, mode)
				n.exec(n.source, "UPDATE t SET a = a || 'x'")
				n.run(load...).want(t, 0).times(t, 0, "WARN")
				haveMode(t, files, mode)
			}
		})
	}
}
