package lint

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

var (
	// link finds the links of a page, except those to other sites.
	link = regexp.MustCompile(`\]\(([^):\s]+)\)`)
	// notInAnchor are the characters that an anchor leaves out of its heading.
	notInAnchor = regexp.MustCompile(`[^\p{L}\p{N}_ -]`)
)

// Every link between pages leads to a file, and to a heading if it names one.
func TestLinksLeadSomewhere(t *testing.T) {
	count := 0
	for _, page := range allPages(t) {
		text, err := os.ReadFile(page)
		if err != nil {
			t.Fatal(err)
		}
		for _, match := range link.FindAllSubmatch(text, -1) {
			count++
			file, anchor, _ := strings.Cut(string(match[1]), "#")
			target := page
			if file != "" {
				target = filepath.Join(filepath.Dir(page), file)
			}
			checkLink(t, page, target, anchor)
		}
	}
	if count < 50 {
		t.Errorf("only %d links found", count)
	}
}

// pageInSource finds a page of the manual, and perhaps its anchor, in a message, a comment or a script.
var pageInSource = regexp.MustCompile(`\b(docs/[\w./-]+\.md)(?:#([\w-]+))?`)

// Each page that a message, a help text or a comment names is there.
func TestSourcesNamePagesThatExist(t *testing.T) {
	count := 0
	err := filepath.WalkDir(root, func(path string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && path != root && skipped(entry.Name()):
			return fs.SkipDir
		case !entry.Type().IsRegular() || strings.HasSuffix(path, "_test.go"): // tests also make pages up
			return nil
		}
		text, err := os.ReadFile(path)
		for _, match := range pageInSource.FindAllSubmatch(text, -1) {
			count++
			checkLink(t, path, filepath.Join(root, string(match[1])), string(match[2]))
		}
		return err
	})
	if err != nil || count == 0 {
		t.Fatalf("%d pages are named: %v", count, err)
	}
}

func checkLink(t *testing.T, from, target, anchor string) {
	t.Helper()
	if _, err := os.Stat(target); err != nil {
		t.Errorf("%s links to %s, which is not there", from, target)
	} else if anchor != "" && !hasHeading(t, target, anchor) {
		t.Errorf("%s links to #%s, but %s has no such heading", from, anchor, target)
	}
}

func hasHeading(t *testing.T, page, anchor string) bool {
	t.Helper()
	text, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(text)) {
		heading := strings.TrimLeft(line, "#")
		if heading == line {
			continue
		}
		heading = notInAnchor.ReplaceAllString(strings.ToLower(strings.TrimSpace(heading)), "")
		if strings.ReplaceAll(heading, " ", "-") == anchor {
			return true
		}
	}
	return false
}
