package client

import (
	"context"
	"slices"

	"github.com/weft-hadoop/weft/client/internal/verification"
	"github.com/weft-hadoop/weft/internal/check/verify"
)

// Verification is the comparison of a target with what a run wrote to it.
type Verification struct {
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
	Diff *TableDiff `json:"diff,omitempty"`
	// Tables has the tables of a run with many tables, and their Mismatches.
	Tables []TableVerification `json:"tables,omitempty"`
}

// TableVerification is the Verification of one table. Its State is "unverified" if the table could not be compared.
// Cause and Hint then say why.
type TableVerification struct {
	// Table is the name of the table, and Target is where its rows went.
	Table  string `json:"table"`
	Target string `json:"target"`
	Verification
	// Cause says why the table could not be verified, and Hint what to do.
	Cause string `json:"cause,omitempty"`
	Hint  string `json:"hint,omitempty"`
}

// Verify reads the rows that the run wrote, and compares their number and their hashes with its journal. If that
// does not describe the table of a sync, Verify compares the table with its source, as DiffJob does. It changes nothing.
func (r *Run) Verify(ctx context.Context) (*Verification, error) {
	v, err := verification.Verify(ctx, r.handle)
	return convertPointer(v, publicVerification), exported(err)
}

// UsesSource reports whether a table was compared with its source, and not with the journal.
func (v *Verification) UsesSource() bool {
	return v.Diff != nil || slices.ContainsFunc(v.Tables, func(t TableVerification) bool { return t.Diff != nil })
}

func publicVerification(v verification.Result) Verification {
	return Verification{RunID: v.RunID, State: v.State, ExitCode: v.ExitCode, Report: v.Report,
		Diff: convertPointer(v.Diff, publicTableDiff), Tables: convertAll(v.Tables, publicTableVerification)}
}

func publicTableVerification(v verification.Table) TableVerification {
	return TableVerification{Table: v.Table, Target: v.Target, Verification: publicVerification(v.Result),
		Cause: v.Cause, Hint: v.Hint}
}
