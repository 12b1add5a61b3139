package planning

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/client/internal/openrun"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/position"
	"github.com/weft-hadoop/weft/internal/migrate/catalogues"
	"github.com/weft-hadoop/weft/internal/migrate/schemacopy"
	"github.com/weft-hadoop/weft/internal/plan"
	"github.com/weft-hadoop/weft/internal/plan/tables"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/ui/phrase"
	"github.com/weft-hadoop/weft/plugins"
)

// TablePlan is what a job would do with one of its many tables. Rows is an estimate, or -1. Remarks has those about
// its columns and its target that are not OK, and says why the table cannot be planned. For its columns and splits,
// plan the job with only this table; see [jobload.Job.WithTable].
type TablePlan struct {
	// Table is the name of the table in the job.
	Table string `json:"table"`
	// Sources are the tables that are read for it.
	Sources []string `json:"sources"`
	// Target is where its rows go.
	Target string `json:"target"`
	// Rows is an estimate, or -1.
	Rows int64 `json:"rows"`
	// Columns counts its columns.
	Columns int `json:"columns"`
	// Hidden names the columns of the source that the transforms drop or replace.
	Hidden []string `json:"hidden_columns,omitempty"`
	// Splits counts its splits.
	Splits int `json:"splits"`
	// Until is the value up to which an incremental run would read.
	Until string `json:"until,omitempty"`
	// Begins says where its next run would start.
	Begins []position.Start `json:"positions,omitempty"`
	// Guarantee says how often a row can arrive in the target.
	Guarantee plugins.Guarantee `json:"guarantee,omitempty"`
	// DDL has the statements that create or change the target.
	DDL []string `json:"ddl,omitempty"`
	// Remarks has those that are not OK, and says why the table cannot be planned.
	Remarks []operation.Remark `json:"remarks"`
	// ExitCode is the exit code of the first failure, or 0.
	ExitCode int `json:"exit_code"`

	// SchemaChanges say how the definition of an existing target would change.
	SchemaChanges *plugins.SchemaChanges `json:"schema_changes,omitempty"`
}

// planTables returns the plan that has a summary of each table.
func planTables(ctx context.Context, op *operation.Op, spec, open *job.Spec, l openrun.Tables) (*Plan, error) {
	copies := make([]catalogues.Copy, len(l.List))
	all := &Plan{Job: spec.Masked(), Size: plan.SizeOf(open.Setting, open.Setting.Channel), Values: phrase.Values(open.Dialect),
		Columns: []plugins.Column{}, Targets: []plugins.Column{}, Splits: []PlannedSplit{}, Remarks: []operation.Remark{}, Target: []operation.Remark{},
		Why: "each table commits alone", Tables: make([]TablePlan, len(l.List))}
	promises := make([]string, len(l.List))
	err := l.Each(ctx, func(ctx context.Context, i int, t *openrun.Run) error {
		p, err := makePlan(ctx, t, &copies[i])
		if err == nil {
			promises[i] = p.AcrossRuns
		}
		all.Tables[i] = summarizePlan(op, t.Table, p, err)
		if doubt, exists := l.Doubts[t.Table.Name]; exists {
			all.Tables[i].Remarks = append(all.Tables[i].Remarks, op.Remarks([]plugins.Finding{doubt})...)
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	for _, level := range []plugins.Guarantee{plugins.ExactlyOnce, plugins.EffectivelyOnce, plugins.AtLeastOnce} { // the weakest counts
		if slices.ContainsFunc(all.Tables, func(t TablePlan) bool { return t.Guarantee == level }) {
			all.Guarantee = level
		}
	}
	for _, place := range []job.LedgerPlace{job.LedgerInTarget, job.LedgerInStateFolder} { // again the weakest counts
		if slices.Contains(promises, place.Promise()) {
			all.AcrossRuns = place.Promise()
		}
	}
	for _, t := range all.Tables {
		all.ExitCode = cmp.Or(all.ExitCode, t.ExitCode)
	}
	if l.Pattern == "" {
		tables.WarnOfUnusedTypes(op.Log, open, l.List, func(i int) *job.Plan {
			if copies[i].Plan == nil {
				return nil
			}
			return copies[i].Plan()
		})
		all.Lacks = lacks(ctx, op, open, copies...)
		planObjects(ctx, op, open, l.List, all)
		all.StaleTargets, err = planVanished(ctx, op, open, l.List)
	}
	if err != nil && all.ExitCode == errcode.ExitOK { // otherwise the tables say more
		return nil, err
	}
	return all, nil
}

// planObjects adds the statements for the objects beside the tables. As in a run, they are not worth a failure.
func planObjects(ctx context.Context, op *operation.Op, open *job.Spec, list []job.Table, into *Plan) {
	ctx, cancel := context.WithTimeout(ctx, time.Duration(open.Setting.Timeout.Call))
	defer cancel()
	var err error
	into.DDL, err = schemacopy.Statements(ctx, schemacopy.Options(op.CatalogueOptions(op.Pooled(open))), list)
	if err != nil {
		op.Log.Warn("the plan lacks the objects beside the tables: "+err.Error(), "subject", "schema")
	}
}

// planVanished says what a run would do with the targets of vanished tables. As there, only --prune needs an answer.
func planVanished(ctx context.Context, op *operation.Op, open *job.Spec, list []job.Table) (job.StaleTargets, error) {
	ctx, cancel := context.WithTimeout(ctx, time.Duration(open.Setting.Timeout.Call))
	defer cancel()
	o := tables.Options(op.CatalogueOptions(op.Pooled(open)))
	found, err := tables.FindVanished(ctx, o, list)
	if !open.Setting.Prune {
		return tables.StaleTargets(found, func(tables.Vanished) bool { return false }), nil
	}
	return tables.StaleTargets(found, tables.Vanished.MayDrop), cmp.Or(err, new(tables.DropAnswers).Refuse(ctx, o, found, list))
}

// summarizePlan shortens the answer of makePlan to an entry of Plan.Tables.
func summarizePlan(op *operation.Op, t job.Table, p *Plan, err error) TablePlan {
	short := TablePlan{Table: t.Name, Sources: []string{}, Target: t.Target, Rows: t.Rows()}
	for _, source := range t.Sources {
		if source.Schema != "" {
			source.Name = source.Schema + "." + source.Name
		}
		short.Sources = append(short.Sources, source.Name)
	}
	if err != nil {
		report := errcode.ReportOf(err)
		short.Remarks, short.ExitCode = op.Remarks([]plugins.Finding{{Severity: plugins.Fail, Reason: plugins.ReasonOf(err), Text: report.Message, Hint: report.Hint, Advice: report.Advice}}), report.Exit
		return short
	}
	short.Columns, short.Splits, short.Until, short.Guarantee, short.ExitCode = len(p.Columns), len(p.Splits), p.Until, p.Guarantee, p.ExitCode
	short.DDL, short.Hidden = p.DDL, p.Hidden
	short.SchemaChanges = p.SchemaChanges
	if short.Rows < 0 && !slices.ContainsFunc(p.Splits, func(s PlannedSplit) bool { return s.Rows < 0 }) {
		short.Rows = 0
		for _, s := range p.Splits {
			short.Rows += s.Rows
		}
	}
	for _, b := range p.Begins {
		b.Point = nil // it has the whole history
		short.Begins = append(short.Begins, b)
	}
	short.Remarks = []operation.Remark{}
	for _, r := range slices.Concat(p.Remarks, p.Target) {
		if r.Grade != plugins.OK.String() && !slices.Contains(short.Remarks, r) {
			short.Remarks = append(short.Remarks, r)
		}
	}
	return short
}
