package tablesync

import "strings"

// isReleasedDoubtOfDirtyRows reads Position.IsInvalidByDirtyRows from the WhyInvalid of weft 0.6.0 and earlier releases,
// whose records have only that text.
func isReleasedDoubtOfDirtyRows(why string) bool { return strings.Contains(why, "dirty row") }
