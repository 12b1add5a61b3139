package plugins

import (
	"slices"
	"strings"
	"testing"
)

func TestOnlyAColumnHasAValueInAPartition(t *testing.T) {
	for _, flag := range []string{"toDate(at)=2026-03-01", "toDate(at,'UTC')=2026-03-01", "day(at) = 2026-03-01", "dt = 2026-03-01",
		"`dt`=2026-03-01", "sale-day=2026-03-01", "=2026-03-01", "region=cn,toHour(at)=3"} {
		if part, others, err := SplitPartition(strings.Split(flag, ",")); err == nil {
			t.Errorf("%s is the part %q with the layout %q", flag, part, others)
		}
	}
	for _, flag := range []string{"region", "toYYYYMM(at)", "bucket(16,id)", "id % 2 == 0", "id>=7", "id != 0", "if(kind = 1,id = 2,0)", "s LIKE 'a=%'"} {
		layout := strings.Split(flag, ",")
		part, others, err := SplitPartition(append([]string{"dt=2026-03-01"}, layout...))
		if err != nil || part.String() != "dt=2026-03-01" || !slices.Equal(others, layout) {
			t.Errorf("%s is the part %q with the layout %q: %v", flag, part, others, err)
		}
	}
}
