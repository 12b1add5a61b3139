package sqlsum

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"math/big"
	"slices"
	"strconv"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
)

// Step is the result for one span.
type Step struct {
	// Span has no Last at the end of the table.
	sqlread.Span
	// Rows counts the rows of the source that the job selects.
	Rows int64
	// IsEqual says that the live rows of the target are exactly those of the source.
	IsEqual bool
}

// Next compares the span with so many rows of the source after a key, or from the start if that is nil. Rows that the
// job's condition leaves out count too, so each statement is short.
//
// The spans of a pass cover all rows of the target. They may overlap there, if it orders a text key in another way.
func (c *Comparison) Next(ctx context.Context, after sqlread.Tuple, rows int) (Step, error) {
	p, err := c.next(ctx, after, max(rows, 1))
	return Step{Span: p.Span, Rows: p.sums[Source].live, IsEqual: err == nil && p.isEqual()}, err
}

func (c *Comparison) next(ctx context.Context, after sqlread.Tuple, rows int) (part, error) {
	if err := c.requireLiteral(after); err != nil {
		return part{}, err
	}
	span := sqlread.Span{After: after}
	bounds, err := c.findBounds(ctx, c.sides[Source].within(span), rows, 1)
	if err != nil {
		return part{}, err
	}
	if len(bounds) > 0 {
		span.Last = bounds[0]
		if slices.Equal(span.Last, after) {
			return part{}, readRows("the text of a key does not find that key again")
		}
	}
	parts, err := c.compare(ctx, span, nil, rows)
	if err != nil {
		return part{}, err
	}
	return parts[0], nil
}

// part is a span with the answers of both sides.
type part struct {
	sqlread.Span
	sums [2]sum
}

// sum describes the rows of a span on one side.
type sum struct {
	rows, live int64
	checksum   uint64
	// isDoubtful says that the checksum lacks some of the live rows.
	isDoubtful bool
}

func (p part) isEqual() bool {
	source, target := p.sums[Source], p.sums[Target]
	return !source.isDoubtful && !target.isDoubtful && source.live == target.live && source.checksum == target.checksum
}

// compare cuts a span after each bound, and gets the sums of all parts by one statement on each side. The source has
// about so many rows in the span. A side that has far more gives up, so that its statement stays short.
func (c *Comparison) compare(ctx context.Context, span sqlread.Span, bounds []sqlread.Tuple, rows int) ([]part, error) {
	ends := slices.Concat([]sqlread.Tuple{span.After}, bounds, []sqlread.Tuple{span.Last})
	parts := make([]part, len(bounds)+1)
	for n := range parts {
		parts[n].Span = sqlread.Span{After: ends[n], Last: ends[n+1]}
	}
	return parts, c.onBothSides(func(i int, s *side) error {
		sums, err := s.sums(ctx, span, bounds, 8*int64(rows)+1000)
		for n := range sums {
			parts[n].sums[i] = sums[n]
		}
		return err
	})
}

// sums returns the sums of the parts of a span. They are doubtful if it has limit rows or more.
func (s *side) sums(ctx context.Context, span sqlread.Span, bounds []sqlread.Tuple, limit int64) ([]sum, error) {
	rows, err := s.query(ctx, s.sumsQuery(span, bounds, limit))
	if err != nil {
		return nil, err
	}
	sums := make([]sum, len(bounds)+1)
	var all int64
	for _, row := range rows {
		n, err := strconv.Atoi(sqlconn.Text(row[0]))
		total, isInteger := new(big.Int).SetString(cmp.Or(sqlconn.Text(row[4]), "0"), 10)
		if err != nil || n >= len(sums) || !isInteger {
			return nil, readRows("the server's sum is no integer")
		}
		var hashed int64
		sqlconn.Scan(row[1:4], &sums[n].rows, &sums[n].live, &hashed)
		sums[n].checksum = total.And(total, new(big.Int).SetUint64(math.MaxUint64)).Uint64()
		sums[n].isDoubtful = hashed != sums[n].live
		all += sums[n].rows
	}
	for n := range sums {
		sums[n].isDoubtful = sums[n].isDoubtful || all >= limit
	}
	return sums, nil
}

// sumsQuery has a row for each part with rows. The LIMIT also keeps a server from merging the subquery, which would
// compute each hash twice.
func (s *side) sumsQuery(span sqlread.Span, bounds []sqlread.Tuple, limit int64) string {
	number, live, hash := "0", "1", s.hash
	if len(bounds) > 0 {
		number = "CASE"
		for n, bound := range bounds {
			number += fmt.Sprintf(" WHEN %s THEN %d", s.reader.Job.AtOrBefore(s.key.Columns, bound), n)
		}
		number += fmt.Sprintf(" ELSE %d END", len(bounds))
	}
	if s.live != "" {
		live = "CASE WHEN " + s.live + " THEN 1 END"
		hash = "CASE WHEN " + s.live + " THEN " + hash + " END"
	}
	return fmt.Sprintf("SELECT weft_part, COUNT(*), COUNT(weft_live), COUNT(weft_hash), SUM(weft_hash) "+
		"FROM (SELECT %s AS weft_part, %s AS weft_live, %s AS weft_hash%s WHERE %s LIMIT %d) weft_rows GROUP BY weft_part",
		number, live, hash, s.from(), s.selected(span), limit)
}
