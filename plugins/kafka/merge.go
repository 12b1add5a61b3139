package kafka

import (
	"context"
	"fmt"
	"io"
	"slices"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/weft-hadoop/weft/internal/support/garbage"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/plugins"
)

var orderHint = remedy.Hint("to keep the record with the latest time, add %s", remedy.Reader("orderByTime", "true"))

// cursor is one partition of a split that merges all of them. The position of that split has the next offset of each.
type cursor struct {
	rest    span
	fetched []*kgo.Record
}

func (c *cursor) next() int64 {
	if len(c.fetched) > 0 {
		return c.fetched[0].Offset
	}
	return min(c.rest.From, c.rest.To)
}

func (r *reader) mergedSplit() plugins.Split {
	split := plugins.Split{Label: "all partitions by time"}
	all := part{TopicID: r.until.topicID}
	for i, end := range r.until.next {
		all.Spans = append(all.Spans, span{int32(i), r.from.of(i), end})
		split.Rows += end - r.from.of(i)
	}
	split.Data = []byte(jsonOf(all))
	return split
}

func (r *reader) openMerged(from plugins.Position) error {
	at, ok := parseOffsets(string(from))
	if !ok && from != "" {
		return fmt.Errorf("position %q is none of this split", from)
	}
	for i, s := range r.rest.Spans {
		s.From = max(s.From, at.of(i))
		r.merged = append(r.merged, &cursor{rest: s})
	}
	return nil
}

// takeMerged passes on at least one record, and more while visit asks for them. It always takes the oldest of the next
// records, so each partition keeps its own order.
func (r *reader) takeMerged(ctx context.Context, visit func(*kgo.Record) (wantsMore bool, _ error)) error {
	var unread []*cursor
	for _, c := range r.merged {
		for len(c.fetched) == 0 && c.rest.From < c.rest.To {
			if err := patience.Do(ctx, retry.MayPass, func() error { return r.fetch(ctx, &c.rest) }); err != nil {
				return err
			}
			c.fetched = r.fetched
		}
		if len(c.fetched) > 0 {
			unread = append(unread, c)
		}
	}
	if len(unread) == 0 {
		return io.EOF
	}
	for {
		oldest := slices.MinFunc(unread, func(x, y *cursor) int { return x.fetched[0].Timestamp.Compare(y.fetched[0].Timestamp) })
		wantsMore, err := visit(oldest.fetched[0])
		oldest.fetched = oldest.fetched[1:]
		if err != nil || !wantsMore || len(oldest.fetched) == 0 { // its next record may be the oldest
			return err
		}
	}
}

// eachMerged passes on all records between two places, merged by their times.
func (r *reader) eachMerged(ctx context.Context, from, until offsets, visit func(*kgo.Record) error) error {
	r.rest, r.merged = part{TopicID: until.topicID}, nil
	for i, end := range until.next {
		r.merged = append(r.merged, &cursor{rest: span{int32(i), from.of(i), end}})
	}
	err := r.findLeaders(ctx)
	for err == nil {
		garbage.Limit()
		err = r.takeMerged(ctx, func(record *kgo.Record) (bool, error) { return true, visit(record) })
	}
	if err == io.EOF {
		return nil
	}
	return err
}

func (r *reader) readMerged(ctx context.Context, b *plugins.Batch) error {
	err := r.takeMerged(ctx, func(record *kgo.Record) (bool, error) {
		err := r.decoder.decode(ctx, b, record)
		return !b.Full(), err
	})
	if err != nil {
		return err
	}
	var at offsets
	for _, c := range r.merged {
		at.next = append(at.next, c.next())
	}
	b.Position = plugins.Position(at.String())
	return nil
}
