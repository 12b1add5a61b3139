package client

import (
	"path/filepath"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// MayContinue reports whether the job reads the source of a position, with its condition, into its target. It compares only
// the settings, and no servers. PositionOf gives the certain answer.
func (s *JobSummary) MayContinue(p Position) bool {
	return s.streams != nil && slices.ContainsFunc(*s.streams, func(own jobload.Stream) bool {
		isRule := own.Source == ""
		if isRule != (p.Table != "") || !isRule && p.Source != "" && p.Source != own.Source { // earlier releases stored no source
			return false
		}
		if own.Name != p.Position && job.WithoutDates(own.Condition) != job.WithoutDates(p.Condition) {
			return false
		}
		target, stored := job.WithoutDates(own.Target), job.WithoutDates(p.Target)
		switch {
		case isRule:
			return strings.HasPrefix(stored, target)
		case target == "": // a folder
			return strings.Contains(stored+"/", "/"+job.WithoutDates(filepath.Base(s.To.Object))+"/")
		}
		return strings.HasPrefix(stored+"/", target+"/") // a partition may follow
	})
}
