package sqltext

import (
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/plugins"
)

var (
	// deletingWord and callingWord judge SQL that normalize does not understand.
	deletingWord = lazyregexp.New(`(?i)\b(delete|truncate|drop|rename|exchange|detach|switch)\b`)
	callingWord  = lazyregexp.New(`(?i)\b(call|exec|execute|do|begin|declare|perform)\b|\bselect\s+[\w.]+\s*\(`)
)

// Table is the name of a table, without quotes. The schema may be empty.
type Table struct{ Schema, Name string }

// RemovalBy says which rows of a table a list of SQL texts removes. quotes are those of names.
func RemovalBy(texts []string, table Table, quotes Quotes) plugins.Removal {
	var found []plugins.Removal
	for _, text := range texts {
		text = strings.TrimSpace(TrimComments(text, false))
		tokens, ok := normalize(text, quotes)
		if !ok {
			found = append(found, plugins.Removal{Extent: extentByWords(text), Statements: text})
			continue
		}
		for _, statement := range splitAt(tokens, ";") {
			if len(statement) > 0 {
				found = append(found, removalOf(text, statement, tokens, table))
			}
		}
	}
	return joinRemovals(slices.DeleteFunc(found, func(r plugins.Removal) bool { return r.Extent == "" }))
}

func extentByWords(text string) plugins.Extent {
	switch {
	case deletingWord().MatchString(text):
		return plugins.RemovesSome
	case callingWord().MatchString(text):
		return plugins.MayRemove
	}
	return ""
}

// removalOf reads one statement of a text. all has the tokens of the whole text.
func removalOf(text string, statement, all []Token, table Table) plugins.Removal {
	r := plugins.Removal{Statements: format(statement)}
	if statement[0].is("create", "insert", "update", "set", "lock", "analyze", "grant", "comment", "pragma") {
		return r
	}
	rest := statement[1:]
	for len(rest) > 0 && rest[0].is("from", "table", "only", "if", "exists", "low_priority", "quick", "ignore") {
		rest = rest[1:]
	}
	namesTarget := func(list []Token) bool {
		name, _ := tableAt(list)
		return strings.EqualFold(name.Name, table.Name) && (name.Schema == "" || table.Schema == "" || strings.EqualFold(name.Schema, table.Schema))
	}
	isTarget := namesTarget(rest) || statement[0].is("truncate", "drop") && slices.ContainsFunc(splitAt(rest, ","), namesTarget)
	_, rest = tableAt(rest)
	switch {
	case !slices.ContainsFunc(statement, func(t Token) bool {
		return strings.Contains(strings.ToLower(t.value()), strings.ToLower(table.Name)) && !t.isString()
	}) &&
		statement[0].is("delete", "truncate", "drop", "alter", "rename"):
		// It names neither the table nor a partition that is called after it.
	case statement[0].is("drop") && len(statement) > 1 && !statement[1].is("table"): // an index, a trigger
	case isTarget && (statement[0].is("truncate", "drop") && !slices.ContainsFunc(rest, isPartitionWord) || statement[0].is("delete") && len(rest) == 0):
		r.Extent = plugins.RemovesAll
	case isTarget && statement[0].is("delete") && len(rest) > 1 && rest[0].is("where"):
		r.Extent, r.Condition, r.OnlyOld = plugins.RemovesSome, sourceText(text, rest[1:], all), hasOnlyUpperBounds(rest[1:])
		if spelled := format(trimParentheses(rest[1:])); spelled == "1 = 1" || spelled == "true" || spelled == "1" {
			r = plugins.Removal{Extent: plugins.RemovesAll, Statements: r.Statements}
		}
	case statement[0].is("alter") && !slices.ContainsFunc(rest, isPartitionWord) && !slices.ContainsFunc(rest, func(t Token) bool { return t.is("rename", "switch") }):
	default:
		r.Extent = extentByWords(r.Statements)
	}
	return r
}

func isPartitionWord(t Token) bool { return t.is("partition", "partitions", "subpartition") }

// tableAt reads the name of a table at the start of a list.
func tableAt(list []Token) (name Table, rest []Token) {
	for len(list) > 0 {
		name, list = Table{Schema: name.Name, Name: list[0].value()}, list[1:]
		if len(list) == 0 || !list[0].is(".") {
			break
		}
		list = list[1:]
	}
	return name, list
}

// sourceText returns the part of a text that has the given tokens.
func sourceText(text string, part, all []Token) string {
	last := part[len(part)-1].Offset
	if next := slices.IndexFunc(all, func(t Token) bool { return t.Offset > last }); next >= 0 {
		text = text[:all[next].Offset]
	}
	return strings.TrimSpace(text[part[0].Offset:])
}

// hasOnlyUpperBounds reports whether a condition is a list of "column < expression", with AND between them.
func hasOnlyUpperBounds(condition []Token) bool {
	return !slices.ContainsFunc(splitAt(trimParentheses(condition), "and"), func(part []Token) bool {
		part = trimParentheses(part)
		sides := splitAt(part, "<")
		if len(sides) == 1 {
			sides = splitAt(part, "<=")
		}
		_, turned := constantOf(sides[0])
		return len(sides) != 2 || turned || len(splitAt(part, "or")) > 1
	})
}

// joinRemovals returns the effect of several statements.
func joinRemovals(list []plugins.Removal) plugins.Removal {
	if len(list) == 0 {
		return plugins.Removal{}
	}
	joined := list[0]
	for _, r := range list[1:] {
		joined.Statements += "; " + r.Statements
		if joined.Extent == plugins.MayRemove || r.Extent == plugins.RemovesAll {
			joined.Extent = r.Extent
		}
		joined.OnlyOld = joined.OnlyOld && r.OnlyOld
		if joined.Condition != "" && r.Condition != "" {
			joined.Condition = Parenthesize(joined.Condition) + " OR " + Parenthesize(r.Condition)
		} else {
			joined.Condition = ""
		}
	}
	return joined
}
