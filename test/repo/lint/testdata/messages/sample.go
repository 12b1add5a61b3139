// Package sample reads messages as weft 0.6.0 did.
package sample

import (
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
)

const failedKeys = "all rows are copied, but foreign keys are missing or do not hold"

const keptRowsHint = "sync again: that reads the table from the source"

var namedConstraint = lazyregexp.New(`\bfor example [a-z_]+ \(([^:]+?)\): `)

func write(address, sample, name string) []string {
	return []string{"connect to " + address, "; for example " + sample, "the sync replaces all rows", "writeMode is nonConflict",
		fmt.Sprintf("column %q: an empty value becomes NULL", name), "the connection refused the login"}
}

func readOwn(r *Result, t *Table, hint string, err error) {
	strings.Contains(r.Cause, failedKeys)                       // refused
	strings.Contains(r.Position.WhyInvalid, "dirty row")        // refused
	strings.Contains(hint, " --"+string(step))                  // refused
	strings.Replace(hint, "nothing was changed", "other", 1)    // refused
	strings.NewReplacer("resume RUN", "resume a").Replace(hint) // refused
	strings.Index(t.Cause, "connect to ")                       // refused
	strings.Contains(err.Error(), "connect to ")                // refused
	strings.Contains(r.Message, "nonConflict")                  // refused
	strings.Contains(r.Hint, "password")                        // refused
	strings.HasPrefix(r.Text, "the sync replaces")              // refused
	strings.HasPrefix(r.Text, fmt.Sprintf("column %q:", "a"))   // refused
	strings.HasSuffix(t.Cause, r.Cause)                         // refused
	namedConstraint().FindStringSubmatch(r.Cause)               // refused
	use(r.Hint == keptRowsHint)                                 // refused
	text := strings.ToLower(r.Cause + r.Example)
	strings.Contains(text, "foreign keys are missing") // refused
}

func readOthers(r *Result, token Token, err error) {
	strings.Contains(err.Error(), "no such table")
	strings.Contains(err.Error(), "connection refused") // the words of the kernel
	strings.HasPrefix(token.Text, "_utf8")
	strings.ReplaceAll(r.Hint, "\n", "\n  ")
	use(r.Hint == "")
}
