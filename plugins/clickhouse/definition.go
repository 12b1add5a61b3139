package clickhouse

import (
	"regexp"
	"slices"
	"strings"
)

// definition is CREATE TABLE for the MergeTree family, or CREATE VIEW, as the server spells it.
type definition struct {
	// columns has only names and types.
	columns []column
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
			d.columns = append(d.columns, column{name: unquoted(parts[0]), typeName: parts[1]})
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
	return mentions(text, column) || strings.Contains(text, "SELECT *")
}

// mentions reports whether SQL may name a column.
func mentions(sql, column string) bool {
	isNamed, err := regexp.MatchString(`\b`+regexp.QuoteMeta(column)+`\b`, sql)
	return isNamed || err != nil || strings.Contains(sql, identifier(column))
}

// clausesOf joins words to clauses. Each begins with one of the keywords, unless that is the name of a column.
func clausesOf(words []string, keywords ...string) (clauses []string) {
	beforeValue := []string{"BY", "KEY", "TTL", "WHERE", "DEFAULT", "AND", "OR", "=", "+", "-"}
	for i, word := range words {
		if keyword, _, _ := strings.Cut(word, "("); i == 0 || slices.Contains(keywords, keyword) && !slices.Contains(beforeValue, words[i-1]) {
			clauses = append(clauses, word)
		} else {
			clauses[len(clauses)-1] += " " + word
		}
	}
	return clauses
}

// clauses returns those that follow the list of columns.
func (d definition) clauses() []string {
	return clausesOf(d.storage, "PARTITION", "PRIMARY", "ORDER", "SAMPLE", "TTL", "SETTINGS", "COMMENT")
}

// clause returns what follows some keywords, such as ORDER BY; "" if the table has no such clause.
func (d definition) clause(keywords string) string {
	for _, text := range d.clauses() {
		if rest, isIt := strings.CutPrefix(text, keywords+" "); isIt {
			return rest
		}
	}
	return ""
}

// replaceClause puts a text in the place of a clause. An empty text removes it.
func (d *definition) replaceClause(keywords, text string) {
	var words []string
	for _, clause := range d.clauses() {
		if strings.HasPrefix(clause, keywords+" ") {
			clause = text
		}
		words = append(words, splitOutside(clause, ' ')...)
	}
	d.storage = words
}

// needsValue reports whether the server refuses the table if a column is Nullable.
func (d definition) needsValue(column string) bool {
	text := d.clause("ENGINE =") + " " + d.clause("SAMPLE BY")
	for _, rule := range d.ttlRules() {
		text += " " + rule.time
	}
	if !strings.Contains(d.clause("SETTINGS"), "allow_nullable_key = 1") {
		text += " " + d.clause("PARTITION BY")
	}
	return mentions(text, column)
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

// orderBy replaces PRIMARY KEY and ORDER BY.
func (d *definition) orderBy(key []string) {
	d.replaceClause("PRIMARY KEY", "")
	d.replaceClause("ORDER BY", orderClause(key))
}

// extendOrder appends columns to a sorting key. The index of the table stays as it is.
func (d *definition) extendOrder(sortingKey string, columns []string) {
	old := strings.Join(expressionsOf(sortingKey), ", ")
	text := "ORDER BY (" + old + ", " + join(columns, identifier) + ")"
	if d.clause("PRIMARY KEY") == "" {
		text = "PRIMARY KEY (" + old + ") " + text
	}
	d.replaceClause("ORDER BY", text)
}

func orderClause(key []string) string { return "ORDER BY tuple(" + join(key, identifier) + ")" }
