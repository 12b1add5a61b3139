package sqltext

import (
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/plugins"
)

// Masked conditions hide their texts, and still compare as the conditions do.
func TestMaskedConditions(t *testing.T) {
	for _, tt := range []struct {
		condition, other string
		want             plugins.Relation
	}{
		{"aes_decrypt(v, 'hunter2') = 'a'", "AES_DECRYPT(v,'hunter2') IN ('a', 'b')", plugins.Within},
		{"region = 'hunter2'", "region = 'cn'", plugins.Apart},
		{"region = 'HUNTER2 '", "region = 'hunter2'", plugins.Same},
		{"dt >= '2026-03-02' and k = 'hunter2'", "dt >= '2026-03-01'", plugins.Within},
		{"active = 't'", "active = 'true'", plugins.Unclear},
		{"k = 'hunter2' -- a comment", "k = 'hunter2' -- a comment", plugins.Same},
		{"k = 'hunter2' -- a comment", "k = 'other' -- a comment", plugins.Unclear},
	} {
		a, b := Mask(tt.condition, '`'), Mask(tt.other, '`')
		if got := Relate(a, b, '`'); got != tt.want || strings.Contains(strings.ToLower(a+b), "hunter2") {
			t.Errorf("%s\n  to %s: %q, want %q without the texts", a, b, got, tt.want)
		}
	}
}
