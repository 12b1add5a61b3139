package sqltext

import (
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/plugins"
)

// Widen returns a stream that has all rows of a and b, and maybe more.
func Widen(a, b plugins.Stream, quotes Quotes) plugins.Stream {
	p, ok := ConditionsOf(b, a, quotes)
	switch wider := widen(p.Own, p.Other, quotes); {
	case !ok: // no stream is apart from an empty one
		b.Query, b.Condition = "", ""
	case p.Head == "":
		b.Condition = wider
	case wider == "":
		b.Query = p.Head
	default:
		b.Query = strings.TrimSpace(p.Head) + " where " + wider
	}
	return b
}

// widen returns a condition that the rows of both conditions satisfy; "" for all rows. It keeps
// the terms and the bounds that both imply:
//
//	region = 'cn' and day between 1 and 2
//	region = 'cn' and day between 2 and 3     region = 'cn' and day >= 1 and day <= 3
//
// The result does not grow if it is widened again and again. It is only compared, never executed.
func widen(a, b string, quotes Quotes) string {
	x, ok1 := normalize(a, quotes)
	y, ok2 := normalize(b, quotes)
	if !ok1 || !ok2 || len(x) == 0 || len(y) == 0 {
		return ""
	}
	these, those := termsOf(x), termsOf(y)
	var kept []term
	for _, t := range slices.Concat(these, those) {
		for _, candidate := range append(t.bounds(), t) {
			implies := func(t term) bool { return t.implies(candidate) }
			if slices.ContainsFunc(these, implies) && slices.ContainsFunc(those, implies) && !slices.ContainsFunc(kept, implies) {
				kept = append(slices.DeleteFunc(kept, candidate.implies), candidate)
			}
		}
	}
	texts := make([]string, len(kept))
	for i, t := range kept {
		if texts[i] = t.text; t.expression == "" {
			texts[i] = "(" + t.text + ")"
		}
	}
	return strings.Join(texts, " and ")
}

// bounds returns a term for each lower and upper bound that t may have.
func (t term) bounds() (list []term) {
	low, high := t.low, t.high
	if len(t.values) > 0 {
		compare := func(a, b constant) int {
			n, _ := compareOperands(a, b) // if values have no order, t does not imply the bound
			return n
		}
		low, high = &bound{slices.MinFunc(t.values, compare), true}, &bound{slices.MaxFunc(t.values, compare), true}
	}
	if low != nil {
		list = append(list, term{text: t.expression + " >" + low.format(), expression: t.expression, low: low})
	}
	if high != nil {
		list = append(list, term{text: t.expression + " <" + high.format(), expression: t.expression, high: high})
	}
	return list
}

// format returns the SQL of a bound, from after the < or > on.
func (b bound) format() string {
	text := b.text
	if !b.isNumber {
		text = QuoteText(text)
	}
	if b.wrapper != "" {
		text = strings.Replace(b.wrapper, "?", text, 1)
	}
	if b.inclusive {
		return "= " + text
	}
	return " " + text
}
