package rowdiff

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/plugins"
)

// The sides are read at different moments, so a row that changes meanwhile looks different. Such rows are read again,
// first in the source and then in the target. A row is in flight if the sides agree now, or if the target has changed it.
// A change of the source alone proves nothing: the target may be stale.

const (
	// maxSuspectBytes limits the memory. So many differences are not caused by the time of a comparison.
	maxSuspectBytes = 32 << 20
	// maxRereads limits the passes. One more follows each that has found rows in flight, because a value may change back.
	maxRereads = 4
)

// differs reports whether the sorted rows of a key make a difference.
func (c *comparison) differs(rows []string) bool {
	source, target := sidesOf(rows)
	if c.IgnoresExtra && len(source) == 0 {
		return false
	}
	return !slices.EqualFunc(source, target, func(s, t string) bool { return s[1:] == t[1:] })
}

// suspect keeps the rows of a key. It copies them, because they share their memory with all rows of their part of the spill.
func (c *comparison) suspect(key string, rows []string) error {
	const entryBytes = 64
	kept := make([]string, len(rows))
	for i, row := range rows {
		kept[i] = strings.Clone(row)
		c.suspectBytes += len(key) + len(row) + entryBytes
	}
	c.suspects[strings.Clone(key)] = kept
	if c.suspectBytes > maxSuspectBytes {
		return c.reportSuspects()
	}
	return nil
}

// settleSuspects counts the rows in flight, and reports the others.
func (c *comparison) settleSuspects(ctx context.Context) error {
	for pass := 0; pass < maxRereads && len(c.suspects) > 0; pass++ {
		before := len(c.suspects)
		if err := c.dropInFlight(ctx); err != nil {
			return err
		}
		if len(c.suspects) == before {
			break
		}
	}
	return c.reportSuspects()
}

// dropInFlight reads both sides again.
func (c *comparison) dropInFlight(ctx context.Context) error {
	again := map[string][]string{}
	add := func(key, row []byte) error {
		if _, isSuspect := c.suspects[string(key)]; isSuspect {
			again[string(key)] = append(again[string(key)], string(row))
		}
		return nil
	}
	for side := range Roles {
		if err := c.read(ctx, side, add, func(int, *plugins.Batch) error { return nil }); err != nil {
			return err
		}
	}
	for key, first := range c.suspects {
		rows := again[key]
		slices.Sort(rows)
		_, before := sidesOf(first)
		_, now := sidesOf(rows)
		if !c.differs(rows) || !slices.Equal(before, now) {
			c.counts.InFlight++
			delete(c.suspects, key)
		}
	}
	return nil
}

// reportSuspects takes the suspects for true differences, and so all later ones.
func (c *comparison) reportSuspects() error {
	suspects := c.suspects
	c.suspects = nil
	for _, key := range slices.Sorted(maps.Keys(suspects)) {
		if err := c.compareGroup(key, suspects[key]); err != nil {
			return err
		}
	}
	return nil
}
