package lint

import (
	"go/ast"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

func TestPackagesExplained(t *testing.T) {
	explained := make(map[string]bool)
	for _, f := range parsed(t) {
		if f.Test() || f.Generated() {
			continue
		}
		explained[f.Dir] = explained[f.Dir] || f.Syntax.Doc != nil && len(f.Syntax.Doc.Text()) > 80
	}
	for dir, ok := range explained {
		if !ok {
			t.Errorf("package %s has no package comment worth the name", dir)
		}
	}
}

// banned are folder and file names that say nothing.
var banned = []string{"util", "utils", "common", "base", "types", "manager", "helper", "helpers", "misc"}

func TestNames(t *testing.T) {
	for _, f := range parsed(t) {
		for part := range strings.SplitSeq(strings.TrimSuffix(strings.TrimSuffix(f.Path, ".go"), "_test"), "/") {
			for _, word := range banned {
				if part == word {
					t.Errorf("%s: the name %q says nothing", f.Path, word)
				}
			}
		}
	}
}

func TestGuideShowsTestedCode(t *testing.T) {
	guide, err := os.ReadFile(root + "/docs/internals/plugin-guide.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"plugins/guide_test.go", "plugins/guidewriter_test.go"} {
		source, err := os.ReadFile(root + "/" + name)
		if err != nil {
			t.Fatal(err)
		}
		_, rest, found := strings.Cut(string(source), "// guide begins\n")
		code, _, ends := strings.Cut(rest, "// guide ends\n")
		if !found || !ends {
			t.Fatalf("%s has lost the lines around the code of the guide", name)
		}
		if !strings.Contains(string(guide), strings.TrimSpace(code)) {
			t.Errorf("docs/internals/plugin-guide.md shows other code than %s", name)
		}
	}
}

// A plugin's author can find every interface of the contract in the guide.
func TestGuideNamesEveryInterface(t *testing.T) {
	guide, err := os.ReadFile(root + "/docs/internals/plugin-guide.md")
	if err != nil {
		t.Fatal(err)
	}
	declaration := regexp.MustCompile(`(?m)^type ([A-Z]\w*) interface`)
	count := 0
	for _, f := range parsed(t) {
		if f.Dir != "plugins" || f.Test() {
			continue
		}
		for _, match := range declaration.FindAllSubmatch(f.Source, -1) {
			count++
			if !strings.Contains(string(guide), "`"+string(match[1])+"`") {
				t.Errorf("docs/internals/plugin-guide.md does not name %s of %s", match[1], f.Path)
			}
		}
	}
	if count < 30 {
		t.Errorf("only %d interfaces found", count)
	}
}

// named finds what documents name as a file or a folder of this repository.
var named = regexp.MustCompile("[`(]((?:am|client|cmd|conf|container|docs|internal|plugins|scripts|test|yarnrpc)/[a-zA-Z0-9_./-]*[a-zA-Z0-9_-])/?[`)]")

func TestDocumentsNameWhatExists(t *testing.T) {
	documents, err := filepath.Glob(root + "/docs/[hir]*/*.md")
	if err != nil {
		t.Fatal(err)
	}
	count := 0
	for _, path := range append(documents, root+"/README.md") {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Error(err)
			continue
		}
		for _, match := range named.FindAllSubmatch(text, -1) {
			count++
			if _, err := os.Stat(filepath.Join(root, string(match[1]))); err != nil {
				t.Errorf("%s names %s, which is not there", path, match[1])
			}
		}
	}
	if count < 30 {
		t.Errorf("only %d files are named: the pattern finds nothing", count)
	}
}

// The two indexes of the manual lead to every page.
func TestIndexNamesEveryPage(t *testing.T) {
	indexes := []string{"docs/README.md", "docs/internals/README.md"}
	isNamed := make(map[string]bool)
	for _, index := range pages(t, indexes...) {
		text, err := os.ReadFile(index)
		if err != nil {
			t.Fatal(err)
		}
		for _, match := range link.FindAllSubmatch(text, -1) {
			isNamed[filepath.Join(filepath.Dir(index), string(match[1]))] = true
		}
	}
	for _, page := range append(pages(t, "docs/*.md", "docs/*/*.md"), pagesOfPlugins(t)...) {
		if !isNamed[page] {
			t.Errorf("none of %v names %s", indexes, page)
		}
	}
}

// pages returns the files that match the patterns, which are relative to the module's root.
func pages(t *testing.T, patterns ...string) []string {
	t.Helper()
	var all []string
	for _, pattern := range patterns {
		found, err := filepath.Glob(filepath.Join(root, pattern))
		if err != nil || len(found) == 0 {
			t.Fatalf("no page matches %s: %v", pattern, err)
		}
		all = append(all, found...)
	}
	return all
}

func pagesOfPlugins(t *testing.T) []string {
	t.Helper()
	found, err := GlobPlugins(root, "README.md")
	if err != nil || len(found) == 0 {
		t.Fatalf("no plugin has a README.md: %v", err)
	}
	return found
}

// testName finds the tests that documents name as their proof.
var testName = regexp.MustCompile("`(Test[A-Za-z0-9_]+)`")

func TestDocumentsNameTestsThatExist(t *testing.T) {
	tests := make(map[string]bool)
	for _, f := range parsed(t) {
		for _, decl := range f.Syntax.Decls {
			if fn, ok := decl.(*ast.FuncDecl); ok {
				tests[fn.Name.Name] = true
			}
		}
	}
	for _, page := range []string{"docs/internals/faults.md", "docs/compatibility.md"} {
		text, err := os.ReadFile(root + "/" + page)
		if err != nil {
			t.Fatal(err)
		}
		matches := testName.FindAllSubmatch(text, -1)
		if len(matches) < 10 {
			t.Errorf("%s names only %d tests", page, len(matches))
		}
		for _, match := range matches {
			if !tests[string(match[1])] {
				t.Errorf("%s names %s, which is not there", page, match[1])
			}
		}
	}
}

// Users cannot do anything with the name of a test. Proofs belong in docs/internals/faults.md and
// docs/compatibility.md.
func TestUserPagesNameNoTests(t *testing.T) {
	anyTest := regexp.MustCompile(`\b(Test|Fuzz|Benchmark)[A-Z]\w+|\w+_test\.go`)
	for _, page := range append(pages(t, "README.md", "docs/*.md", "docs/how-to/*.md", "docs/reference/*.md"), pagesOfPlugins(t)...) {
		if filepath.Base(page) == "compatibility.md" {
			continue
		}
		text, err := os.ReadFile(page)
		if err != nil {
			t.Fatal(err)
		}
		for _, name := range anyTest.FindAll(text, -1) {
			t.Errorf("%s names the test %s", page, name)
		}
	}
}

// Each direct dependency is argued for in one line.
func TestDependenciesAreArguedFor(t *testing.T) {
	mod, err := os.ReadFile(root + "/go.mod")
	if err != nil {
		t.Fatal(err)
	}
	table, err := os.ReadFile(root + "/docs/design/dependencies.md")
	if err != nil {
		t.Fatal(err)
	}
	direct := 0
	for line := range strings.Lines(string(mod)) {
		fields := strings.Fields(line)
		if len(fields) != 2 || !strings.Contains(fields[0], ".") || !strings.HasPrefix(fields[1], "v") {
			continue // no requirement, or an indirect one with its comment
		}
		direct++
		if !strings.Contains(string(table), "| "+fields[0]+" |") {
			t.Errorf("docs/design/dependencies.md does not argue for %s", fields[0])
		}
	}
	if direct < 5 {
		t.Errorf("only %d direct dependencies found in go.mod", direct)
	}
}

// The manual describes today's product. Only the page on upgrading and the pages for developers speak of old releases.
func TestManualNamesNoOldRelease(t *testing.T) {
	upgrading, err := os.ReadFile(root + "/docs/upgrading.md")
	if err != nil {
		t.Fatal(err)
	}
	var old []string
	for _, row := range regexp.MustCompile(`(?m)^\| (\d+\.\d+\.\d+) \| [0-9a-f]{8} \|`).FindAllStringSubmatch(string(upgrading), -1) {
		old = append(old, regexp.QuoteMeta(row[1]))
	}
	if len(old) == 0 {
		t.Fatal("docs/upgrading.md has no table of releases")
	}
	release := regexp.MustCompile(`(?i)\b(weft|release|before|since|in|of|by) (` + strings.Join(old, "|") + `)\b`)
	for _, pattern := range []string{"README.md", "docs/*.md", "docs/how-to/*.md", "docs/reference/*.md", "plugins/*/*.md", "plugins/internal/*/*.md"} {
		pages, err := filepath.Glob(root + "/" + pattern)
		if err != nil || len(pages) == 0 {
			t.Fatalf("no page matches %s: %v", pattern, err)
		}
		for _, page := range pages {
			text, err := os.ReadFile(page)
			if err != nil {
				t.Fatal(err)
			}
			if found := release.Find(text); found != nil && filepath.Base(page) != "upgrading.md" {
				t.Errorf("%s says %q: move that to docs/upgrading.md", page, found)
			}
		}
	}
}
