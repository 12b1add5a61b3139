package rowdiff

import (
	"context"
	"encoding/hex"
	"maps"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/tablesync/rowkey"
	"github.com/weft-hadoop/weft/plugins"
)

// rowsByKey has the rows of one side under the keys of suspects.
type rowsByKey map[string][]string

// keysPerLookUp is the number of keys that one query asks for.
const keysPerLookUp = 500

// reread returns the rows of the suspects. It reads the whole side if that cannot look them up.
func (c *comparison) reread(ctx context.Context, side int) (rowsByKey, error) {
	found, err := c.lookUp(ctx, side)
	if found != nil || err != nil {
		return found, err
	}
	found = rowsByKey{}
	return found, c.collect(ctx, side, c.Sides[side].Read, found, func(key []byte) bool { return c.suspects[string(key)] != nil })
}

// lookUp returns the rows of the suspects, or nil if the side cannot look them up.
func (c *comparison) lookUp(ctx context.Context, side int) (rowsByKey, error) {
	if !c.canLookUp(side) {
		return nil, nil
	}
	found := rowsByKey{}
	for keys := range slices.Chunk(slices.Sorted(maps.Keys(c.suspects)), keysPerLookUp) {
		selection, ok := c.selectionOf(side, keys)
		if !ok {
			return nil, nil
		}
		read := func(ctx context.Context, visit func(*plugins.Batch) error) error {
			return c.Sides[side].LookUp(ctx, selection, visit)
		}
		isAsked := func(key []byte) bool { // a server also returns the rows that only its collation takes for equal
			_, ok := slices.BinarySearch(keys, string(key))
			return ok
		}
		// A server may refuse a key of the other side, such as a text that is no UUID. A whole read shows any other failure.
		if c.collect(ctx, side, read, found, isAsked) != nil {
			c.Sides[side].LookUp = nil
			return nil, ctx.Err()
		}
	}
	return found, nil
}

// collect adds the rows with wanted keys to found.
func (c *comparison) collect(ctx context.Context, side int, read ReadFunc, found rowsByKey, isWanted func(key []byte) bool) error {
	add := func(key, row []byte) error {
		if isWanted(key) {
			found[string(key)] = append(found[string(key)], string(row))
		}
		return nil
	}
	return c.read(ctx, side, read, add, func(int, *plugins.Batch) error { return nil })
}

// canLookUp reports whether the canonical text of a key tells the values that a side stores.
func (c *comparison) canLookUp(side int) bool {
	isConverted := func(p Pair) bool {
		return takesKindOf(c.Sides[side].Columns[p[side]].Kind, c.Sides[1-side].Columns[p[1-side]].Kind, side == Target)
	}
	return c.Sides[side].LookUp != nil && len(c.Key) > 0 && !c.hasRespelledKeys && !slices.ContainsFunc(c.Key, isConverted)
}

// selectionOf returns false if a key is no value of the side's columns.
func (c *comparison) selectionOf(side int, keys []string) (s plugins.RowSelection, ok bool) {
	var columns []plugins.Column
	for _, p := range c.Key {
		s.Columns = append(s.Columns, p[side])
		columns = append(columns, plugins.Column{Kind: c.Sides[side].Columns[p[side]].Kind, Nullable: true})
	}
	s.Values = plugins.NewBatch(columns)
	for _, key := range keys {
		for i, text := range rowkey.Values(key) {
			if !appendCanonical(&s.Values.Columns[i], text) {
				return s, false
			}
		}
		s.Values.Rows++
	}
	return s, true
}

// appendCanonical appends the value that has a canonical text. It returns false if the vector cannot hold one.
func appendCanonical(v *plugins.Vector, text *string) bool {
	switch {
	case text == nil:
		v.AppendNull()
		return true
	case v.Kind == plugins.KindBytes:
		data, err := hex.DecodeString(strings.TrimPrefix(*text, bytesPrefix))
		v.AppendBytes(data)
		return err == nil
	}
	return plugins.ParseText(v, []byte(*text)) == nil
}
