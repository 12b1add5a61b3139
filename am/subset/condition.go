package subset

import (
	"context"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlread"
)

const noRows = "1 = 0"

// conditionOf returns the SQL for the chosen rows of a table.
func (s *search) conditionOf(ctx context.Context, t *table) (condition string, _ error) {
	err := s.withReader(t, t.read, func(r *sqlread.Reader) (err error) {
		if t.identity != nil {
			condition, err = anyOf(ctx, r, t.identity)
		} else {
			condition, err = conditionByLinks(ctx, r, t)
		}
		return err
	})
	return condition, err
}

// conditionByLinks selects the rows by the keys that have led to them. The source may get more such rows after the
// search, so the condition also asks that their parents are in the subset.
func conditionByLinks(ctx context.Context, r *sqlread.Reader, t *table) (string, error) {
	var found []*keySet
	for _, l := range t.parents {
		found = append(found, l.childRows)
	}
	for _, l := range t.children {
		found = append(found, l.parentRows)
	}
	rows, err := anyOf(ctx, r, found...)
	if rows == noRows || err != nil {
		return rows, err
	}
	conditions := []string{rows}
	for _, l := range t.parents {
		if l.parent.isComplete() {
			continue
		}
		hasParent, err := anyOf(ctx, r, l.needed)
		if err != nil {
			return "", err
		}
		if hasParent == rows {
			continue
		}
		for _, c := range l.needed.columns {
			if c.Nullable {
				hasParent += " OR " + r.Job.Quote(c.Name) + " IS NULL"
			}
		}
		conditions = append(conditions, hasParent)
	}
	return allOf(conditions...), nil
}

// anyOf returns the condition for the rows that have a key of one of the sets.
func anyOf(ctx context.Context, r *sqlread.Reader, sets ...*keySet) (string, error) {
	var conditions []string
	for _, set := range sets {
		if len(set.has) == 0 {
			continue
		}
		condition, err := r.Among(ctx, set.columns, set.columns, set.sorted())
		if err != nil {
			return "", err
		}
		conditions = append(conditions, condition)
	}
	if conditions == nil {
		return noRows, nil
	}
	return strings.Join(conditions, " OR "), nil
}
