package schemacopy

import (
	"slices"

	"github.com/weft-hadoop/weft/internal/sql/sqlschema"
)

// planRemoval removes an object of weft's if the source has lost it, if it must be created again, or if it would keep
// a table from changing.
func (p *planner) planRemoval(have *object) {
	want := p.source.byID[have.ID]
	switch {
	case p.isGone[have.ID]:
	case have.Role == sqlschema.Leftover:
		p.dropOrKeep(have)
	case p.isLost(have) && have.Role == sqlschema.Setting:
		if have.Of == (id{}) || p.source.byID[have.Of] != nil { // otherwise it stays or goes with its object
			p.drop(have)
		}
	case p.isLost(have):
		p.dropOrKeep(have)
	case have.Role != sqlschema.Standalone || !p.wanted.has[have.ID] || !p.records[have.ID].IsMade:
	case p.stage == sqlschema.BeforeRows && p.isInTheWay(have, want), p.stage == sqlschema.AtCutover && p.awaitsType(have):
		p.replace(have)
	case p.isCurrent(have, want) || min(have.Due, want.Due) > p.stage || want.Refusal != "" || p.failures[have.ID] != "":
	case len(p.alteration(have, want).Statements) == 0:
		p.replace(have)
	}
}

// isLost reports whether weft has made an object from this source, which no longer has it.
func (c *comparison) isLost(have *object) bool {
	r := c.records[have.ID]
	return r.IsMade && r.Origin == c.source.Origin && c.source.byID[have.ID] == nil
}

// usesChangingPart reports whether an object needs a column or another table part that differs from the source's.
func (p *planner) usesChangingPart(have *object) bool {
	return slices.ContainsFunc(have.Needs, func(need id) bool {
		part, next := p.target.byID[need], p.source.byID[need]
		return part != nil && part.Role == sqlschema.TablePart && (next == nil || next.Definition != part.Definition)
	})
}

// isInTheWay reports whether the run of a table may change what an object needs. A column that stays different, such as
// a wider one, removes the object only once.
func (p *planner) isInTheWay(have, want *object) bool {
	return p.usesChangingPart(have) && (!p.isCurrent(have, want) || p.records[have.ID].Basis != p.source.basisOf(want))
}

// keepsData reports whether an object waits for --prune. One that would stop the rows of a table does not.
func (p *planner) keepsData(have *object) bool {
	return have.HoldsData && !p.prunes && p.source.byID[have.ID] == nil && !p.usesChangingPart(have)
}

// mayDrop reports whether an object may go, so that one which it needs can be dropped.
func (p *planner) mayDrop(have *object) bool {
	switch have.Role {
	case sqlschema.Setting, sqlschema.Leftover:
		return true
	case sqlschema.Standalone:
		comesBack := p.records[have.ID].IsMade && p.wanted.has[have.ID] && !(have.NeedsDump && have.Refusal != "")
		return comesBack || p.isLost(have) && !p.keepsData(have) || p.target.rootOf(have).Role == sqlschema.Leftover
	}
	return false
}

// obstacleTo returns an object that must stay, and that needs this one directly or through others; nil if there is none.
func (p *planner) obstacleTo(have *object) *object {
	obstacle, isKnown := p.obstacles[have.ID]
	if isKnown {
		return obstacle
	}
	p.obstacles[have.ID] = nil // objects may need each other
	for _, dependent := range p.target.dependents[have.ID] {
		if obstacle = dependent; p.mayDrop(dependent) {
			obstacle = p.obstacleTo(dependent)
		}
		if obstacle != nil {
			break
		}
	}
	p.obstacles[have.ID] = obstacle
	return obstacle
}

// dropOrKeep drops an object that the source does not have, unless it holds data or something else needs it.
func (p *planner) dropOrKeep(have *object) {
	obstacle := p.obstacleTo(have)
	switch {
	case obstacle == nil && !p.keepsData(have):
		p.drop(have)
	case have.Role == sqlschema.Leftover && obstacle != nil:
		p.missing = append(p.missing, Missing{Kind: have.Kind, Name: have.Name,
			Reason: "it is the old form of an object that the source has changed, and " + obstacle.String() + " still needs it"})
	case obstacle == nil || !p.prunes && p.source.byID[obstacle.ID] == nil && (obstacle.Role == sqlschema.TablePart || p.isLost(obstacle)):
		p.stale = append(p.stale, staleObject{object: have})
	default:
		p.stale = append(p.stale, staleObject{have, obstacle.String() + " needs it"})
	}
}

// drop drops an object after all that need it.
func (p *planner) drop(have *object) {
	if p.isGone[have.ID] {
		return
	}
	p.isGone[have.ID] = true
	s := step{object: have, verb: drops, statements: have.Drop}
	for _, dependent := range p.target.dependents[have.ID] {
		if dependent.Role == sqlschema.Setting && dependent.Of == have.ID {
			p.forget(dependent)
			continue
		}
		p.drop(dependent)
		s.after = append(s.after, dependent.ID)
	}
	if len(s.statements) > 0 {
		p.steps = append(p.steps, s)
	}
}

// forget notes that a part goes with its object, and needs no statement.
func (p *planner) forget(part *object) {
	p.isGone[part.ID] = true
	for _, dependent := range p.target.dependents[part.ID] {
		if dependent.Of == part.ID {
			p.forget(dependent)
		}
	}
}

// replace makes room for the new form of an object. If a table needs the old form, that gets another name.
func (p *planner) replace(have *object) {
	if p.obstacleTo(have) == nil {
		p.drop(have)
	}
	if p.isGone[have.ID] || len(have.SetAside) == 0 {
		return
	}
	p.isGone[have.ID] = true
	for _, dependent := range p.target.dependents[have.ID] {
		if dependent.Of == have.ID {
			p.forget(dependent)
		} else if p.mayDrop(dependent) {
			p.replace(dependent)
		}
	}
	p.steps = append(p.steps, step{object: have, verb: setsAside, statements: have.SetAside})
}
