package job

import (
	"strings"

	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/plugins"
)

// The results of weft 0.6.0 and earlier releases have only texts. This file has the words of those releases, so it must
// not follow when a message changes.

// releasedExample finds the name of a constraint in the example of a dirty row.
var releasedExample = lazyregexp.New(`\bfor example (?:column [^:]*: )?[a-z_]+ \(([^:]+?)\): `)

// releasedFacts reads the facts of a failure from its texts.
func releasedFacts(reason plugins.Reason, cause, hint string) (f Facts) {
	if strings.Contains(cause, "all rows are copied, but foreign keys are missing or do not hold") {
		f.Step = StepForeignKeys
	}
	if at := strings.Index(cause, "connect to "); at >= 0 {
		f.Connection = cause[at:]
	}
	f.IsAboutPassword = reason == plugins.ReasonAuth && strings.Contains(strings.ToLower(cause+hint), "password")
	switch {
	case strings.Contains(cause, "errorLimit.percentage"):
		f.Limit = LimitPercentage
	case strings.Contains(cause, "errorLimit.record"):
		f.Limit = LimitRecord
	}
	if found := releasedExample().FindStringSubmatch(cause); found != nil {
		f.Constraint = found[1]
	}
	f.IsOvertaken = hint == "nothing more was written; do not resume this run, the next run of the job continues from there. If this run has deleted a day from the target, run that day again with a new run id"
	return f
}
