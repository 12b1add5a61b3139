package expr

import "github.com/weft-hadoop/weft/plugins"

// Comparisons returns those of a column with constants that hold in each row for which a condition is true. It leaves out
// all other terms, and returns nil for a condition that it cannot parse.
func Comparisons(condition string) []plugins.Comparison {
	p := newParser(condition)
	s := p.expression()
	if p.err != nil || len(p.qualifiers) > 0 {
		return nil
	}
	return comparisonsIn(s)
}

// relations has the operators with a column on their left.
var relations = map[string]plugins.Operator{"=": plugins.OneOf, "==": plugins.OneOf, "in": plugins.OneOf,
	">": plugins.AtLeast, ">=": plugins.AtLeast, "<": plugins.AtMost, "<=": plugins.AtMost}

func comparisonsIn(s *syntax) []plugins.Comparison {
	relation, isComparison := relations[s.text]
	switch {
	case s.form != formOperator:
		return nil
	case s.text == "and":
		return append(comparisonsIn(s.args[0]), comparisonsIn(s.args[1])...)
	case s.text == "between":
		return append(comparisonOf(s.args[0], plugins.AtLeast, s.args[1]), comparisonOf(s.args[0], plugins.AtMost, s.args[2])...)
	case isComparison:
		return comparisonOf(s.args[0], relation, s.args[1:]...)
	}
	return nil
}

func comparisonOf(column *syntax, relation plugins.Operator, constants ...*syntax) []plugins.Comparison {
	if column.form != formColumn {
		return nil
	}
	c := plugins.Comparison{Column: column.text, Operator: relation}
	for _, s := range constants {
		if s.form != formNumber && s.form != formText {
			return nil
		}
		c.Values = append(c.Values, plugins.Constant{Text: s.text, IsNumber: s.form == formNumber})
	}
	return []plugins.Comparison{c}
}
