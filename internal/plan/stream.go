package plan

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/tablesync"
	"github.com/weft-hadoop/weft/internal/tablesync/decide"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// ForStream plans a table when a stream meets its first change. It makes all checks of a run. The error may say why the
// table needs a run of its own.
func ForStream(ctx context.Context, spec *job.Spec, registry *plugins.Registry, run string, state cdc.TableState, log *slog.Logger) (*job.StreamedPlan, error) {
	made, err := Make(ctx, Options{Spec: spec, Run: run, Registry: registry, Streamed: &state, Log: log})
	if err != nil {
		return nil, err
	}
	if !made.Plan.IsByLog {
		return nil, errors.New(made.Plan.ComparedBecause)
	}
	for _, f := range made.Findings {
		if f.WarnsInRun() {
			log.Warn(job.MessageOf(f), "subject", "plan", "hint", remedy.OfFinding(f))
		}
	}
	return made.streamed, nil
}

// planStreamed describes a table that has joined a stream, or else says why the table must leave it.
func (p changePlanner) planStreamed(ctx context.Context, made *Result, source cdc.Source) (decide.Reason, error) {
	stored, err := p.storedPosition(ctx, source)
	if err != nil {
		return decide.Reason{}, err
	}
	planned, err := p.describePlan(source, stored, new(tablesync.Position))
	if err != nil {
		return decide.Reason{}, err
	}
	inspected := stored.Inspected(*p.Streamed)
	inspected.Stored.IsInStream = true
	table, action := decide.After(decide.New(tablesync.JobOf(p.Spec, p.settings)), inspected, planned)
	if action.Do != decide.Apply {
		return action.Why, nil
	}
	why := "the table has no key, and only the server can evaluate the condition"
	if p.target.Key() != nil || !changelog.SelectsInSQL(source) {
		p.plan.Logged, why = p.newChangePlan(*p.Streamed, true)
	}
	made.streamed = p.describeStreamed(source)
	made.streamed.IsFiltered = made.streamed.IsFiltered || stored.DirtyRows != nil // the target is missing these rows too
	_, action = decide.Decide(table, decide.Refused{Why: decide.Because(decide.CannotApply, why)})
	return action.Why, nil
}

func (p changePlanner) describeStreamed(source cdc.Source) *job.StreamedPlan {
	s := &job.StreamedPlan{Plan: p.plan, Columns: map[string]int{}, IsUsed: map[string]bool{}, IsFiltered: changelog.SelectsInSQL(source),
		Key: p.target.Key()}
	nameOf := func(i int) string { return strings.ToLower(p.source[i].Name) }
	for i, c := range p.plan.Columns {
		s.IsConstant = append(s.IsConstant, p.isConstant(i))
		switch {
		case c.Constant != nil:
		case p.transforms == nil:
			s.Columns[nameOf(i)] = i
		case !p.transforms.IsComputed(i):
			s.Columns[nameOf(p.transforms.SourceOf(i))] = i
		default:
			for _, origin := range p.transforms.Origins(i) {
				s.IsUsed[nameOf(origin.Source)] = true
			}
		}
	}
	s.IsFiltered = s.IsFiltered || slices.ContainsFunc(p.Spec.Transforms, hasCondition)
	return s
}
