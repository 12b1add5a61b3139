package lint

import (
	"archive/zip"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// unpromised are the top folders whose Go API may change with any release. Go lets other modules import their packages
// all the same. test/internal/ would not do, because the tests of all other folders import the helpers in test/.
var unpromised = []string{"cmd", "scripts", "test"}

// Each exported name of a package that other modules can import must stay for ever.
func TestNewPackagesAreInternal(t *testing.T) {
	isKnown := releasedPackages(t)
	for _, f := range parsed(t) {
		folders := strings.Split(f.Dir, "/")
		isImportable := !f.Test() && f.Syntax.Name.Name != "main" && !slices.Contains(folders, "internal")
		if isImportable && !slices.Contains(unpromised, folders[0]) && !isKnown[f.Dir] {
			t.Errorf("other modules could import the new package %s: put it below an internal/, such as %s/internal/", f.Dir, folders[0])
			isKnown[f.Dir] = true // one error for each package
		}
	}
}

// releasedPackages returns the folders of the packages in the recorded APIs; see api_test.go.
func releasedPackages(t *testing.T) map[string]bool {
	t.Helper()
	files, err := filepath.Glob("testdata/*.api")
	if err != nil {
		t.Fatal(err)
	}
	folders := make(map[string]bool)
	for _, file := range files {
		archive, err := zip.OpenReader(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, entry := range archive.File {
			folders[strings.TrimSuffix(strings.TrimPrefix(entry.Name, module), ".x")] = true
		}
		archive.Close()
	}
	return folders
}
