package tracker

import (
	"time"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
)

// HasRepeated reports whether a repeated run is past its first round, or already streams all its tables.
func (s Snapshot) HasRepeated() bool { return s.Rounds != nil && s.Rounds.Last != nil }

// LogReport returns the newest figures about the log of the source. It returns nil unless the run repeats and reads a log.
func (s Snapshot) LogReport() *changelog.Report {
	switch {
	case s.Stream != nil:
		return &s.Stream.Log
	case s.HasRepeated():
		return s.Rounds.Last.Log
	}
	return nil
}

// LagSeconds returns the replication lag of a repeated run, or -1 if it is unknown. Without a log it is the time since
// the last successful round.
func (s Snapshot) LagSeconds() float64 {
	switch r := s.Rounds; {
	case !s.HasRepeated():
	case s.Stream != nil && r.Next.IsZero():
		return s.Stream.Log.DelaySeconds()
	case s.Stream != nil: // its figures are as old as the end of its round
		return s.Stream.Log.DelaySeconds() + max(time.Since(r.Last.Ended).Seconds(), 0)
	case !r.LastSuccess.IsZero():
		return max(time.Since(r.LastSuccess).Seconds(), 0)
	}
	return -1
}
