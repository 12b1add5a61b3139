package catalogues

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/inventory"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
)

// rulesOfColumns returns each NOT NULL and each limit of a type that a column has lost in the target.
func (r ruleComparison) rulesOfColumns() (rules []rule) {
	types := map[string]string{}
	for _, o := range r.haveRules[inventory.Columns] {
		types[strings.ToLower(o.Name)] = o.Detail
	}
	wanted, required := r.wantRules.names(inventory.NotNull), r.haveRules.names(inventory.NotNull)
	for _, o := range r.wantRules[inventory.Columns] {
		column := r.inTarget(o.Name, r.columns)
		if !r.columns[column] {
			continue
		}
		if wanted[strings.ToLower(o.Name)] && !required[column] {
			rules = append(rules, r.notNull(o, column))
		}
		if limit, isLost := r.limit(o, column, types[column]); isLost {
			rules = append(rules, limit)
		}
	}
	return rules
}

// notNull gives MySQL a check, because NOT NULL would need the whole declaration of the column there.
func (r ruleComparison) notNull(source inventory.Object, column string) rule {
	one := r.newRule(inventory.NotNull, source.Name, "_not_null", "the column takes NULL in the target")
	one = r.withCheck(one, r.quoted(column)+" IS NOT NULL", "is not null", column)
	if r.isMySQL {
		one.reason += ". Some of its rows have no value, or the NOT NULL belongs to a domain, which weft does not translate"
		return one
	}
	one.ready = r.alterTable() + "ALTER COLUMN " + r.quoted(column) + " SET NOT NULL"
	if strings.HasPrefix(source.Detail, "date") || strings.HasPrefix(source.Detail, "timestamp") {
		one.reason += ". Zero dates become NULL, so weft leaves NOT NULL out after a row had one, or if the default is one. " +
			"Correct those in the source, and then add NOT NULL"
	}
	return one
}

var (
	// textType matches the types of texts and bytes in both systems, and has the name and the length.
	textType   = lazyregexp.New(`^((?:var)?(?:char|binary)|character(?: varying)?|bytea|(?:tiny|medium|long)?(?:text|blob))(?:\((\d+)\))?$`)
	numberType = lazyregexp.New(`^(smallint|integer|bigint|real|double precision|numeric(\(.*\))?)$`)
)

// limit compares the type of a column in the source with the type have in the target.
func (r ruleComparison) limit(source inventory.Object, column, have string) (_ rule, isLost bool) {
	lost := func(what, condition, sign string) (rule, bool) {
		reason := fmt.Sprintf("the column is %s in the target, so it takes %s", have, what)
		return r.withCheck(r.newRule(inventory.Limits, source.Name, "_limit", reason), condition, sign, column), true
	}
	from, to := textType().FindStringSubmatch(source.Detail), textType().FindStringSubmatch(have)
	switch members, isSet := strings.CutPrefix(source.Detail, "set("); {
	case isSet && to != nil:
		members = strings.TrimSuffix(members, ")")
		one, _ := lost("other texts than the members of its SET", fmt.Sprintf("string_to_array(%s, ',') <@ ARRAY[%s]", r.quoted(column), members), strings.Split(members, ",")[0])
		if strings.ContainsAny(members, `\?`) { // the catalogue escapes some characters, and shows others as ?
			one.reason, one.ready = one.reason+". Add a check with the name "+one.substitute, ""
		}
		return one, true
	case strings.Contains(source.Detail, " unsigned") && !strings.Contains(source.Detail, "'") && numberType().MatchString(have):
		return lost("negative numbers", r.quoted(column)+" >= 0", "0")
	case from == nil || to == nil || from[2] == "":
		return rule{}, false
	}
	most, _ := strconv.Atoi(from[2]) // the pattern has only digits
	if length, err := strconv.Atoi(to[2]); err == nil && length <= most {
		return rule{}, false
	}
	function := "char_length"
	if to[1] == "bytea" {
		function = "octet_length"
	}
	return lost("longer values than "+source.Detail, fmt.Sprintf("%s(%s) <= %d", function, r.quoted(column), most), from[2])
}
