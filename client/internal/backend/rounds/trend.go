package rounds

import (
	"math"
	"slices"

	"github.com/weft-hadoop/weft/internal/run/job"
)

// A trend has at most trendPoints. Their distance doubles with the age of the run, from firstTrendStep to lastTrendStep seconds.
const (
	trendPoints                   = 60
	firstTrendStep, lastTrendStep = 2, 64
)

// trend records the graphs of a repeated run. A point has the highest lag of its time, so that no peak gets lost.
type trend struct {
	points []trendPoint
	step   float64
	// highestLag is that since the last point.
	highestLag float64
}

type trendPoint struct {
	seconds, lag float64
	// rows counts from the start of the run.
	rows int64
}

func (t *trend) observe(now trendPoint) {
	t.step, t.highestLag = max(t.step, firstTrendStep), max(t.highestLag, now.lag)
	if len(t.points) > 0 && now.seconds < t.points[len(t.points)-1].seconds+t.step {
		return
	}
	now.lag, t.highestLag = t.highestLag, 0
	t.points = append(t.points, now)
	switch {
	case len(t.points) <= trendPoints:
	case t.step >= lastTrendStep:
		t.points = slices.Delete(t.points, 0, 1)
	default:
		kept := t.points[:1]
		for i := 2; i < len(t.points); i += 2 {
			t.points[i].lag = max(t.points[i].lag, t.points[i-1].lag)
			kept = append(kept, t.points[i])
		}
		t.points, t.step = kept, 2*t.step
	}
}

// report returns nil until there is a rate.
func (t *trend) report() *job.Trend {
	if len(t.points) < 2 {
		return nil
	}
	rounded := func(n float64) float64 { return math.Round(100*n) / 100 }
	r := new(job.Trend)
	for i, p := range t.points[1:] {
		before := t.points[i]
		r.Seconds = append(r.Seconds, math.Round(p.seconds))
		r.LagSeconds = append(r.LagSeconds, rounded(p.lag))
		r.RowsPerSecond = append(r.RowsPerSecond, rounded(float64(max(p.rows-before.rows, 0))/(p.seconds-before.seconds)))
	}
	return r
}
