package schedule

import (
	"testing"
	"time"
)

func TestLateStartKeepsItsPlannedTime(t *testing.T) {
	now := time.Date(2026, 3, 2, 8, 15, 0, 0, time.FixedZone("", 8*3600))
	night := time.Date(2026, 3, 1, 15, 0, 0, 0, time.UTC)
	for text, want := range map[string]time.Time{
		"0 23 * * *":                        night,
		"15 8 * * *":                        now,
		"2026-03-01T23:00:00+08:00":         night,
		"2026-03-01T15:00Z":                 night,
		"2026-03-01T23:00+0800":             night,
		"job/weft-orders-af6a1390-29539620": night,
		"job/weft-orders-af6a1390-20260301": now,
		"job/by-hand":                       now,
		"now":                               now,
	} {
		if got, err := PlannedTime(text, now); !got.Equal(want) || err != nil {
			t.Errorf("%s: %v, %v; want %v", text, got, err, want)
		}
	}
	for _, text := range []string{"", "2026-03-01", "2026-03-01T02:00:00"} {
		if got, err := PlannedTime(text, now); err == nil {
			t.Errorf("%q has no zone, but gives %v", text, got)
		}
	}
}
