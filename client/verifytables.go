package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"strconv"

	"github.com/weft-hadoop/weft/internal/backend"
	"github.com/weft-hadoop/weft/internal/engine/checkpoint"
	"github.com/weft-hadoop/weft/internal/engine/errcode"
	"github.com/weft-hadoop/weft/internal/engine/job"
	"github.com/weft-hadoop/weft/internal/engine/verify"
)

// TableVerification is the Verification of one table. Its State is "unverified" if the table could not be compared.
// Cause and Hint then say why.
type TableVerification struct {
	Table  string `json:"table"`
	Target string `json:"target"`
	Verification
	Cause string `json:"cause,omitempty"`
	Hint  string `json:"hint,omitempty"`
}

// verifyTables verifies the selected tables of a run. The result has the state of the worst one.
func (op *operation) verifyTables(ctx context.Context, folder checkpoint.Folder, open *job.Spec, pattern string) (*Verification, error) {
	list, err := op.tablesOfRun(ctx, folder, pattern)
	if err != nil {
		return nil, err
	}
	if len(list) == 0 || open.Setting.Verify == job.VerifyOff {
		_, err := op.verifyOptions(ctx, folder, op.Run, open) // it says why
		return nil, err
	}
	all := &Verification{RunID: op.Run, State: verified, Report: emptyReport(), Tables: make([]TableVerification, len(list))}
	err = backend.EachTable(ctx, list, func(ctx context.Context, i int, t job.Table) error {
		all.Tables[i] = op.verifyTable(ctx, folder, open, t)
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
	if pattern == "" && all.State == verified {
		if result, err := folder.Result(ctx); err != nil || result.State != job.StateSucceeded { // its foreign keys may be missing
			all.State, all.ExitCode = incomplete, errcode.ExitFailed
		}
	}
	return all, nil
}

// verificationRank orders the states from the best.
var verificationRank = map[string]int{verified: 0, incomplete: 1, unverified: 2, mismatch: 3}

func emptyReport() *verify.Report { return &verify.Report{Mismatches: []verify.Mismatch{}} }

func (op *operation) verifyTable(ctx context.Context, folder checkpoint.Folder, open *job.Spec, t job.Table) TableVerification {
	op, one, err := op.forTable(open, t)
	folder = folder.Table(op.Run)
	out := TableVerification{Table: t.Name, Target: t.Target,
		Verification: Verification{RunID: op.Run, State: incomplete, ExitCode: errcode.ExitFailed, Report: emptyReport()}}
	if _, err := folder.Plan(ctx); errors.Is(err, fs.ErrNotExist) {
		return out
	}
	var v *Verification
	if err == nil {
		v, err = op.verify(ctx, folder, one)
	}
	if err != nil {
		report := errcode.ReportOf(err)
		out.State, out.ExitCode, out.Cause, out.Hint = unverified, cmp.Or(report.Exit, errcode.ExitFailed), op.Mask.Text(report.Message), op.Mask.Text(report.Hint)
		return out
	}
	out.Verification = *v
	return out
}
