package cli

import (
	"fmt"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/am/tracker"
)

func delayText(millis int64) string {
	delay := time.Duration(millis) * time.Millisecond
	if delay >= time.Minute {
		delay = delay.Round(time.Second)
	}
	return delay.String()
}

// streamText is the progress of a stream that has all tables.
func streamText(s *tracker.Stream) string {
	return fmt.Sprintf("follows the log  delay %s  %d inserted, %d updated, %d deleted",
		delayText(s.Log.DelayMillis), s.Changes.Inserted, s.Changes.Updated, s.Changes.Deleted)
}

// writeStreamTables shows the tables of a repeated sync by log.
func writeStreamTables(b *strings.Builder, s *tracker.Stream) {
	header := []string{"TABLE", "STATE", "DELAY", "INSERTED", "UPDATED", "DELETED", "PROVED EQUAL", "REPAIRED"}
	writeRows(b, header, s.WorstFirst(), shownTables, func(t tracker.StreamTable) []string {
		row := []string{t.Name, t.State, delayText(t.DelayMillis), countIfAny(t.Changes.Inserted), countIfAny(t.Changes.Updated), countIfAny(t.Changes.Deleted)}
		if a := s.Log.AuditOf(t.Name); a != nil {
			return append(row, provedText(a.Proved), countIfAny(a.Repaired))
		}
		return append(row, "", "")
	}, "-o json lists all")
}
