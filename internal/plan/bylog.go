package plan

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/tablesync"
	"github.com/weft-hadoop/weft/internal/tablesync/decide"
	"github.com/weft-hadoop/weft/internal/transform"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// This file tells package decide what the planner of a sync by log has found, and carries out its answer.

// LoggedTable is LoggedShards for a job that must not merge tables.
func LoggedTable(spec *job.Spec, source cdc.Source) (_ cdc.Table, why string) {
	return sqlread.OnlyShard(LoggedShards(spec, source))
}

// LoggedShards returns the tables of the source whose changes a job needs, or else says why the log cannot tell them.
func LoggedShards(spec *job.Spec, source cdc.Source) (_ []cdc.Table, why string) {
	if transform.Steps(spec.Transforms).FiltersByTime() {
		return nil, "the filter of the transform may depend on the time"
	}
	return changelog.ShardsOf(source)
}

// planByLog lets the plan read the spooled changes, or else says why it reads all rows.
func (p changePlanner) planByLog(ctx context.Context, source cdc.Source) (decide.Reason, error) {
	part := p.ownPart(source)
	var stored tablesync.Position
	var err error
	if part.Unlogged == "" {
		if stored, err = p.storedPosition(ctx, source); err != nil {
			return decide.Reason{}, err
		}
	}
	inspected := stored.Inspected(part.TableState)
	if p.Window == nil && part.Unlogged == "" { // only a run reads the log
		return inspected.Stored.Invalid, nil
	}
	next := tablesync.Position{Definition: part.Definition, Storage: part.Storage, Dependencies: part.Dependencies,
		Partitioning: part.Partitioning, Schema: part.Schema, Compared: time.Now().UTC()}
	planned, err := p.describePlan(source, stored, &next)
	if err != nil {
		return decide.Reason{}, err
	}
	if stored.IsHandedOver && p.target.TakesRowsAsTheyAre() && stored.HasSource(part.TableState) {
		inspected.Stored.Fingerprint = next.Fingerprint
	}
	spooled := tablesync.Spooled(part)
	if !part.HasColumns(p.source) {
		spooled.DDL = nil
	}
	table, action := decide.After(decide.New(tablesync.JobOf(p.Spec, p.settings)), inspected, spooled, planned)
	if action.Do == decide.Apply && stored.DirtyRows != nil {
		action, err = p.applyWithDirtyRows(ctx, table, action, source, *part, stored.DirtyRows)
	} else {
		action, err = p.applyChanges(ctx, table, action, part)
	}
	if err != nil {
		return decide.Reason{}, err
	}
	switch action.Do {
	case decide.Stop:
		return action.Why, refuseComparison(action.Why)
	case decide.Apply:
		next.Compared, next.LacksRows = stored.Compared, stored.LacksRows
	}
	if part.Unlogged == "" {
		next.Log.At = string(p.Window.End)
		p.target.SetPosition(next)
		p.target.SetAudit(stored.IsMissing(), action.Do != decide.Apply)
	}
	return action.Why, nil
}

// ownPart returns what the run has spooled for this table. Outside of a run it is empty, unless the job cannot use the log.
func (p changePlanner) ownPart(source cdc.Source) *changelog.Part {
	_, why := LoggedShards(p.Spec, source)
	if why != "" || p.Window == nil {
		return &changelog.Part{TableState: cdc.TableState{Unlogged: why}}
	}
	missing := cdc.TableState{Unlogged: "a run reads only one log, and each of its tables once"}
	return cmp.Or(p.Window.Parts[p.Spec.TableName()], &changelog.Part{TableState: missing})
}

// describePlan adds the digests of the plan to the next position, and compares them with the stored ones.
func (p changePlanner) describePlan(source cdc.Source, stored tablesync.Position, next *tablesync.Position) (_ decide.Planned, err error) {
	if next.Fingerprint, err = p.fingerprint(source, ""); err != nil {
		return decide.Planned{}, err
	}
	ofJob, err := p.fingerprintWithoutColumns(source)
	if err != nil {
		return decide.Planned{}, err
	}
	next.Written = tablesync.NewWrittenColumns(ofJob, p.plan.Columns, p.target.Key())
	added, keepsOthers := next.Written.AddedSince(stored.Written)
	return decide.Planned{Fingerprint: next.Fingerprint, AltersTarget: p.target.AltersTarget(), KeepsRows: keepsOthers && p.beginWithNull(added)}, nil
}

// beginWithNull reports whether the run adds exactly these columns to the target, and gives the old rows NULL in them. A
// column that the target has already may have any values, and a default would fill the old rows.
func (p changePlanner) beginWithNull(added []int) bool {
	inTarget := cmp.Or(p.plan.SchemaChanges, new(plugins.SchemaChanges)).AddedColumns
	for _, i := range added {
		column := p.plan.Columns[i]
		isAdded := slices.ContainsFunc(inTarget, func(name string) bool { return strings.EqualFold(name, p.plan.Target[i].Name) })
		isPlain := column.Constant == nil && (p.transforms == nil || !p.transforms.IsComputed(i))
		if !isAdded || !isPlain || !column.Nullable || p.plan.Definition == nil || p.plan.Definition.Columns[i].Default != nil {
			return false
		}
	}
	return len(inTarget) == len(added)
}

// applyChanges carries out the action Apply, and returns the action that holds after that. Any other action stays as it is.
func (p changePlanner) applyChanges(ctx context.Context, table decide.Table, action decide.Action, part *changelog.Part) (decide.Action, error) {
	if action.Do != decide.Apply {
		return action, nil
	}
	why, err := p.planSpooledChanges(ctx, part)
	if why != "" {
		refusal := decide.Because(decide.CannotApply, why)
		if p.target.Key() == nil {
			refusal.Remedy = "give the table a primary key, or name a unique key with --key"
		}
		_, action = decide.Decide(table, decide.Refused{Why: refusal})
	}
	return action, err
}

// applyWithDirtyRows is applyChanges for a plan that also looks the dirty rows of earlier runs up in the source.
func (p changePlanner) applyWithDirtyRows(ctx context.Context, table decide.Table, action decide.Action, source cdc.Source,
	part changelog.Part, dirty *tablesync.DirtyRows) (_ decide.Action, err error) {
	if _, why := LoggedTable(p.Spec, source); why != "" {
		_, action = decide.Decide(table, decide.Refused{Why: decide.Because(decide.CannotApply, "the table is merged from several, and has dirty rows")})
		return action, nil
	}
	if part.Extent, err = p.Spec.Spool.AddKeys(ctx, part.Extent, dirty.KeyTexts(), false); err != nil {
		return action, err
	}
	if action, err = p.applyChanges(ctx, table, action, &part); action.Do == decide.Apply {
		p.plan.UnreadRows = dirty.CleanRows
	}
	return action, err
}

// refuseComparison is the failure of a job with --on-gap fail.
func refuseComparison(why decide.Reason) error {
	hint := remedy.Hint("run it once with %s. %s compares a table in each sync", remedy.OnGap.To("compare"), remedy.By.To("TABLE.compare"))
	if why.Remedy != "" {
		hint = remedy.Hint("%s. To end the comparisons: %s", hint, why.Remedy)
	}
	return question.Gap.About("", why.Code).Mark((&plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonPosition,
		Err: errors.New("the table must be compared, because " + why.Text)}).WithAdvice(hint))
}
