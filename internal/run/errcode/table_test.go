package errcode

import (
	"slices"
	"testing"

	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

func TestTable(t *testing.T) {
	table := Table()
	known := make(map[int]bool)
	for _, e := range ExitMeanings() {
		known[e.Code] = true
	}
	for i, e := range table {
		if len(e.Code) != 5 || e.Code[0] != 'E' || e.Meaning == "" || e.Remedy == "" || e.Exit == ExitOK || !known[e.Exit] {
			t.Errorf("entry %+v", e)
		}
		if i > 0 && table[i-1].Code >= e.Code {
			t.Errorf("%s comes after %s", e.Code, table[i-1].Code)
		}
	}
	for _, code := range diag.Codes() {
		if !slices.ContainsFunc(table, func(e Entry) bool { return e.Code == code }) {
			t.Errorf("%s of package job is not in the table", code)
		}
	}
}

// A run's exit code is the same whether it is told by its reason in the
// result or by its error's code.
func TestExitCodesAgreeWithResults(t *testing.T) {
	for reason, code := range byReason {
		if got, want := ExitOf(code), job.ExitCode(job.StateFailed, reason); got != want {
			t.Errorf("reason %q: code %s exits with %d, a result with %d", reason, code, got, want)
		}
		if got := ReportOfEnd(plugins.Permanent, reason, "x", "").Code; got != code {
			t.Errorf("reason %q ended with %s, want %s", reason, got, code)
		}
	}
}
