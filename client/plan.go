package client

import (
	"context"
	"encoding/json"

	"github.com/weft-hadoop/weft/am/plan"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/planning"
	"github.com/weft-hadoop/weft/client/internal/position"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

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

// StartPosition is where the next run of an incremental job would start. Verb is "run" for the local back end,
// and "submit" for the cluster. Text is empty if the position could not be read.
type StartPosition struct {
	Verb     string `json:"verb"`
	Position string `json:"position,omitempty"`
	Location string `json:"location"`
	Text     string `json:"message"`
}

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

// Plan asks the source and the target, and returns what the job would do. It changes nothing.
func (c *Client) Plan(ctx context.Context, j *Job) (*Plan, error) {
	p, err := planning.Make(ctx, c.env, j.internal())
	return convertPointer(p, publicPlan), exported(err)
}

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

func publicRemark(v operation.Remark) Remark { return Remark(v) }

func publicStartPosition(v position.Start) StartPosition {
	return StartPosition{Verb: v.Verb, Position: v.Position, Location: v.Location, Text: v.Text}
}

func publicPlan(v planning.Plan) Plan {
	return Plan{Job: (*Spec)(v.Job), Columns: v.Columns, Targets: v.Targets,
		Splits: convertAll(v.Splits, publicPlannedSplit), Until: v.Until,
		Begins: convertAll(v.Begins, publicStartPosition), Remarks: convertAll(v.Remarks, publicRemark),
		Target: convertAll(v.Target, publicRemark), Size: v.Size, Guarantee: v.Guarantee, Why: v.Why, Delivery: v.Delivery,
		AcrossRuns: v.AcrossRuns, Values: v.Values, Hidden: v.Hidden, Inferred: v.Inferred, DDL: v.DDL,
		SchemaChanges: v.SchemaChanges, StaleTargets: v.StaleTargets, Tables: convertAll(v.Tables, publicTablePlan),
		Lacks: v.Lacks, ExitCode: v.ExitCode}
}

func publicPlannedSplit(v planning.PlannedSplit) PlannedSplit { return PlannedSplit(v) }

func publicTablePlan(v planning.TablePlan) TablePlan {
	return TablePlan{Table: v.Table, Sources: v.Sources, Target: v.Target, Rows: v.Rows, Columns: v.Columns,
		Hidden: v.Hidden, Splits: v.Splits, Until: v.Until, Begins: convertAll(v.Begins, publicStartPosition),
		Guarantee: v.Guarantee, DDL: v.DDL, Remarks: convertAll(v.Remarks, publicRemark), ExitCode: v.ExitCode,
		SchemaChanges: v.SchemaChanges}
}
