package sqldb

import (
	"strings"
	"testing"
	"unicode/utf8"
)

func TestStagingNames(t *testing.T) {
	seen := make(map[string]bool)
	for _, run := range []string{"a", "b"} {
		for _, table := range []string{"t", strings.Repeat("x", 64), strings.Repeat("x", 63) + "y", strings.Repeat("长", 30)} {
			staging, replaced := StagingNames(run, table, 63)
			for _, name := range []string{staging, replaced} {
				if len(name) > 63 || !utf8.ValidString(name) || seen[name] {
					t.Errorf("name %q of %d bytes, or not the first", name, len(name))
				}
				seen[name] = true
			}
		}
	}
}
