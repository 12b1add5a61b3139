package subset

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

const (
	// keysPerQuery is the number of keys that one query looks up.
	keysPerQuery = 2000
	// mostKeys limits each list in a condition, because all queries of the table have that list.
	mostKeys = 200_000
)

// search is the state of one Select.
type search struct {
	Options
	job.Subset
	tables []*table
	start  *table
}

// findRows finds the start rows, then all children, and then all parents.
func (s *search) findRows(ctx context.Context) error {
	if err := s.findStartRows(ctx); err != nil {
		return err
	}
	if err := s.untilNothingIsNew(func(l *link) (bool, error) { return s.findChildren(ctx, l) }); err != nil {
		return err
	}
	for _, t := range s.tables {
		if t.isWhole && slices.ContainsFunc(t.parents, func(l *link) bool { return !l.parent.isComplete() }) {
			err := s.withReader(t, t.read, func(r *sqlread.Reader) error { return r.VisitRows(ctx, t.where, s.collector(t, nil, false)) })
			if err != nil {
				return err
			}
		}
	}
	if err := s.untilNothingIsNew(func(l *link) (bool, error) { return s.findParents(ctx, l) }); err != nil {
		return err
	}
	if err := s.findChildrenOfParents(ctx); err != nil {
		return err
	}
	s.markReached()
	return nil
}

// findChildrenOfParents serves the tables with followsParents. The parents that their rows need bring no further children.
// Otherwise a product would bring its language, and that the translations of all products.
func (s *search) findChildrenOfParents(ctx context.Context) error {
	if err := s.untilNothingIsNew(func(l *link) (bool, error) { return s.findChildren(ctx, l) }); err != nil {
		return err
	}
	return s.untilNothingIsNew(func(l *link) (bool, error) { return s.findParents(ctx, l) })
}

// isComplete reports whether the target gets each row of the table.
func (t *table) isComplete() bool { return t.isWhole && t.where == "" }

func (s *search) findStartRows(ctx context.Context) error {
	t := s.start
	err := s.withReader(t, t.read, func(r *sqlread.Reader) error {
		if why := r.Job.Unbalanced(s.Where); why != "" {
			return refusal("", "%q is no whole condition: %s", s.Where, why)
		}
		condition := allOf(s.Where, t.where)
		if s.Rows > 0 {
			condition = r.Job.FirstRows(t.primaryKey(), condition, s.Rows)
		}
		return r.VisitRows(ctx, condition, s.collector(t, nil, true))
	})
	if err == nil && len(t.identity.has) == 0 {
		return refusal(remedy.Hint("check the condition; %s", remedy.NothingChanged), "table %s has no start row, so the subset would be empty", t.Name)
	}
	return err
}

// untilNothingIsNew follows each link until none has new keys.
func (s *search) untilNothingIsNew(follow func(*link) (hadKeys bool, _ error)) error {
	for isBusy := true; isBusy; {
		isBusy = false
		for _, t := range s.tables {
			for _, l := range t.parents {
				hadKeys, err := follow(l)
				if err != nil {
					return err
				}
				isBusy = isBusy || hadKeys
			}
		}
	}
	return nil
}

func (s *search) findChildren(ctx context.Context, l *link) (bool, error) {
	t, keys := l.child, l.offered.take()
	return len(keys) > 0, s.lookUp(ctx, t, l.needed.columns, l.offered.columns, keys, func(r *sqlread.Reader, rows string) error {
		return r.VisitRows(ctx, allOf(rows, t.where), s.collector(t, l.childRows, true))
	})
}

// findParents refuses a parent row that the job's own condition leaves out. That condition may protect the row.
func (s *search) findParents(ctx context.Context, l *link) (bool, error) {
	t := l.parent
	keys := slices.DeleteFunc(l.needed.take(), func(key string) bool { return t.identity != nil && l.offered.has[key] })
	refuse := func(b *plugins.Batch) error {
		if b.Rows == 0 {
			return nil
		}
		return refusal("widen that condition, or give "+l.child.Name+" one that leaves those rows out",
			"rows of %s refer to rows of %s that the condition of %[2]s leaves out", l.child.Name, t.Name)
	}
	return len(keys) > 0, s.lookUp(ctx, t, l.offered.columns, l.needed.columns, keys, func(r *sqlread.Reader, rows string) error {
		if t.where != "" {
			if err := r.VisitRows(ctx, rows+" AND "+sqltext.Parenthesize(t.where)+" IS NOT TRUE", refuse); err != nil {
				return err
			}
		}
		if t.isWhole {
			return nil
		}
		return r.VisitRows(ctx, rows, s.collector(t, l.parentRows, false))
	})
}

// lookUp calls read with conditions for the rows in which some columns have one of the keys.
func (s *search) lookUp(ctx context.Context, t *table, columns, readAs []plugins.Column, keys []string, read func(r *sqlread.Reader, rows string) error) error {
	if len(keys) == 0 {
		return nil
	}
	return s.withReader(t, t.read, func(r *sqlread.Reader) error {
		for some := range slices.Chunk(keys, keysPerQuery) {
			rows, err := r.Among(ctx, columns, readAs, some)
			if err == nil {
				err = read(r, rows)
			}
			if err != nil {
				return err
			}
		}
		return nil
	})
}

// collector returns the function that adds rows to the subset. found gets their keys if the table has no identity.
func (s *search) collector(t *table, found *keySet, bringsChildren bool) func(*plugins.Batch) error {
	var sets []*keySet
	if !t.isWhole {
		sets = append(sets, cmp.Or(t.identity, found))
	}
	for _, l := range t.parents {
		if !l.parent.isComplete() {
			sets = append(sets, l.needed)
		}
	}
	for _, l := range t.children {
		if (bringsChildren || l.child.followsParents && !t.isWhole) && l.child != s.start {
			sets = append(sets, l.offered)
		}
	}
	return func(b *plugins.Batch) error {
		for _, set := range sets {
			if set.add(b); len(set.has) > mostKeys {
				return refusal(remedy.Hint("choose fewer start rows, or name the table and its parents in %s", remedy.SubsetWhole), "the subset has more than %d keys of table %s", mostKeys, t.Name)
			}
		}
		if t.identity != nil && t.identity.hasNull {
			return refusal("correct that row", "a row of table %s has NULL in its primary key", t.Name)
		}
		return nil
	}
}

// markReached marks the tables that could have rows in a subset with this start table.
func (s *search) markReached() {
	var reached []*table
	add := func(t *table) {
		if !t.isReached {
			t.isReached, reached = true, append(reached, t)
		}
	}
	add(s.start)
	for i := 0; i < len(reached); i++ {
		for _, l := range reached[i].children {
			add(l.child)
		}
	}
	for _, t := range s.tables {
		if t.isWhole || t.followsParents && len(t.parents) > 0 {
			add(t)
		}
	}
	for i := 0; i < len(reached); i++ {
		for _, l := range reached[i].parents {
			add(l.parent)
		}
	}
}

// allOf joins conditions, of which some may be empty.
func allOf(conditions ...string) string {
	var parts []string
	for _, condition := range conditions {
		if condition != "" {
			parts = append(parts, sqltext.Parenthesize(condition))
		}
	}
	return strings.Join(parts, " AND ")
}
