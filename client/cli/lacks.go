package cli

import (
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/internal/run/job"
)

// writeLacks ends the summary or the plan of a copy with what its target lacks. verb has the tense.
func writeLacks(b *strings.Builder, verb string, list []job.Lack) {
	if len(list) > 0 {
		b.WriteByte('\n')
	}
	var known []string
	for _, l := range list {
		if l.IsKnown {
			known = append(known, l.Kind)
			continue
		}
		if l.Kind == job.LackUnknown {
			fmt.Fprintf(b, "warning    the target may lack more: %s\n", escapeLineFeeds(l.Some()))
		} else {
			fmt.Fprintf(b, "warning    the target %s %s: %s\n", verb, l.Kind, escapeLineFeeds(l.Some()))
		}
		if l.Hint != "" {
			fmt.Fprintf(b, "           = %s\n", l.Hint)
		}
	}
	if known != nil {
		fmt.Fprintf(b, "lacks      as before: %s (-o json has the names)\n", strings.Join(known, ", "))
	}
}
