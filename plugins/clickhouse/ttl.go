package clickhouse

import (
	"context"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/plugins"
)

// ttlRule is one entry of the TTL of a table.
type ttlRule struct {
	// time is when the rule acts on a row. condition selects the rows, and may be empty.
	time, condition string
	// A rule that neither deletes nor groups rows only moves or compresses them.
	deletes, groups bool
}

func (d definition) ttlRules() (rules []ttlRule) {
	for _, entry := range arguments(d.clause("TTL")) {
		clauses := clausesOf(splitOutside(entry, ' '), "DELETE", "WHERE", "TO", "RECOMPRESS", "GROUP")
		rule := ttlRule{time: clauses[0], deletes: true}
		for _, clause := range clauses[1:] {
			switch keyword, rest, _ := strings.Cut(clause, " "); keyword {
			case "WHERE":
				rule.condition = rest
			case "GROUP": // its own lists have commas
				return append(rules, ttlRule{time: rule.time, groups: true})
			case "TO", "RECOMPRESS":
				rule.deletes = false
			}
		}
		rules = append(rules, rule)
	}
	return rules
}

// mayExpireEarlier reports whether the TTL may delete a new version of a row before an old one.
func (t *table) mayExpireEarlier() bool {
	return slices.ContainsFunc(parseDefinition(t.definition).ttlRules(), func(r ttlRule) bool {
		return r.deletes && t.mayChangeValueOf(r.time+" "+r.condition)
	})
}

// expiries returns an array with the second in which each rule deletes a row.
func (t *table) expiries() string {
	never := fmt.Sprintf("toInt64(%d)", int64(math.MaxInt64))
	seconds := []string{never}
	for _, rule := range parseDefinition(t.definition).ttlRules() {
		second := "toInt64(toDateTime64(" + rule.time + ", 0))"
		if rule.condition != "" {
			second = fmt.Sprintf("if(%s, %s, %s)", rule.condition, second, never)
		}
		if rule.deletes {
			seconds = append(seconds, second)
		}
	}
	return "[" + strings.Join(seconds, ", ") + "]"
}

// removeTTL lets a table of the run keep all its rows.
func (w *writer) removeTTL(ctx context.Context, name string) error {
	t, err := w.existingTable(ctx, name, plugins.ReasonGone)
	if err != nil || parseDefinition(t.definition).clause("TTL") == "" {
		return err
	}
	return w.exec(ctx, "ALTER TABLE %s REMOVE TTL", name)
}
