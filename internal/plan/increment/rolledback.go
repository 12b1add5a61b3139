package increment

import (
	"slices"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// checkRolledBack objects if a rollback of the target has taken rows below the position, and no later run has read them again.
// Runs before a weft position set do not count.
func (s *search) checkRolledBack(loads []load) error {
	if s.Stream.Source.Reread == plugins.RereadNothing {
		return nil
	}
	var missing []load // they follow each other
	hasGap := false
	for i, l := range loads {
		switch {
		case l.Kind == job.SetByHand && l.selectsSame():
			missing, hasGap = nil, false
		case !l.hasRows() || l.Rows == 0 || !l.mayOverlap():
		case !s.isRolledBack(l) || slices.ContainsFunc(loads[i+1:], func(later load) bool { return s.restores(later, l) }):
			hasGap = len(missing) > 0
		case !hasGap && (len(missing) == 0 || !l.KeepsPosition && !missing[0].KeepsPosition):
			missing = append(missing, l)
		}
	}
	if len(missing) == 0 {
		return nil
	}
	refusal := s.object(remedy.Hint("a new run with %s %s reads them again. If they are not needed, %s continues without them",
		s.rangeOptions(s.Spec, missing[0].From, missing[len(missing)-1].Until), remedy.AcceptDeleted, s.setCommand(s.Location)),
		"%s was rolled back to a time before %s: this run would not read those rows again", fullName(s.Stream.Target), missing[0].describe())
	return s.propose(question.MissingRows, s.Location, refusal)
}

func (s *search) isRolledBack(l load) bool { return s.rolledBack.Has(l.Run, l.Planned) }

// restores reports whether a later load has read the whole range of a lost one.
func (s *search) restores(later, lost load) bool {
	covers := !later.from.exceeds(lost.from) && !lost.until.exceeds(later.until)
	return covers && later.hasRows() && includes(later.relation) && !s.isRolledBack(later)
}
