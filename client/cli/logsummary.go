package cli

import (
	"fmt"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/ui/phrase"
)

// logText says what a run has read from the log of its source, and how much of that the source keeps.
func logText(r *job.Result) string {
	l, idle := r.Log, 0
	parts := []string{phrase.Plural(int(l.Changes), "change")}
	for _, t := range r.Tables {
		if t.IsIdle {
			idle++
		}
	}
	if idle > 0 {
		parts = append(parts, phrase.Plural(idle, "idle table"))
	}
	parts = append(parts, fmt.Sprint("delay ", time.Duration(l.DelayMillis)*time.Millisecond), shortBytes(l.RetainedBytes)+" retained")
	if l.Slot != "" {
		parts[len(parts)-1] += " by slot " + l.Slot
	}
	if l.LeftBytes != nil {
		parts = append(parts, shortBytes(*l.LeftBytes)+" left")
	}
	if l.LeftSeconds != nil {
		parts = append(parts, fmt.Sprint(time.Duration(*l.LeftSeconds)*time.Second, " left"))
	}
	return strings.Join(parts, ", ")
}
