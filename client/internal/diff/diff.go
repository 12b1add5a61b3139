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

// Options describe a comparison. They are the arguments and flags of weft diff, and errors name them as flags.
type Options struct {
	// These fields mean what they do in copyjob.Options. Where and the transforms apply to the source.
	Source, Target                string
	Tables, Exclude, Schemas      []string
	As, Where, Query              string
	Drop, Mask, Columns, HMACKeys []string
	Keep, Rename                  []string
	// SnakeCase says that the target has the names of tables and columns in snake_case.
	SnakeCase  bool
	Merge      bool
	Partition  []string
	Params     map[string]string
	Files      map[string]string
	TableWhere []string
	MaskKey    string
	// Pseudonyms is the version of the results of MaskKey. The default is that in the record of the target, or else the newest one.
	Pseudonyms int
	// Key identifies a row. The default is the primary key of the source, or else that of the target.
	Key []string
	// Deletes and DeletedColumn are those of the sync that writes the target. Marked or kept rows are ignored.
	Deletes, DeletedColumn string
	// Reader and TargetReader have settings of the two readers, and Setting those of both jobs, each as KEY=VALUE.
	Reader, TargetReader, Setting []string
	// Wait limits each wait for a target that follows the log of its source. With 0 the position of the target is ignored.
	Wait time.Duration
	// Rows is the largest length of each Table.Rows.
	Rows int
	// EachRow, if set, gets all rows that differ, one at a time. Its error ends the comparison.
	EachRow func(table string, row rowdiff.Row) error
	// AskPasswords, if set, returns the passwords that the environment lacks, by their variables.
	AskPasswords connect.Asker
}

// Result is the result of a comparison.
type Result struct {
	// State is equal, different, or behind if only lagging tables are not equal. ExitCode is 0 if it is equal, and else 4.
	State    string `json:"state"`
	ExitCode int    `json:"exit_code"`
	// Tables has the outcome for each table.
	Tables []Table `json:"tables"`
	// ExtraTables are only in the target, and are no difference. They are listed only if all tables are compared.
	ExtraTables []string `json:"extra_tables,omitempty"`
}

// Table is the result for one table.
type Table struct {
	// Table is the name in the source.
	Table string `json:"table"`
	// Target is what it was compared with.
	Target string `json:"target"`
	// State is equal, different, missing if the target has no such table, or behind if the only unequal rows are Pending.
	State string `json:"state"`
	// Key is empty if whole rows were matched.
	Key []string `json:"key,omitempty"`
	rowdiff.Counts
	// LagSeconds is the replication lag of a target with Pending rows.
	LagSeconds float64 `json:"lag_seconds,omitempty"`
	// Warning says why weft could not tell the changes that are on their way from differences.
	Warning string `json:"warning,omitempty"`
	// MissingColumns are only in the source. ExtraColumns are only in the target, and are no difference.
	MissingColumns []string `json:"missing_columns,omitempty"`
	ExtraColumns   []string `json:"extra_columns,omitempty"`
	// SkippedColumns are not compared: the job does not write them, or computes them from the time of its run.
	SkippedColumns []string `json:"skipped_columns,omitempty"`
	// Rows are some of those that differ.
	Rows []rowdiff.Row `json:"rows,omitempty"`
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

// Compare compares the rows of two tables, databases or folders. It needs no run, and only reads.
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
