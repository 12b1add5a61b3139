package tracker

import (
	"slices"

	"github.com/weft-hadoop/weft/am/sched"
)

// weighedBySize returns the splits with bytes in place of rows, as far as their readers have reported them. Files have a
// size, but no estimate of their rows. If any split has such an estimate, all splits stay as they are.
func (t *Tracker) weighedBySize(s sched.Status) []sched.SplitStatus {
	hasEstimate := func(split sched.SplitStatus) bool { return split.Weight >= 0 }
	if s.Unlisted.Waiting.Known+s.Unlisted.Done.Known > 0 || slices.ContainsFunc(s.Splits, hasEstimate) {
		return s.Splits
	}
	splits, hasSizes := slices.Clone(s.Splits), false
	for i := range splits {
		split, read := &splits[i], t.waits[splits[i].ID].read
		hasSizes = hasSizes || read.Total > 0
		switch {
		case split.State == "done" && split.Counters.RowsRead == 0: // such as a piece in the middle of a row group
			split.Weight = 0
		case read.Total == 0:
		case split.State == "done": // if it was divided, its parts have the rest
			split.Weight = read.Done
		default:
			split.Weight, split.Counters.RowsRead = read.Total, read.Done
		}
	}
	if !hasSizes {
		return s.Splits
	}
	return splits
}
