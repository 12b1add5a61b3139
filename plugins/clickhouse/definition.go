package clickhouse

import (
	"regexp"
	"slices"
	"strings"
)

// definition is CREATE TABLE for the MergeTree family, or CREATE VIEW, as the server spells it.
type definition struct {
	// attributes has the words that follow the type of each column, such as its default and its codec.
	attributes map[string][]string
	// others are the indexes, projections and constraints.
	others []string
	// storage has the words after the list of columns. A pair of parentheses is within one word.
	storage []string
}

func parseDefinition(statement string) definition {
	d, words := definition{attributes: map[string][]string{}}, splitOutside(statement, ' ')
	at := slices.IndexFunc(words, func(word string) bool { return strings.HasPrefix(word, "(") })
	d.storage = words[at+1:]
	for _, element := range arguments(unwrapped(words[at], "")) {
		if parts := splitOutside(element, ' '); strings.HasPrefix(element, "`") {
			d.attributes[unquoted(parts[0])] = parts[2:]
		} else {
			d.others = append(d.others, element)
		}
	}
	return d
}

// dependsOn reports whether a key, an index or a like part may name a column.
func (d definition) dependsOn(column string) bool {
	text := strings.Join(slices.Concat(d.others, d.storage), " ")
	isNamed, err := regexp.MatchString(`\b`+regexp.QuoteMeta(column)+`\b|SELECT \*`, text)
	return isNamed || err != nil || strings.Contains(text, identifier(column))
}

// declaration returns a column with its new type, and all else that it had.
func (d definition) declaration(c column) string {
	attributes, isKnown := d.attributes[c.name]
	if !isKnown {
		return c.declaration()
	}
	return strings.Join(append([]string{identifier(c.name), c.typeName}, attributes...), " ")
}

// setEngine replaces the word after ENGINE =.
func (d *definition) setEngine(engine string) {
	d.storage[slices.Index(d.storage, "ENGINE")+2] = engine
}

// orderBy replaces PRIMARY KEY and ORDER BY, which the server puts side by side.
func (d *definition) orderBy(key []string) {
	var words []string
	isInKey := false
	for i, word := range d.storage {
		switch {
		case i > 0 && (d.storage[i-1] == "BY" || d.storage[i-1] == "KEY"): // a column may be named like a clause
		case !isInKey && (word == "PRIMARY" || word == "ORDER"):
			isInKey = true
			words = append(words, orderClause(key))
		case slices.Contains([]string{"SAMPLE", "TTL", "SETTINGS", "COMMENT"}, word):
			isInKey = false
		}
		if !isInKey {
			words = append(words, word)
		}
	}
	d.storage = words
}

func orderClause(key []string) string { return "ORDER BY tuple(" + join(key, identifier) + ")" }
