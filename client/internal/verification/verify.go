package verification

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"strconv"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/diff"
	"github.com/weft-hadoop/weft/client/internal/openrun"
	"github.com/weft-hadoop/weft/client/internal/runhandle"
	"github.com/weft-hadoop/weft/internal/check/verify"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// Result is the comparison of a target with what a run wrote to it.
type Result struct {
	// RunID names the run.
	RunID string `json:"run_id"`
	// State is "verified", "mismatch", or "incomplete" if nothing differs but the run has not succeeded.
	// With many tables it is that of the worst table.
	State string `json:"state"`
	// ExitCode is the code with which the command exits.
	ExitCode int `json:"exit_code"`
	// Report has the number of Units and Rows, their Hash, and the Mismatches.
	*verify.Report
	// Diff is set if a synced table was compared with its source. The Report then has neither Units nor a Hash.
	Diff *diff.Table `json:"diff,omitempty"`
	// Tables has the tables of a run with many tables, and their Mismatches.
	Tables []Table `json:"tables,omitempty"`
}

// Table is the Result of one table. Its State is "unverified" if the table could not be compared.
// Cause and Hint then say why.
type Table struct {
	// Table is the name of the table, and Target is where its rows went.
	Table  string `json:"table"`
	Target string `json:"target"`
	Result
	// Cause says why the table could not be verified, and Hint what to do.
	Cause string `json:"cause,omitempty"`
	Hint  string `json:"hint,omitempty"`
}

// The states of a Result.
const (
	verified   = "verified"
	incomplete = "incomplete"
	unverified = "unverified"
	mismatch   = "mismatch"
)

// verificationRank orders the states from the best.
var verificationRank = map[string]int{verified: 0, incomplete: 1, unverified: 2, mismatch: 3}

func emptyReport() *verify.Report { return &verify.Report{Mismatches: []verify.Mismatch{}} }

func (v *Result) setMismatches(list []verify.Mismatch) {
	v.State, v.ExitCode, v.Mismatches = mismatch, errcode.ExitMismatch, list
}

var (
	errNoPlan   = errors.New("it has no plan yet")
	errNoHashes = errors.New(`the job has "verify": "off", so no hashes were kept`)
)

// Verify reads the rows that the run wrote, and compares their number and their hashes with its journal. If that
// does not describe the table of a sync, Verify compares the table with its source, as weft diff does. It changes nothing.
func Verify(ctx context.Context, r *runhandle.Run) (v *Result, err error) {
	err = r.WithTables(ctx, func(l openrun.Tables) (err error) {
		v, err = verifyTables(ctx, l)
		return err
	})
	return v, err
}

func verifyTables(ctx context.Context, l openrun.Tables) (*Result, error) {
	switch subject := "verify " + l.Whole.ID; {
	case l.Whole.Spec.Setting.Verify == job.VerifyOff && !hasSync(l):
		return nil, errcode.New(errcode.Usage, subject, errNoHashes)
	case len(l.List) == 0:
		return nil, errcode.New(errcode.Usage, subject, errNoPlan)
	}
	logRange, _ := l.Whole.Folder.LogRange(ctx) // without it, no table counts as idle
	switch {
	case l.IsPlain && logRange.IsIdle(""):
		return verifySync(ctx, l.Whole)
	case l.IsPlain:
		return verifyTable(ctx, l.Whole)
	}
	all := &Result{RunID: l.Whole.ID, State: verified, Report: emptyReport(), Tables: make([]Table, len(l.List))}
	err := l.Each(ctx, func(ctx context.Context, i int, t *openrun.Run) error {
		v, err := &Result{RunID: t.ID, State: verified, Report: emptyReport()}, error(nil)
		switch {
		case !logRange.IsIdle(t.Table.Name):
			v, err = verifyTable(ctx, t)
		case isSync(t):
			v, err = verifySync(ctx, t)
		}
		all.Tables[i] = tableVerification(t, v, err)
		return nil
	})
	if err != nil {
		return nil, err
	}
	var sum uint64
	for _, t := range all.Tables {
		hash, _ := strconv.ParseUint(t.Hash, 16, 64) // it is empty if nothing was compared
		all.Units, all.Rows, sum = all.Units+t.Units, all.Rows+t.Rows, sum+hash
		if verificationRank[t.State] > verificationRank[all.State] {
			all.State, all.ExitCode = t.State, t.ExitCode
		}
	}
	all.Hash = fmt.Sprintf("%016x", sum)
	if l.Pattern == "" && all.State == verified {
		if result, err := l.Whole.Folder.Result(ctx); err != nil || result.State != job.StateSucceeded { // its foreign keys may be missing
			all.State, all.ExitCode = incomplete, errcode.ExitFailed
		}
	}
	return all, nil
}

// tableVerification turns the answer of verify into an entry of Result.Tables.
func tableVerification(r *openrun.Run, v *Result, err error) Table {
	out := Table{Table: r.Table.Name, Target: r.Table.Target,
		Result: Result{RunID: r.ID, State: incomplete, ExitCode: errcode.ExitFailed, Report: emptyReport()}}
	if err == nil {
		out.Result = *v
	} else if !errors.Is(err, errNoPlan) {
		report := errcode.ReportOf(err)
		out.State, out.ExitCode = unverified, cmp.Or(report.Exit, errcode.ExitFailed)
		out.Cause, out.Hint = r.Op.Mask.Text(report.Message), r.Op.Mask.Text(report.Hint)
	}
	return out
}

// verifyTable compares one table.
func verifyTable(ctx context.Context, r *openrun.Run) (*Result, error) {
	if result, err := r.Folder.Result(ctx); err == nil && result.LoadedBefore != nil {
		return nil, apierror.Usage("verify "+r.ID, "use the state folder of that try, or compare with weft diff",
			"an earlier try has loaded the rows, so this run folder has no hashes of them")
	}
	o, err := verifyOptions(ctx, r)
	if err != nil {
		return nil, err
	}
	if o.Plan.HasNoNewFiles() {
		return nil, apierror.Usage("verify "+r.ID, "name a run that has loaded files; weft list shows the runs", "the run has found no new file, and so has written nothing")
	}
	v, err := verifyHashes(ctx, r, *o)
	if (errors.Is(err, plugins.ErrNotReadable) || errors.Is(err, errNoHashes)) && isSync(r) {
		r.Spec.Began = cmp.Or(r.Spec.Began, o.Plan.Created) // a transform filters by the time of the run
		v, err = verifySync(ctx, r)
	}
	if err != nil || v.State == mismatch {
		return v, err
	}
	result, err := r.Folder.Result(ctx)
	switch {
	case errors.Is(err, fs.ErrNotExist), err == nil && result.State != job.StateSucceeded:
		v.State, v.ExitCode = incomplete, errcode.ExitFailed
	case err != nil:
		return nil, err
	}
	return v, nil
}

// verifyHashes compares one table with the journal.
func verifyHashes(ctx context.Context, r *openrun.Run, o verify.Options) (*Result, error) {
	if r.Spec.Setting.Verify == job.VerifyOff {
		return nil, errcode.New(errcode.Usage, "verify "+r.ID, errNoHashes)
	}
	report, err := verify.Run(ctx, o)
	if errors.Is(err, plugins.ErrNotReadable) {
		problem := errcode.New(errcode.Usage, "verify "+r.ID, err)
		problem.Hint = "the rows were counted during the run; weft diff compares target and source"
		return nil, problem
	}
	if err != nil {
		return nil, err
	}
	v := &Result{RunID: r.ID, State: verified, Report: report}
	if len(report.Mismatches) > 0 {
		v.setMismatches(report.Mismatches)
	}
	return v, nil
}

// verifyOptions reads from the run folder what there is to compare.
func verifyOptions(ctx context.Context, r *openrun.Run) (*verify.Options, error) {
	plan, err := r.Folder.Plan(ctx)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, errcode.New(errcode.Usage, "verify "+r.ID, errNoPlan)
	}
	if err := cmp.Or(r.SpecErr, err); err != nil {
		return nil, err
	}
	state, err := checkpoint.ReadState(ctx, r.Folder)
	if err != nil {
		return nil, err
	}
	o := &verify.Options{Spec: r.Spec, Run: r.ID, Plan: plan, Registry: r.Op.Registry, Units: state.Units(len(plan.Splits))}
	plan.Splits = state.AllSplits(plan)
	plan.BlockSnapshot = "" // it has ended with the run
	commit, err := r.Folder.Commit(ctx)
	switch {
	case err == nil:
		o.Unreadable = commit.Unreadable
	case !errors.Is(err, fs.ErrNotExist):
		return nil, err
	}
	return o, nil
}
