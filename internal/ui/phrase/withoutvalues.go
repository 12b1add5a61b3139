package phrase

import (
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/plugins"
)

// Omitted stands for the values that WithoutValues has removed.
const Omitted = "[…]"

var (
	// example is how weft shows a row.
	example = lazyregexp.New(`(?s)(\bfor example |\brows refused, the first, |\b(?:missing|changed|extra) rows?, with the key ).*`)
	// quoted is how servers and parsers show values. It reaches the last quote, because a value may contain quotes.
	quoted = lazyregexp.New(`(?s)(^|[^\pL\pN])(?:['"].*['"]|['"].*)`)
	// listed is how PostgreSQL and SQL Server show keys and rows.
	listed = lazyregexp.New(`(?s)(\)=|row contains |value is )\(.*`)
)

// aboutSetup are the reasons whose causes quote names and settings, not values.
var aboutSetup = []plugins.Reason{plugins.ReasonUnreachable, plugins.ReasonAuth, plugins.ReasonPermission, plugins.ReasonNotFound,
	plugins.ReasonExists, plugins.ReasonConfig, plugins.ReasonSchema, plugins.ReasonSpace, plugins.ReasonUnfinished}

// WithoutValues returns the cause of a failure without the parts that can show values of rows: examples, and
// everything in quotes. It does not recognize any other value that a server prints without quotes. reason may be empty.
func WithoutValues(cause string, reason plugins.Reason) string {
	if cause = example().ReplaceAllString(cause, "${1}"+Omitted); reason != plugins.ReasonRepeatedKey && slices.Contains(aboutSetup, reason.General()) {
		return cause
	}
	return quoted().ReplaceAllString(listed().ReplaceAllString(cause, "${1}"+Omitted), "${1}"+Omitted)
}

// causeInLog is an attribute of a log line that has the text of an error.
var causeInLog = lazyregexp.New(`\b(err|cause)="((?:[^"\\]|\\.)*)"?`)

// driftInLog is the message by which the audit logs some keys.
var driftInLog = lazyregexp.New(`(\b(?:missing|changed|extra) rows?, with the key )(?:[^"\\]|\\.)*`)

// LogWithoutValues is WithoutValues for a line of a log.
func LogWithoutValues(line string) string {
	line = driftInLog().ReplaceAllString(line, "${1}"+Omitted)
	return causeInLog().ReplaceAllStringFunc(line, func(attribute string) string {
		parts := causeInLog().FindStringSubmatch(attribute)
		return parts[1] + `="` + WithoutValues(strings.ReplaceAll(parts[2], `\"`, `"`), "") + `"`
	})
}
