package upgrade

import (
	"strings"

	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/plugins"
)

// The results of weft 0.6.0 and earlier releases have only texts. This file has the words of those releases, so it must
// not follow when a message changes.

// FailureFacts are the facts that the texts of a failed run tell.
type FailureFacts struct {
	// IsAboutForeignKeys says that all tables had their rows, and that their foreign keys have failed.
	IsAboutForeignKeys bool
	// Limit is the key of errorLimit that the dirty rows have exceeded.
	Limit string
	// The other fields are those of job.Facts.
	Connection, Constraint       string
	IsAboutPassword, IsOvertaken bool
}

// constraintInExample finds the name of a constraint in the example of a dirty row.
var constraintInExample = lazyregexp.New(`\bfor example (?:column [^:]*: )?[a-z_]+ \(([^:]+?)\): `)

// FactsOfFailure reads the facts of a failure from a result that has stored none.
func FactsOfFailure(reason plugins.Reason, cause, hint string) (f FailureFacts) {
	f.IsAboutForeignKeys = strings.Contains(cause, "all rows are copied, but foreign keys are missing or do not hold")
	if at := strings.Index(cause, "connect to "); at >= 0 {
		f.Connection = cause[at:]
	}
	f.IsAboutPassword = reason == plugins.ReasonAuth && strings.Contains(strings.ToLower(cause+hint), "password")
	switch {
	case strings.Contains(cause, "errorLimit.percentage"):
		f.Limit = "percentage"
	case strings.Contains(cause, "errorLimit.record"):
		f.Limit = "record"
	}
	if found := constraintInExample().FindStringSubmatch(cause); found != nil {
		f.Constraint = found[1]
	}
	f.IsOvertaken = hint == "nothing more was written; do not resume this run, the next run of the job continues from there. If this run has deleted a day from the target, run that day again with a new run id"
	return f
}
