package tablesync

import (
	"context"
	"errors"
	"iter"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/tablesync/rowkey"
	"github.com/weft-hadoop/weft/plugins"
)

// DirtyRows are the rows that a sync by log has left out. The target keeps their old versions, and the position stays valid.
// Later runs look these rows up in the source, and try them again.
type DirtyRows struct {
	// Keys has a text of rowkey.Key for each row.
	Keys [][]byte `json:"keys"`
	// Tried is when the run was planned that has last met them.
	Tried time.Time `json:"tried"`
	// CleanRows counts the other rows among which the error limit has tolerated them. A later try counts those too, because
	// it would otherwise exceed each percentage.
	CleanRows int64 `json:"clean_rows"`
}

// The record of a table has room for this many keys and bytes. With more, the next sync compares the table.
const (
	maxDirtyKeys     = 1000
	maxDirtyKeyBytes = 12 << 10
)

var errTooManyKeys = errors.New("the record has no room for the keys of the dirty rows")

// KeyTexts returns the keys as strings. d may be nil.
func (d *DirtyRows) KeyTexts() (keys []string) {
	if d == nil {
		return nil
	}
	for _, key := range d.Keys {
		keys = append(keys, string(key))
	}
	return keys
}

// nextPosition returns the position that a successful run stores, which is nil if the sync has none. Its dirty rows make
// it invalid, unless a later run can find them by their keys.
func (r *Run) nextPosition(ctx context.Context, units iter.Seq[plugins.Manifest]) (*Position, error) {
	next, counters := r.plan.Next, countersOf(units)
	switch {
	case next == nil || counters.RowsDirty == 0:
		return next, nil
	case next.Replays: // nobody can correct a record of a topic
		return next, nil
	case next.Log.At == "" || r.plan.LacksDirtyKeys:
		return &Position{WhyInvalid: "the last sync had dirty rows", IsInvalidByDirtyRows: true}, nil
	case !r.plan.Table.HasKey && r.plan.Table.Key == nil: // no old version can stay, and only a comparison could find the row again
		next = new(*next)
		next.LacksRows = true
		return next, nil
	}
	keys, err := r.dirtyKeys(ctx, slices.Collect(units))
	switch {
	case errors.Is(err, errUnknownKey):
		return &Position{WhyInvalid: "the last sync had a dirty row whose key is unknown", IsInvalidByDirtyRows: true}, nil
	case errors.Is(err, errTooManyKeys):
		return &Position{WhyInvalid: "the last sync had too many dirty rows to remember their keys", IsInvalidByDirtyRows: true}, nil
	case err != nil || len(keys) == 0:
		return next, err
	}
	next = new(*next)
	next.DirtyRows = &DirtyRows{Keys: keys, Tried: r.o.Plan.Created, CleanRows: r.o.Plan.UnreadRows + counters.RowsRead - counters.RowsDirty}
	return next, nil
}

func (r *Run) dirtyKeys(ctx context.Context, units []plugins.Manifest) (keys [][]byte, _ error) {
	if r.plan.KeyInSource == nil { // the source cannot look a computed key up, and a hidden one must not be stored
		return nil, errUnknownKey
	}
	var key rowkey.Key
	for n, i := range r.plan.Table.Key {
		key = append(key, rowkey.KeyColumn{Index: n, Scale: r.o.Plan.Columns[i].Scale})
	}
	size := 0
	err := r.eachDirtyKey(ctx, units, func(b *plugins.Batch) error {
		for row := range b.Rows {
			keys = append(keys, key.Append(nil, b, row))
			size += len(keys[len(keys)-1])
		}
		if len(keys) > maxDirtyKeys || size > maxDirtyKeyBytes {
			return errTooManyKeys
		}
		return nil
	})
	return keys, err
}
