package filetarget

import (
	"slices"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
)

// Object stores and file servers tell the time of a file in whole seconds. So the files of two runs may have the same time, and
// nothing says which run is the later one.

// runInName matches the hash of the run in the name of a file that weft has written.
var runInName = lazyregexp.New(`part-.*-([0-9a-f]{12})(\.|$)`)

// RunOfFile returns the same text for all files of one run; "" for the files of other programs.
func RunOfFile(name string) string {
	if match := runInName().FindStringSubmatch(name); match != nil {
		return match[1]
	}
	return ""
}

// sortNewestFirst sorts files by their times. Of those with the newest time, one file of each run precedes all others.
func sortNewestFirst(files []fsys.Info) {
	slices.SortStableFunc(files, func(a, b fsys.Info) int { return b.ModTime.Compare(a.ModTime) })
	isSeen := map[string]bool{}
	for i, f := range files {
		if !f.ModTime.Equal(files[0].ModTime) {
			return
		}
		if run := RunOfFile(f.Name); !isSeen[run] {
			files[len(isSeen)], files[i] = f, files[len(isSeen)]
			isSeen[run] = true
		}
	}
}
