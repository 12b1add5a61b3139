package sqlsum

import (
	"context"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/plugins"
)

// Differences divides two tables. On each side a row is either in exactly one of the spans, or in one of the counts.
type Differences struct {
	// Spans may differ. They have the order of the source.
	Spans []sqlread.Span
	// EqualRows counts the rows outside of the spans, which both sides have.
	EqualRows int64
	// MarkedRows counts the rows outside of the spans that the target has marked as deleted.
	MarkedRows int64
	// AreFew says that the pass has come to the end, and that the spans have no more rows of the source than are equal.
	AreFew bool

	// steps are the spans of the pass in which the job selects rows.
	steps []sqlread.Span
}

const (
	// A pass takes steps of firstStepRows at first. They grow or shrink until one takes about stepTime.
	firstStepRows = 2048
	stepTime      = time.Second
	// A step grows to usualStepRows, and in a large table to maxStepRows. Each step with a difference is hashed twice.
	usualStepRows = 32 << 10
	maxStepRows   = 256 << 10
	// An unequal span is cut into so many parts, until both sides together have at most fewRows in each.
	partsOfSpan = 16
	fewRows     = 512
	// maxSpans bounds the memory, and the size of a plan.
	maxSpans = 10_000
)

// search is the state of one pass over the tables.
type search struct {
	*Comparison
	began time.Time
	found Differences
	// unequalRows counts the rows of the source in found.Spans, and lastSpanRows those in the last of them.
	unequalRows, lastSpanRows int64
}

// Differences compares the whole tables. If most rows have to be read anyway, it leaves the rest as one span. So it does
// if the pass would take more than half of the time that ctx leaves.
func (c *Comparison) Differences(ctx context.Context) (Differences, error) {
	s := &search{Comparison: c, began: time.Now()}
	tableRows := c.sides[Source].table.Rows
	largestStep := int(min(max(tableRows/64, usualStepRows), maxStepRows))
	var after sqlread.Tuple
	var passed int64
	for rows := firstStepRows; ; {
		start := time.Now()
		p, err := c.next(ctx, after, rows)
		if err != nil {
			return Differences{}, err
		}
		took := time.Since(start)
		overlaps, err := c.overlapInTarget(ctx, []part{p})
		if err != nil {
			return Differences{}, err
		}
		if overlaps {
			break
		}
		if err := s.add(ctx, p, rows); err != nil {
			return Differences{}, err
		}
		if p.sums[Source].live > 0 {
			s.found.steps = append(s.found.steps, p.Span)
		}
		if p.Last == nil {
			s.found.AreFew = s.unequalRows <= s.found.EqualRows
			return s.found, nil
		}
		after, passed = p.Last, passed+int64(rows)
		if s.isHopeless(tableRows) || s.isTooSlow(ctx, float64(passed)/float64(max(tableRows, passed))) {
			break
		}
		if took < stepTime {
			rows = min(2*rows, largestStep)
		} else if took > 4*stepTime {
			rows = max(rows/2, partsOfSpan)
		}
	}
	s.found.Spans = append(s.found.Spans, sqlread.Span{After: after})
	return s.found, nil
}

// isHopeless reports whether there are too many spans, or whether most rows differ in a tenth of the table or more.
func (s *search) isHopeless(tableRows int64) bool {
	seen := s.found.EqualRows + s.unequalRows
	return len(s.found.Spans) >= maxSpans || seen >= max(tableRows/10, minRows) && s.unequalRows > s.found.EqualRows
}

// isTooSlow extrapolates from the share of the table that is done, once the pass has used a hundredth of its time.
func (s *search) isTooSlow(ctx context.Context, done float64) bool {
	deadline, hasDeadline := ctx.Deadline()
	took, allowed := time.Since(s.began).Seconds(), deadline.Sub(s.began).Seconds()/2
	return hasDeadline && took > allowed/100 && took/done > allowed
}

// add counts an equal part, and narrows an unequal one. The source has at most so many rows in it, selected or not.
func (s *search) add(ctx context.Context, p part, rows int) error {
	source, target := p.sums[Source], p.sums[Target]
	if p.isEqual() || source.live == 0 || target.live == 0 || source.rows+target.rows <= fewRows {
		s.addWhole(p)
		return nil
	}
	if s.sides[Source].filter == "" {
		rows = min(rows, int(source.rows))
	}
	parts, err := s.divide(ctx, p.Span, rows)
	if err != nil {
		return err
	}
	if parts == nil {
		s.addWhole(p)
	}
	isDense := !slices.ContainsFunc(parts, part.isEqual) && rows/partsOfSpan < partsOfSpan*fewRows
	for _, own := range parts {
		if isDense { // their parts would hardly be equal either
			s.addWhole(own)
		} else if err := s.add(ctx, own, rows/partsOfSpan+1); err != nil {
			return err
		}
	}
	return nil
}

// divide compares the parts of a span. It returns nil if the span cannot be cut.
func (s *search) divide(ctx context.Context, span sqlread.Span, rows int) ([]part, error) {
	if rows < 2*partsOfSpan {
		return nil, nil
	}
	bounds, err := s.findBounds(ctx, s.sides[Source].within(span), rows/partsOfSpan+1, partsOfSpan-1)
	if err != nil || len(bounds) == 0 {
		return nil, err
	}
	parts, err := s.compare(ctx, span, bounds, rows)
	if err != nil {
		return nil, err
	}
	if overlaps, err := s.overlapInTarget(ctx, parts); overlaps || err != nil {
		return nil, err
	}
	return parts, nil
}

// addWhole counts a part, or lists it. It joins small neighbours.
func (s *search) addWhole(p part) {
	if p.isEqual() {
		s.found.EqualRows += p.sums[Source].live
		s.found.MarkedRows += p.sums[Target].rows - p.sums[Target].live
		return
	}
	s.unequalRows += p.sums[Source].live
	spans := s.found.Spans
	if n := len(spans) - 1; n >= 0 && slices.Equal(spans[n].Last, p.After) && s.lastSpanRows < usualStepRows {
		spans[n].Last = p.Last
		s.lastSpanRows += p.sums[Source].live
		return
	}
	s.found.Spans = append(spans, p.Span)
	s.lastSpanRows = p.sums[Source].live
}

// Sample returns spans with about so many rows of the source, from all parts of the table that a pass has seen.
func (c *Comparison) Sample(ctx context.Context, d Differences, rows int) (spans []sqlread.Span, _ error) {
	places := min(len(d.steps), rows)
	for n := range places {
		span := d.steps[n*len(d.steps)/places]
		last, err := c.findBounds(ctx, c.sides[Source].selected(span), rows/places, 1)
		if err != nil {
			return nil, err
		}
		if len(last) > 0 {
			span.Last = last[0]
		}
		spans = append(spans, span)
	}
	return spans, nil
}

// Key returns the columns by which the spans are compared on one side.
func (c *Comparison) Key(side int) []sqlread.KeyColumn { return c.sides[side].key.Columns }

// Splits returns the splits with which any reader of a side's job reads some spans. They include marked rows.
func (c *Comparison) Splits(side int, spans []sqlread.Span) []plugins.Split {
	return sqlread.SplitsOfSpans(sqlread.Split{Key: c.Key(side)}, spans)
}
