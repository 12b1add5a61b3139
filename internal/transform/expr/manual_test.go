package expr

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

func manual(t *testing.T) string {
	page, err := os.ReadFile("../../../docs/topics/expressions.md")
	if err != nil {
		t.Fatal(err)
	}
	return string(page)
}

func TestManualListsEveryFunction(t *testing.T) {
	_, section, _ := strings.Cut(manual(t), "\n## Functions\n")
	section, _, _ = strings.Cut(section, "\n## ")
	var listed []string
	for _, cell := range regexp.MustCompile("(?m)^\\| (`[a-z0-9_]+\\([^|]*) \\|").FindAllStringSubmatch(section, -1) {
		for _, call := range regexp.MustCompile("`([a-z0-9_]+)(?:\\((.*?)\\))?`").FindAllStringSubmatch(cell[1], -1) {
			listed = append(listed, call[1])
			if f := functions()[call[1]]; strings.Contains(call[0], "(") && !strings.Contains(call[2], "...") {
				most := len(strings.Fields(call[2]))
				if least := most - strings.Count(call[2], "["); !f.takes(least) || !f.takes(most) || f.takes(least-1) || f.takes(most+1) {
					t.Errorf("the manual has %s, the code has (%s)", call[0], f.params)
				}
			}
		}
	}
	if slices.Sort(listed); !slices.Equal(listed, functionNames()) {
		t.Errorf("the manual lists\n%v\nthe code has\n%v", listed, functionNames())
	}
}

func TestExamplesOfTheManual(t *testing.T) {
	tb := sample(t)
	examples := regexp.MustCompile("`([^`]+)` → `([^`]+)`").FindAllStringSubmatch(strings.ReplaceAll(manual(t), `\|`, "|"), -1)
	for _, example := range examples {
		if got := tb.eval(t, example[1], testEnv(), []int32{0}); got[0] != example[2] {
			t.Errorf("%s, but weft gives %s", example[0], got[0])
		}
	}
	if len(examples) < 50 {
		t.Errorf("only %d examples were found", len(examples))
	}
}
