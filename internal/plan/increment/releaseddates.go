package increment

import (
	"time"

	"github.com/weft-hadoop/weft/internal/run/job"
)

// releasedDateOf returns the logical date of a run of weft 0.7.0, which has stored it only in the ledger. It is zero if the
// ledger no longer has that run among its recent loads.
func (s *search) releasedDateOf(n job.Increment) time.Time {
	if load := s.recent[n.Run]; load.Planned.Equal(n.Planned) {
		return load.LogicalDate
	}
	return time.Time{}
}
