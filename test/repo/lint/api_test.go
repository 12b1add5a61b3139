//go:build long

package lint

import (
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/support/testenv"
)

// releases have their exported names in testdata/VERSION.api. To add one, run
// `go tool apidiff -m -w FILE github.com/weft-hadoop/weft` in its checkout. The file is a zip archive: delete
// internal/, cmd/, scripts/ and test/ from it.
var releases = []string{"0.2.0", "0.3.0", "0.4.0", "0.5.0", "0.6.0", "0.7.0", "0.8.0"}

var (
	// incompatibility is a line of apidiff: a name, and what happened to it.
	incompatibility = regexp.MustCompile(`^- (?:package )?(?:\./)?([^ ,]+)(?:, method set of \S+)?: (?:changed from (.*) to (.*)|.*)$`)
	// internalPackage is the import path of an internal package, which no other module can write. The types of
	// plugins/cdc were internal in these releases.
	internalPackage = regexp.MustCompile(`internal/[a-z/]+|plugins/cdc`)
	// withoutAlias spells out a type that has become an alias in Go 1.27. The releases were recorded with an older Go.
	withoutAlias = strings.NewReplacer("encoding/json.RawMessage", "encoding/json/jsontext.Value")
)

// Programs that were written against the newest release still compile.
func TestReleasedAPIIsKept(t *testing.T) { compareAPI(t, releases[len(releases)-1]) }

func TestOlderAPIsAreKept(t *testing.T) {
	for _, release := range releases[:len(releases)-1] {
		t.Run(release, func(t *testing.T) { compareAPI(t, release) })
	}
}

func compareAPI(t *testing.T, release string) {
	releasedAPI := "test/repo/lint/testdata/" + release + ".api"
	defer testenv.Preparing()()
	cmd := exec.Command("go", "tool", "apidiff", "-m", "-incompatible", releasedAPI, strings.TrimSuffix(module, "/"))
	cmd.Dir = root
	var problems strings.Builder
	cmd.Stderr = &problems
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("apidiff: %v\n%s", err, &problems)
	}
	exceptions := "testdata/" + release + "-unusable.txt"
	unusable := unusableNames(t, exceptions)
	needed := make(map[string]bool)
	for line := range strings.Lines(strings.ReplaceAll(string(out), module, "")) {
		change := incompatibility.FindStringSubmatch(strings.TrimSpace(line))
		if change == nil {
			t.Fatalf("apidiff printed %q", line)
		}
		name, before, after := change[1], withoutAlias.Replace(change[2]), withoutAlias.Replace(change[3])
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
			t.Errorf("%s lists %s, which has not changed", exceptions, name)
		}
	}
}

// unusableNames lists released names that have changed, but that no program which follows the manual has used. The file gives the reasons.
func unusableNames(t *testing.T, file string) []string {
	t.Helper()
	text, err := os.ReadFile(file)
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
