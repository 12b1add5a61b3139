package jobfile

import (
	"os"
	"strings"
	"testing"
)

func TestDifferencesAreDocumented(t *testing.T) {
	page, err := os.ReadFile("../../docs/reference/differences.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, d := range differences {
		if !strings.Contains(string(page), "\n| `"+d.name+"` |") {
			t.Errorf("the page has no row for %s", d.name)
		}
	}
	if rows := strings.Count(string(page), "\n| `"); rows != len(differences) {
		t.Errorf("the page has %d names, the table %d", rows, len(differences))
	}
}
