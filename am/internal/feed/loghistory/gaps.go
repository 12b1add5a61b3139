package loghistory

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/cdc/history"
	"github.com/weft-hadoop/weft/plugins"
)

// gapOf says why a table cannot go on after this window; "" if it can. follows says that the spooled changes continue
// its history, and can be written.
func gapOf(part *changelog.Part, mark changelog.Mark, verdict changelog.DDLClassification, isMergeable bool) (why string, follows bool) {
	switch {
	case mark.Gap != "":
		return mark.Gap, false
	case mark.At == "":
		return part.Gap, part.Gap == ""
	case mark.MayOverlap && part.Changes > 0:
		return "the table has no key and may have changed during its copy, so rows could count twice", false
	}
	ofCatalogue := cmp.Or(verdict.Gap, part.GapSince(mark.State, verdict.Harmless))
	why = cmp.Or(part.Gap, ofCatalogue)
	switch {
	case why == "":
		return "", true
	case isMergeable && ofCatalogue != "":
		// The catalogue does not always tell which changes came after the gap. A merge of those would mix old rows with new ones.
		return why, false
	case !verdict.IsReadable && part.Changes > 0:
		return why + ". The changes since the last run do not fit the new columns, and are lost", false
	}
	return why, true
}

// hasNewSchema reports whether the catalogue shows a change of the table since its mark.
func hasNewSchema(part *changelog.Part, mark changelog.Mark, verdict changelog.DDLClassification) bool {
	if mark.At == "" || mark.Gap != "" || part.IsLost {
		return false
	}
	return verdict.Gap != "" || part.GapSince(mark.State, verdict.Harmless) != "" || part.Definition != mark.State.Definition
}

// refuseGaps refuses the whole run for gaps that concern the position itself. It stays where it is, because the user may
// only have named the wrong server or state folder.
func (h *History) refuseGaps(gapAt func(table int) string) error {
	var gaps []string
	for i, t := range h.tables {
		if why := gapAt(i); why != "" && !t.settings.PassesGaps() {
			gaps = append(gaps, t.sourceName+": "+why)
		}
	}
	if len(gaps) == 0 {
		return nil
	}
	return refusal(plugins.ReasonPosition, "nothing was written; "+h.gapHint(), "the history would have a gap: %s", someGaps(gaps))
}

// refuseLostLog refuses a run if the log continues the mark of no table.
func (h *History) refuseLostLog(w *changelog.Window) error {
	for _, part := range w.Parts {
		if part.From != "" && !part.IsLost {
			return nil
		}
	}
	return h.refuseGaps(func(i int) string { return w.Parts[h.tables[i].name].Gap })
}

// stopOf returns Window.Stop. A table that the run lacks has a gap too: the log cannot be read for a dropped one.
func (h *History) stopOf(w *changelog.Window) *changelog.Stop {
	var sources, gaps []string
	for _, t := range h.tables {
		if part := w.Parts[t.name]; part.IsStopped() {
			sources = append(sources, t.sourceName)
			gaps = append(gaps, t.sourceName+": "+part.Gap)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(h.position.Marks)) {
		if mark := h.position.Marks[name]; w.Parts[name] == nil && !mark.IsLeftOut && !h.tables[0].settings.PassesGaps() {
			sources = append(sources, mark.Source)
			gaps = append(gaps, mark.Source+": it was dropped, renamed or left out, so the history lacks its last changes")
		}
	}
	if len(gaps) == 0 {
		return nil
	}
	return &changelog.Stop{Sources: sources, Cause: "the history has stopped at a gap: " + someGaps(gaps), Hint: h.gapHint()}
}

// namedGaps is the number of gaps that an error explains.
const namedGaps = 5

func someGaps(gaps []string) string {
	if more := len(gaps) - namedGaps; more > 0 {
		gaps = append(gaps[:namedGaps], fmt.Sprintf("and %d more", more))
	}
	return strings.Join(gaps, "; ")
}

func (h *History) gapHint() string {
	if h.tables[0].settings.History == changelog.Mergeable {
		return `run the job once with --on-gap restart, which writes a truncate row and a new copy`
	}
	if h.o.Spec.Binlog != nil {
		return history.OldGapHint
	}
	return changelog.GapHint
}
