package schemacopy

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/sqlschema"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins"
)

// Rehearsal is what a dry run has learned about the steps of Finish.
type Rehearsal struct {
	// Missing has all that the target would lack after Finish. Passed has the objects that Finish would add.
	Missing, Passed []Missing
	// Untried has the steps that take too long for a trial, or that have none.
	Untried []Missing
	// Printed has the objects that only the dumps show to differ. WhyNotDumped is set if there are no dumps.
	Printed      []Difference
	WhyNotDumped error
}

// Rehearse tries the steps of Finish, and compares the dumps of both sides. It leaves the target as it was. Where Listings.Missing
// returns nothing, it returns nothing too.
func Rehearse(ctx context.Context, o Options, tables []job.Table) (r Rehearsal, _ error) {
	s := openSession(o, tables)
	if s == nil {
		return r, nil
	}
	defer s.close()
	s.withActions = true
	if err := s.compare(ctx, tables); err != nil {
		return r, err
	}
	all := s.plan(sqlschema.AtCutover, nil)
	r.Printed, r.WhyNotDumped = s.compareDumps(ctx, all)
	outcomes, err := pick.If(s.system.IsTransactional, s.tryInTransactions, s.tryOnScratchObjects)(ctx, all.steps)
	if err != nil {
		return r, err
	}
	failures := s.earlierFailures()
	for object, outcome := range outcomes {
		if outcome == nil {
			delete(failures, object)
		} else if !errors.Is(outcome, sqlschema.ErrUntried) {
			failures[object] = outcome.Error()
		}
	}
	rest := s.plan(sqlschema.AtCutover, failures)
	if s.lacksTables() {
		rest = s.forecast(rest, failures, outcomes)
	}
	r.Missing = slices.DeleteFunc(rest.missing, func(m Missing) bool { return m.OfTables })
	for _, next := range rest.steps {
		r.Passed = append(r.Passed, missingOf(next.object, ""))
		if errors.Is(outcomes[next.ID], sqlschema.ErrUntried) {
			r.Untried = append(r.Untried, missingOf(next.object, ""))
		}
	}
	return r, ctx.Err()
}

// lacksTables reports whether the target lacks a table of the job.
func (c *comparison) lacksTables() bool {
	return slices.ContainsFunc(c.wanted.ordered, func(o *object) bool {
		return o.Kind == sqlschema.KindTable && o.Role == sqlschema.TablePart && c.scope.copies(o) && c.target.byID[o.ID] == nil
	})
}

// forecast continues a plan as if the target had all tables of the job. No step that needs such a table can be tried. So
// the privileges of the account decide whether its object will be missing.
func (c *comparison) forecast(first plan, failures map[id]string, outcomes map[id]error) plan {
	later := c.after(first.steps).plan(sqlschema.AtCutover, failures)
	whole := plan{missing: later.missing}
	isSeen := map[id]bool{}
	for _, next := range slices.Concat(first.steps, later.steps) {
		outcome, wasTried := outcomes[next.ID]
		var advice []string
		if hasPassed := wasTried && outcome == nil; !hasPassed && next.verb == creates && c.target.Advise != nil {
			advice = c.target.Advise(*next.object, nil, false)
		}
		switch {
		case isSeen[next.ID]: // each plan has the actions
		case len(advice) > 0:
			m := missingOf(next.object, "the account may not create it")
			m.TargetSQL = advice
			whole.missing = append(whole.missing, m)
		default:
			whole.steps = append(whole.steps, next)
		}
		isSeen[next.ID] = true
	}
	return whole
}

// tryOnScratchObjects returns the outcome for each object.
func (s *session) tryOnScratchObjects(ctx context.Context, steps []step) (map[id]error, error) {
	outcomes := map[id]error{}
	for _, next := range steps {
		trial, undo := s.system.TrialOf(*next.object, next.statements)
		if needsNewObject := next.Due < sqlschema.AtCutover && len(next.after) > 1; trial == nil || needsNewObject {
			outcomes[next.ID] = sqlschema.ErrUntried
			continue
		}
		_ = s.writer.ChangeSchema(ctx, undo) // a killed trial may have left its objects
		err := s.writer.ChangeSchema(ctx, trial)
		undone := s.writer.ChangeSchema(context.WithoutCancel(ctx), undo)
		if ctx.Err() != nil || err == nil && undone != nil {
			return nil, cmp.Or(ctx.Err(), undone)
		}
		outcomes[next.ID] = pick.If(err != nil && plugins.ClassOf(err) == plugins.Transient, sqlschema.ErrUntried, err)
	}
	return outcomes, nil
}

// tryInTransactions returns the outcome for each object. It locks only a few tables at a time. But the catalog does not
// show all that a step needs, so a failed one is tried again beside all that could matter to it.
func (s *session) tryInTransactions(ctx context.Context, steps []step) (map[id]error, error) {
	outcomes := map[id]error{}
	hasFailed := func(next step) bool {
		return outcomes[next.ID] != nil && !errors.Is(outcomes[next.ID], sqlschema.ErrUntried)
	}
	mayBeNeeded := func(next step) bool {
		return next.Role != sqlschema.Standalone || next.Due < sqlschema.AtCutover || next.Of == (id{})
	}
	isInSecondTry := map[id]bool{}
	for _, group := range s.groupsOf(steps) {
		results, err := s.tryTogether(ctx, group)
		if err != nil {
			return nil, err
		}
		isUntried := map[id]bool{}
		for i, next := range group {
			isUntried[next.ID] = errors.Is(results[i], sqlschema.ErrUntried) || results[i] != nil && next.waitsFor(isUntried)
			outcomes[next.ID] = pick.If(isUntried[next.ID], sqlschema.ErrUntried, results[i])
		}
		matters := slices.ContainsFunc(group, hasFailed) || slices.ContainsFunc(group, mayBeNeeded)
		for _, next := range group {
			isInSecondTry[next.ID] = matters && !isUntried[next.ID]
		}
	}
	if !slices.ContainsFunc(steps, hasFailed) {
		return outcomes, nil
	}
	second := slices.DeleteFunc(slices.Clone(steps), func(next step) bool { return !isInSecondTry[next.ID] })
	results, err := s.tryTogether(ctx, second)
	for i, result := range results {
		if next := second[i]; result == nil && (next.verb == creates || next.verb == alters) {
			outcomes[next.ID] = nil
		}
	}
	return outcomes, err
}

func (s *session) tryTogether(ctx context.Context, steps []step) ([]error, error) {
	changes := make([][]string, len(steps))
	for i, next := range steps {
		changes[i], _ = s.system.TrialOf(*next.object, next.statements)
	}
	return s.writer.TrySchema(ctx, changes)
}

// groupsOf puts the steps together that change one table, or that need each other. Each group keeps their order.
func (c *comparison) groupsOf(steps []step) (groups [][]step) {
	leaders := map[id]id{}
	var leaderOf func(o id) id
	leaderOf = func(o id) id {
		if leader, isJoined := leaders[o]; !isJoined || leader == o {
			return o
		}
		leaders[o] = leaderOf(leaders[o])
		return leaders[o]
	}
	for _, next := range steps {
		for _, other := range append([]id{c.source.rootOf(next.object).ID}, next.after...) {
			own, leader := leaderOf(next.ID), leaderOf(other)
			leaders[own] = leader
		}
	}
	places := map[id]int{}
	for _, next := range steps {
		leader := leaderOf(next.ID)
		if _, hasGroup := places[leader]; !hasGroup {
			places[leader] = len(groups)
			groups = append(groups, nil)
		}
		groups[places[leader]] = append(groups[places[leader]], next)
	}
	return groups
}
