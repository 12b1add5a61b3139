package clickhouse

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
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
// A TTL that is added later also meets the old versions that are stored already. Only OPTIMIZE ... FINAL removes those first.
func (t *table) mayExpireEarlier() bool {
	return slices.ContainsFunc(parseDefinition(t.definition).ttlRules(), func(r ttlRule) bool {
		return r.deletes && t.mayChangeValueOf(r.time+" "+r.condition)
	})
}

// expiries returns an array with the second in which each rule deletes a row.
func (t *table) expiries() string {
	seconds := []string{never}
	for _, rule := range parseDefinition(t.definition).ttlRules() {
		if rule.deletes {
			seconds = append(seconds, rule.second())
		}
	}
	return "[" + strings.Join(seconds, ", ") + "]"
}

// never is the second for a row that a rule does not select.
const never = "toInt64(9223372036854775807)"

// second returns the expression for the moment at which the rule acts on a row. The server takes 0 for never.
func (r ttlRule) second() string {
	second := "toInt64(toDateTime64(" + r.time + ", 0))"
	if r.condition == "" {
		return second
	}
	return fmt.Sprintf("if(%s, %s, %s)", r.condition, second, never)
}

// checkExpiry refuses a TTL that would delete each new row at once, because nothing fills its columns.
func (m *migrator) checkExpiry(ctx context.Context) error {
	text := m.table.definition
	if r := m.design.Rebuild; r != nil {
		text = r.Definition
	}
	if !strings.HasSuffix(m.table.engine, "MergeTree") {
		return nil
	}
	for _, rule := range parseDefinition(text).ttlRules() {
		columns := slices.DeleteFunc(slices.Clone(m.next), func(c column) bool { return !mentions(rule.time+" "+rule.condition, c.name) })
		isFilled := func(c column) bool { return c.source != "" || indexOf(m.wanted, c.name) >= 0 }
		if !rule.deletes || len(columns) == 0 || slices.ContainsFunc(columns, isFilled) {
			continue
		}
		row := join(columns, func(c column) string {
			return "defaultValueOfTypeName(" + literal(c.typeName) + ") AS " + identifier(c.name)
		})
		isExpired, err := m.askNumber(ctx, "SELECT %s BETWEEN 1 AND toInt64(now()) FROM (SELECT %s)", rule.second(), row)
		if err != nil && !isRefusal(err) {
			return err
		}
		if isExpired == 1 {
			return fault.Fatal(plugins.ReasonSchema, remedy.Hint("give that column a DEFAULT such as now(), or fill it with %s", remedy.Column),
				"the TTL %s of %s would delete each new row, because the job has no column %s", rule.time, m.subject(), join(columns, func(c column) string { return identifier(c.name) }))
		}
	}
	return nil
}

// removeTTL lets a table of the run keep all its rows.
func (w *writer) removeTTL(ctx context.Context, name string) error {
	t, err := w.existingTable(ctx, name, plugins.ReasonGone)
	if err != nil || parseDefinition(t.definition).clause("TTL") == "" {
		return err
	}
	return w.exec(ctx, "ALTER TABLE %s REMOVE TTL", name)
}
