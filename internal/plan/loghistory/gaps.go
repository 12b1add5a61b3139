package loghistory

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/cdc/history"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/tablesync"
	"github.com/weft-hadoop/weft/internal/tablesync/decide"
	"github.com/weft-hadoop/weft/plugins"
)

// decideWay tells package decide what a table has at its mark, in the catalog and in the log.
func decideWay(t table, part *changelog.Part, mark changelog.Mark, found changelog.DDLClassification) (decide.Table, decide.Action) {
	settings := decide.Job{Kind: decide.History, OnGap: decide.OnGap(t.settings.OnGap), IsMergeable: t.settings.History == changelog.Mergeable}
	stored := decide.Position{At: mark.At, Invalid: decide.Because(decide.InvalidPosition, mark.Gap), Source: mark.State, MayOverlap: mark.MayOverlap}
	spooled := tablesync.Spooled(part)
	spooled.DDL = &decide.DDL{Gap: cmp.Or(found.Gap, part.GapSince(mark.State, found.Harmless)), IsReadable: found.IsReadable}
	return decide.After(decide.New(settings), decide.Inspected{Stored: stored, Source: part.TableState}, spooled)
}

// incompleteImage is the event for a change whose image lacks a value.
func incompleteImage(why error) decide.Refused {
	return decide.Refused{Why: decide.Because(decide.CannotApply, why.Error())}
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
	hint := h.gapHint()
	if len(h.position.Marks) == 0 {
		hint = remedy.Hint("use the state folder of the earlier runs if you have it. Otherwise %s", hint)
	}
	return refusal(plugins.ReasonPosition, remedy.Hint("nothing was written; %s", hint), "the history would have a gap: %s", someGaps(gaps))
}

// refuseLostLog refuses a run if the log continues the mark of no table.
func (h *History) refuseLostLog(w *changelog.LogRange) error {
	for _, part := range w.Parts {
		if part.From != "" && !part.IsLost {
			return nil
		}
	}
	return h.refuseGaps(func(i int) string { return w.Parts[h.tables[i].name].Gap })
}

// stopOf returns LogRange.Stop. A table that the run lacks has a gap too: the log cannot be read for a dropped one.
func (h *History) stopOf(w *changelog.LogRange) *changelog.Stop {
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
	stop := &changelog.Stop{Sources: sources, Cause: "the history has stopped at a gap: " + someGaps(gaps)}
	stop.Hint, stop.Advice = h.gapHint().Fields()
	return stop
}

// namedGaps is the number of gaps that an error explains.
const namedGaps = 5

func someGaps(gaps []string) string {
	if more := len(gaps) - namedGaps; more > 0 {
		gaps = append(gaps[:namedGaps], fmt.Sprintf("and %d more", more))
	}
	return strings.Join(gaps, "; ")
}

func (h *History) gapHint() plugins.Advice {
	if h.tables[0].settings.History == changelog.Mergeable {
		return remedy.Hint("run the job once with %s, which writes a truncate row and a new copy", remedy.OnGap.To("restart"))
	}
	if h.o.Spec.Binlog != nil {
		return remedy.Hint(history.OldGapHint)
	}
	return changelog.GapHint
}
