package planning

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/openrun"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/position"
	"github.com/weft-hadoop/weft/client/internal/pseudonyms"
	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/ledger/jobledger"
	"github.com/weft-hadoop/weft/internal/migrate/catalogues"
	"github.com/weft-hadoop/weft/internal/plan"
	"github.com/weft-hadoop/weft/internal/plan/tables"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/ui/phrase"
	"github.com/weft-hadoop/weft/plugins"
)

// Plan is what a job would do. Remarks are about its columns and splits, and Target has those about its target.
type Plan struct {
	// Job is the job as weft has understood it, with its secrets masked.
	Job *job.Spec `json:"job"`
	// Columns are those that the job reads.
	Columns []plugins.Column `json:"columns"`
	// Targets are the columns of the target.
	Targets []plugins.Column `json:"target_columns"`
	// Splits are the parts in which the source is read.
	Splits []PlannedSplit `json:"splits"`
	// Until is the value up to which an incremental run would read.
	Until string `json:"until,omitempty"`
	// Begins says where the next run of an incremental job would start.
	Begins []position.Start `json:"positions,omitempty"`
	// Remarks are about the columns and the splits.
	Remarks []operation.Remark `json:"remarks"`
	// Target has the remarks about the target.
	Target []operation.Remark `json:"target"`
	// Size says what the run would use.
	Size plan.Size `json:"size"`
	// Guarantee says how often a row can arrive in the target, and Why gives the reason.
	Guarantee plugins.Guarantee `json:"guarantee"`
	Why       string            `json:"guarantee_why"`
	// Delivery says when rows become visible, when old ones are removed, and what a repeated row does.
	Delivery plugins.Delivery `json:"delivery,omitzero"`
	// AcrossRuns says what holds for a retry on another machine. It is empty if the target has no ledger.
	AcrossRuns string `json:"across_runs,omitempty"`
	// Values says what becomes of values that do not fit their column.
	Values string `json:"values"`
	// Hidden names the columns of the source that the transforms drop or replace. Columns are the result of these.
	Hidden []string `json:"hidden_columns,omitempty"`
	// Inferred is an object of the settings that the reader has found by looking at the source, or empty.
	Inferred json.RawMessage `json:"inferred,omitempty"`
	// DDL has the statements that create or change the target.
	DDL []string `json:"ddl,omitempty"`
	// SchemaChanges say how the definition of an existing target would change.
	SchemaChanges *plugins.SchemaChanges `json:"schema_changes,omitempty"`
	job.StaleTargets
	// Tables has the tables of a job with many tables. The lists above are then empty.
	Tables []TablePlan `json:"tables,omitempty"`
	// Lacks says what the target of a copy would lack of its source, the worst first.
	Lacks []job.Lack `json:"lacks,omitempty"`
	// ExitCode is that of the first remark with the grade FAIL, or 0.
	ExitCode int `json:"exit_code"`
}

// PlannedSplit is a part of the source. Rows is an estimate, or -1. Explain is its query.
type PlannedSplit struct {
	// ID is the number of the split.
	ID int `json:"id"`
	// Label says which part of the source it reads.
	Label string `json:"label"`
	// Rows is an estimate, or -1.
	Rows int64 `json:"rows"`
	// Explain is its query.
	Explain string `json:"explain,omitempty"`
}

// Make asks the source and the target, and returns what the job would do. It changes nothing.
func Make(ctx context.Context, env *operation.Env, j *jobload.Job) (p *Plan, err error) {
	op := env.Begin("")
	defer op.End(&err)
	spec, err := jobload.Use(op, j)
	if err == nil {
		spec, err = pseudonyms.AsInLocalRun(ctx, op, spec)
	}
	if err != nil {
		return nil, err
	}
	open, err := op.ResolveSecrets(ctx, spec)
	if err != nil {
		return nil, err
	}
	l, err := tablesToPlan(ctx, op, open, j.Table)
	if err != nil {
		return nil, err
	}
	if !l.IsSingle() {
		return planTables(ctx, op, spec, open, l)
	}
	one := l.Whole
	if !l.IsPlain {
		one = one.ForTable(l.List[0])
		if spec, err = spec.ForTable(one.Table); err != nil {
			return nil, err
		}
	}
	var copied catalogues.Copy
	if p, err = makePlan(ctx, one, &copied); err != nil {
		return nil, err
	}
	p.Job, p.Lacks = spec.Masked(), lacks(ctx, op, one.Spec, copied)
	return p, nil
}

// tablesToPlan returns the selected tables of a job. Leaks and foreign keys depend on the other tables, too.
func tablesToPlan(ctx context.Context, op *operation.Op, open *job.Spec, pattern string) (openrun.Tables, error) {
	all, err := openrun.TablesOfJob(ctx, op, open)
	if err != nil || all.IsPlain {
		return all, err
	}
	if err := guardPlannedTables(ctx, op, open, &all); err != nil {
		return all, err
	}
	l, err := all.Only(pattern)
	if err != nil {
		return l, err
	}
	linked := *open
	linked.WriterOf = open.WritersBySource(op.Registry, all.List)
	l.Whole.Spec = &linked
	return l, nil
}

// guardPlannedTables refuses what a local run would refuse for its hidden columns. It sets the Refusal of single tables in list.
func guardPlannedTables(ctx context.Context, op *operation.Op, open *job.Spec, list *openrun.Tables) error {
	o := op.CatalogueOptions(op.Pooled(open))
	if !catalogues.HidesInRules(open) && !catalogues.ComparesValues(open, op.Registry) {
		return catalogues.RefuseLeaks(ctx, o, o.Spec.ForTables(list.List))
	}
	return op.WithRoot(ctx, operation.Place{Backend: operation.Local}, func(root checkpoint.Root) error {
		guarded, err := tables.Guarded(ctx, tables.Options(o), root, list.List)
		if err == nil {
			list.Doubts = guarded.Doubts
		}
		return err
	})
}

// lacks returns what the target would lack after these copies. It leaves out those that could not be planned.
func lacks(ctx context.Context, op *operation.Op, open *job.Spec, copies ...catalogues.Copy) []job.Lack {
	copies = slices.DeleteFunc(copies, func(c catalogues.Copy) bool { return c.Spec == nil })
	return job.MaskLacks(catalogues.Compare(ctx, op.CatalogueOptions(open), copies).Lacks, op.Mask.Text)
}

// makePlan plans one table, and fills in copied. It allows timeout.call for each call to source or target.
func makePlan(ctx context.Context, r *openrun.Run, copied *catalogues.Copy) (*Plan, error) {
	if r.SpecErr != nil {
		return nil, r.SpecErr
	}
	op, open := r.Op, r.Spec
	const questions = 4 // describe, map, split, check
	bound := questions * time.Duration(open.Setting.Timeout.Call)
	ctx, cancel := context.WithTimeoutCause(ctx, bound, fmt.Errorf("no answer within %v (4 times timeout.call)", bound))
	defer cancel()
	list, err := position.Starts(ctx, op, open)
	if err != nil {
		return nil, err
	}
	start, err := position.FirstPoint(list)
	if err != nil {
		return nil, err
	}
	made, err := plan.Make(ctx, plan.Options{Spec: open, Run: "plan", Registry: op.Registry, Start: start, WantsDDL: true,
		Origins: &plan.Origins{FindCopy: op.CopyFinder(open)}, Log: op.Log})
	if err != nil {
		if ctx.Err() != nil {
			err = errcode.New(errcode.Deadline, "plan job "+open.Name, fmt.Errorf("%w: %w", context.Cause(ctx), err))
		}
		return nil, err
	}
	columns := &job.Plan{Source: made.Plan.Source, Columns: made.Plan.Columns, Target: made.Plan.Target}
	*copied = catalogues.Copy{Spec: open, Plan: func() *job.Plan { return columns }, Planned: made.Planned}
	shown := &Plan{Begins: list, Columns: made.Plan.Columns, Targets: made.Plan.Target, Until: made.Plan.Until, Size: made.Size,
		Remarks: op.Remarks(made.Findings), Guarantee: made.Guarantee, Why: made.GuaranteeReason, Delivery: made.Delivery,
		Values: phrase.Values(open.Dialect), Inferred: made.Plan.Inferred, Hidden: made.Hidden, SchemaChanges: made.Plan.SchemaChanges}
	if shown.Until != "" && made.Plan.HidesPosition {
		shown.Until = plugins.SecretMask
	}
	for _, statement := range made.DDL {
		shown.DDL = append(shown.DDL, op.Mask.Text(statement))
	}
	if shown.Splits, err = explainSplits(op, open, made.Plan); err != nil {
		return nil, err
	}
	shown.AcrossRuns = promiseAcrossRuns(ctx, op, open, made.Plan)
	found, err := targetFindings(ctx, op, open, made.Plan)
	shown.Target, shown.ExitCode = op.Remarks(found), exitCodeOf(found)
	return shown, err
}

// exitCodeOf returns the code with which weft check would end. An unfinished run may be the one that the user wants
// to resume.
func exitCodeOf(found []plugins.Finding) int {
	for _, f := range found {
		if f.Severity == plugins.Fail && f.Reason != plugins.ReasonUnfinished {
			return errcode.ExitOf(errcode.OfReason(f.Reason))
		}
	}
	return errcode.ExitOK
}

func explainSplits(op *operation.Op, open *job.Spec, plan *job.Plan) ([]PlannedSplit, error) {
	reader, err := open.NewReader(op.Registry, plan.Run, plan, op.Log)
	if err != nil {
		return nil, err
	}
	explain := plugins.SourceInfoOf(reader).Explain
	var shown []PlannedSplit
	for _, s := range plan.Splits {
		one := PlannedSplit{ID: s.ID, Label: s.Label, Rows: s.Rows}
		if explain != nil {
			if one.Explain, err = explain(s); err != nil {
				break
			}
		}
		one.Label, one.Explain = op.Mask.Text(one.Label), op.Mask.Text(one.Explain)
		shown = append(shown, one)
	}
	if cerr := reader.Close(); err == nil && cerr != nil {
		err = fmt.Errorf("close reader: %w", cerr)
	}
	return shown, err
}

// targetFindings returns the findings of the writer's Check.
func targetFindings(ctx context.Context, op *operation.Op, open *job.Spec, made *job.Plan) ([]plugins.Finding, error) {
	writer, err := open.NewWriter(op.Registry, made.Run, made, op.Log)
	if err != nil {
		return nil, err
	}
	var found []plugins.Finding
	if checker := abilities.OfWriter(writer).Checker; checker != nil {
		found = checker.Check(ctx)
	}
	err = plan.Options{Spec: open, Registry: op.Registry}.RequireEmpty(ctx, made, writer)
	if err != nil && !slices.ContainsFunc(found, func(f plugins.Finding) bool { return f.Severity == plugins.Fail }) {
		found = append(found, plugins.FindingOf("", err))
	}
	if err := writer.Close(); err != nil {
		return nil, fmt.Errorf("close writer: %w", err)
	}
	return found, nil
}

// promiseAcrossRuns says where the ledger of a planned job would be. The check of the target reports an error.
func promiseAcrossRuns(ctx context.Context, op *operation.Op, open *job.Spec, plan *job.Plan) (promise string) {
	o := jobledger.Options{Spec: open, Registry: op.Registry, Run: plan.Run, Plan: plan, Log: op.Log}
	_ = jobledger.With(ctx, o, func(t *jobledger.Target) error { // see above
		place := t.Place()
		if t.IsInTarget && t.TryWrite != nil && errors.Is(t.TryWrite(ctx), ledger.ErrUnusable) {
			place = job.LedgerInStateFolder
		}
		promise = place.Promise()
		return nil
	})
	return promise
}
