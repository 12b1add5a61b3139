//go:build long

package lint

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
)

// The scripts have no mistake that ESLint knows, and their JSDoc types fit.
func TestScriptsPassESLintAndTypeScript(t *testing.T) {
	tools := filepath.Join(root, "test", "browser", "tools")
	modules, err := cluster.NodeModules(t.Context(), tools)
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	if err := errors.Join(os.CopyFS(dir, os.DirFS(tools)), os.CopyFS(filepath.Join(dir, "scripts"), os.DirFS(root+"/client/web/scripts")),
		os.Symlink(modules, filepath.Join(dir, "node_modules"))); err != nil {
		t.Fatal(err)
	}
	for _, args := range [][]string{{"eslint", "--max-warnings", "0", "scripts"}, {"tsc", "--project", "."}} {
		cmd := exec.Command(filepath.Join(modules, ".bin", args[0]), args[1:]...)
		cmd.Dir = dir
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Errorf("%s: %v\n%s", args[0], err, out)
		}
	}
}
