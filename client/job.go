package client

import (
	"context"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/checks"
	"github.com/weft-hadoop/weft/client/internal/connect"
	"github.com/weft-hadoop/weft/client/internal/copyjob"
	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/planning"
	"github.com/weft-hadoop/weft/client/internal/position"
	"github.com/weft-hadoop/weft/internal/transform"
)

// LoadOptions say how a job file is read. Text replaces the content of the file, Params has the values of its variables, and
// Secrets has those of ${env:NAME} in its secrets. The other fields stand for flags of weft run.
type LoadOptions = jobload.Options

// Job is a job file without mistakes. It can be checked, planned and started many times. Its fields never change.
type Job struct {
	// Name is the job's name.
	Name string
	// Diagnostics are the warnings and notes about the file.
	Diagnostics []Diagnostic

	loaded *jobload.Job
}

// jobOf wraps the results of a call that loads a job.
func jobOf(loaded *jobload.Job, err error) (*Job, error) {
	if err != nil {
		return nil, asError(err)
	}
	return &Job{loaded.Name, loaded.Diagnostics, loaded}, nil
}

// Load reads a job file of weft, FlinkX or DataX. It connects to nothing and resolves no secrets. If the file
// has mistakes, Error.Diagnostics lists them all.
func (c *Client) Load(file string, o LoadOptions) (*Job, error) {
	return jobOf(jobload.Load(c.env, file, o))
}

// WithTable returns the job for some of its many tables: a name, or a pattern as in a rule. Check, Plan and the calls
// for positions then cover only these tables. Start refuses such a job.
func (j *Job) WithTable(pattern string) *Job {
	return &Job{j.Name, j.Diagnostics, j.loaded.WithTable(pattern)}
}

type (
	// CopyOptions are the arguments and flags of weft copy: Source, Target, Tables, Mode and so on. Errors name them as flags.
	CopyOptions = copyjob.Options
	// Copy is the job of a copy. Pass its Text to [Client.Load], or save it. Passwords are those that Text refers to.
	Copy = copyjob.Job
	// Password names the Login that needs a password, and the Variable from which the job reads it. If IsSet is false, put
	// a value for that variable into LoadOptions.Secrets.
	Password = connect.Password
)

// NewestPseudonyms is the value of CopyOptions.Pseudonyms that a new job should have.
const NewestPseudonyms = transform.NewestPseudonyms

// BuildCopy returns the job that copies a source to a target. It changes nothing. If a password is missing and the server
// may not need one, it tries to log in without it.
func (c *Client) BuildCopy(ctx context.Context, o CopyOptions) (*Copy, error) {
	return withError(copyjob.Build(ctx, c.env, o))
}

type (
	// CheckOptions say how much is checked. Connect also asks the source, the target and the cluster.
	CheckOptions = checks.Options
	// CheckReport has the Checks and the Diagnostics. OK says that none has failed.
	CheckReport = checks.Report
	// CheckResult is one line of a check: Severity, Grade (the severity as a word), Code, Subject, Message and Hint.
	// Table is set if it is about one table of many.
	CheckResult = backend.CheckResult
)

// Check finds the problems of a job before it runs. It changes nothing. A problem is no error, but a result.
func (c *Client) Check(ctx context.Context, j *Job, o CheckOptions) (*CheckReport, error) {
	return withError(checks.Job(ctx, c.env, j.loaded, o))
}

type (
	// Plan is what a job would do: its Columns, Splits, DDL, Guarantee and Remarks. A job with many tables has Tables instead.
	Plan = planning.Plan
	// TablePlan is what a job would do with one of its many tables.
	TablePlan = planning.TablePlan
	// Remark is what a plugin says about a plan: Grade, Key, Text and Hint.
	Remark = operation.Remark
	// PlannedSplit is a part of the source that one slot reads.
	PlannedSplit = planning.PlannedSplit
	// StartPosition is where the next run of an incremental job would start.
	StartPosition = position.Start
)

// Plan asks the source and the target, and returns what the job would do. It changes nothing.
func (c *Client) Plan(ctx context.Context, j *Job) (*Plan, error) {
	return withError(planning.Make(ctx, c.env, j.loaded))
}
