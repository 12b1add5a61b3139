package postgresql

import (
	"crypto/rand"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
)

// The server takes several times longer to plan a query of its catalog than to run it. A run asks the same queries for each
// table, so a session prepares those that it repeats. Only the plan is kept: each execution reads the catalog as it is then.
//
// The names of the tables travel in settings, because the server may plan a statement with parameters again for each value.

// forEachTable begins such a query, which names its tables by regclass. Only restorePath may follow it in its message.
// The mark is random, so that no value and no name contains it. The server does not get it.
var forEachTable = "/* " + rand.Text() + " */"

const (
	// usesBeforePrepare is how often a session sends a query as a plain text.
	usesBeforePrepare = 1
	// usesOfPlan limits the life of a plan. One that was made for a small catalog scans it, and a run lets the catalog grow.
	usesOfPlan = 100
	// maxKeptPlans limits the memory of a session.
	maxKeptPlans = 64
)

// keptPlans has the prepared statements of a session. A nil value prepares nothing.
type keptPlans struct {
	byQuery map[string]*keptPlan
	// prepared counts the statements so far. No name is used twice, because a failed message may have prepared its statement.
	prepared int
}

type keptPlan struct {
	name string // empty until it is prepared
	uses int
}

// message returns what the session sends for some statements. The caller passes the result of that message to done.
func (k *keptPlans) message(statements string) (message string, done func(error)) {
	done = func(error) {}
	before, query, isMarked := strings.Cut(statements, forEachTable)
	statements = before + query
	if k == nil || !isMarked {
		return statements, done
	}
	query, restoresPath := strings.CutSuffix(query, restorePath)
	settings, query := namesAsSettings(query)
	plan := k.byQuery[query]
	if plan == nil {
		plan = new(keptPlan)
		if len(k.byQuery) < maxKeptPlans {
			k.byQuery[query] = plan
		}
	}
	plan.uses++
	if plan.uses <= usesBeforePrepare {
		return statements, done
	}
	message = before + settings
	if plan.name != "" && plan.uses%usesOfPlan == 0 {
		message += "DEALLOCATE " + plan.name + "; "
		plan.name = ""
	}
	if plan.name == "" {
		k.prepared++
		plan.name = fmt.Sprint("weft_catalog_", k.prepared)
		message += "PREPARE " + plan.name + " AS " + query + "; "
	}
	message += "EXECUTE " + plan.name
	if restoresPath {
		message += restorePath
	}
	return message, func(err error) {
		if err != nil {
			plan.name = ""
		}
	}
}

// namesAsSettings returns a query that is the same for all tables, and the statements that tell it these tables.
func namesAsSettings(query string) (settings, general string) {
	var names []string
	var out strings.Builder
	for {
		start := strings.IndexByte(query, '\'')
		if start < 0 {
			return settings, out.String() + query
		}
		end := start
		for strings.HasPrefix(query[end:], "'") { // a doubled quote continues the literal
			text, _, _ := strings.Cut(query[end+1:], "'")
			end = min(end+len(text)+2, len(query))
		}
		literal := query[start:end]
		if strings.HasSuffix(query[:start], "to_regclass(") {
			if !slices.Contains(names, literal) {
				settings += fmt.Sprintf("SET LOCAL weft.table%d = %s; ", len(names), literal)
				names = append(names, literal)
			}
			literal = fmt.Sprintf("current_setting('weft.table%d')", slices.Index(names, literal))
		}
		out.WriteString(query[:start])
		out.WriteString(literal)
		query = query[end:]
	}
}

var removesPlans = lazyregexp.New(`(?i)\b(DISCARD|DEALLOCATE)\b`)

// noteJobSQL forgets the prepared statements if SQL of the job removes them.
func (k *keptPlans) noteJobSQL(text string) {
	if k != nil && removesPlans().MatchString(text) {
		clear(k.byQuery)
	}
}
