package cli

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"strings"

	"github.com/spf13/cobra"

	"github.com/weft-hadoop/weft/internal/engine/checkpoint"
	"github.com/weft-hadoop/weft/internal/engine/errcode"
	"github.com/weft-hadoop/weft/internal/engine/job"
	"github.com/weft-hadoop/weft/internal/engine/verify"
	"github.com/weft-hadoop/weft/plugins"
)

func newVerifyCommand(e *env) *cobra.Command {
	var home runFolderFlags
	cmd := &cobra.Command{
		Use:   "verify RUN",
		Short: "Compare a target with what a run wrote to it",
		Long: `Reads the rows that a run wrote, unit by unit or as a whole table, and compares their
number and their hashes with the journal of the run. If they differ, it reads the
source again and shows up to 20 rows that are on one side only. It changes nothing.

The exit code is 4 if anything differs. It is 1 if nothing differs but the run has not
succeeded: then only the rows accepted so far were compared. weft verify needs the run
folder, which weft clean removes, and the hashes, which a job with "verify": "off"
does not keep.`,
		Example: "  weft verify orders-2026-03-01",
		GroupID: groupRun,
		Args:    oneArg(runName),
		RunE: func(cmd *cobra.Command, list []string) error {
			return e.withRunFolder(cmd.Context(), list[0], &home, e.verifyRun)
		},
	}
	home.add(cmd)
	return cmd
}

// verified is what the command prints with -o json.
type verified struct {
	RunID    string `json:"run_id"`
	State    string `json:"state"` // verified, mismatch or incomplete
	ExitCode int    `json:"exit_code"`
	*verify.Report
}

// verifyRun compares the target with the journal and prints the result.
func (e *env) verifyRun(ctx context.Context, folder checkpoint.Folder, run string) error {
	o, err := e.verifyOptions(ctx, folder, run)
	if err != nil {
		return err
	}
	report, err := verify.Run(ctx, *o)
	if errors.Is(err, plugins.ErrNotReadable) {
		problem := errcode.New(errcode.Usage, "verify "+run, err)
		problem.Hint = "the rows were counted during the run; compare target and source with their own tools"
		return problem
	}
	if err != nil {
		return err
	}
	v := verified{RunID: run, State: "verified", Report: report}
	result, err := folder.Result(ctx)
	switch {
	case len(report.Mismatches) > 0:
		v.State, v.ExitCode = "mismatch", errcode.ExitMismatch
	case errors.Is(err, fs.ErrNotExist), err == nil && result.State != job.StateSucceeded:
		v.State, v.ExitCode = "incomplete", errcode.ExitFailed
	case err != nil:
		return err
	}
	if err := e.printVerified(v); err != nil {
		return err
	}
	if v.ExitCode != errcode.ExitOK {
		return reportedExit(v.ExitCode)
	}
	return nil
}

// verifyOptions reads from the run folder what there is to compare.
func (e *env) verifyOptions(ctx context.Context, folder checkpoint.Folder, run string) (*verify.Options, error) {
	spec, err := e.storedSpec(ctx, folder, run)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, unknownRunError(run, fmt.Errorf("there is no run folder %s", folder.Dir), "weft list --all shows the runs that YARN knows; --staging DIR names another staging folder")
	}
	if err != nil {
		return nil, err
	}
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
	o := &verify.Options{Spec: spec, Run: run, Plan: plan, Registry: e.registry, Units: state.Units(len(plan.Splits))}
	commit, err := folder.Commit(ctx)
	switch {
	case err == nil:
		o.Unreadable = commit.Unreadable
	case !errors.Is(err, fs.ErrNotExist):
		return nil, err
	}
	return o, nil
}

func (e *env) printVerified(v verified) error {
	if e.output == "json" {
		return e.printJSON(v)
	}
	var b strings.Builder
	fmt.Fprintf(&b, "%s  %s: %d units, %d rows, hash %s\n", strings.ToUpper(v.State), v.RunID, v.Units, v.Rows, v.Hash)
	if v.State == "incomplete" {
		fmt.Fprintf(&b, "these rows are correct, but the run has not succeeded and others are missing: weft resume %s\n", v.RunID)
	}
	for _, m := range v.Mismatches {
		fmt.Fprintf(&b, "%s: %d rows written, %d found", m.Part, m.Written, m.Found)
		for _, more := range []string{m.Cause, m.Unexplained} {
			if more != "" {
				fmt.Fprintf(&b, "; %s", more)
			}
		}
		b.WriteByte('\n')
		for _, row := range m.Rows {
			fmt.Fprintf(&b, "  only in the %s: %s\n", row.In, row.Row)
		}
	}
	_, err := fmt.Fprint(e.mask.Writer(e.stdout), b.String())
	return err
}
