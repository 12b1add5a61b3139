package sqltext

import "github.com/weft-hadoop/weft/plugins"

// RelateStreams compares the rows of two streams by their text.
func RelateStreams(a, b plugins.Stream, quotes Quotes) plugins.Relation {
	if p, ok := ConditionsOf(a, b, quotes); ok {
		return Relate(p.Own, p.Other, quotes)
	}
	return plugins.Unclear
}

// ConditionPair has the conditions in which two streams differ. Head is the start of the first
// stream's query, if the conditions are part of the queries.
type ConditionPair struct{ Head, Own, Other string }

// ConditionsOf returns the conditions of two streams. ok is false if their rows depend on another
// difference.
func ConditionsOf(a, b plugins.Stream, quotes Quotes) (_ ConditionPair, ok bool) {
	if sameRows(a.Query, b.Query, quotes) {
		return ConditionPair{Own: a.Condition, Other: b.Condition}, true
	}
	own, ok1 := SplitSelect(a.Query, quotes)
	other, ok2 := SplitSelect(b.Query, quotes)
	ok = ok1 && ok2 && own.From == other.From && sameSQL(a.Condition, b.Condition, quotes)
	return ConditionPair{Head: own.Head, Own: own.Condition, Other: other.Condition}, ok
}
