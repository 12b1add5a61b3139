package schemacopy

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestStaleObjectsAreNamedWithAndWithoutPrune(t *testing.T) {
	want := []Missing{{Kind: "function", Name: "f", Reason: "view my needs it"}, {Kind: "sequence", Name: "n"}}
	for _, prunes := range []bool{false, true} {
		c := compareTexts([]string{"sequence kept"}, []string{"sequence kept", "sequence n", "function f", "view my>function f", "view lost"})
		c.prunes = prunes
		if diff := cmp.Diff(want, c.staleObjects()); diff != "" {
			t.Errorf("prunes is %t (-want +got):\n%s", prunes, diff)
		}
	}
}
