package jobsetting

import "strings"

// This file names the position that one call of FlinkX's launcher has for itself.
//
// A user sets jobs apart by their positionName. This name sets nothing apart: two calls may read the same rows.

const prefix = "launcher-call-"

// CallPosition returns the name for a run.
func CallPosition(run string) string { return prefix + run }

// IsCallPosition reports whether Of has made a name.
func IsCallPosition(name string) bool { return strings.HasPrefix(name, prefix) }
