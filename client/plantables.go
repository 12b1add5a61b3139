package client

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/am/catalogues"
	"github.com/weft-hadoop/weft/am/plan"
	"github.com/weft-hadoop/weft/am/schemacopy"
	"github.com/weft-hadoop/weft/am/tables"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/ui/phrase"
	"github.com/weft-hadoop/weft/plugins"
)

// TablePlan is what a job would do with one of its many tables. Rows is an estimate, or -1. Remarks has those about
// its columns and its target that are not OK, and says why the table cannot be planned. For its columns and splits,
// plan the job with only this table; see [Job.WithTable].
type TablePlan struct {
	Table     string            `json:"table"`
	Sources   []string          `json:"sources"`
	Target    string            `json:"target"`
	Rows      int64             `json:"rows"`
	Columns   int               `json:"columns"`
	Hidden    []string          `json:"hidden_columns,omitempty"`
	Splits    int               `json:"splits"`
	Until     string            `json:"until,omitempty"`
	Begins    []StartPosition   `json:"positions,omitempty"`
	Guarantee plugins.Guarantee `json:"guarantee,omitempty"`
	DDL       []string          `json:"ddl,omitempty"`
	Remarks   []Remark          `json:"remarks"`
	ExitCode  int               `json:"exit_code"`

	SchemaChanges *plugins.SchemaChanges `json:"schema_changes,omitempty"`
}

// planTables returns the plan that has a summary of each table.
func (op *operation) planTables(ctx context.Context, spec, open *job.Spec, l tableList) (*Plan, error) {
	copies := make([]catalogues.Copy, len(l.tables))
	all := &Plan{Job: (*Spec)(spec.Masked()), Size: plan.SizeOf(open.Setting, open.Setting.Channel), Values: phrase.Values(open.Dialect),
		Columns: []plugins.Column{}, Targets: []plugins.Column{}, Splits: []PlannedSplit{}, Remarks: []Remark{}, Target: []Remark{},
		Why: "each table commits alone", Tables: make([]TablePlan, len(l.tables))}
	promises := make([]string, len(l.tables))
	err := l.each(ctx, func(ctx context.Context, i int, t *openRun) error {
		p, err := t.makePlan(ctx, &copies[i])
		if err == nil {
			promises[i] = p.AcrossRuns
		}
		all.Tables[i] = op.summarizePlan(t.table, p, err)
		if doubt, exists := l.doubts[t.table.Name]; exists {
			all.Tables[i].Remarks = append(all.Tables[i].Remarks, op.remarksOf([]plugins.Finding{doubt})...)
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
	if l.pattern == "" {
		tables.WarnOfUnusedTypes(op.Log, open, l.tables, func(i int) *job.Plan {
			if copies[i].Plan == nil {
				return nil
			}
			return copies[i].Plan()
		})
		all.Lacks = op.lacks(ctx, open, copies...)
		op.planObjects(ctx, open, l.tables, all)
		all.StaleTargets, err = op.planVanished(ctx, open, l.tables)
	}
	if err != nil && all.ExitCode == errcode.ExitOK { // otherwise the tables say more
		return nil, err
	}
	return all, nil
}

// planObjects adds the statements for the objects beside the tables. As in a run, they are not worth a failure.
func (op *operation) planObjects(ctx context.Context, open *job.Spec, list []job.Table, into *Plan) {
	ctx, cancel := context.WithTimeout(ctx, time.Duration(open.Setting.Timeout.Call))
	defer cancel()
	var err error
	into.DDL, err = schemacopy.Statements(ctx, schemacopy.Options(op.catalogueOptions(op.Pooled(open))), list)
	if err != nil {
		op.Log.Warn("the plan lacks the objects beside the tables: "+err.Error(), "subject", "schema")
	}
}

// planVanished says what a run would do with the targets of vanished tables. As there, only --prune needs an answer.
func (op *operation) planVanished(ctx context.Context, open *job.Spec, list []job.Table) (StaleTargets, error) {
	ctx, cancel := context.WithTimeout(ctx, time.Duration(open.Setting.Timeout.Call))
	defer cancel()
	o := tables.Options(op.catalogueOptions(op.Pooled(open)))
	found, err := tables.FindVanished(ctx, o, list)
	if !open.Setting.Prune {
		return tables.StaleTargets(found, func(tables.Vanished) bool { return false }), nil
	}
	return tables.StaleTargets(found, tables.Vanished.MayDrop), cmp.Or(err, new(tables.DropAnswers).Refuse(ctx, o, found, list))
}

// summarizePlan takes the answer of makePlan.
func (op *operation) summarizePlan(t job.Table, p *Plan, err error) TablePlan {
	short := TablePlan{Table: t.Name, Sources: []string{}, Target: t.Target, Rows: t.Rows()}
	for _, source := range t.Sources {
		if source.Schema != "" {
			source.Name = source.Schema + "." + source.Name
		}
		short.Sources = append(short.Sources, source.Name)
	}
	if err != nil {
		report := errcode.ReportOf(err)
		short.Remarks, short.ExitCode = op.remarksOf([]plugins.Finding{{Severity: plugins.Fail, Reason: plugins.ReasonOf(err), Text: report.Message, Hint: report.Hint, Advice: report.Advice}}), report.Exit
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
		b.start = nil // it has the whole history
		short.Begins = append(short.Begins, b)
	}
	short.Remarks = []Remark{}
	for _, r := range slices.Concat(p.Remarks, p.Target) {
		if r.Grade != plugins.OK.String() && !slices.Contains(short.Remarks, r) {
			short.Remarks = append(short.Remarks, r)
		}
	}
	return short
}
