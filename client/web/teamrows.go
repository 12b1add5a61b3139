package web

import (
	"slices"

	"github.com/weft-hadoop/weft/client/internal/team/scheduler"
)

// rowCount compares the rows of a job's last successful run with those of the runs before it.
type rowCount struct {
	scheduler.Tally
	// Usual is the median of the earlier runs; -1 if they are too few.
	Usual int64
	// IsUnusual says that the count is far from that of each earlier run. So a quiet weekend is no news after its first time.
	IsUnusual bool
}

const (
	fewestEarlierRuns = 3
	mostEarlierRuns   = 14
	// smallDifference keeps a job with a handful of rows from being unusual each night.
	smallDifference = 100
)

// rowCountOf takes the counts of successful runs, the oldest first. It returns nil if there is none.
func rowCountOf(tallies []scheduler.Tally) *rowCount {
	if len(tallies) == 0 {
		return nil
	}
	last := len(tallies) - 1
	count := &rowCount{Tally: tallies[last], Usual: -1}
	var earlier []int64
	for _, t := range tallies[max(last-mostEarlierRuns, 0):last] {
		earlier = append(earlier, t.Rows)
	}
	if len(earlier) < fewestEarlierRuns {
		return count
	}
	slices.Sort(earlier)
	rows, fewest, most := count.Rows, earlier[0], earlier[len(earlier)-1]
	count.Usual = earlier[len(earlier)/2]
	isTooFew := 2*rows < fewest && (rows == 0 || fewest-rows > smallDifference)
	isTooMany := rows > 2*most && rows-most > smallDifference
	count.IsUnusual = isTooFew || isTooMany
	return count
}
