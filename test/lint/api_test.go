package lint

import (
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// releasedAPI has the exported names of a release. `go tool apidiff -m -w FILE github.com/weft-hadoop/weft` wrote
// it in a checkout of that commit. It is a zip archive, from which internal/, cmd/ and test/ were deleted.
const releasedAPI = "test/lint/testdata/ff744a1.api"

var (
	// incompatibility is a line of apidiff: a name, and what happened to it.
	incompatibility = regexp.MustCompile(`^- (?:package )?(?:\./)?([^ ,]+)(?:, method set of \S+)?: (?:changed from (.*) to (.*)|.*)$`)
	// internalPackage is the import path of an internal package, which no other module can write.
	internalPackage = regexp.MustCompile(`internal/[a-z/]+`)
)

// Programs that were written against a release still compile.
func TestReleasedAPIIsKept(t *testing.T) {
	cmd := exec.Command("go", "tool", "apidiff", "-m", "-incompatible", releasedAPI, strings.TrimSuffix(module, "/"))
	cmd.Dir = root
	var problems strings.Builder
	cmd.Stderr = &problems
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("apidiff: %v\n%s", err, &problems)
	}
	unusable := unusableNames(t)
	needed := make(map[string]bool)
	for line := range strings.Lines(strings.ReplaceAll(string(out), module, "")) {
		change := incompatibility.FindStringSubmatch(strings.TrimSpace(line))
		if change == nil {
			t.Fatalf("apidiff printed %q", line)
		}
		name, before, after := change[1], change[2], change[3]
		if before != "" && internalPackage.ReplaceAllString(before, "") == internalPackage.ReplaceAllString(after, "") {
			continue // an internal type has only moved
		}
		if !slices.Contains(unusable, name) {
			t.Error(strings.TrimSpace(line))
		}
		needed[name] = true
	}
	for _, name := range unusable {
		if !needed[name] {
			t.Errorf("testdata/unusable.txt lists %s, which has not changed", name)
		}
	}
}

// unusableNames lists released names that have changed, but that no other module could use. The file gives the reasons.
func unusableNames(t *testing.T) []string {
	t.Helper()
	text, err := os.ReadFile("testdata/unusable.txt")
	if err != nil {
		t.Fatal(err)
	}
	var names []string
	for line := range strings.Lines(string(text)) {
		if !strings.HasPrefix(line, "#") {
			names = append(names, strings.Fields(line)...)
		}
	}
	return names
}
