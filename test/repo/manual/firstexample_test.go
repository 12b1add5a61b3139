package manual

import (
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
