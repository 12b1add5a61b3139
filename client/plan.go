package client

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/am/catalogues"
	"github.com/weft-hadoop/weft/am/increment"
	"github.com/weft-hadoop/weft/am/plan"
	"github.com/weft-hadoop/weft/am/tables"
	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/backend/local"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/ui/phrase"
	"github.com/weft-hadoop/weft/plugins"
)

// Spec is a job with its variables expanded, its defaults filled in and its secrets masked.
type Spec job.Spec

// Plan is what a job would do. Remarks are about its columns and splits, and Target has those about its target.
type Plan struct {
	Job       *Spec             `json:"job"`
	Columns   []plugins.Column  `json:"columns"`
	Targets   []plugins.Column  `json:"target_columns"`
	Splits    []PlannedSplit    `json:"splits"`
	Until     string            `json:"until,omitempty"`
	Begins    []StartPosition   `json:"positions,omitempty"`
	Remarks   []Remark          `json:"remarks"`
	Target    []Remark          `json:"target"`
	Size      plan.Size         `json:"size"`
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
	StaleTargets
	// Tables has the tables of a job with many tables. The lists above are then empty.
	Tables []TablePlan `json:"tables,omitempty"`
	// Lacks says what the target of a copy would lack of its source, the worst first.
	Lacks []Lack `json:"lacks,omitempty"`
	// ExitCode is that of the first remark with the grade FAIL, or 0.
	ExitCode int `json:"exit_code"`
}

// StaleTargets are the targets of vanished tables: those that stay, and those that a run drops.
type StaleTargets = job.StaleTargets

// StaleTable is a target whose table the source no longer lists.
type StaleTable = job.StaleTable

// PlannedSplit is a part of the source. Rows is an estimate, or -1. Explain is its query.
type PlannedSplit struct {
	ID      int    `json:"id"`
	Label   string `json:"label"`
	Rows    int64  `json:"rows"`
	Explain string `json:"explain,omitempty"`
}

// Remark is what a plugin says about a plan. Grade is OK, NOTE, WARN or FAIL, and Key names a setting.
type Remark struct {
	Grade string `json:"grade"`
	Key   string `json:"key,omitempty"`
	Text  string `json:"message"`
	Hint  string `json:"hint,omitempty"`
	// Advice has the remedies of Hint as data.
	Advice plugins.Advice `json:"advice,omitzero"`
	// Reason tells the kind of some remarks.
	Reason plugins.Reason `json:"reason,omitempty"`
}

func (op *operation) remarksOf(list []plugins.Finding) []Remark {
	shown := make([]Remark, 0, len(list))
	for _, f := range list {
		r := Remark{Grade: f.Severity.String(), Key: f.Key, Text: op.Mask.Text(f.Text), Reason: f.Reason}
		r.Hint, r.Advice = op.FrontEnd().Respell(remedy.Masked(f.Hint, f.Advice, op.Mask.Text))
		shown = append(shown, r)
	}
	return shown
}

// Plan asks the source and the target, and returns what the job would do. It changes nothing.
func (c *Client) Plan(ctx context.Context, j *Job) (p *Plan, err error) {
	op := c.begin("")
	defer op.end(&err)
	spec, err := op.use(j)
	if err == nil {
		spec, err = op.withLocalPseudonyms(ctx, spec)
	}
	if err != nil {
		return nil, err
	}
	open, err := op.ResolveSecrets(ctx, spec)
	if err != nil {
		return nil, err
	}
	l, err := op.tablesToPlan(ctx, open, j.table)
	if err != nil {
		return nil, err
	}
	if !l.isSingle() {
		return op.planTables(ctx, spec, open, l)
	}
	one := l.whole
	if !l.isPlain {
		one = one.forTable(l.tables[0])
		if spec, err = spec.ForTable(one.table); err != nil {
			return nil, err
		}
	}
	var copied catalogues.Copy
	if p, err = one.makePlan(ctx, &copied); err != nil {
		return nil, err
	}
	if j.mayBeCut && p.ExitCode == errcode.ExitOK {
		if err := op.refuseBrokenPipe(ctx, open); err != nil {
			found := []plugins.Finding{plugins.FindingOf("", err)}
			p.Target, p.ExitCode = append(p.Target, op.remarksOf(found)...), exitCodeOf(found)
		}
	}
	p.Job, p.Lacks = (*Spec)(spec.Masked()), op.lacks(ctx, one.spec, copied)
	return p, nil
}

// tablesToPlan returns the selected tables of a job. Leaks and foreign keys depend on the other tables, too.
func (op *operation) tablesToPlan(ctx context.Context, open *job.Spec, pattern string) (tableList, error) {
	all, err := op.tablesOfJob(ctx, open)
	if err != nil || all.isPlain {
		return all, err
	}
	if err := op.guardPlannedTables(ctx, open, &all); err != nil {
		return all, err
	}
	l, err := all.only(pattern)
	if err != nil {
		return l, err
	}
	linked := *open
	linked.WriterOf = open.WritersBySource(op.Registry, all.tables)
	l.whole.spec = &linked
	return l, nil
}

// guardPlannedTables refuses what a local run would refuse for its hidden columns. It sets the Refusal of single tables in list.
func (op *operation) guardPlannedTables(ctx context.Context, open *job.Spec, list *tableList) error {
	o := op.catalogueOptions(op.Pooled(open))
	if !catalogues.HidesInRules(open) {
		return catalogues.RefuseLeaks(ctx, o, o.Spec.ForTables(list.tables))
	}
	return op.withRoot(ctx, place{backend: Local}, func(root checkpoint.Root) error {
		guarded, err := tables.Guarded(ctx, tables.Options(o), root, list.tables)
		if err == nil {
			list.doubts = guarded.Doubts
		}
		return err
	})
}

func (op *operation) catalogueOptions(open *job.Spec) catalogues.Options {
	return catalogues.Options{Spec: open, Run: "plan", Registry: op.Registry, Log: op.Log}
}

// lacks returns what the target would lack after these copies. It leaves out those that could not be planned.
func (op *operation) lacks(ctx context.Context, open *job.Spec, copies ...catalogues.Copy) []Lack {
	copies = slices.DeleteFunc(copies, func(c catalogues.Copy) bool { return c.Spec == nil })
	return job.MaskLacks(catalogues.Compare(ctx, op.catalogueOptions(open), copies).Lacks, op.Mask.Text)
}

// makePlan plans one table, and fills in copied. It allows timeout.call for each call to source or target.
func (r *openRun) makePlan(ctx context.Context, copied *catalogues.Copy) (*Plan, error) {
	if r.specErr != nil {
		return nil, r.specErr
	}
	op, open := r.op, r.spec
	const questions = 4 // describe, map, split, check
	bound := questions * time.Duration(open.Setting.Timeout.Call)
	ctx, cancel := context.WithTimeoutCause(ctx, bound, fmt.Errorf("no answer within %v (4 times timeout.call)", bound))
	defer cancel()
	list, err := op.startPositions(ctx, open)
	if err != nil {
		return nil, err
	}
	start, err := startOf(list)
	if err != nil {
		return nil, err
	}
	made, err := plan.Make(ctx, plan.Options{Spec: open, Run: "plan", Registry: op.Registry, Start: start, WantsDDL: true,
		Origins: &plan.Origins{FindCopy: op.copyFinder(open)}, Log: op.Log})
	if err != nil {
		if ctx.Err() != nil {
			err = errcode.New(errcode.Deadline, "plan job "+open.Name, fmt.Errorf("%w: %w", context.Cause(ctx), err))
		}
		return nil, err
	}
	columns := &job.Plan{Source: made.Plan.Source, Columns: made.Plan.Columns, Target: made.Plan.Target}
	*copied = catalogues.Copy{Spec: open, Plan: func() *job.Plan { return columns }, Planned: made.Planned}
	shown := &Plan{Begins: list, Columns: made.Plan.Columns, Targets: made.Plan.Target, Until: made.Plan.Until, Size: made.Size,
		Remarks: op.remarksOf(made.Findings), Guarantee: made.Guarantee, Why: made.GuaranteeReason, Delivery: made.Delivery,
		Values: phrase.Values(open.Dialect), Inferred: made.Plan.Inferred, Hidden: made.Hidden, SchemaChanges: made.Plan.SchemaChanges}
	if shown.Until != "" && made.Plan.HidesPosition {
		shown.Until = plugins.SecretMask
	}
	for _, statement := range made.DDL {
		shown.DDL = append(shown.DDL, op.Mask.Text(statement))
	}
	if shown.Splits, err = op.explainSplits(open, made.Plan); err != nil {
		return nil, err
	}
	shown.AcrossRuns = op.promiseAcrossRuns(ctx, open, made.Plan)
	found, err := op.targetFindings(ctx, open, made.Plan)
	shown.Target, shown.ExitCode = op.remarksOf(found), exitCodeOf(found)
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

// startOf returns the first start point in list that has a location, or else the last one. It returns the error
// of a refused position.
func startOf(list []StartPosition) (start *increment.StartPoint, err error) {
	for _, b := range list {
		if b.err != nil && plugins.ReasonOf(b.err) == plugins.ReasonPosition {
			return nil, b.err
		}
		if b.start != nil && (start == nil || start.Location == "") {
			start = b.start
		}
	}
	return start, nil
}

func (op *operation) explainSplits(open *job.Spec, plan *job.Plan) ([]PlannedSplit, error) {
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
func (op *operation) targetFindings(ctx context.Context, open *job.Spec, made *job.Plan) ([]plugins.Finding, error) {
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

// copyFinder looks for the record of a copy among the local runs, and then among those of the cluster.
func (op *operation) copyFinder(open *job.Spec) func(ctx context.Context, name string) (string, error) {
	return func(ctx context.Context, name string) (string, error) {
		root, err := local.New(op.Session, op.client.stateDir).Root(ctx)
		if err != nil {
			return "", err
		}
		if record, err := root.FindCopy(ctx, name); record != "" || err != nil {
			return record, err
		}
		if root, err = op.rootOfCluster(ctx, open.Setting); err != nil {
			return "", nil // without a cluster there are no further runs
		}
		return root.FindCopy(ctx, name)
	}
}
