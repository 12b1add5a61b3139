package auditor

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/cdc/audit"
	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/support/garbage"
	"github.com/weft-hadoop/weft/plugins"
)

// A scan does not know where the stream is. Rows that it finds equal have no drift: if a change of one is still on its way,
// the stream writes that whole row. Any other row is only a suspect.

// suspects has the source key of each suspect, by its target key.
type suspects map[string]string

const (
	// maxSuspects ends a step. It is above the size of a mass delete, so that the guard sees one before any row is gone.
	maxSuspects = 1000
	// A range has at most maxRangeRows, and about rangeBytes.
	maxRangeRows = 10_000
	rangeBytes   = 4 << 20
)

// scan reads the ranges of one step.
type scan struct {
	*sides
	place    audit.Place
	suspects suspects
	// wasInSource has the target keys of the suspects that a range of the source has had.
	wasInSource map[string]bool
	// checked counts the rows of the source.
	checked    int64
	isComplete bool
}

// newScan continues the pass of the table. It begins again if the source is now read in another order.
func (s *sides) newScan() *scan {
	place := s.table.State.Pass.Place
	if !place.ListsKeys && (place.Shard >= len(s.shards) || place.After != "" && place.Order != s.shards[place.Shard].orderText()) {
		place = audit.Place{}
	}
	return &scan{sides: s, place: place, suspects: suspects{}, wasInSource: map[string]bool{}}
}

func (s *shard) orderText() string { return strings.Join(s.order, ",") }

// next reads one range.
func (s *scan) next(ctx context.Context) (err error) {
	defer garbage.Limit()
	if s.place.ListsKeys {
		err = s.nextKeys(ctx)
	} else {
		err = s.nextRows(ctx)
	}
	if errors.Is(err, changelog.ErrNoOrder) {
		return handOver{why: err.Error(), isLasting: true}
	}
	return err
}

// sourceRange is what one range of the source has had.
type sourceRange struct {
	// rows and bytes also count what a filter drops. end is the position after them.
	rows, bytes int64
	end         plugins.Position
	// isPresent has the target keys of its rows. lastKey is the source key of the last one; "" if there is none.
	isPresent map[string]bool
	lastKey   string
}

// nextRows compares one range of the source with the target.
func (s *scan) nextRows(ctx context.Context) error {
	if isEqual, err := s.passEqualRange(ctx); isEqual || err != nil {
		return err
	}
	p, wanted := &s.place, s.rangeRows
	from := s.shards[p.Shard]
	r := &sourceRange{isPresent: map[string]bool{}}
	open := func() error { return from.pages.OpenPage(ctx, from.split, plugins.Position(p.After), wanted) }
	if err := s.read(ctx, from, open, func(b *plugins.Batch) error { return s.compare(ctx, b, r) }); err != nil {
		return err
	}
	if r.rows > 0 {
		s.rangeRows = int(min(max(r.rows*rangeBytes/max(r.bytes, 1), 1), maxRangeRows))
	}
	endsShard := r.rows < int64(wanted)
	if err := s.findExtraRows(ctx, r, endsShard && p.Shard == len(s.shards)-1); err != nil {
		return err
	}
	s.pass(r, endsShard)
	return nil
}

// pass moves the place beyond a range.
func (s *scan) pass(r *sourceRange, endsShard bool) {
	p := &s.place
	p.After, p.Order = string(r.end), s.shards[p.Shard].orderText()
	p.Done += r.rows
	s.checked += r.rows
	if r.lastKey != "" {
		p.LastKey = []byte(r.lastKey)
	}
	if !endsShard {
		return
	}
	p.Shard++
	p.After = ""
	if p.Shard == len(s.shards) {
		p.ListsKeys, s.isComplete = p.NeedsKeys, !p.NeedsKeys
	}
}

// compare adds one batch to a range.
func (s *scan) compare(ctx context.Context, b *plugins.Batch, r *sourceRange) error {
	r.rows += b.RowsRead()
	if r.rows > 2*int64(s.rangeRows) { // a reader that has lost its connection asks for a whole page again
		return &plugins.Error{Class: plugins.Bug, Err: errors.New("the reader has delivered more rows than a range may have")}
	}
	r.bytes += b.BytesRead
	r.end = b.Position
	s.place.Dirty += int64(len(b.Refused))
	if b.Rows == 0 {
		return nil
	}
	keys := changelog.Values{Columns: s.keyColumns, Batch: s.keysOf(b)}
	sourceKeys := keys.Keys()
	targetKeys, err := s.target.TargetKeys(ctx, keys.Batch)
	if err != nil {
		return err
	}
	matches, err := s.target.Compare(ctx, b, true)
	for row, match := range matches {
		key := targetKeys[row]
		if key == "" {
			s.place.Dirty++
			continue
		}
		r.isPresent[key], r.lastKey = true, sourceKeys[row]
		if match != changelog.Equal && !s.isDirty[key] {
			s.suspects[key], s.wasInSource[key] = sourceKeys[row], true
		}
	}
	return err
}

// findExtraRows reads the keys of the target between the last keys of two ranges. Together these reads cover the target,
// even if it has another order. They may be far too wide then, and the pass lists all keys of the target instead.
func (s *scan) findExtraRows(ctx context.Context, r *sourceRange, isLast bool) error {
	p, last := &s.place, r.lastKey
	switch {
	case s.keepsDeleted || p.NeedsKeys || last == "" && !isLast:
		return nil
	case len(s.shards) > 1:
		p.NeedsKeys = true
		return nil
	case isLast:
		last = ""
	}
	keys, ok, err := s.target.KeysBetween(ctx, string(p.LastKey), last, len(r.isPresent)+maxSuspects)
	if err != nil {
		return err
	}
	p.NeedsKeys = !ok
	return s.suspectAbsent(ctx, keys, r.isPresent)
}

// nextKeys looks for extra rows among the next keys of the target.
func (s *scan) nextKeys(ctx context.Context) error {
	keys, next, err := s.target.ListKeys(ctx, s.place.Cursor, maxRangeRows)
	if err != nil {
		return err
	}
	s.place.Cursor, s.isComplete = next, next == nil
	s.place.Done += int64(len(keys))
	return s.suspectAbsent(ctx, keys, nil)
}

// suspectAbsent takes the source keys of some rows of the target, and suspects those that the source does not have.
func (s *scan) suspectAbsent(ctx context.Context, keys []string, isPresent map[string]bool) error {
	targetKeys, err := s.targetKeysOf(ctx, keys)
	if err != nil {
		return err
	}
	absent := suspects{}
	for i, key := range targetKeys {
		if key == "" {
			return changelog.ErrUnknownKey
		}
		if !isPresent[key] && !s.isDirty[key] {
			absent[key] = keys[i]
		}
	}
	err = s.lookUp(ctx, slices.Collect(maps.Values(absent)), func(b *plugins.Batch) error {
		found, err := s.target.TargetKeys(ctx, s.keysOf(b))
		for _, key := range found {
			delete(absent, key)
		}
		return err
	})
	if err != nil && !mayPass(ctx, err) { // the type of the source refuses a key, such as a text that is no UUID
		return changelog.ErrUnknownKey
	}
	maps.Copy(s.suspects, absent)
	return err
}
