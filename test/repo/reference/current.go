package reference

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// WantCurrent fails unless a generated file has this text. With WEFT_REWRITE it writes the file instead.
// path is relative to the root of the module.
func WantCurrent(t *testing.T, path, text string) {
	t.Helper()
	file := filepath.Join(Root(t), path)
	old, err := os.ReadFile(file)
	switch {
	case err == nil && string(old) == text:
	case os.Getenv("WEFT_REWRITE") == "":
		t.Errorf("%s is stale: run make generate, or this test with WEFT_REWRITE=1 (-file +code):\n%s", path, cmp.Diff(string(old), text))
	default:
		if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

// Read returns the text of a file. path is relative to the root of the module.
func Read(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(Root(t), path))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// Root returns the folder of go.mod, relative to the package under test.
func Root(t *testing.T) string {
	const maxDepth = 8
	dir := "."
	for range maxDepth {
		if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
			return dir
		}
		dir = filepath.Join(dir, "..")
	}
	t.Fatal("no folder above the test has go.mod")
	return ""
}
