package client

import (
	"context"
	"time"

	"github.com/weft-hadoop/weft/client/internal/diff"
	"github.com/weft-hadoop/weft/internal/check/rowdiff"
)

// DiffOptions describe a comparison. They are the arguments and flags of weft diff, and errors name them as flags.
type DiffOptions struct {
	// These fields mean what they do in CopyOptions. Where and the transforms apply to the source.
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
	// Rows is the largest length of each TableDiff.Rows.
	Rows int
	// EachRow, if set, gets all rows that differ, one at a time. Its error ends the comparison.
	EachRow func(table string, row DiffRow) error
	// AskPasswords, if set, returns the passwords that the environment lacks, by their variables.
	AskPasswords func(context.Context, []Password) (map[string]string, error)
}

// Diff is the result of a comparison.
type Diff struct {
	// State is equal, different, or behind if only lagging tables are not equal. ExitCode is 0 if it is equal, and else 4.
	State    string `json:"state"`
	ExitCode int    `json:"exit_code"`
	// Tables has the outcome for each table.
	Tables []TableDiff `json:"tables"`
	// ExtraTables are only in the target, and are no difference. They are listed only if all tables are compared.
	ExtraTables []string `json:"extra_tables,omitempty"`
}

// TableDiff is the result for one table.
type TableDiff struct {
	// Table is the name in the source.
	Table string `json:"table"`
	// Target is what it was compared with.
	Target string `json:"target"`
	// State is equal, different, missing if the target has no such table, or behind if the only unequal rows are Pending.
	State string `json:"state"`
	// Key is empty if whole rows were matched.
	Key []string `json:"key,omitempty"`
	DiffCounts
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
	Rows []DiffRow `json:"rows,omitempty"`
}

// DiffCounts are the numbers of rows of a TableDiff.
type DiffCounts = rowdiff.Counts

// DiffRow is a row that differs.
type DiffRow = rowdiff.Row

// Diff compares the rows of two tables, databases or folders. It needs no run, and only reads.
func (c *Client) Diff(ctx context.Context, o DiffOptions) (*Diff, error) {
	result, err := diff.Compare(ctx, c.env, o.internal())
	return convertPointer(result, publicDiff), exported(err)
}

// DiffJobOptions say what DiffJob reports, and how long it waits. The fields mean what they do in DiffOptions.
type DiffJobOptions struct {
	Rows    int
	EachRow func(table string, row DiffRow) error
	Wait    time.Duration
}

// DiffJob compares the target of a job with the rows that the job makes of its source. It needs no run, and only reads.
func (c *Client) DiffJob(ctx context.Context, j *Job, o DiffJobOptions) (*Diff, error) {
	result, err := diff.CompareJob(ctx, c.env, j.internal(), diff.JobOptions(o))
	return convertPointer(result, publicDiff), exported(err)
}

func (o DiffOptions) internal() diff.Options {
	return diff.Options{Source: o.Source, Target: o.Target, Tables: o.Tables, Exclude: o.Exclude, Schemas: o.Schemas,
		As: o.As, Where: o.Where, Query: o.Query, Drop: o.Drop, Mask: o.Mask, Columns: o.Columns, HMACKeys: o.HMACKeys,
		Keep: o.Keep, Rename: o.Rename, SnakeCase: o.SnakeCase, Merge: o.Merge, Partition: o.Partition, Params: o.Params,
		Files: o.Files, TableWhere: o.TableWhere, MaskKey: o.MaskKey, Pseudonyms: o.Pseudonyms, Key: o.Key,
		Deletes: o.Deletes, DeletedColumn: o.DeletedColumn, Reader: o.Reader, TargetReader: o.TargetReader,
		Setting: o.Setting, Wait: o.Wait, Rows: o.Rows, EachRow: o.EachRow, AskPasswords: internalAsker(o.AskPasswords)}
}

func publicDiff(v diff.Result) Diff {
	return Diff{State: v.State, ExitCode: v.ExitCode, Tables: convertAll(v.Tables, publicTableDiff),
		ExtraTables: v.ExtraTables}
}

func publicTableDiff(v diff.Table) TableDiff {
	return TableDiff{Table: v.Table, Target: v.Target, State: v.State, Key: v.Key, DiffCounts: v.Counts,
		LagSeconds: v.LagSeconds, Warning: v.Warning, MissingColumns: v.MissingColumns, ExtraColumns: v.ExtraColumns,
		SkippedColumns: v.SkippedColumns, Rows: v.Rows}
}
