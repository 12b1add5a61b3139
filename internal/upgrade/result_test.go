package upgrade

import (
	"testing"

	"github.com/weft-hadoop/weft/plugins"
)

func TestFactsOfFailure(t *testing.T) {
	const overtaken = "nothing more was written; do not resume this run, the next run of the job continues from there. " +
		"If this run has deleted a day from the target, run that day again with a new run id"
	for _, c := range []struct {
		reason      plugins.Reason
		cause, hint string
		want        FailureFacts
	}{
		{cause: "all rows are copied, but foreign keys are missing or do not hold in 1 table (a)", want: FailureFacts{IsAboutForeignKeys: true}},
		{cause: "describe table a: connect to db1:5432: timeout", want: FailureFacts{Connection: "connect to db1:5432: timeout"}},
		{reason: plugins.ReasonAuth, cause: "access denied", hint: "check the Password", want: FailureFacts{IsAboutPassword: true}},
		{reason: plugins.ReasonAuth, cause: "the ticket has expired"},
		{reason: plugins.ReasonSchema, cause: "column password is missing"},
		{cause: "more than errorLimit.record 0; for example constraint (small): the row", want: FailureFacts{Limit: "record", Constraint: "small"}},
		{cause: "more than errorLimit.percentage 1; for example column a: too_long: PRIVATE (x): y", want: FailureFacts{Limit: "percentage"}},
		{cause: "they include the rows of this run", hint: overtaken, want: FailureFacts{IsOvertaken: true}},
	} {
		if got := FactsOfFailure(c.reason, c.cause, c.hint); got != c.want {
			t.Errorf("%s: %+v, want %+v", c.cause, got, c.want)
		}
	}
}
