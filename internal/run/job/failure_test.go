package job

import (
	"testing"

	"github.com/weft-hadoop/weft/internal/support/remedy"
)

func TestFactsOfResultsWithOnlyTexts(t *testing.T) {
	const failedKeys = "all rows are copied, but foreign keys are missing or do not hold in 1 table (a): it refers to b"
	for cause, want := range map[string]Facts{
		failedKeys: {Step: StepForeignKeys},
		"describe table a: connect to db1:5432: timeout":                                                                   {Connection: "connect to db1:5432: timeout"},
		`1 dirty row, more than errorLimit.record 0; for example constraint (small): the row with the key id="7"`:          {Limit: LimitRecord, Constraint: "small"},
		`more than errorLimit.percentage 1; for example column n: duplicate (a, b): Key (n)=(constraint "PRIVATE") exists`: {Limit: LimitPercentage, Constraint: "a, b"},
		"for example column a: too_long: PRIVATE (x): y":                                                                   {},
	} {
		if got := (&Result{Cause: cause}).Failure(); got != want {
			t.Errorf("%s: %+v, want %+v", cause, got, want)
		}
	}
	quoting := Result{Cause: "the value " + failedKeys + " is too long", Facts: Facts{FrontEnd: remedy.JobFile}}
	if quoting.Failure().Step != "" {
		t.Error("the words of a result with facts have counted")
	}
}

func TestHintForTable(t *testing.T) {
	run := TableRun("night", "a")
	for hint, want := range map[string]string{
		"weft resume " + run + " --from-scratch starts again": "weft resume night --from-scratch --table a starts again",
		"weft resume RUN completes the commit":                "weft resume night completes the commit",
		"start a new run":                                     "start this table again (weft resume night --from-scratch --table a)",
		"submit the job under a new --run-id":                 "submit the job with only this table, under a new --run-id",
	} {
		if got := TableResultOf(&Table{Name: "a"}, &Result{RunID: run, Hint: hint}).Hint; got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}
