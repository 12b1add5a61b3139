package rounds

import (
	"slices"
	"testing"

	"github.com/weft-hadoop/weft/internal/support/pick"
)

func TestTrendKeepsAPeakForAnHour(t *testing.T) {
	var course trend
	for second := range 3 * 3600 {
		course.observe(trendPoint{seconds: float64(second), lag: pick.If(second == 33, 9.0, 1), rows: int64(5 * second)})
		if second != 3600 {
			continue
		}
		if r := course.report(); slices.Max(r.LagSeconds) != 9 || slices.Min(r.RowsPerSecond) != 5 || slices.Max(r.RowsPerSecond) != 5 {
			t.Errorf("after an hour: %+v", r)
		}
	}
	if r := course.report(); len(r.Seconds) >= trendPoints || slices.Max(r.LagSeconds) != 1 {
		t.Errorf("after three hours: %+v", r)
	}
}
