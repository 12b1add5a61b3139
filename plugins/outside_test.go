package plugins_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// A program outside the repository can import this package under the path of the
// module. Programs that use the earlier path "weft" still compile.
func TestOutsideProgramCompiles(t *testing.T) {
	root, err := filepath.Abs("..")
	if err != nil {
		t.Fatal(err)
	}
	sums, err := os.ReadFile(filepath.Join(root, "go.sum"))
	if err != nil {
		t.Fatal(err)
	}
	for _, module := range []string{"github.com/weft-hadoop/weft", "weft"} {
		t.Run(module, func(t *testing.T) {
			folder := t.TempDir()
			write := func(name, text string) {
				text = strings.NewReplacer("MODULE", module, "ROOT", root).Replace(text)
				if err := os.WriteFile(filepath.Join(folder, name), []byte(text), 0o600); err != nil {
					t.Fatal(err)
				}
			}
			write("go.mod", "module example.com/outside\n\ngo 1.27.0\n\nrequire MODULE v0.0.0\n\nreplace MODULE => ROOT\n")
			write("go.sum", string(sums)) // without it, the go command asks the checksum database on the internet
			write("main.go", `package main

import "MODULE/plugins"

func main() { println(len(plugins.NewBatch([]plugins.Column{{Name: "id", Kind: plugins.KindInt64}}).Columns)) }
`)
			if module != "weft" { // the suite itself imports the new path
				write("main_test.go", `package main

import (
	"testing"

	"MODULE/plugins/plugintest"
)

func TestReader(t *testing.T) { plugintest.Run(t, plugintest.Suite{}) }
`)
			}
			vet := exec.CommandContext(t.Context(), "go", "vet", "./...")
			vet.Dir = folder
			vet.Env = append(os.Environ(), "GOFLAGS=-mod=mod -trimpath", "GOPROXY=off", "GOWORK=off")
			if out, err := vet.CombinedOutput(); err != nil {
				t.Errorf("%v:\n%s", err, out)
			}
		})
	}
}
