package rounds

import (
	"time"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// The rate is the mean of rateWindow. It is sampled at most once in samplePause.
const (
	rateWindow  = time.Minute
	samplePause = time.Second
)

// total adds up the rounds of one generation.
type total struct {
	isSync bool
	// ended is the id of the newest round that has ended, and newest has its counts. earlier has those of the rounds
	// before it. They are kept apart, because the result of a resumed round repeats the counts of its failure.
	ended           string
	earlier, newest job.RoundTotal
	samples         []rateSample
}

type rateSample struct {
	at   time.Time
	rows int64
}

func newTotal(isSync bool, began time.Time) *total {
	return &total{isSync: isSync, samples: []rateSample{{at: began}}}
}

// countsOf returns the counts of one round. The written rows of a sync are left out: they include unchanged and staged ones.
func (t *total) countsOf(changes *plugins.Changes, written int64) job.RoundTotal {
	if t.isSync {
		return job.RoundTotal{Changes: new(plugins.Changes).Plus(changes)}
	}
	return job.RoundTotal{RowsWritten: written}
}

func add(a, b job.RoundTotal) job.RoundTotal {
	return job.RoundTotal{Changes: a.Changes.Plus(b.Changes), RowsWritten: a.RowsWritten + b.RowsWritten}
}

// end notes the result of a round. A killed round counts too, because its stream has committed changes.
func (t *total) end(round string, r *job.Result, now time.Time) {
	if round != t.ended {
		t.earlier = add(t.earlier, t.newest)
	}
	t.ended, t.newest = round, t.countsOf(r.Changes, r.RowsWritten)
	t.rate(t.sum().Rows(), now)
}

// sum returns the counts of the rounds that have ended.
func (t *total) sum() *job.RoundTotal {
	return new(add(add(t.countsOf(nil, 0), t.earlier), t.newest))
}

// with returns the sum and the rate, including what a round has done so far.
func (t *total) with(round string, changes *plugins.Changes, written int64, now time.Time) *job.RoundTotal {
	sum := t.sum()
	if round != t.ended {
		*sum = add(*sum, t.countsOf(changes, written))
	}
	sum.RowsPerSecond = t.rate(sum.Rows(), now)
	return sum
}

// rate notes a count, and returns the rows per second up to it.
func (t *total) rate(rows int64, now time.Time) float64 {
	if now.Sub(t.samples[len(t.samples)-1].at) >= samplePause {
		t.samples = append(t.samples, rateSample{now, rows})
	}
	for len(t.samples) > 2 && now.Sub(t.samples[1].at) >= rateWindow {
		t.samples = t.samples[1:]
	}
	from := t.samples[0]
	return float64(max(rows-from.rows, 0)) / max(now.Sub(from.at), samplePause).Seconds()
}
