package client

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// Programs rely on this package, and the back ends below it, to leave their process alone.
func TestLibraryNeverPrintsOrExits(t *testing.T) {
	forbidden := regexp.MustCompile(`os\.(Stdout|Stderr|Stdin|Exit)|fmt\.Print|log\.(Fatal|Print)|signal\.Notify|spf13/cobra`)
	for _, dir := range []string{".", "internal/*", "internal/backend/local", "internal/backend/yarn", "internal/backend/kubernetes"} {
		files, err := filepath.Glob(dir + "/*.go")
		if err != nil || len(files) == 0 {
			t.Fatal(dir, err)
		}
		for _, name := range files {
			source, err := os.ReadFile(name)
			if found := forbidden.Find(source); err != nil || found != nil && !strings.HasSuffix(name, "_test.go") {
				t.Errorf("%s has %s, %v", name, found, err)
			}
		}
	}
}
