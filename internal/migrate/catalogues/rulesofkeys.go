package catalogues

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/inventory"
)

// rulesOfKeys returns the clauses that a key has lost in the target.
func (r ruleComparison) rulesOfKeys() (rules []rule) {
	inTarget := func(column string) string { return r.inTarget(column, r.columns) }
	inKeys := columnSets(r.have[inventory.Keys], strings.ToLower)
	for name, set := range columnSets(r.want[inventory.Keys], inTarget) {
		if slices.Contains(slices.Collect(maps.Values(inKeys)), set) || r.hasNamed(name, inventory.Keys) { // otherwise the whole key is missing
			rules = append(rules, r.rulesOfUniqueKey(name, strings.Split(set, "\x00"))...)
		}
	}
	inForeignKeys := columnSets(r.have[inventory.ForeignKeys], strings.ToLower)
	for name, set := range columnSets(r.want[inventory.ForeignKeys], inTarget) {
		var copies []string
		for other, otherSet := range inForeignKeys {
			if otherSet == set {
				copies = append(copies, other)
			}
		}
		if copies != nil {
			rules = append(rules, r.rulesOfForeignKey(name, copies, strings.Split(set, "\x00"))...)
		}
	}
	for _, o := range r.want[inventory.Sequences] {
		if r.wantRules.hasClause(o.Name, inventory.CountsPerGroup) {
			rules = append(rules, r.triggerRule(o.Name, inventory.CountsPerGroup, "_per_group", "the target has one sequence for all rows"))
		}
	}
	return rules
}

// clauses returns the rest of each clause of a key that begins with some words.
func (c contents) clauses(key, words string) (list []string) {
	for _, o := range c[inventory.KeyRules] {
		if rest, ok := strings.CutPrefix(o.Detail, words); ok && o.Name == key {
			list = append(list, rest)
		}
	}
	return list
}

func (c contents) hasClause(key, clause string) bool { return c.clauses(key, clause) != nil }

// action returns what a foreign key does on an event such as inventory.OnDelete.
func (c contents) action(key, event string) string {
	return cmp.Or(strings.Join(c.clauses(key, event), ""), "NO ACTION")
}

// triggerRule returns a rule for which the target has no declaration.
func (r ruleComparison) triggerRule(name, clause, suffix, reason string) rule {
	one := r.newRule(inventory.KeyRules, name, suffix, reason)
	one.clause, one.reason = clause, reason+". A trigger with the name "+one.substitute+" counts in its place"
	return one
}

// takesNull reports whether one of some columns of the target does. The column "" stands for an expression.
func (r ruleComparison) takesNull(columns []string) bool {
	required := r.haveRules.names(inventory.NotNull)
	return slices.ContainsFunc(columns, func(column string) bool { return !required[column] })
}

// rulesOfForeignKey compares a key of the source with its copies, which are the keys of the target on the same columns.
func (r ruleComparison) rulesOfForeignKey(name string, copies, columns []string) (rules []rule) {
	for event, suffix := range map[string]string{inventory.OnDelete: "_on_delete", inventory.OnUpdate: "_on_update"} {
		wanted := r.wantRules.action(name, event)
		if slices.ContainsFunc(copies, func(other string) bool { return r.haveRules.action(other, event) == wanted }) {
			continue
		}
		reason := "the foreign key acts as " + event + r.haveRules.action(slices.Min(copies), event) + " in the target"
		rules = append(rules, r.triggerRule(name, event+wanted, suffix, reason))
	}
	if !r.wantRules.hasClause(name, inventory.MatchFull) || len(columns) == 1 || !r.takesNull(columns) {
		return rules
	}
	var conditions []string
	for _, column := range columns[1:] {
		conditions = append(conditions, fmt.Sprintf("(%s IS NULL) = (%s IS NULL)", r.quoted(columns[0]), r.quoted(column)))
	}
	const reason = "the target takes a row in which only some columns of the foreign key are NULL"
	one := r.withCheck(r.newRule(inventory.KeyRules, name, "_match_full", reason), strings.Join(conditions, " AND "), "null", columns...)
	if r.haveRules.hasClause(slices.Min(copies), inventory.OnUpdate) || r.haveRules.action(slices.Min(copies), inventory.OnDelete) == "SET NULL" {
		one = r.triggerRule(name, "", "_match_full", reason+", and it allows no check on a column that a foreign key changes")
	}
	one.clause = inventory.MatchFull
	return append(rules, one)
}

// rulesOfUniqueKey returns the rules by which a key of the source takes more rows for equal than its copy does.
func (r ruleComparison) rulesOfUniqueKey(name string, columns []string) []rule {
	if r.wantRules.hasClause(name, inventory.NullsNotDistinct) && r.takesNull(columns) {
		one := r.newRule(inventory.KeyRules, name, "_nulls", "the target takes any number of rows with NULL in the key")
		one.clause, one.reason = inventory.NullsNotDistinct, one.reason+". A unique key with the name "+one.substitute+" counts in its place"
		if len(columns) == 1 && columns[0] != "" { // MariaDB cannot index an expression
			one.ready = fmt.Sprintf("%sADD COLUMN %s tinyint GENERATED ALWAYS AS (CASE WHEN %s IS NULL THEN 1 END) VIRTUAL INVISIBLE, ADD UNIQUE KEY %[2]s (%[2]s)",
				r.alterTable(), r.quotes().Quote(one.substitute), r.quoted(columns[0]))
		}
		return []rule{one}
	}
	lengths := map[string]string{}
	for _, prefix := range r.wantRules.clauses(name, inventory.Prefix) {
		length, column, _ := strings.Cut(prefix, " ")
		lengths[r.inTarget(column, r.columns)] = length
	}
	if len(lengths) == 0 || columns[0] == "" || r.hasExpressionKey(name) {
		return nil
	}
	var elements []string
	for _, column := range columns {
		element := r.quoted(column)
		if lengths[column] != "" {
			element = "substr(" + element + ", 1, " + lengths[column] + ")"
		}
		elements = append(elements, element)
	}
	one := r.newRule(inventory.KeyRules, name, "_prefix", "the source keeps the beginnings of the values unique, and the target only whole values")
	one.clause = "prefix"
	one.ready = fmt.Sprintf("CREATE UNIQUE INDEX %s ON %s (%s)", r.quotes().Quote(one.substitute), r.target.Quoted(r.quotes()), strings.Join(elements, ", "))
	return []rule{one}
}

// hasExpressionKey reports whether the target has a key of the source by its name, and with an expression.
func (r ruleComparison) hasExpressionKey(name string) bool {
	return slices.ContainsFunc(r.have[inventory.Keys], func(o inventory.Object) bool { return o.Detail == "" && r.isNamed(o.Name, name) })
}
