package lint

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"
)

const module = "github.com/weft-hadoop/weft/"

// root is the module's root as seen from this folder.
const root = "../../.."

var parseOnce = sync.OnceValues(func() ([]*File, error) { return Parse(root) })

func parsed(t *testing.T) []*File {
	t.Helper()
	files, err := parseOnce()
	if err != nil {
		t.Fatal(err)
	}
	if len(files) < 50 {
		t.Fatalf("only %d Go files found below %s: the tests would check nothing", len(files), root)
	}
	return files
}

// layers lists the groups of packages from the top down. A package imports its own group, and groups of lower layers.
// Each plugin is a group in the layer of am.
var layers = [][]string{
	{"test"},
	{"scripts"},
	{"cmd"},
	{"client/cli"},
	{"client/web"},
	{"client"},
	{"client/internal/backend"},
	{"plugins/all"},
	{"am", "container"},
	{"internal/migrate", "internal/lake", "internal/submit"},
	{"internal/logsync"},
	{"internal/plan"},
	{"internal/migrate/catalogues"},
	{"internal/migrate/schemacopy", "internal/migrate/targetdb"},
	{"internal/tablesync", "internal/check", "internal/ui", "internal/ledger/jobledger"},
	{"internal/schedule"},
	{"internal/jobfile", "internal/abilities"},
	{"internal/run", "internal/sql", "internal/files", "internal/hadoop"},
	{"internal/jobfile/jsonconfig"},
	{"internal/jobfile/diag"},
	{"internal/jobfile/yamltext"},
	{"internal/jobfile/jsontree"},
	{"internal/cdc"},
	{"internal/transform"},
	{"plugins/syncconfig"},
	{"internal/tablesync/rowsync", "internal/tablesync/schemachange", "internal/run/commitstatus", "internal/ledger"},
	{"internal/tablesync/rowkey"},
	{"internal/upgrade"},
	{"internal/format", "internal/fsys"},
	{"internal/support"},
	{"plugins/cdc"},
	{"plugins", "yarnrpc", "conf"},
}

// groupOf returns the group of a folder and the number of its layer. The longest name that matches wins.
func groupOf(dir string) (group string, layer int) {
	for i, groups := range layers {
		for _, name := range groups {
			if strings.HasPrefix(dir+"/", name+"/") && len(name) > len(group) {
				group, layer = name, i
			}
		}
	}
	if group == "plugins" && dir != group {
		_, layer = groupOf("am")
		name, _, _ := strings.Cut(strings.TrimPrefix(dir, "plugins/"), "/")
		group = "plugins/" + name
	}
	return group, layer
}

func TestImportsGoDownwards(t *testing.T) {
	for _, f := range parsed(t) {
		from, above := groupOf(f.Dir)
		if from == "" {
			t.Errorf("%s is in no group of test/repo/lint/imports_test.go", f.Path)
		}
		if f.Test() || strings.HasSuffix(f.Dir, "test") {
			continue
		}
		for _, path := range f.Imports() {
			if target, ours := strings.CutPrefix(path, module); ours {
				if to, below := groupOf(target); to != from && below <= above {
					t.Errorf("%s imports %s, but %s is not below %s", f.Path, path, to, from)
				}
			}
		}
	}
}

// The contract of plugins imports only the standard library.
func TestContractImportsStandardLibraryOnly(t *testing.T) {
	for _, f := range parsed(t) {
		if f.Dir != "plugins" || f.Test() {
			continue
		}
		for _, path := range f.Imports() {
			if strings.Contains(path, ".") {
				t.Errorf("%s imports %s", f.Path, path)
			}
		}
	}
}

func TestTopLevel(t *testing.T) {
	want := map[string]bool{"am": true, "container": true, "yarnrpc": true, "plugins": true, "conf": true,
		"scripts": true, "client": true, "cmd": true, "internal": true, "test": true, "docs": true,
		"go.mod": true, "go.sum": true, "Makefile": true, "README.md": true,
		"bin": true, "dist": true, "weft-out": true} // the commands of the README make these
	entries, err := os.ReadDir(root)
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range entries {
		if !want[e.Name()] && !strings.HasPrefix(e.Name(), ".") {
			t.Errorf("%s does not belong at the top level", e.Name())
		}
	}
}

// Every plugin runs the conformance suite.
func TestPluginsConform(t *testing.T) {
	folders, err := filepath.Glob(root + "/plugins/*/doc.go")
	if err != nil {
		t.Fatal(err)
	}
	checked := 0
	for _, doc := range folders {
		dir := filepath.Dir(doc)
		if name := filepath.Base(dir); name == "all" || name == "cdc" || name == "plugintest" {
			continue
		}
		checked++
		if !mentions(t, dir, "plugintest.Check") {
			t.Errorf("%s never calls plugintest.Check", dir)
		}
		if _, err := os.Stat(filepath.Join(dir, "sample.json")); err != nil {
			t.Errorf("%s has no sample.json", dir)
		}
	}
	if checked == 0 {
		t.Fatal("no plugin found")
	}
}

func mentions(t *testing.T, dir, text string) bool {
	t.Helper()
	tests, err := filepath.Glob(dir + "/*_test.go")
	if err != nil {
		t.Fatal(err)
	}
	for _, path := range tests {
		source, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		if strings.Contains(string(source), text) {
			return true
		}
	}
	return false
}

// A plugin cannot declare that it implements a private interface, so a misspelt method would silently turn a check off.
func TestPluginsAreAskedThroughExportedInterfaces(t *testing.T) {
	private := regexp.MustCompile(`plugins\.As\[([a-z]\w*\]|interface)`)
	for _, f := range parsed(t) {
		if found := private.Find(f.Source); found != nil && !f.Test() {
			t.Errorf("%s: %s: put the interface into the contract", f.Path, found)
		}
	}
}

// The engine reads the fields of package abilities. Only wrappers and plugins look for an interface themselves.
func TestEngineAsksPluginsInOnePlace(t *testing.T) {
	_, lowestOfEngine := groupOf("internal/tablesync")
	for _, f := range parsed(t) {
		group, layer := groupOf(f.Dir)
		isEngine := layer <= lowestOfEngine && group != "test" && !strings.HasPrefix(group, "plugins/")
		if isEngine && !f.Test() && strings.Contains(string(f.Source), "plugins.As[") {
			t.Errorf("%s calls plugins.As: use a field of internal/abilities", f.Path)
		}
	}
}
