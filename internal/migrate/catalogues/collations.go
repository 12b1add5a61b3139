package catalogues

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/inventory"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/plugins"
)

// This file compares which columns ignore upper and lower case. A unique index on lower() can replace the collation of a key.

// IsCollation reports whether an item is a column that ignores case on only one side.
func (item Item) IsCollation() bool {
	return item.Kind == string(inventory.Collations) || item.Kind == string(inventory.ColumnCollations)
}

// withoutText returns the columns whose types are no texts, in lower case. A uuid or a number has no case to ignore.
func (c contents) withoutText() map[string]bool {
	names := map[string]bool{}
	for _, o := range c[inventory.Columns] {
		names[strings.ToLower(o.Name)] = o.Detail == inventory.NoText
	}
	return names
}

// lostCollations returns the columns in keys that ignore case only in the source.
func (p *tablePair) lostCollations(want contents) (names []string) {
	columns, inTarget, noText := p.have.names(inventory.Columns), p.have.names(inventory.Collations), p.have.withoutText()
	keys := slices.Concat(want[inventory.Keys], want[inventory.ForeignKeys])
	for _, o := range want[inventory.Collations] {
		isInKey := slices.ContainsFunc(keys, func(part inventory.Object) bool { return part.Detail == o.Name })
		if !isInKey {
			continue
		}
		if to := p.inTarget(o.Name, columns); columns[to] && !inTarget[to] && !noText[to] {
			names = append(names, o.Name)
		}
	}
	return names
}

// otherCollations returns the texts that ignore case on only one side, apart from enums and the lostCollations.
func (p *tablePair) otherCollations(want contents) (names []string) {
	columns, inSource, inTarget := p.have.names(inventory.Columns), want.names(inventory.Collations), p.have.names(inventory.Collations)
	enums, noTextInSource, noTextInTarget := want.names(inventory.Enums), want.withoutText(), p.have.withoutText()
	known := p.lostCollations(want)
	for _, o := range want[inventory.Columns] {
		from, to := strings.ToLower(o.Name), p.inTarget(o.Name, columns)
		areTexts := !enums[from] && !noTextInSource[from] && !noTextInTarget[to]
		if columns[to] && inSource[from] != inTarget[to] && areTexts && !slices.Contains(known, o.Name) {
			names = append(names, o.Name)
		}
	}
	return names
}

// caselessKey is a unique key of the source with one of the lostCollations.
type caselessKey struct {
	// columns names the columns of the key in the source. folded names the ones that lose their collation in the target.
	columns, folded []string
	// substitute is the name of the index that gives the target this key.
	substitute string
}

// caselessKeys returns such keys in the order of their names.
func (p *tablePair) caselessKeys(want contents) (keys []caselessKey) {
	lost, columns := p.lostCollations(want), map[string][]string{}
	for _, o := range want[inventory.Keys] {
		columns[o.Name] = append(columns[o.Name], o.Detail)
	}
	for _, name := range slices.Sorted(maps.Keys(columns)) {
		key := caselessKey{columns: slices.Compact(slices.Sorted(slices.Values(columns[name])))} // a catalog lists them in any order
		key.folded = slices.DeleteFunc(slices.Clone(key.columns), func(column string) bool { return !slices.Contains(lost, column) })
		key.substitute = shortName(p.target.Name+"_"+strings.Trim(strings.Join(key.columns, "_"), "_"), "_caseless")
		if len(key.folded) > 0 {
			keys = append(keys, key)
		}
	}
	return keys
}

// unreplacedKeys returns the caselessKeys for which the target has no substitute.
func (p *tablePair) unreplacedKeys(want contents) []caselessKey {
	have := p.have.names(inventory.Keys)
	return slices.DeleteFunc(p.caselessKeys(want), func(key caselessKey) bool { return have[key.substitute] })
}

// keysWith returns the keys in which a column needs its collation.
func keysWith(keys []caselessKey, column string) []caselessKey {
	return slices.DeleteFunc(slices.Clone(keys), func(key caselessKey) bool { return !slices.Contains(key.folded, column) })
}

// lackedCollations returns the lostCollations, apart from the columns whose unique keys all have substitutes.
func (p *tablePair) lackedCollations(want contents) []string {
	all, unreplaced := p.caselessKeys(want), p.unreplacedKeys(want)
	return slices.DeleteFunc(p.lostCollations(want), func(column string) bool {
		return len(keysWith(all, column)) > 0 && len(keysWith(unreplaced, column)) == 0
	})
}

// withSubstitutedKeys returns the pair with the columns of its key in each substitute. A substitute then counts as that key,
// and not as another key with an expression.
func (p *tablePair) withSubstitutedKeys(want contents) *tablePair {
	result, columns, names := *p, p.have.names(inventory.Columns), p.have.names(inventory.Keys)
	result.have = maps.Clone(p.have)
	for _, key := range p.caselessKeys(want) {
		if !names[key.substitute] {
			continue
		}
		parts := slices.DeleteFunc(slices.Clone(result.have[inventory.Keys]), func(o inventory.Object) bool { return strings.EqualFold(o.Name, key.substitute) })
		for _, column := range key.columns {
			parts = append(parts, inventory.Object{Kind: inventory.Keys, Name: key.substitute, Detail: p.inTarget(column, columns)})
		}
		result.have[inventory.Keys] = parts
	}
	return &result
}

// caselessIndex returns the statement that creates the substitute of a key in PostgreSQL. It returns "" for a key with an
// expression or a condition, which the catalog does not show.
func (p *tablePair) caselessIndex(key caselessKey) string {
	const quotes = sqltext.Quotes('"')
	if slices.Contains(key.columns, "") {
		return ""
	}
	var elements []string
	for _, column := range key.columns {
		element := quotes.Quote(p.spelled(p.inTarget(column, p.have.names(inventory.Columns))))
		if slices.Contains(key.folded, column) {
			element = "lower(" + element + ")"
		}
		elements = append(elements, element)
	}
	return fmt.Sprintf("CREATE UNIQUE INDEX IF NOT EXISTS %s ON %s (%s)", quotes.Quote(key.substitute), p.target.Quoted(quotes), strings.Join(elements, ", "))
}

// explainCollation adds what gives the target the rule of a column. The definition of that column would not help.
func (e *explainer) explainCollation(m *missing) {
	isPostgreSQL := e.Spec.WriterTraits(e.Registry).SQLDialect == plugins.SQLOfPostgreSQL
	want := e.schemas[m.schema].source.table(m.table)
	var names, statements []string
	for _, key := range keysWith(m.pair.unreplacedKeys(want), m.name) {
		names = append(names, key.substitute)
		if statement := m.pair.caselessIndex(key); statement != "" && isPostgreSQL {
			statements = append(statements, statement)
		}
	}
	m.Ready = strings.Join(statements, ";\n")
	if names != nil {
		m.Reason += ". A unique index that ignores case counts in its place, if it has the name " + strings.Join(names, " and ")
	}
	if isPostgreSQL && want.names(inventory.Collations)[strings.ToLower(m.name)] {
		m.Reason += ". Queries ignore case only with another type, as with --type " + m.Name + "=citext"
	} else {
		m.Reason += ". Queries need another collation of the column, which --type " + m.Name + "=TYPE can give it"
	}
}
