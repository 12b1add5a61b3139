package dispatch

import (
	"strings"
	"testing"
	"time"
)

func TestDaysAreJoinedToRanges(t *testing.T) {
	var times []time.Time
	for _, hours := range []int{0, 5, 24, 48, 96} {
		times = append(times, time.Date(2026, 2, 27, hours, 0, 0, 0, time.UTC))
	}
	if got := strings.Join(rangesOf(times), ", "); got != "2026-02-27 – 2026-03-01, 2026-03-03" {
		t.Errorf("the days are %s", got)
	}
}
