package sqltranslate

import (
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/pick"
)

// connect joins two conditions with AND or OR.
func (p *parser) connect(a value, operator string, b value) value {
	a, b = p.boolean(a), p.boolean(b)
	return value{sql: "(" + a.sql + " " + operator + " " + b.sql + ")", class: boolean,
		mayBeNulled: a.mayBeNulled || b.mayBeNulled, acceptsNulled: a.acceptsNulled || b.acceptsNulled}
}

func (p *parser) negate(v value) value { return derive(boolean, "(NOT "+p.boolean(v).sql+")", v) }

func (p *parser) isNull(v value) value {
	test := derive(boolean, "("+v.sql+" IS NULL)", v)
	test.mayBeNulled, test.acceptsNulled = false, v.mayBeNulled
	return test
}

// comparable converts values so that the target takes the same ones for equal as the source.
func (p *parser) comparable(list ...value) (_ []value, all value) {
	all = p.unify(list)
	if all.class != text && all.class != enum && all.class != uuid {
		return list, all
	}
	isEmpty := func(v value) bool { return v.constant != nil && *v.constant == "" }
	switch {
	case all.isFolded:
		refuse("the systems differ in the case of some letters")
	case all.class == enum && !p.toMySQL() && hasDistinctMembers(all):
	case all.equality == padded, all.equality == caseless && len(list) == 2 && slices.ContainsFunc(list, isEmpty):
		for i, v := range list {
			list[i] = trimmed(v)
		}
	case all.equality == exact, all.equality == adopted && p.toMySQL():
	default:
		refuseCollation(all)
	}
	if slices.ContainsFunc(list[1:], func(v value) bool { return v.constant == nil }) {
		list[0].column = nil // the collation of a column does not win over that of another one
	}
	list[0].sql = p.exactly(list[0])
	return list, all
}

func refuseCollation(v value) {
	refuse("the collation of %s takes different texts for equal, and the target does not", v)
}

// hasDistinctMembers reports whether each member of an enum equals only itself. Outside of its strict mode MySQL allows
// members that its collation cannot tell apart.
func hasDistinctMembers(v value) bool {
	folded := map[string]bool{}
	for _, member := range v.members {
		folded[strings.ToLower(member)] = true
	}
	return v.equality == exact || v.equality == padded || len(folded) == len(v.members)
}

// exactly returns the SQL of a text in a collation that tells all texts apart.
func (t *Table) exactly(v value) string {
	if !t.toMySQL() || v.class == null || v.column != nil && v.column.Collation == t.Target.ExactCollation {
		return v.sql
	}
	return "(" + v.sql + " COLLATE " + t.Target.ExactCollation + ")"
}

func (p *parser) compare(a value, operator string, b value) value {
	list, all := p.comparable(a, b)
	if operator != "=" && operator != "<>" && (all.class == text || all.class == enum || all.class == uuid) {
		refuse("the systems sort the values of %s differently", all)
	}
	return derive(boolean, "("+list[0].sql+" "+operator+" "+list[1].sql+")", all)
}

// same compares two values, and takes NULL for equal to NULL.
func (p *parser) same(a, b value) value {
	list, all := p.comparable(a, b)
	refuseNulled(all)
	return derive(boolean, "("+list[0].sql+pick.If(p.toMySQL(), " <=> ", " IS NOT DISTINCT FROM ")+list[1].sql+")", all)
}

func (p *parser) in(v value, members []value) value {
	list, all := p.comparable(append([]value{v}, members...)...)
	if all.class == float {
		refuse("the systems round a list of numbers differently for %s", all)
	}
	return derive(boolean, "("+list[0].sql+" IN ("+joinSQL(list[1:])+"))", all)
}

func joinSQL(list []value) string {
	texts := make([]string, len(list))
	for i, v := range list {
		texts[i] = v.sql
	}
	return strings.Join(texts, ", ")
}

// like needs no care for padding, because LIKE never ignores spaces.
func (p *parser) like(v, pattern value) value {
	switch p.text(v); {
	case p.text(pattern).constant == nil:
		refuse("its pattern is no constant")
	case v.isFolded:
		refuse("the systems differ in the case of some letters")
	case v.isPadded:
		refuse("its pattern sees the spaces that pad %s", v)
	case v.equality != exact && v.equality != padded:
		refuseCollation(v)
	}
	p.needUTF8()
	return derive(boolean, "("+p.exactly(v)+" LIKE "+pattern.sql+")", v)
}

func (p *parser) needUTF8() {
	if !p.Target.IsUTF8 {
		refuse("the target does not store texts in UTF-8, so they have other lengths")
	}
}

// compute translates +, -, * and %. The target computes in a type that cannot overflow.
func (p *parser) compute(a value, operator string, b value) value {
	a, b, p.computes = p.number(a), p.number(b), true
	v := derive(number, "", a, b)
	switch operator {
	case "*":
		v.whole, v.scale = a.whole+b.whole, a.scale+b.scale
	case "%":
		if b.constant == nil || strings.Trim(*b.constant, "-0") == "" || a.scale+b.scale > 0 {
			refuse("weft translates a remainder only for an integer and a constant other than 0")
		}
		v.whole = max(a.whole, b.whole)
	default:
		v.whole, v.scale = max(a.whole, b.whole)+1, max(a.scale, b.scale)
	}
	checkDigits(v)
	left, isDecimal := p.widened(a, v.whole)
	v.sql, v.isDecimal = "("+left+" "+operator+" "+b.sql+")", isDecimal || b.isDecimal
	return v
}

// choose translates CASE. results has one more than conditions.
func (p *parser) choose(conditions, results []value) value {
	refuseNulled(conditions...)
	v := p.unifyResults(results)
	v.sql = "(CASE"
	for i, condition := range conditions {
		v.sql += " WHEN " + p.boolean(condition).sql + " THEN " + results[i].sql
	}
	v.sql += " ELSE " + results[len(conditions)].sql + " END)"
	return p.asPredicate(v)
}

// unifyResults is unify for values of which one becomes the result.
func (p *parser) unifyResults(list []value) value {
	isText := func(v value) bool { return v.class == text }
	if slices.ContainsFunc(list, isText) && slices.ContainsFunc(list, func(v value) bool { return !isText(v) && v.class != null }) {
		refuse("its result is a text or a value of another type") // MySQL then makes all of them texts
	}
	v := p.unify(list)
	if v.class == float || v.class == enum {
		refuse("the systems give %s another type in a choice between values", v)
	}
	v.isDecimal = v.isDecimal && !p.toMySQL() // MariaDB may compute a branch as an integer
	return v
}

// asPredicate makes MySQL take a value of 0 or 1 for a condition. It refuses a check that is none.
func (p *parser) asPredicate(v value) value {
	if v.class == boolean && p.toMySQL() {
		v.sql = "(" + v.sql + " <> 0)"
	}
	return v
}

// cast translates a cast of PostgreSQL. Most are those that the server has added itself.
func (p *parser) cast(v value, name string) value {
	isText := v.class == text && v.constant != nil
	times := map[string]class{"date": date, "time without time zone": clock, "timestamp without time zone": datetime, "timestamp with time zone": instant}
	switch {
	case v.class == null:
		return v
	case name == "text" || name == "character varying":
		if v.class == enum {
			v.class, v.members, v.hasPlainCase = text, nil, false
		}
		v.isPadded = false
		return p.text(v)
	case name == "bpchar":
		v = trimmed(p.text(v))
		v.isPadded = true
		return v
	case slices.Contains([]string{"smallint", "integer", "bigint", "numeric", "double precision"}, name):
		if isText {
			v = numberOf(*v.constant)
		}
		if name == "double precision" && (v.class == float || v.constant != nil) {
			v.class = float
			return v
		}
		if v = p.number(v); name == "numeric" || name != "double precision" && v.scale == 0 {
			return v
		}
	case name == "boolean" && (v.class == boolean || v.class == number):
		return p.boolean(v)
	case isText && times[name] != other:
		return timeOf(times[name], *v.constant)
	case isText && p.isEnumType(name):
		return v
	}
	refuse("weft does not translate its cast to %s", name)
	return v
}

// call reads the arguments of a function, and translates it.
func (p *parser) call(name string) value {
	if name == "trim" && p.toMySQL() {
		name = map[string]string{"both": "trim", "leading": "ltrim", "trailing": "rtrim"}[p.takeAny("both", "leading", "trailing")]
		p.expect("from")
	}
	function, isKnown := functions[name]
	if !isKnown {
		refuse("weft does not translate the function %s", name)
	}
	arguments := p.list(")")
	if function.arguments > 0 && len(arguments) != function.arguments {
		refuse("weft does not translate %s with %d arguments", name, len(arguments))
	}
	return function.translate(p, name, arguments)
}

// functions has those of both systems by their printed names. arguments is 0 for any number.
var functions = map[string]struct {
	arguments int
	translate func(p *parser, name string, arguments []value) value
}{
	"length": {1, (*parser).length}, "char_length": {1, (*parser).length}, "character_length": {1, (*parser).length}, "octet_length": {1, (*parser).length},
	"trim": {1, (*parser).trim}, "btrim": {1, (*parser).trim}, "ltrim": {1, (*parser).trim}, "rtrim": {1, (*parser).trim},
	"lower": {1, (*parser).fold}, "lcase": {1, (*parser).fold}, "upper": {1, (*parser).fold}, "ucase": {1, (*parser).fold},
	"coalesce": {0, (*parser).coalesce}, "ifnull": {2, (*parser).coalesce}, "nullif": {2, (*parser).nullIf}, "if": {3, (*parser).ifElse},
	"num_nulls": {0, (*parser).countNulls}, "num_nonnulls": {0, (*parser).countNulls}, "abs": {1, (*parser).abs},
}

// length counts bytes in MySQL, and characters in PostgreSQL.
func (p *parser) length(name string, arguments []value) value {
	v, countsBytes := p.text(arguments[0]), name == "octet_length" || name == "length" && !p.toMySQL()
	switch p.needUTF8(); {
	case v.isFolded:
		refuse("the systems differ in the case of some letters")
	case countsBytes && (v.hasOtherBytes || v.isPadded):
		refuse("%s has other bytes in the target", v)
	}
	n := derive(number, pick.If(countsBytes, "octet_length(", "char_length(")+v.sql+")", v)
	n.whole = 10
	return n
}

func (p *parser) trim(name string, arguments []value) value {
	v := p.text(arguments[0])
	v.sql, v.column, v.constant, v.isPadded = strings.TrimPrefix(name, "b")+"("+v.sql+")", nil, nil, false
	return v
}

func (p *parser) fold(name string, arguments []value) value {
	v, isLower := p.text(arguments[0]), name[0] == 'l'
	v.sql = pick.If(isLower, "lower(", "upper(") + v.sql + pick.If(p.foldsUnder == "", "", " COLLATE "+p.foldsUnder) + ")"
	v.column, v.constant, v.isPadded, v.isFolded = nil, nil, false, true
	v.hasPlainCase = v.hasPlainCase && (isLower || !p.toMySQL())
	return v
}

func (p *parser) coalesce(_ string, arguments []value) value {
	refuseNulled(arguments...)
	v := p.unifyResults(arguments)
	v.sql = "coalesce(" + joinSQL(arguments) + ")"
	return p.asPredicate(v)
}

func (p *parser) nullIf(_ string, arguments []value) value {
	return p.choose([]value{p.compare(arguments[0], "=", arguments[1])}, []value{{sql: "NULL", class: null}, arguments[0]})
}

func (p *parser) ifElse(_ string, arguments []value) value {
	return p.choose(arguments[:1], arguments[1:])
}

func (p *parser) countNulls(name string, arguments []value) value {
	tests := make([]string, len(arguments))
	for i, v := range arguments {
		tests[i] = "(" + v.sql + pick.If(name == "num_nulls", " IS NULL)", " IS NOT NULL)")
	}
	return value{sql: "(" + strings.Join(tests, " + ") + ")", class: number, whole: 3}
}

func (p *parser) abs(_ string, arguments []value) value {
	operand := p.number(arguments[0])
	sql, isDecimal := p.widened(operand, operand.whole)
	v := derive(number, "abs("+sql+")", operand)
	v.whole, v.scale, v.isDecimal, p.computes = operand.whole, operand.scale, isDecimal, true
	return v
}
