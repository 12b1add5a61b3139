package manual

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig"
)

// root is the module's root as seen from this folder.
const root = "../../.."

var program rig.Program

func TestMain(m *testing.M) {
	code := m.Run()
	if err := program.Close(); err != nil {
		fmt.Fprintln(os.Stderr, err)
		code = 1
	}
	os.Exit(code)
}

// page is a Markdown file.
type page struct {
	path   string // from the root
	blocks []block
}

// block is a fenced code block.
type block struct {
	line     int
	language string
	text     string
	file     string // the name under which the page tells the reader to save it, if any
}

// pagePaths lists all pages of the manual.
func pagePaths(t *testing.T) []string {
	t.Helper()
	return pagesIn(t, "*.md", "docs/*.md", "docs/*/*.md")
}

// pagesIn lists the pages that match some patterns, as paths from the root.
func pagesIn(t *testing.T, patterns ...string) (paths []string) {
	t.Helper()
	for _, pattern := range patterns {
		found, err := fs.Glob(os.DirFS(root), pattern)
		if err != nil || len(found) == 0 {
			t.Fatalf("no page matches %s: %v", pattern, err)
		}
		paths = append(paths, found...)
	}
	return paths
}

func readText(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(root, path))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func readPage(t *testing.T, path string) page {
	t.Helper()
	blocks, err := parseBlocks(readText(t, path))
	if err != nil {
		t.Fatalf("%s: %v", path, err)
	}
	return page{path, blocks}
}

var (
	fence    = regexp.MustCompile("^( *)(```+|~~~+) *(.*)$")
	fileName = regexp.MustCompile("`([~/.a-z0-9-]+[.]json)`:$")
)

func parseBlocks(markdown string) ([]block, error) {
	var blocks []block
	var indent, open, before string
	for i, line := range strings.Split(markdown, "\n") {
		match := fence.FindStringSubmatch(line)
		switch {
		case open == "" && match != nil:
			indent, open = match[1], match[2]
			b := block{line: i + 1, language: match[3]}
			if name := fileName.FindStringSubmatch(before); name != nil && b.language == "json" {
				b.file = name[1]
			}
			blocks = append(blocks, b)
		case open != "" && strings.TrimSpace(line) == open:
			open, before = "", ""
		case open != "":
			blocks[len(blocks)-1].text += strings.TrimPrefix(line, indent) + "\n"
		case line != "":
			before = line
		}
	}
	if open != "" {
		return nil, fmt.Errorf("the block of line %d does not end", blocks[len(blocks)-1].line)
	}
	return blocks, nil
}
