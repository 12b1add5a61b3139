package sqlread

import (
	"context"
	"errors"
	"strings"

	"github.com/weft-hadoop/weft/plugins"
)

// Stream implements plugins.IncrementComparer for a reader.
func (j Job) Stream() plugins.Stream {
	s := plugins.Stream{Name: j.PositionName, Query: j.CustomSQL, Condition: j.Where, Column: j.IncrementName(), Start: new(string(j.StartLocation)),
		Inclusive: j.UseMaxFunc, Reread: j.Reread}
	if j.CustomSQL == "" {
		for t := range j.tables() {
			s.Tables = append(s.Tables, j.sourceName(t))
		}
	}
	var scopes []string
	for _, e := range j.Ends {
		s.Servers, scopes = append(s.Servers, e.Addresses()), append(scopes, e.Scope(j.Session))
	}
	s.Scope = strings.Join(scopes, ", ")
	return s
}

// Relate implements plugins.IncrementComparer for a reader. If the SQL text does not decide, it asks the
// server whether earlier runs skipped rows.
func (j Job) Relate(ctx context.Context, a Asker, earlier plugins.Stream, from, until string) (plugins.Relation, error) {
	names := byte(j.Quotes)
	p, ok := conditionsOf(plugins.Stream{Query: j.CustomSQL, Condition: j.Where}, earlier, names)
	if !ok {
		return plugins.Unclear, nil
	}
	relation := relate(p.condition, p.other, names)
	if relation != plugins.Unclear || until == "" {
		return relation, nil
	}
	some, err := j.hasRow(ctx, a, p, false, from, until)
	switch {
	case err != nil && plugins.ClassOf(a.Fault("", err)) == plugins.Transient:
		return "", a.Fault("compare the job's condition with that of its last run", err)
	case err != nil || some:
		return plugins.Unclear, nil
	}
	return plugins.Within, nil
}

// Shares implements plugins.RangeReader for a reader. A condition that depends on the clock may have selected any row.
func (j Job) Shares(ctx context.Context, a Asker, earlier plugins.Stream, from, until string) (bool, error) {
	p, ok := conditionsOf(plugins.Stream{Query: j.CustomSQL, Condition: j.Where}, earlier, byte(j.Quotes))
	if !ok {
		p = conditionPair{condition: j.Where}
	}
	if tokens, ok := lex(p.other, byte(j.Quotes)); !ok || len(tokens) == 0 || changing().MatchString(strings.ReplaceAll(spell(tokens), "not ", "")) {
		p.other = "1 = 1"
	}
	some, err := j.hasRow(ctx, a, p, true, from, until)
	if err != nil && plugins.ClassOf(a.Fault("", err)) == plugins.Transient {
		return false, a.Fault("compare the job's condition with that of an earlier run", err)
	}
	return some || err != nil, nil
}

// relateStreams compares the rows of two streams by their text.
func relateStreams(a, b plugins.Stream, names byte) plugins.Relation {
	if p, ok := conditionsOf(a, b, names); ok {
		return relate(p.condition, p.other, names)
	}
	return plugins.Unclear
}

// conditionPair has the conditions in which two streams differ. head is the start of the first
// stream's query, if the conditions are part of the queries.
type conditionPair struct{ head, condition, other string }

// conditionsOf returns the conditions of two streams. ok is false if their rows depend on another
// difference.
func conditionsOf(a, b plugins.Stream, names byte) (p conditionPair, ok bool) {
	if sameRest(a.Query, b.Query, names) {
		return conditionPair{condition: a.Condition, other: b.Condition}, true
	}
	these, ok1 := partQuery(a.Query, names)
	those, ok2 := partQuery(b.Query, names)
	ok = ok1 && ok2 && these.from == those.from && sameSQL(a.Condition, b.Condition, names)
	return conditionPair{head: these.head, condition: these.condition, other: those.condition}, ok
}

// rows returns the FROM item and the predicates of the rows that match condition, and that match other or
// do not.
func (p conditionPair) rows(j Job, s Split, matchOther bool) (relation string, among []string) {
	among = []string{Enclosed(p.other)}
	if !matchOther {
		among[0] = "CASE WHEN " + among[0] + " THEN 1 ELSE 0 END = 0" // IS NOT TRUE, in the SQL of all databases
	}
	if strings.TrimSpace(p.condition) != "" {
		among = append(among, Enclosed(p.condition))
	}
	if p.head == "" {
		return j.Relation(s), among
	}
	relation = "(" + p.head + where(among) + ") weft_query"
	if j.Where == "" {
		return relation, nil
	}
	return relation, []string{Enclosed(j.Where)}
}

// hasRow reports whether one of p.rows lies between two locations.
func (j Job) hasRow(ctx context.Context, a Asker, p conditionPair, matchOther bool, from, until string) (bool, error) {
	column, err := j.incrementColumn(ctx, a, j.IncrementName())
	if err != nil {
		return false, err
	}
	key := []KeyColumn{column}
	begins, err1 := endsOf(from, j.count())
	ends, err2 := endsOf(until, j.count())
	if err := errors.Join(err1, err2); err != nil {
		return false, err
	}
	i := -1
	for s := range j.tables() {
		if i++; ends[i] == "" {
			continue
		}
		relation, among := p.rows(j, s, matchOther)
		if begins[i] != "" {
			among = append(among, j.After(key, Tuple{begins[i]}))
		}
		row, err := a.Row(ctx, s.Endpoint, j.First("SELECT 1 FROM "+relation+where(append(among, j.UpTo(key, Tuple{ends[i]}))), 1))
		if err != nil || row != nil {
			return row != nil, err
		}
	}
	return false, nil
}

// sameRest reports whether two queries differ in nothing but the columns that they select.
func sameRest(a, b string, names byte) bool {
	x, ok1 := lex(a, names)
	y, ok2 := lex(b, names)
	if !ok1 || !ok2 {
		return sameSQL(a, b, names)
	}
	return spell(restOf(x)) == spell(restOf(y))
}

// restOf returns a query from its FROM on.
func restOf(query []token) []token {
	depth := 0
	for i, t := range query {
		switch {
		case t.is("with") && i == 0:
			return query
		case t.is("("):
			depth++
		case t.is(")"):
			depth--
		case t.is("from") && depth == 0:
			return query[i:]
		}
	}
	return query
}

// parts describes a query whose rows depend only on its WHERE clause.
type parts struct {
	from      string // what it reads, spelled in one way
	head      string // as it stands, up to the condition
	condition string
}

func partQuery(query string, names byte) (p parts, ok bool) {
	list, ok := lex(query, names)
	if !ok {
		return p, false
	}
	rest := restOf(list)
	at, depth := -1, 0
	for i, t := range rest {
		switch {
		case t.is("("):
			depth++
		case t.is(")"):
			depth--
		case depth == 0 && t.is("where") && at < 0:
			at = i
		case depth == 0 && t.is("where", "with", "group", "having", "limit", "union", "except", "intersect", "window", "offset", "fetch", "order", ";"):
			return p, false
		}
	}
	if at < 0 {
		return parts{from: spell(rest), head: query}, len(rest) > 0
	}
	begin := rest[at].at
	return parts{from: spell(rest[:at]), head: query[:begin], condition: query[begin+len("where"):]}, true
}
