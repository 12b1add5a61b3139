package schemacopy

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlschema"
)

// comparison has all that a plan depends on.
type comparison struct {
	source, target *catalogue
	scope          *scope
	wanted         selection
	records        records
	alter          func(have, want object, memo string) sqlschema.Alteration
	isRespelled    func(have, want object) bool
	prunes         bool
}

// verb says what a step does to its object.
type verb int

const (
	creates verb = iota
	alters
	drops
	setsAside
)

// step is one change of the target.
type step struct {
	*object
	verb       verb
	statements []string
	// after has the objects whose earlier steps must have succeeded.
	after []id
}

// waitsFor reports whether a step depends on one that has failed, or was left out.
func (s step) waitsFor(isUndone map[id]bool) bool {
	return slices.ContainsFunc(s.after, func(earlier id) bool { return isUndone[earlier] })
}

func statementsOf(steps []step) (list []string) {
	for _, s := range steps {
		list = append(list, s.statements...)
	}
	return list
}

// plan is what a stage does to the target, and what remains after it.
type plan struct {
	steps   []step
	missing []Missing
	// stale has the objects that weft has made, and that stay although the source has lost them.
	stale []staleObject
}

// staleObject is an object that the source has lost. keptBecause is empty if --prune drops it.
type staleObject struct {
	*object
	keptBecause string
}

// planner is the state of comparison.plan.
type planner struct {
	*comparison
	plan
	stage sqlschema.Stage
	// failures says why some objects cannot be made. They get no step.
	failures map[id]string
	// isGone has the objects of the target that the steps remove, and isCreated those that they create.
	isGone, isCreated map[id]bool
	// obstacles has the dependent that keeps an object from being dropped; nil if none does.
	obstacles map[id]*object
	// afterTypes has the steps that must follow the new types of columns. What needs them fails at first, and is tried again.
	afterTypes []step
}

// plan first removes objects, each before those that it needs. Then it creates and alters them in the opposite order.
func (c *comparison) plan(stage sqlschema.Stage, failures map[id]string) plan {
	p := &planner{comparison: c, stage: stage, failures: failures, isGone: map[id]bool{}, isCreated: map[id]bool{}, obstacles: map[id]*object{}}
	for i := range slices.Backward(c.target.Objects) {
		p.planRemoval(&c.target.Objects[i])
	}
	p.stale = slices.DeleteFunc(p.stale, func(o staleObject) bool { return p.isGone[o.ID] })
	p.nameOtherSchemas()
	for _, want := range c.wanted.ordered {
		p.planObject(want)
	}
	p.steps = append(p.steps, p.afterTypes...)
	return p.plan
}

// targetDigest returns record.Target. An object may mean something else on other columns.
func (c *comparison) targetDigest(have *object) string {
	return digest(have.Definition, c.target.basisOf(have))
}

// isCurrent reports whether the target's object equals the source's, although its server may have respelled it.
func (c *comparison) isCurrent(have, want *object) bool {
	if isUnprinted := want.NeedsDump && have.Refusal+want.Refusal != ""; isUnprinted || have.Definition == want.Definition {
		return true
	}
	r := c.records[have.ID]
	if want.Role == sqlschema.Standalone && r.Source == digest(want.Definition) && r.Target == c.targetDigest(have) {
		return true
	}
	return c.isRespelled != nil && c.isRespelled(*have, *want)
}

// awaitsType reports whether an object needs a column that gets its type only at the cut-over.
func (c *comparison) awaitsType(o *object) bool {
	return slices.ContainsFunc(o.Needs, func(need id) bool {
		return need.Kind == sqlschema.KindColumn && slices.ContainsFunc(c.source.dependents[need], func(setting *object) bool {
			return setting.ChangesType && c.target.byID[setting.ID] == nil
		})
	})
}

// alteration returns the change in place. A setting can always be set again.
func (c *comparison) alteration(have, want *object) (a sqlschema.Alteration) {
	if c.alter != nil {
		a = c.alter(*have, *want, c.records[have.ID].Memo)
	}
	if want.Role == sqlschema.Setting && len(a.Statements) == 0 {
		a.Statements = want.Create
	}
	return a
}

// exists reports whether the target has an object after the steps so far.
func (p *planner) exists(o id) bool { return p.isCreated[o] || p.target.byID[o] != nil && !p.isGone[o] }

func (p *planner) planObject(want *object) {
	have := p.target.byID[want.ID]
	if p.isGone[want.ID] {
		have = nil
	}
	switch {
	case have != nil && want.Role != sqlschema.Action && p.isCurrent(have, want):
		return
	case want.Of != (id{}) && !p.exists(want.Of): // that object is named instead
		return
	case want.OnlyIn != "" && want.OnlyIn != p.target.Product:
		return
	case want.Role == sqlschema.TablePart:
		p.nameTablePart(have, want)
		return
	}
	s := step{object: want, statements: want.Create, after: []id{want.ID}}
	reason := cmp.Or(want.Refusal, p.failures[want.ID])
	if have != nil && want.Role != sqlschema.Action && reason == "" {
		s.verb = alters
		s.statements, reason = p.planAlteration(have, want)
	}
	var lacked []id
	for _, need := range needsOf(want) {
		if !p.exists(need) {
			lacked = append(lacked, need)
			reason = cmp.Or(reason, "it needs "+need.String()+", which the target lacks")
		}
		if p.isCreated[need] {
			s.after = append(s.after, need)
		}
	}
	switch {
	case reason != "":
		m := missingOf(want, reason)
		if advise := p.target.Advise; advise != nil {
			m.TargetSQL = advise(*want, lacked, p.failures[want.ID] != "")
		}
		p.missing = append(p.missing, m)
	case p.stage == sqlschema.AtCutover && s.verb == creates && want.Role == sqlschema.Standalone && p.awaitsType(want):
		p.afterTypes = append(p.afterTypes, s)
		p.isCreated[want.ID] = true
	case want.Due <= p.stage && len(s.statements) > 0:
		p.steps = append(p.steps, s)
		p.isCreated[want.ID] = s.verb == creates
	}
}

// planAlteration returns the statements for an object that has not been removed, or why there are none.
func (p *planner) planAlteration(have, want *object) (statements []string, reason string) {
	a := p.alteration(have, want)
	isOwn := p.records[have.ID].IsMade || want.Role == sqlschema.Setting
	switch {
	case len(a.Statements) > 0 && (isOwn || a.OnlyWidens):
		return a.Statements, ""
	case !isOwn:
		return nil, "the target has it in another form, and weft has not made it; drop it there"
	case p.obstacleTo(have) != nil:
		return nil, "the target has it in another form, and " + p.obstacleTo(have).String() + " needs that"
	}
	return nil, "the target has it in another form"
}

func (p *planner) nameTablePart(have, want *object) {
	if have == nil && p.hasTwin(p.target, want) { // in MariaDB the check of a renamed column keeps the old name
		return
	}
	reason := "the target lacks it"
	if have != nil {
		reason = "the target has it in another form: " + have.Definition
	}
	p.missing = append(p.missing, missingOf(want, reason))
}

// nameOtherSchemas names the schemas that the job does not copy, unless the target has all their objects.
func (p *planner) nameOtherSchemas() {
	reasons := map[string]string{}
	for i := range p.source.Objects {
		o := &p.source.Objects[i]
		schema := p.source.rootOf(o).Schema
		switch to := p.scope.renamed[schema]; {
		case o.Role != sqlschema.Standalone && o.Kind != sqlschema.KindTable:
		case to != "" && o.Role == sqlschema.Standalone && o.Kind != sqlschema.KindSchema:
			reasons[schema] = "its tables are in " + to + " of the target, but weft copies its other objects only into a schema of the same name"
		case to == "" && !p.wanted.hasSchema[schema] && !p.wanted.has[o.ID] && p.target.byID[o.ID] == nil:
			reasons[schema] = "the job leaves it out; --schema '*' copies all schemas"
		}
	}
	for _, schema := range slices.Sorted(maps.Keys(reasons)) {
		p.missing = append(p.missing, Missing{Kind: sqlschema.KindSchema, Name: schema, Reason: reasons[schema]})
	}
}

func missingOf(o *object, reason string) Missing {
	return Missing{Kind: o.Kind, Name: o.Name, Reason: reason, SQL: strings.Join(o.Create, ";\n"), OfTables: o.Role == sqlschema.TablePart,
		Label: o.Label, SourceSQL: o.Grant}
}

// after returns the comparison that would follow some steps and the runs of all tables. It serves a dry run.
func (c *comparison) after(steps []step) *comparison {
	changed := map[id]*object{}
	for _, s := range steps {
		changed[s.ID] = s.object
		if s.verb == drops || s.verb == setsAside {
			changed[s.ID] = nil
		}
	}
	for _, o := range c.wanted.ordered {
		if o.Role == sqlschema.TablePart && (o.Kind != sqlschema.KindTable || c.scope.copies(c.source.rootOf(o))) {
			changed[o.ID] = o
		}
	}
	listing := *c.target.Listing
	listing.Objects = slices.DeleteFunc(slices.Clone(listing.Objects), func(o object) bool {
		_, isChanged := changed[o.ID]
		return isChanged
	})
	for _, o := range c.wanted.ordered {
		if changed[o.ID] != nil {
			listing.Objects = append(listing.Objects, *o)
		}
	}
	next := *c
	next.target = newCatalogue(&listing)
	return &next
}
