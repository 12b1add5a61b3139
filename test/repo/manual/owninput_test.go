package manual

import (
	"slices"
	"strings"
	"testing"
)

// An example that makes its own input with printf needs only the binary.
func TestExamplesWithOwnInput(t *testing.T) {
	count := 0
	for _, name := range pagePaths(t) {
		p := readPage(t, name)
		p.blocks = slices.DeleteFunc(p.blocks, func(b block) bool { return !strings.HasPrefix(b.text, "$ printf ") })
		if len(p.blocks) == 0 || slices.Contains(chapters(t), name) {
			continue
		}
		count++
		t.Run(name, func(t *testing.T) {
			term := openEmptyTerminal(t)
			for _, s := range p.steps(t) {
				term.follow(t, s)
			}
		})
	}
	if count == 0 {
		t.Error("no page has such an example")
	}
}
