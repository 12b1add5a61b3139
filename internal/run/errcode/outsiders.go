package errcode

import (
	"fmt"
	"maps"
	"slices"

	"github.com/weft-hadoop/weft/internal/run/job"
)

// ForOutsiders says how a run has ended, for a cluster that shows this to users who may not read the run folder. Both texts
// are empty after a success.
//
// The cause and the hint of a result may quote rows, also in the words of a server. So these texts take nothing from them.
// They have only fixed words, codes, counts and the run id.
func ForOutsiders(r *job.Result) (cause, hint string) {
	switch {
	case r.State == job.StateSucceeded:
		return "", ""
	case r.Reason == job.ReasonRunTimeout:
		cause = RunTimeout + ": " + MeaningOf(RunTimeout)
	case r.State == job.StateKilled:
		cause = "the run was killed"
	default:
		code := OfReason(r.Reason)
		cause = code + ": " + MeaningOf(code)
	}
	failed := 0
	for _, t := range r.Tables {
		if t.State == job.StateFailed {
			failed++
		}
	}
	if failed > 0 {
		cause += fmt.Sprintf("; failed tables: %d of %d", failed, len(r.Tables))
	}
	for _, code := range slices.Sorted(maps.Keys(r.DirtyReasons)) {
		cause += fmt.Sprintf("; dirty rows with the code %s: %d", code, r.DirtyReasons[code])
	}
	return cause, "weft status " + r.RunID + " shows the whole cause to the user of the run"
}
