package sqlsum

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/plugins"
)

func (s *side) within(span sqlread.Span) string { return s.reader.Job.InSpans(s.key.Columns, span) }

// selected returns the condition for the rows of a span that the job reads.
func (s *side) selected(span sqlread.Span) string {
	if s.filter == "" {
		return s.within(span)
	}
	return s.within(span) + " AND " + sqltext.Parenthesize(s.filter)
}

func (s *side) from() string { return " FROM " + s.reader.Job.FromItem(sqlread.Split{}) + s.key.Hint }

// findBounds returns up to count keys of the source, in its order. Each is the last of so many further rows that a
// condition selects.
func (c *Comparison) findBounds(ctx context.Context, condition string, rows, count int) ([]sqlread.Tuple, error) {
	s := c.sides[Source]
	var list string
	for i, k := range s.key.Columns {
		list += fmt.Sprintf(", %s AS weft_key%d", s.reader.Job.KeyText(k.Kind, s.key.Expressions[i]), i)
	}
	queries := make([]string, count)
	for n := range queries {
		queries[n] = fmt.Sprintf("(SELECT %d AS weft_part%s%s WHERE %s ORDER BY %s LIMIT 1 OFFSET %d)",
			n, list, s.from(), condition, s.reader.Job.OrderBy(s.key.Columns, "", ""), (n+1)*rows-1)
	}
	found, err := s.query(ctx, strings.Join(queries, " UNION ALL "))
	if err != nil {
		return nil, err
	}
	bounds := make([]sqlread.Tuple, len(found))
	for _, row := range found {
		n, err := strconv.Atoi(sqlconn.Text(row[0]))
		if err != nil || n >= len(bounds) {
			return nil, readRows("the table has changed within a statement")
		}
		bounds[n] = sqlconn.Texts(row[1:])
		if err := c.requireLiteral(bounds[n]); err != nil {
			return nil, err
		}
	}
	return bounds, nil
}

// requireLiteral refuses a bound that a server might not take as a value of its key. MySQL answers some of those with
// NULL in place of an error, and then the rows near that bound would be in no span.
func (c *Comparison) requireLiteral(bound sqlread.Tuple) error {
	for _, s := range c.sides {
		if len(bound) > len(s.key.Columns) {
			return readRows("the key has changed")
		}
		for i, text := range bound {
			if k := s.key.Columns[i]; !isLiteral(k.Kind, s.keyTypes[i], text) {
				return readRows("column %s of the key has a value that cannot bound a range on both sides", k.Name)
			}
		}
	}
	return nil
}

var (
	numberText = lazyregexp.New(`^-?\d+(\.\d+)?$`)
	bytesText  = lazyregexp.New(`^([0-9a-f]{2})*$`)
	timeText   = lazyregexp.New(`^-?\d+:\d\d:\d\d(\.\d+)?$`)
	uuidText   = lazyregexp.New(`^(?i)[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$`)
)

func isLiteral(kind plugins.Kind, declared, text string) bool {
	isDay := func(layout string) bool {
		t, err := time.Parse(layout, text)
		return err == nil && t.Year() > 0
	}
	switch kind {
	case plugins.KindInt64, plugins.KindUint64, plugins.KindDecimal:
		return numberText().MatchString(text)
	case plugins.KindBytes:
		return bytesText().MatchString(text)
	case plugins.KindTime:
		return timeText().MatchString(text)
	case plugins.KindDate:
		return isDay(time.DateOnly)
	case plugins.KindDatetime, plugins.KindTimestamp:
		return isDay(time.DateTime)
	}
	if declared == "uuid" {
		return uuidText().MatchString(text)
	}
	return !strings.HasPrefix(declared, "inet") && utf8.ValidString(text) && !strings.Contains(text, "\x00")
}

// overlapInTarget reports whether the target orders the bounds of adjacent parts in another way, so that one of its rows
// is in two of them. A part that has a row of the target is in order there.
func (c *Comparison) overlapInTarget(ctx context.Context, parts []part) (bool, error) {
	s := c.sides[Target]
	isText := func(k sqlread.KeyColumn) bool { return k.Kind == plugins.KindString }
	if !slices.ContainsFunc(s.key.Columns, isText) || !slices.ContainsFunc(parts, func(p part) bool { return p.sums[Target].rows == 0 }) {
		return false, nil
	}
	var reversed []sqlread.Span
	for _, p := range parts {
		if p.After != nil && p.Last != nil {
			reversed = append(reversed, sqlread.Span{After: p.Last, Last: p.After})
		}
	}
	if reversed == nil {
		return false, nil
	}
	rows, err := s.query(ctx, "SELECT 1"+s.from()+" WHERE "+s.reader.Job.InSpans(s.key.Columns, reversed...)+" LIMIT 1")
	return len(rows) > 0, err
}
