package infer

import (
	"bytes"
	"fmt"
	"testing"
)

func TestOnlyAnUnusualLastRowIsWorthAddingUp(t *testing.T) {
	for _, c := range []struct {
		last  string
		share float64
		want  bool
	}{
		{"101,shop,9.50", 0.5, false},
		{"101,,9.50", 0.5, false},
		{"101,shop,120.00", 0.5, false},
		{"101,shop,20000.00", 0.5, true},
		{"101,shop,20000.00", 0.00001, false},
		{"All,,9.50", 0.00001, true},
		{",,9.50", 0.00001, true},
		{"printed by Ann,,", 0.5, false},
	} {
		var tail Tail
		for i := range 100 {
			tail.Add(bytes.Split(fmt.Appendf(nil, "%d,shop,%[1]d.25", i+1), []byte(",")))
		}
		tail.Add(bytes.Split([]byte(c.last), []byte(",")))
		if got := tail.MayEndWithTotal(c.share); got != c.want {
			t.Errorf("%q at the end of %v of a file: %t", c.last, c.share, got)
		}
	}
}
