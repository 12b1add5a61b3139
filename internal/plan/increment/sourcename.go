package increment

import (
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
)

// sourcesOf names each source that has its own watermark in a location: the tables, or the one query.
func sourcesOf(s *job.Stream) []string {
	if s.Source.Query != "" && s.SourceKey != "" && len(s.Source.Servers) == 1 {
		return []string{strings.TrimSuffix(s.SourceKey, "."+s.Source.Column)}
	}
	return s.Source.Tables
}

// sourceParts splits the name of a source into its database and the rest. A table is
// shop."public"."orders", and a query of two tables is shop.+orders+public.items.
var sourceParts = lazyregexp.New("^(.*?)\\.[+`\"[](.*)$")

// sourceName is the parsed name of a source. Its tables are in lower case and without quotes.
type sourceName struct {
	database string
	tables   []string
}

func parseSource(name string) sourceName {
	parts := sourceParts().FindStringSubmatch(name)
	if parts == nil {
		return sourceName{tables: []string{name}}
	}
	return sourceName{parts[1], strings.Split(sqltext.LooseName(parts[2]), "+")}
}

// resembles reports whether two names may mean the same rows: they differ only in case, quotes,
// a schema that one of them leaves out, or further tables that one of them joins.
func (n sourceName) resembles(other sourceName) bool {
	return n.database == other.database && (n.includes(other) || other.includes(n))
}

func (n sourceName) includes(other sourceName) bool {
	for _, a := range other.tables {
		if !slices.ContainsFunc(n.tables, func(b string) bool {
			return a == b || strings.HasSuffix(a, "."+b) || strings.HasSuffix(b, "."+a)
		}) {
			return false
		}
	}
	return true
}

// matchSources maps the indexes of is to those of the same sources in was. exact is false if some
// of the names only resemble each other.
func matchSources(is, was []string) (matches map[int]int, exact bool) {
	matches, exact = map[int]int{}, true
	index := make(map[string]int, len(is))
	for at, name := range is {
		index[name] = at
	}
	names := make([]sourceName, len(was))
	left := map[string][]int{} // the unmatched sources of was, by their keys
	for i, name := range was {
		if at, ok := index[name]; ok {
			matches[at] = i
			continue
		}
		names[i] = parseSource(name)
		for _, key := range names[i].keys() {
			left[key] = append(left[key], i)
		}
	}
	for at, text := range is {
		if _, matched := matches[at]; matched {
			continue
		}
		name := parseSource(text)
		for _, key := range name.keys() {
			if n := slices.IndexFunc(left[key], func(i int) bool { return name.resembles(names[i]) }); n >= 0 {
				matches[at], exact = left[key][n], false
			}
		}
	}
	return matches, exact
}

// keys returns the tables without their schemas. Names that resemble each other share a key.
func (n sourceName) keys() (keys []string) {
	for _, table := range n.tables {
		keys = append(keys, table[strings.LastIndex(table, ".")+1:])
	}
	return keys
}
