package diff

import (
	"context"
	"time"

	"github.com/weft-hadoop/weft/client/internal/connect"
	"github.com/weft-hadoop/weft/client/internal/copyjob"
	"github.com/weft-hadoop/weft/client/internal/openrun"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/precheck"
	"github.com/weft-hadoop/weft/internal/check/rowdiff"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// Options describe a comparison; see client.DiffOptions.
type Options struct {
	Source, Target                string
	Tables, Exclude, Schemas      []string
	As, Where, Query              string
	Drop, Mask, Columns, HMACKeys []string
	Keep, Rename                  []string
	SnakeCase                     bool
	Merge                         bool
	Partition                     []string
	Params                        map[string]string
	Files                         map[string]string
	TableWhere                    []string
	MaskKey                       string
	Pseudonyms                    int
	Key                           []string
	Deletes, DeletedColumn        string
	Reader, TargetReader, Setting []string
	Wait                          time.Duration
	Rows                          int
	EachRow                       func(table string, row rowdiff.Row) error
	AskPasswords                  connect.Asker
}

// Result is the result of a comparison; see client.Diff.
type Result struct {
	State       string
	ExitCode    int
	Tables      []Table
	ExtraTables []string
}

// Table is the result for one table; see client.TableDiff.
type Table struct {
	Table  string
	Target string
	State  string
	Key    []string
	rowdiff.Counts
	LagSeconds     float64
	Warning        string
	MissingColumns []string
	ExtraColumns   []string
	SkippedColumns []string
	Rows           []rowdiff.Row
}

// differ is the state of one Diff.
type differ struct {
	Options
	op *operation.Op
	// source and target are jobs without a writer, with their secrets in clear.
	source, target *job.Spec
	ends           *copyjob.Builder
	// targetName and targetSchema say where a table is in the target. They may have {table} and {schema}. targetName is
	// empty if the target is one table.
	targetName, targetSchema string
	// targetFilter selects the rows of --partition in a target whose reader has no setting for that.
	targetFilter string
}

// Compare compares the rows of two tables, databases or folders.
func Compare(ctx context.Context, env *operation.Env, o Options) (_ *Result, err error) {
	op := env.Begin("")
	defer op.End(&err)
	d := &differ{Options: o, op: op}
	if err := d.buildJobs(ctx); err != nil {
		return nil, err
	}
	if err := precheck.CheckOptionalColumns(ctx, op, d.source); err != nil {
		return nil, err
	}
	list, err := openrun.TablesOfJob(ctx, op, d.source)
	if err != nil {
		return nil, err
	}
	result := &Result{Tables: make([]Table, len(list.List))}
	targets, err := d.findTargets(ctx, list, result)
	if err != nil {
		return nil, err
	}
	reporter := &rowReporter{op: op, rows: o.Rows, eachRow: o.EachRow}
	waits := newFollowerWaits(o.Wait)
	err = list.Each(ctx, func(ctx context.Context, i int, t *openrun.Run) error {
		if t.SpecErr != nil {
			return t.SpecErr
		}
		pair, err := d.pairTables(ctx, t, targets[i])
		if err != nil {
			return err
		}
		return pair.compare(ctx, reporter, waits, &result.Tables[i])
	})
	if err != nil {
		return nil, err
	}
	result.setState()
	return result, nil
}

// setState derives the state and the exit code from the tables.
func (d *Result) setState() {
	d.State = "equal"
	for _, t := range d.Tables {
		switch {
		case t.State == "equal":
		case t.State == "behind" && d.State != "different":
			d.State, d.ExitCode = "behind", errcode.ExitMismatch
		default:
			d.State, d.ExitCode = "different", errcode.ExitMismatch
		}
	}
}
