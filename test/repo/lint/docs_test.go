package lint

import (
	"go/ast"
	"go/token"
	"os"
	"path/filepath"
	"regexp"
	"slices"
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

// The author of a plugin reads the contract in its doc comments, so each interface has one.
func TestInterfacesOfPluginsAreExplained(t *testing.T) {
	count := 0
	for _, f := range parsed(t) {
		if f.Dir != "plugins" || f.Test() {
			continue
		}
		for node := range ast.Preorder(f.Syntax) {
			decl, isDecl := node.(*ast.GenDecl)
			if !isDecl || decl.Tok != token.TYPE {
				continue
			}
			for _, spec := range decl.Specs {
				spec := spec.(*ast.TypeSpec)
				if _, isInterface := spec.Type.(*ast.InterfaceType); !isInterface || !spec.Name.IsExported() {
					continue
				}
				count++
				if spec.Doc == nil && decl.Doc == nil {
					t.Errorf("%s: the interface %s has no doc comment", f.Path, spec.Name)
				}
			}
		}
	}
	if count == 0 {
		t.Error("no interface is found")
	}
}

// named finds what documents name as a file or a folder of this repository.
var named = regexp.MustCompile("[`(]((?:am|client|cmd|conf|container|docs|internal|plugins|scripts|test|yarnrpc)/[a-zA-Z0-9_./-]*[a-zA-Z0-9_-])/?[`)]")

func TestDocumentsNameWhatExists(t *testing.T) {
	count := 0
	for _, path := range allPages(t) {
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
	if count < 10 {
		t.Errorf("only %d files are named: the pattern finds nothing", count)
	}
}

func TestIndexNamesEveryPage(t *testing.T) {
	index := filepath.Join(root, "docs/README.md")
	text, err := os.ReadFile(index)
	if err != nil {
		t.Fatal(err)
	}
	isNamed := map[string]bool{index: true}
	for _, match := range link.FindAllSubmatch(text, -1) {
		isNamed[filepath.Join(root, "docs", string(match[1]))] = true
	}
	for _, page := range pages(t, "docs/*.md", "docs/*/*.md") {
		if !isNamed[page] {
			t.Errorf("docs/README.md does not name %s", page)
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

func allPages(t *testing.T) []string {
	t.Helper()
	return pages(t, "README.md", ".github/*.md", "docs/*.md", "docs/*/*.md")
}

// userPages returns the pages that are not for developers.
func userPages(t *testing.T) []string {
	t.Helper()
	return slices.DeleteFunc(pages(t, "README.md", "docs/*.md", "docs/*/*.md"), func(page string) bool {
		return filepath.Base(filepath.Dir(page)) == "internals"
	})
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
	for _, page := range allPages(t) {
		text, err := os.ReadFile(page)
		if err != nil {
			t.Fatal(err)
		}
		for _, match := range testName.FindAllSubmatch(text, -1) {
			if !tests[string(match[1])] {
				t.Errorf("%s names %s, which is not there", page, match[1])
			}
		}
	}
}

// Users cannot do anything with the name of a test.
func TestUserPagesNameNoTests(t *testing.T) {
	anyTest := regexp.MustCompile(`\b(Test|Fuzz|Benchmark)[A-Z]\w+|\w+_test\.go`)
	for _, page := range userPages(t) {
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
	table, err := os.ReadFile(root + "/docs/internals/dependencies.md")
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
			t.Errorf("docs/internals/dependencies.md does not argue for %s", fields[0])
		}
	}
	if direct < 5 {
		t.Errorf("only %d direct dependencies found in go.mod", direct)
	}
}

// The manual describes today's product. Only the page on upgrading and the pages for developers speak of old releases.
func TestManualNamesNoOldRelease(t *testing.T) {
	release := regexp.MustCompile(`(?i)\b(weft|release|before|since|in|of|by) (` + oldReleases(t) + `)\b`)
	for _, page := range userPages(t) {
		text, err := os.ReadFile(page)
		if err != nil {
			t.Fatal(err)
		}
		isGenerated := filepath.Base(filepath.Dir(page)) == "reference" // it repeats the help of the program
		if found := release.Find(text); found != nil && filepath.Base(page) != "upgrading.md" && !isGenerated {
			t.Errorf("%s says %q: move that to docs/upgrading.md", page, found)
		}
	}
}
