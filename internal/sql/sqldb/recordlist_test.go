package sqldb

import (
	"slices"
	"strings"
	"testing"
)

func TestRecordsThatFit(t *testing.T) {
	for _, c := range []struct {
		sizes           []int
		textLimit, want int
	}{
		{[]int{10, 10}, 0, 2},
		{slices.Repeat([]int{10}, 1000), 0, recordsPerStatement},
		{slices.Repeat([]int{100 << 10}, 5), 0, 2},
		{[]int{1 << 20, 10}, 0, 1},
		{[]int{10, 10, 2001, 10}, 2000, 2},
		{[]int{2001, 10}, 2000, 1},
	} {
		var records []recordText
		for _, size := range c.sizes {
			records = append(records, recordText{text: strings.Repeat("x", size)})
		}
		if got := recordsThatFit(records, c.textLimit); got != c.want {
			t.Errorf("%d records from %d bytes on: %d fit, want %d", len(records), c.sizes[0], got, c.want)
		}
	}
}
