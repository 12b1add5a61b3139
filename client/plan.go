package client

import (
	"context"
	"encoding/json"

	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/planning"
	"github.com/weft-hadoop/weft/client/internal/position"
	"github.com/weft-hadoop/weft/internal/plan"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// Remark is what a plugin says about a plan. Grade is OK, NOTE, WARN or FAIL, and Key names a setting.
type Remark struct {
	// Grade is OK, NOTE, WARN or FAIL.
	Grade string `json:"grade"`
	// Key names the setting that it is about.
	Key string `json:"key,omitempty"`
	// Text is the remark itself.
	Text string `json:"message"`
	// Hint says what to do.
	Hint string `json:"hint,omitempty"`
	// Advice has the remedies of Hint as data.
	Advice plugins.Advice `json:"advice,omitzero"`
	// Reason tells the kind of some remarks.
	Reason plugins.Reason `json:"reason,omitempty"`
}

// StartPosition is where the next run of an incremental job would start. Verb is "run" for the local back end,
// and "submit" for the cluster. Text is empty if the position could not be read.
type StartPosition struct {
	// Verb is "run" for this machine, and "submit" for the cluster.
	Verb string `json:"verb"`
	// Position is the id of the position, and Location its value.
	Position string `json:"position,omitempty"`
	Location string `json:"location"`
	// Text says where the next run starts. It is empty if the position could not be read.
	Text string `json:"message"`
}

// Plan is what a job would do. Remarks are about its columns and splits, and Target has those about its target.
type Plan struct {
	// Job is the job as weft has understood it, with its secrets masked.
	Job *Spec `json:"job"`
	// Columns are those that the job reads.
	Columns []plugins.Column `json:"columns"`
	// Targets are the columns of the target.
	Targets []plugins.Column `json:"target_columns"`
	// Splits are the parts in which the source is read.
	Splits []PlannedSplit `json:"splits"`
	// Until is the value up to which an incremental run would read.
	Until string `json:"until,omitempty"`
	// Begins says where the next run of an incremental job would start.
	Begins []StartPosition `json:"positions,omitempty"`
	// Remarks are about the columns and the splits.
	Remarks []Remark `json:"remarks"`
	// Target has the remarks about the target.
	Target []Remark `json:"target"`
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
	// ID is the number of the split.
	ID int `json:"id"`
	// Label says which part of the source it reads.
	Label string `json:"label"`
	// Rows is an estimate, or -1.
	Rows int64 `json:"rows"`
	// Explain is its query.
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
	Begins []StartPosition `json:"positions,omitempty"`
	// Guarantee says how often a row can arrive in the target.
	Guarantee plugins.Guarantee `json:"guarantee,omitempty"`
	// DDL has the statements that create or change the target.
	DDL []string `json:"ddl,omitempty"`
	// Remarks has those that are not OK, and says why the table cannot be planned.
	Remarks []Remark `json:"remarks"`
	// ExitCode is the exit code of the first failure, or 0.
	ExitCode int `json:"exit_code"`

	// SchemaChanges say how the definition of an existing target would change.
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
