package question

import "testing"

func TestAnswerCoversOnlyItsColumns(t *testing.T) {
	choice := ShownColumn.AboutColumns([]string{"a", "b"}).Choose("copy")
	for _, c := range []struct {
		columns []string
		want    bool
	}{{[]string{"B"}, true}, {[]string{"b", "a"}, true}, {[]string{"a", "c"}, false}, {[]string{"a, b"}, false}} {
		if got := choice.Covers(ShownColumn.AboutColumns(c.columns)); got != c.want {
			t.Errorf("the answer covers %q: %v, want %v", c.columns, got, c.want)
		}
	}
}
