package manual

import (
	"errors"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"mvdan.cc/sh/v3/syntax"
)

// awaitStatus defines a function of the shell that ends when the status of a run matches a pattern.
const awaitStatus = `await_status() { timeout 120 sh -c 'until weft status "$0" 2>&1 | grep -q "$1"; do sleep 0.2; done' "$@"; }`

// scriptOf returns the path of the script with the commands that the test runs around those of a page.
func scriptOf(page string) string {
	return filepath.Join("testdata", strings.TrimSuffix(path.Base(page), ".md")+".sh")
}

// readSections returns the sections of a page's script by their titles. A page without a script has none.
func readSections(t *testing.T, page string) map[string]string {
	t.Helper()
	text, err := os.ReadFile(scriptOf(page))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		t.Fatal(err)
	}
	sections := make(map[string]string)
	for _, section := range strings.Split("\n"+string(text), "\n## ")[1:] {
		title, commands, _ := strings.Cut(section, "\n")
		if !slices.Contains([]string{"first", "last", "source", "target"}, title) && !strings.HasPrefix(title, "before: ") {
			t.Fatalf("%s has the unknown section %q", scriptOf(page), title)
		}
		sections[title] = commands + "\n"
	}
	return sections
}

// play follows a page, with the commands of its script.
func (term *terminal) play(t *testing.T, page string) {
	t.Helper()
	sections := readSections(t, page)
	runOnce := func(title string) {
		term.mustEach(t, sections[title])
		delete(sections, title)
	}
	runOnce("first")
	for _, s := range readPage(t, page).steps(t) {
		for title := range sections {
			if text, isBefore := strings.CutPrefix(title, "before: "); isBefore && strings.Contains(s.command, text) {
				runOnce(title)
			}
		}
		term.follow(t, s)
	}
	if source, has := sections["source"]; has {
		sameRows(t, term, source, sections["target"])
		delete(sections, "source")
		delete(sections, "target")
	}
	runOnce("last")
	for title := range sections {
		t.Errorf("%s: the section %q fits no command of the page", scriptOf(page), title)
	}
}

// mustEach runs the commands of a script one by one. Each has to succeed.
func (term *terminal) mustEach(t *testing.T, script string) {
	t.Helper()
	for command, err := range syntax.NewParser().StmtsSeq(strings.NewReader(script)) {
		var text strings.Builder
		if err == nil {
			err = syntax.NewPrinter().Print(&text, command)
		}
		if err != nil {
			t.Fatal(err)
		}
		term.must(t, text.String())
	}
}

// sameRows compares the rows that two commands print below their headers, in any order.
func sameRows(t *testing.T, term *terminal, source, target string) {
	t.Helper()
	rows := func(command string) []string {
		var rows []string
		for line := range strings.Lines(term.must(t, command)) {
			rows = append(rows, strings.Join(strings.Fields(line), " "))
		}
		if len(rows) < 2 {
			t.Fatalf("%s: no rows", command)
		}
		return slices.Sorted(slices.Values(rows[1:]))
	}
	want, got := rows(source), rows(target)
	if len(got) != len(want) {
		t.Errorf("the target has %d rows, want %d", len(got), len(want))
	}
	for i := range min(len(got), len(want)) {
		if got[i] != want[i] {
			t.Fatalf("the target has %q, want %q", got[i], want[i])
		}
	}
}

// A script whose page is gone or renamed would check nothing.
func TestEachScriptHasItsPage(t *testing.T) {
	scripts, err := filepath.Glob("testdata/*.sh")
	if err != nil || len(scripts) == 0 {
		t.Fatalf("no script is found: %v", err)
	}
	pages := pagePaths(t)
	for _, script := range scripts {
		if !slices.ContainsFunc(pages, func(page string) bool { return scriptOf(page) == script }) {
			t.Errorf("%s belongs to no page", script)
		}
	}
}
