package lint

import (
	"fmt"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// upgradePackage is the only package that knows earlier releases of weft.
const upgradePackage = "internal/upgrade"

// releaseFile matches the names that a file about a release would get.
var releaseFile = regexp.MustCompile(`^release(d|\d)`)

// oldReleases returns a pattern that matches the number of each release in docs/upgrading.md.
func oldReleases(t *testing.T) string {
	t.Helper()
	upgrading, err := os.ReadFile(root + "/docs/upgrading.md")
	if err != nil {
		t.Fatal(err)
	}
	var old []string
	for _, row := range regexp.MustCompile(`(?m)^\| (\d+\.\d+\.\d+) \| [0-9a-f]{8} \|`).FindAllStringSubmatch(string(upgrading), -1) {
		old = append(old, regexp.QuoteMeta(row[1]))
	}
	if len(old) == 0 {
		t.Fatal("docs/upgrading.md has no table of releases")
	}
	return strings.Join(old, "|")
}

// Stored data is converted when it is opened, so other code has no reason to name a release.
func TestOnlyUpgradeNamesReleases(t *testing.T) {
	for _, place := range mentionsOfReleases(t, parsed(t)) {
		t.Errorf("%s names a release of weft: convert its data in %s, or say what the missing fact means", place, upgradePackage)
	}
}

func TestMentionsOfReleasesAreFound(t *testing.T) {
	files, err := Parse("testdata/releases")
	if err != nil {
		t.Fatal(err)
	}
	want := append([]string{"releasednotes.go"}, markedLines(files)...)
	if got := mentionsOfReleases(t, files); len(want) == 1 || !slices.Equal(got, want) {
		t.Errorf("found %v, want %v", got, want)
	}
}

// mentionsOfReleases returns the files that are named after releases, and the lines with the number of one. Tests and
// their kits may have both, because they start from the data of releases.
func mentionsOfReleases(t *testing.T, files []*File) (places []string) {
	t.Helper()
	number := regexp.MustCompile(`(^|[^\w.])(` + oldReleases(t) + `)\.?($|[^\w.])`) // no part of an address
	for _, f := range files {
		if f.Dir == upgradePackage || isOfTests(f) {
			continue
		}
		if releaseFile.MatchString(path.Base(f.Path)) {
			places = append(places, f.Path)
		}
		for i, line := range strings.Split(string(f.Source), "\n") {
			if strings.Contains(line, ".0") && number.MatchString(line) { // the first test is much faster
				places = append(places, fmt.Sprint(f.Path, ":", i+1))
			}
		}
	}
	return places
}
