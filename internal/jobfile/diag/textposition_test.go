package diag

import (
	"strings"
	"testing"
)

// What is cut off a long value does not make another one of it.
func TestExcerptOfALongValue(t *testing.T) {
	line, mark, length := excerpt(`"url": `, `"`+strings.Repeat("x", 2*sourceWidth)+`"`, `}]`)
	if !strings.HasSuffix(line, "xxx...") || mark+length != len(line) {
		t.Errorf("%s, marked %d from %d", line, length, mark)
	}
}
