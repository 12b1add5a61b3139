package lint

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

const module = "github.com/weft-hadoop/weft/"

// root is the module's root as seen from this folder.
const root = "../.."

func parsed(t *testing.T) []*File {
	t.Helper()
	files, err := Parse(root)
	if err != nil {
		t.Fatal(err)
	}
	if len(files) < 50 {
		t.Fatalf("only %d Go files found below %s: the tests would check nothing", len(files), root)
	}
	return files
}

// may says which packages of ours a package outside tests may import. The
// first rule whose folder is a prefix of the importing one holds.
var may = []struct {
	from string
	to   []string
}{
	{"yarnrpc", []string{"yarnrpc"}},
	{"plugins/all", []string{"plugins", "internal/fsys", "internal/hadoop/hbaseclient"}},
	{"plugins/plugintest", []string{"plugins"}},
	{"plugins/orc", nil},
	{"plugins/", []string{"plugins", "yarnrpc/krb", "yarnrpc/sasl", "internal/fsys", "internal/format/fileformat", "internal/files/filesource", "internal/files/filetarget", "internal/files/csvreader", "internal/files/tablefiles", "internal/format/hivetype", "internal/format/textfile", "internal/files/typedfile", "internal/sql/sqlconn", "internal/sql/sqlread", "internal/sql/sqldriver", "internal/sql/sqlwrite", "internal/fsys/faultpoint", "internal/hadoop/metastore", "internal/hadoop/hiveserver", "internal/support/retry", "internal/support/spelling", "internal/support/hadoopconfig", "internal/hadoop/hbaseclient", "internal/support/rowblock", "internal/format/serde", "internal/format/avrofile"}},
	{"plugins", nil},
	{"test/lint", nil},
	{"internal/format/fileformat", []string{"plugins"}},
	{"internal/support/rowblock", []string{"plugins"}},
	{"internal/format/textfile", []string{"plugins", "internal/format/fileformat", "internal/support/rowblock"}},
	{"internal/format/hivetype", []string{"plugins"}},
	{"internal/format/orcfile", []string{"plugins", "plugins/orc", "internal/format/fileformat", "internal/format/hivetype"}},
	{"internal/format/parquetfile", []string{"plugins", "plugins/orc", "internal/format/fileformat", "internal/format/hivetype"}},
	{"internal/format/avrofile", []string{"plugins", "internal/format/fileformat", "internal/format/hivetype"}},
	{"internal/format/serde", []string{"plugins", "internal/format/hivetype", "internal/format/textfile"}},
	{"internal/files/typedfile", []string{"plugins", "internal/format/avrofile", "internal/format/fileformat", "internal/files/filesource", "internal/support/garbage", "internal/format/hivetype", "internal/format/orcfile", "internal/format/parquetfile", "internal/format/textfile"}},
	{"internal/files/filesource", []string{"plugins", "internal/fsys", "internal/format/fileformat"}},
	{"internal/files/filetarget", []string{"plugins", "internal/fsys", "internal/format/fileformat", "internal/files/filesource", "internal/support/retry"}},
	{"internal/files/csvreader", []string{"plugins", "internal/fsys", "internal/format/fileformat", "internal/files/filesource", "internal/support/hadoopconfig", "internal/format/textfile", "internal/files/typedfile"}},
	{"internal/files/tablefiles", []string{"plugins", "internal/format/serde", "internal/fsys", "internal/format/fileformat", "internal/files/filesource", "internal/files/filetarget", "internal/support/hadoopconfig", "internal/format/hivetype", "internal/format/textfile", "internal/files/typedfile"}},
	{"internal/support/retry", []string{"plugins"}},
	{"internal/support/spelling", nil},
	{"internal/support/garbage", nil},
	{"internal/support/hadoopconfig", nil},
	{"internal/sql/sqlconn", []string{"plugins"}},
	{"internal/sql/sqlread", []string{"plugins", "internal/support/rowblock", "internal/sql/sqlconn", "internal/support/retry", "internal/support/spelling"}},
	{"internal/sql/sqldriver", []string{"plugins", "internal/support/garbage", "internal/sql/sqlconn", "internal/sql/sqlread", "internal/sql/sqlwrite", "internal/support/spelling"}},
	{"internal/engine/dirty", []string{"plugins", "internal/fsys"}},
	{"internal/hadoop/hbaseclient", []string{"plugins", "internal/hadoop/zookeeper", "internal/support/retry", "yarnrpc"}},
	{"internal/hadoop/zookeeper", nil},
	{"internal/hadoop/hiveserver", []string{"plugins", "internal/hadoop/zookeeper", "internal/hadoop/metastore/thrift", "internal/support/retry", "yarnrpc"}},
	{"internal/hadoop/metastore", []string{"plugins", "internal/hadoop/metastore", "yarnrpc"}},
	{"internal/sql/sqlwrite", []string{"plugins", "internal/sql/sqlconn", "internal/sql/sqlread", "internal/support/retry", "internal/support/spelling"}},
	{"internal/fsys/faultpoint", []string{"plugins", "internal/fsys"}},
	{"internal/fsys", []string{"internal/support/credstore", "internal/fsys", "yarnrpc", "internal/support/retry"}},
	{"internal/engine/job", []string{"plugins", "internal/support/spelling", "internal/support/hadoopconfig"}},
	{"internal/engine/secretmask", []string{"plugins"}},
	{"internal/engine/errcode", []string{"plugins", "internal/engine/job", "internal/fsys", "yarnrpc"}},
	{"internal/engine/verify", []string{"plugins", "internal/engine/job"}},
	{"internal/engine/umbilical", []string{"plugins", "internal/engine/job", "internal/engine/umbilical"}},
	{"internal/engine/checkpoint", []string{"plugins", "internal/engine/job", "internal/fsys"}},
	{"internal/support/credstore", nil},
	{"internal/hadoop", []string{"plugins", "internal/hadoop/hiveserver", "internal/support/credstore", "internal/fsys/faultpoint", "internal/fsys", "internal/hadoop/metastore", "internal/support/spelling", "yarnrpc", "internal/hadoop/hbaseclient", "internal/support/retry"}},
	{"internal/backend/yarn/containerlog", []string{"internal/fsys", "internal/support/retry", "yarnrpc"}},
	{"internal/backend/yarn/submit", []string{"plugins", "internal/engine/job", "internal/fsys", "internal/hadoop", "internal/support/hadoopconfig", "yarnrpc"}},
	{"container", []string{"container", "plugins", "internal", "yarnrpc/token"}},
	{"am", []string{"am", "plugins", "internal", "yarnrpc"}},
	{"cmd", []string{"cmd", "conf", "am", "container", "plugins", "plugins/all", "internal", "yarnrpc"}},
	{"test", []string{"test", "plugins", "internal", "yarnrpc"}},
}

func TestImports(t *testing.T) {
	for _, f := range parsed(t) {
		if f.Test() || strings.HasSuffix(f.Dir, "test") {
			continue
		}
		for _, path := range f.Imports() {
			if target, ours := strings.CutPrefix(path, module); ours && !allowed(f.Dir, target) {
				t.Errorf("%s imports %s: not allowed by the table in test/lint/imports_test.go", f.Path, path)
			}
		}
	}
}

func allowed(from, target string) bool {
	if target == "internal/support/lazyregexp" { // it replaces a package of the standard library
		return !strings.HasPrefix(from, "yarnrpc")
	}
	for _, rule := range may {
		if !strings.HasPrefix(from, rule.from) {
			continue
		}
		for _, to := range rule.to {
			if target == to || to != "plugins" && strings.HasPrefix(target, to+"/") {
				return true
			}
		}
		// A system's folder may have folders of its own; never another's.
		own := strings.Join(strings.SplitN(from, "/", 3)[:min(2, strings.Count(from, "/")+1)], "/")
		return strings.HasPrefix(target, own+"/") || rule.from == "plugins/all" && strings.HasPrefix(target, "plugins/")
	}
	return false
}

// The two contracts that others could build upon import the standard library
// only; the wire library nothing of ours.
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
		"scripts": true, "cmd": true, "internal": true, "test": true, "docs": true,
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
		if name := filepath.Base(dir); name == "all" || name == "plugintest" {
			continue
		}
		checked++
		if !mentions(t, dir, "plugintest.Run") {
			t.Errorf("%s never calls plugintest.Run", dir)
		}
		for _, need := range []string{"README.md", "sample.json", "config.go"} {
			if _, err := os.Stat(filepath.Join(dir, need)); err != nil {
				t.Errorf("%s has no %s", dir, need)
			}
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
