package sqlread

import (
	"context"
	"errors"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/plugins"
)

// Stream implements plugins.IncrementComparer. It is the job's selection in the form that positions store.
func (r *Reader) Stream() plugins.Stream {
	j := r.Job
	s := plugins.Stream{Name: j.PositionName, Query: j.CustomSQL, Condition: j.Where, Column: j.IncrementName(), Start: new(string(j.StartLocation)),
		Inclusive: j.UseMaxFunc, Reread: j.Reread}
	var scopes []string
	for _, server := range r.selectedRows().Servers {
		s.Servers, scopes = append(s.Servers, server.Addresses), append(scopes, server.Scope)
		for _, source := range server.Sources {
			if j.CustomSQL == "" {
				s.Tables = append(s.Tables, source.Name)
			}
		}
	}
	s.Scope = strings.Join(scopes, ", ")
	return s
}

var _ plugins.IncrementComparer = (*Reader)(nil)

// Relate implements plugins.IncrementComparer. If the SQL text does not decide, it asks the
// server whether earlier runs skipped rows.
func (r *Reader) Relate(ctx context.Context, earlier plugins.Stream, from, until string) (plugins.Relation, error) {
	j := r.Job

	p, ok := sqltext.ConditionsOf(plugins.Stream{Query: j.CustomSQL, Condition: j.Where}, earlier, j.Quotes)
	if !ok {
		return plugins.Unclear, nil
	}
	relation := sqltext.Relate(p.Own, p.Other, j.Quotes)
	if relation != plugins.Unclear || until == "" {
		return relation, nil
	}
	some, err := j.hasRow(ctx, r.db, p, false, from, until)
	switch {
	case err != nil && plugins.ClassOf(r.db.WrapError("", err)) == plugins.Transient:
		return "", r.db.WrapError("compare the job's condition with that of its last run", err)
	case err != nil || some:
		return plugins.Unclear, nil
	}
	return plugins.Within, nil
}

var _ plugins.RangeReader = (*Reader)(nil)

// Shares implements plugins.RangeReader. A condition that depends on the clock may have selected any row.
func (r *Reader) Shares(ctx context.Context, earlier plugins.Stream, from, until string) (bool, error) {
	j := r.Job
	p, ok := sqltext.ConditionsOf(plugins.Stream{Query: j.CustomSQL, Condition: j.Where}, earlier, j.Quotes)
	if !ok {
		p = sqltext.ConditionPair{Own: j.Where}
	}
	if !sqltext.IsStable(p.Other, j.Quotes) {
		p.Other = "1 = 1"
	}
	some, err := j.hasRow(ctx, r.db, p, true, from, until)
	if err != nil && plugins.ClassOf(r.db.WrapError("", err)) == plugins.Transient {
		return false, r.db.WrapError("compare the job's condition with that of an earlier run", err)
	}
	return some || err != nil, nil
}

// rowsOf returns the FROM item and the predicates of the rows that match p.Own, and that match p.Other or
// do not.
func (j Job) rowsOf(p sqltext.ConditionPair, s Split, matchOther bool) (relation string, predicates []string) {
	predicates = []string{sqltext.Parenthesize(p.Other)}
	if !matchOther {
		predicates[0] = "CASE WHEN " + predicates[0] + " THEN 1 ELSE 0 END = 0" // IS NOT TRUE, in the SQL of all databases
	}
	if strings.TrimSpace(p.Own) != "" {
		predicates = append(predicates, sqltext.Parenthesize(p.Own))
	}
	if p.Head == "" {
		return j.FromItem(s), predicates
	}
	relation = "(" + p.Head + where(predicates) + ") weft_query"
	if j.Where == "" {
		return relation, nil
	}
	return relation, []string{sqltext.Parenthesize(j.Where)}
}

// hasRow reports whether one of rowsOf lies between two locations.
func (j Job) hasRow(ctx context.Context, q Querier, p sqltext.ConditionPair, matchOther bool, from, until string) (bool, error) {
	column, err := j.incrementColumn(ctx, q, j.IncrementName())
	if err != nil {
		return false, err
	}
	key := []KeyColumn{column}
	begins, err1 := splitLocation(from, j.sourceCount())
	locations, err2 := splitLocation(until, j.sourceCount())
	if err := errors.Join(err1, err2); err != nil {
		return false, err
	}
	i := -1
	for s := range j.wholeSplits() {
		if i++; locations[i] == "" {
			continue
		}
		relation, predicates := j.rowsOf(p, s, matchOther)
		if begins[i] != "" {
			predicates = append(predicates, j.After(key, Tuple{begins[i]}))
		}
		row, err := q.QueryRow(ctx, s.Endpoint, j.Limit("SELECT 1 FROM "+relation+where(append(predicates, j.AtOrBefore(key, Tuple{locations[i]}))), 1))
		if err != nil || row != nil {
			return row != nil, err
		}
	}
	return false, nil
}

// Compare implements plugins.RangeReader.
func (r *Reader) Compare(a, b plugins.Stream) plugins.Relation {
	return sqltext.RelateStreams(a, b, r.Job.Quotes)
}

var _ plugins.ConditionWidener = (*Reader)(nil)

// Widen implements plugins.ConditionWidener.
func (r *Reader) Widen(a, b plugins.Stream) plugins.Stream { return sqltext.Widen(a, b, r.Job.Quotes) }
