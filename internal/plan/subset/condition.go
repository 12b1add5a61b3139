package subset

import (
	"context"
	"slices"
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
		conditions = append(conditions, orNoParent(r, l, hasParent))
	}
	return allOf(conditions...), nil
}

// orNoParent extends a condition to the rows that refer to nothing through a link.
func orNoParent(r *sqlread.Reader, l *link, condition string) string {
	for _, c := range l.needed.columns {
		if c.Nullable {
			condition += " OR " + r.Job.Quote(c.Name) + " IS NULL"
		}
	}
	return condition
}

// orphansOf returns job.Table.Orphans. A row that is chosen by its primary key may get another parent after the search, and
// a whole table may get new rows. To leave such a row out would make orphans of its children. Other tables need no such check.
func (s *search) orphansOf(ctx context.Context, t *table) (string, error) {
	if t.identity == nil && !t.isWhole {
		return "", nil
	}
	var conditions []string
	err := s.withReader(t, t.read, func(r *sqlread.Reader) error {
		for _, l := range t.parents {
			if l.parent.isComplete() {
				continue
			}
			hasParent, err := anyOf(ctx, r, l.needed)
			if err != nil {
				return err
			}
			if others := slices.DeleteFunc(l.offered.sorted(), func(key string) bool { return l.needed.has[key] }); len(others) > 0 {
				hasOther, err := r.Among(ctx, l.needed.columns, l.offered.columns, others)
				if err != nil {
					return err
				}
				hasParent += " OR " + hasOther
			}
			conditions = append(conditions, "("+orNoParent(r, l, hasParent)+") IS NOT TRUE")
		}
		return nil
	})
	return strings.Join(conditions, " OR "), err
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
