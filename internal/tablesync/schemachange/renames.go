package schemachange

import (
	"slices"
	"strings"
)

// findRenames returns the likely old names of new columns. No catalog tells a rename. So a new column counts as one that
// the source has just lost, if it has the same kind of values, and may stand at the same place. It has several old names
// if the source has lost more such columns than it has got.
func (p *planner) findRenames() map[string][]string {
	oldNames := map[string][]string{}
	var renamed []Column
	lost := slices.Clone(p.Have.Columns)
	for _, step := range p.plan.Steps {
		if step.Kind != Add {
			continue
		}
		at := slices.IndexFunc(lost, func(old Column) bool { return p.mayBeRenamed(old, step.New) })
		if at < 0 {
			continue
		}
		oldNames[step.New.Name] = []string{lost[at].Name}
		renamed = append(renamed, step.New)
		lost = slices.Delete(lost, at, at+1)
	}
	if renamed == nil {
		return nil
	}
	for _, added := range renamed {
		for _, old := range lost {
			if p.mayBeRenamed(old, added) {
				oldNames[added.Name] = append(oldNames[added.Name], old.Name)
			}
		}
	}
	return oldNames
}

func (p *planner) mayBeRenamed(old, added Column) bool {
	if p.Want.Column(old.Name) != nil || !p.haveSameKind(old, added) {
		return false
	}
	oldBefore, oldAfter := neighbors(p.Have, old.Name, p.Want)
	newBefore, newAfter := neighbors(p.Want, added.Name, p.Have)
	if p.Made == nil { // the last columns of a user's table are often no copies, such as the time of the load
		return oldBefore == newBefore && oldAfter == newAfter && oldAfter != ""
	}
	if made := p.Made.Column(old.Name); made == nil || made.IsStale {
		return false
	}
	mayBeAppended := oldAfter == "" // weft appends a column, wherever the source has it
	return oldBefore == newBefore || oldAfter == newAfter || mayBeAppended
}

func (p *planner) haveSameKind(a, b Column) bool {
	return SameType(a.Type, b.Type) || p.Parse != nil && p.Parse(a.Type).Kind == p.Parse(b.Type).Kind
}

// neighbors returns the nearest columns around one of t that the other table has too, in lower case; "" at an end.
func neighbors(t *Table, name string, other *Table) (before, after string) {
	isPassed := false
	for _, c := range t.Columns {
		switch {
		case c.Name == name:
			isPassed = true
		case other.Column(c.Name) == nil:
		case isPassed:
			return before, strings.ToLower(c.Name)
		default:
			before = strings.ToLower(c.Name)
		}
	}
	return before, ""
}
