package upgrade

import "testing"

func TestHasChangeOfSource(t *testing.T) {
	for _, c := range []struct {
		unsent []string
		want   bool
	}{
		{nil, false},
		{[]string{"orders: added column note"}, false},
		{[]string{"orders: added column note", "column note is new"}, true},
		{[]string{"table items is new"}, true},
	} {
		if got := HasChangeOfSource(c.unsent); got != c.want {
			t.Errorf("%q: %t, want %t", c.unsent, got, c.want)
		}
	}
}
