package increment

import (
	"slices"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// A location is a text. The same text means another moment after a datetime column has become one of instants.

// NoteColumnKind stores the kind of the increasing column in a plan. It refuses a run that starts at a location of another kind.
// start may be nil.
func (start *StartPoint) NoteColumnKind(p *job.Plan, reader plugins.Reader) error {
	reporter := abilities.OfReader(reader).IncrementKindReporter
	if reporter == nil || p.Increment == nil {
		return nil
	}
	kind := kindName(reporter.IncrementKind())
	p.Increment.ColumnKind = kind
	for _, earlier := range slices.Backward(start.History) {
		if earlier.KeepsPosition {
			continue
		}
		if earlier.ColumnKind != "" && earlier.ColumnKind != kind && start.Location != "" {
			return start.refuseKind(earlier.ColumnKind, kind)
		}
		break
	}
	return nil
}

// kindName returns the job.Increment.ColumnKind of a kind.
func kindName(kind plugins.Kind) string {
	if slices.Contains([]plugins.Kind{plugins.KindInt64, plugins.KindUint64, plugins.KindDecimal}, kind) {
		return "number"
	}
	return kind.String()
}

func (s *search) kindRefusal(was, is string) error {
	return s.object(remedy.Hint("find the VALUE that the newest row of the target has in the source now; %s continues after it", s.setCommand("VALUE")),
		"%s has changed from %s to %s since the position was stored: %s may mean another value now, and rows could be lost or moved twice",
		s.Stream.Source.Column, was, is, s.Location)
}
