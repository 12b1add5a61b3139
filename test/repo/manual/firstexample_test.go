package manual

import (
	"slices"
	"strings"
	"testing"
)

// A page that begins by making its own input with printf needs only the binary for that first example.
func TestFirstExamples(t *testing.T) {
	count := 0
	for _, name := range pagePaths(t) {
		p := readPage(t, name)
		if len(p.blocks) == 0 || !strings.HasPrefix(p.blocks[0].text, "$ printf ") {
			continue
		}
		count++
		p.blocks = p.blocks[:1]
		t.Run(name, func(t *testing.T) { openEmptyTerminal(t).followAll(t, p.steps(t), nil) })
	}
	if count < 7 {
		t.Errorf("only %d pages begin with such an example", count)
	}
}

// Each example of these pages makes its own input.
func TestExamplesOfFileForms(t *testing.T) {
	for _, name := range []string{"docs/reference/text-files.md", "docs/reference/file-types.md"} {
		p := readPage(t, name)
		p.blocks = slices.DeleteFunc(p.blocks, func(b block) bool { return !strings.HasPrefix(b.text, "$ printf ") })
		if len(p.blocks) == 0 {
			t.Fatalf("%s has no such example", name)
		}
		openEmptyTerminal(t).followAll(t, p.steps(t), nil)
	}
}
