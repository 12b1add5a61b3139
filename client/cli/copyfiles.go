package cli

import (
	"os"
	"path/filepath"
)

// setLocations takes the arguments. The shell makes several sources of a pattern.
func (f *copyFlags) setLocations(list []string) {
	last := len(list) - 1
	f.Source, f.MoreSources, f.Target = list[0], list[1:last], list[last]
}

// mayLackTarget reports whether source and target look like the two files of a pattern.
func (f *copyFlags) mayLackTarget() bool {
	info, err := os.Stat(f.Target)
	return err == nil && !info.IsDir() && filepath.Ext(f.Source) == filepath.Ext(f.Target) && filepath.Dir(f.Source) == filepath.Dir(f.Target)
}
