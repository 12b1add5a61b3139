package cdc

import (
	"errors"
	"slices"
)

// Sites add a partition for each day, and drop the oldest. No log shows the rows that go with it. So a position keeps the
// partitions of its table, and a stream deletes the range of one that is gone.

// Partitioning describes the partitions of a table.
type Partitioning struct {
	// Column is the one whose ranges they have; "" if they have none that weft can read.
	Column string      `json:"column,omitempty"`
	Parts  []Partition `json:"parts"`
	// IsLogged says that a stream shows each change of the list, as DropPartitions or ReshapePartitions. The first range
	// then also has NULL. Otherwise Rest is a digest of all else that TableState.Storage and Dependencies stand for.
	IsLogged bool   `json:"logged,omitempty"`
	Rest     string `json:"rest,omitempty"`
}

// Partition is one partition. Name may be any text that identifies it.
type Partition struct {
	Name string `json:"name"`
	// Digest changes when its rows may have changed without a trace in the log.
	Digest string `json:"digest,omitempty"`
	// HasRange says that it has all rows from From on and before To. An empty bound is none.
	HasRange bool   `json:"range,omitempty"`
	From     string `json:"from,omitempty"`
	To       string `json:"to,omitempty"`
	// HasOnlyLoggedRows says that it was created as a partition, or is empty.
	HasOnlyLoggedRows bool `json:"-"`
	// IsEmpty says that it certainly has no rows.
	IsEmpty bool `json:"-"`
}

// MaxPartitions is the length of the longest list that a position keeps.
const MaxPartitions = 5000

// The kinds of changes that need TableRequest.FollowsPartitions. Change.Partitions names what they concern.
const (
	// DropPartitions removes the rows of some partitions.
	DropPartitions Op = 'p'
	// ReshapePartitions keeps all rows, but gives some partitions other ranges. Without names it may change all.
	ReshapePartitions Op = 'r'
)

// Range has the values of a column from From on and before To. An empty bound is none.
type Range struct {
	From, To string
	HasNull  bool
}

// Equal compares two lists. Each may be nil.
func (p *Partitioning) Equal(other *Partitioning) bool {
	if p == nil || other == nil {
		return p == other
	}
	return p.Column == other.Column && p.Rest == other.Rest && slices.EqualFunc(p.Parts, other.Parts, func(a, b Partition) bool {
		a.HasOnlyLoggedRows, a.IsEmpty = b.HasOnlyLoggedRows, b.IsEmpty
		return a == b
	})
}

// DroppedSince returns the ranges that are gone since an earlier list, in a system that does not log that. It returns
// false if the table has changed in another way than by those, and by new partitions without unknown rows.
func (p *Partitioning) DroppedSince(earlier *Partitioning) (dropped []Range, ok bool) {
	if p == nil || earlier == nil || p.IsLogged || p.Rest != earlier.Rest || p.Column != earlier.Column {
		return nil, false
	}
	old := map[string]Partition{}
	for _, part := range earlier.Parts {
		old[part.Name] = part
	}
	for _, part := range p.Parts {
		before, existed := old[part.Name]
		if existed && before.Digest != part.Digest || !existed && !part.HasOnlyLoggedRows {
			return nil, false
		}
		delete(old, part.Name)
	}
	for _, part := range earlier.Parts {
		if _, isGone := old[part.Name]; !isGone {
			continue
		}
		if !part.HasRange || p.hasRowsOutsideOfRanges() {
			return nil, false
		}
		dropped = append(dropped, Range{From: part.From, To: part.To})
	}
	return dropped, true
}

// hasRowsOutsideOfRanges reports whether a default partition may have rows. It takes those of a range that is gone, and a
// stream may have applied some before weft has noticed the drop.
func (p *Partitioning) hasRowsOutsideOfRanges() bool {
	return slices.ContainsFunc(p.Parts, func(part Partition) bool { return !part.HasRange && !part.IsEmpty })
}

// Follow applies a logged change to the list, and returns the ranges that it removes. Only the oldest partitions may go.
func (p *Partitioning) Follow(c *Change) (dropped []Range, _ error) {
	isNamed := func(part Partition) bool { return slices.Contains(c.Partitions, part.Name) }
	switch {
	case c.Op == ReshapePartitions && c.Partitions == nil:
		p.Parts, p.IsLogged = nil, false
		return nil, nil
	case !p.IsLogged:
		return nil, errors.New("its partitions have changed, and their earlier ranges are unknown")
	case c.Op == ReshapePartitions: // the ranges before them stay known
		if at := slices.IndexFunc(p.Parts, isNamed); at >= 0 {
			p.Parts = p.Parts[:at]
		}
		return nil, nil
	}
	count := len(c.Partitions)
	if count > len(p.Parts) || slices.ContainsFunc(p.Parts[:count], func(part Partition) bool { return !isNamed(part) || !part.HasRange || part.To == "" }) {
		return nil, errors.New("a partition was dropped whose range weft does not know")
	}
	dropped = []Range{{To: p.Parts[count-1].To, HasNull: true}}
	p.Parts = p.Parts[count:]
	return dropped, nil
}
