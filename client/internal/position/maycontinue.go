package position

import (
	"path/filepath"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// MayContinue reports whether a job reads the source of a position, with its condition, into its target. It compares only
// the settings, and no servers. Of gives the certain answer.
func MayContinue(s *jobload.Summary, p Position) bool {
	return slices.ContainsFunc(s.Streams, func(own jobload.Stream) bool {
		isRule := own.Source == ""
		if isRule != (p.Table != "") || !isRule && p.Source != "" && p.Source != own.Source { // the source of a position may be unknown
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
