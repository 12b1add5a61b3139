package knowncolumns

import (
	"slices"
	"strconv"

	"github.com/weft-hadoop/weft/internal/transform"
)

// WithPseudonyms adds the version of the pseudonyms that a run writes; 0 if it writes none.
func (l List) WithPseudonyms(version int) List { return l + listOf([]entry{pseudonymsEntry(version)}) }

// Pseudonyms returns the version that the run of the list may have written; 0 if it has written none. A list that hides
// columns and names no version has the first one.
func (l List) Pseudonyms() int {
	if version, ok := l.namedPseudonyms(); ok || !l.HidesAny() {
		return version
	}
	return transform.FirstPseudonyms
}

// NamesPseudonyms reports whether WithPseudonyms has made the list.
func (l List) NamesPseudonyms() bool {
	_, ok := l.namedPseudonyms()
	return ok
}

func (l List) namedPseudonyms() (version int, ok bool) {
	entries := l.entries()
	for version := range transform.NewestPseudonyms + 1 {
		if slices.Contains(entries, pseudonymsEntry(version)) {
			return version, true
		}
	}
	return 0, false
}

// pseudonymsEntry looks like a name that the source lacks, so the rules about columns ignore it.
func pseudonymsEntry(version int) entry {
	return entry{hashOf("\x00pseudonyms\x00" + strconv.Itoa(version)), absent}
}

// mayBeForgotten is false for the entries that Cut keeps longest.
func (e entry) mayBeForgotten() bool {
	for version := range transform.NewestPseudonyms + 1 {
		if e == pseudonymsEntry(version) {
			return false
		}
	}
	return !e.role.isHidden()
}
