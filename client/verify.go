package client

import (
	"context"
	"errors"
	"io/fs"

	"github.com/weft-hadoop/weft/internal/engine/checkpoint"
	"github.com/weft-hadoop/weft/internal/engine/errcode"
	"github.com/weft-hadoop/weft/internal/engine/job"
	"github.com/weft-hadoop/weft/internal/engine/verify"
	"github.com/weft-hadoop/weft/plugins"
)

// Verification is the comparison of a target with what a run wrote to it.
type Verification struct {
	RunID string `json:"run_id"`
	// State is "verified", "mismatch", or "incomplete" if nothing differs but the run has not succeeded.
	// With many tables it is that of the worst table.
	State    string `json:"state"`
	ExitCode int    `json:"exit_code"`
	// Report has the number of Units and Rows, their Hash, and the Mismatches.
	*verify.Report
	// Tables has the tables of a run with many tables, and their Mismatches.
	Tables []TableVerification `json:"tables,omitempty"`
}

// The states of a Verification.
const (
	verified   = "verified"
	incomplete = "incomplete"
	unverified = "unverified"
	mismatch   = "mismatch"
)

// Verify reads the rows that the run wrote, and compares their number and their hashes with its journal. It
// changes nothing.
func (r *Run) Verify(ctx context.Context) (v *Verification, err error) {
	err = r.withFolder(ctx, func(op *operation, folder checkpoint.Folder, spec *job.Spec) (err error) {
		if spec.HasTables() {
			v, err = op.verifyTables(ctx, folder, spec, r.table)
		} else {
			v, err = op.verify(ctx, folder, spec)
		}
		return err
	})
	return v, err
}

func (op *operation) verify(ctx context.Context, folder checkpoint.Folder, spec *job.Spec) (*Verification, error) {
	o, err := op.verifyOptions(ctx, folder, op.Run, spec)
	if err != nil {
		return nil, err
	}
	report, err := verify.Run(ctx, *o)
	if errors.Is(err, plugins.ErrNotReadable) {
		problem := errcode.New(errcode.Usage, "verify "+op.Run, err)
		problem.Hint = "the rows were counted during the run; compare target and source with their own tools"
		return nil, problem
	}
	if err != nil {
		return nil, err
	}
	v := &Verification{RunID: op.Run, State: verified, Report: report}
	result, err := folder.Result(ctx)
	switch {
	case len(report.Mismatches) > 0:
		v.State, v.ExitCode = mismatch, errcode.ExitMismatch
	case errors.Is(err, fs.ErrNotExist), err == nil && result.State != job.StateSucceeded:
		v.State, v.ExitCode = incomplete, errcode.ExitFailed
	case err != nil:
		return nil, err
	}
	return v, nil
}

// verifyOptions reads from the run folder what there is to compare.
func (op *operation) verifyOptions(ctx context.Context, folder checkpoint.Folder, run string, spec *job.Spec) (*verify.Options, error) {
	if spec.Setting.Verify == job.VerifyOff {
		return nil, errcode.New(errcode.Usage, "verify "+run, errors.New(`the job has "verify": "off", so no hashes were kept`))
	}
	plan, err := folder.Plan(ctx)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, errcode.New(errcode.Usage, "verify "+run, errors.New("it has no plan yet"))
	}
	if err != nil {
		return nil, err
	}
	state, err := checkpoint.ReadState(ctx, folder)
	if err != nil {
		return nil, err
	}
	o := &verify.Options{Spec: spec, Run: run, Plan: plan, Registry: op.Registry, Units: state.Units(len(plan.Splits))}
	plan.Splits = state.AllSplits(plan)
	commit, err := folder.Commit(ctx)
	switch {
	case err == nil:
		o.Unreadable = commit.Unreadable
	case !errors.Is(err, fs.ErrNotExist):
		return nil, err
	}
	return o, nil
}
