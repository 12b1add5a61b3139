package catalogues

import (
	"strings"
	"testing"
	"unicode"
)

func TestNoTextEndsAComment(t *testing.T) {
	const text = "a\nDROP TABLE t;\rDROP TABLE t;\u2028\\! ls\x00\x1b\xff*/ DROP TABLE t;\r\n"
	file := SQLFile([]Item{{Kind: "views", Name: text, Reason: text, SQL: text}, {Kind: "views", SQL: text, Ready: text}})
	for line := range strings.SplitSeq(file, "\n") {
		if line != "" && !strings.HasPrefix(line, "-- ") || strings.ContainsFunc(line, func(r rune) bool { return !unicode.IsPrint(r) }) {
			t.Errorf("the line %q is no plain comment", line)
		}
	}
	if !IsUnedited(file) {
		t.Error("a new file counts as edited")
	}
	for _, edited := range []string{"", strings.Replace(file, "\n-- a", "\na", 1), file + "SELECT 1;\n", "SELECT 1;\n" + file} {
		if IsUnedited(edited) {
			t.Errorf("this file counts as unedited:\n%s", edited)
		}
	}
}
