package plugins

import "strings"

// A run gives a value one meaning from its first row to its last. Some rules of FlinkX and DataX jobs
// have been corrected. A run that was planned before that ends with the older rules.

const olderSuffix = "/older"

// Older returns the rules as they were before their correction.
func (r Rules) Older() Rules {
	if r == "" || r.IsOlder() {
		return r
	}
	return r + olderSuffix
}

// IsOlder reports whether the rules are a result of Older.
func (r Rules) IsOlder() bool { return strings.HasSuffix(string(r), olderSuffix) }
