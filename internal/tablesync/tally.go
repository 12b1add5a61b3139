package tablesync

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/support/spill"
	"github.com/weft-hadoop/weft/internal/tablesync/rowkey"
	"github.com/weft-hadoop/weft/plugins"
)

// compareKeys finds the deleted rows of a plugins.KeyedTarget, and refuses a mass delete.
func (r *Run) compareKeys(ctx context.Context, units []plugins.Manifest) (_ plugins.KeyDifference, err error) {
	t := new(tally)
	defer func() {
		if err != nil {
			_ = t.close() // its files have no names
		}
	}()
	counted, err := r.countWithoutDeletes(ctx, units)
	if err != nil {
		return plugins.KeyDifference{}, err
	}
	if counted != nil {
		return plugins.KeyDifference{Changes: *counted, EachDeleted: t.eachDeleted, Close: t.close}, nil
	}
	seen, err := r.tallySource(ctx, t, units)
	if err != nil {
		return plugins.KeyDifference{}, err
	}
	if r.reads == plugins.ReadsRecentRows {
		t.changes = seen
	} else if err := r.tallyTarget(ctx, t, units); err != nil {
		return plugins.KeyDifference{}, err
	}
	t.changes.Unchanged += r.EqualRows()
	if r.deleter != nil {
		seen.Deleted = t.changes.Deleted
		t.changes = seen
	}
	return plugins.KeyDifference{Changes: t.changes, Kept: t.kept, EachDeleted: t.eachDeleted, Close: t.close}, r.checkDeletes(ctx, t.changes)
}

// tallySource adds the keys of the units. It returns what the slots have seen of their rows.
func (r *Run) tallySource(ctx context.Context, t *tally, units []plugins.Manifest) (seen plugins.Changes, _ error) {
	counts := [...]*int64{plugins.RowMissing: &seen.Inserted, plugins.RowDifferent: &seen.Updated, plugins.RowEqual: &seen.Unchanged,
		plugins.RowPostponed: &seen.Inserted}
	for _, unit := range units {
		err := r.keys.readKeys(ctx, unit, func(key []byte, before plugins.RowState) error {
			*counts[before]++
			switch {
			case r.reads == plugins.ReadsRecentRows:
				return nil
			case before == plugins.RowEqual || r.deleter != nil && before != plugins.RowPostponed: // there the slot has made it equal
				return t.add(equalRow, key, key)
			}
			return t.add(differentRow, key, key)
		})
		if err != nil {
			return seen, err
		}
	}
	return seen, nil
}

// tallyTarget adds the keys of the target, and counts.
func (r *Run) tallyTarget(ctx context.Context, t *tally, units []plugins.Manifest) error {
	target := r.writer.KeyedTarget
	if target == nil {
		return contractError("the methods of plugins.KeyedTarget")
	}
	d, err := r.deletions(ctx, units)
	if err != nil {
		return err
	}
	t.keepsAll = d.IsOff
	err = target.EachKey(ctx, d.Only, func(key, stored []byte) error { return t.add(targetRow, key, stored) })
	if err == nil && d.Except != nil {
		err = target.EachKey(ctx, d.Except, func(key, _ []byte) error { return t.add(dirtyRow, key, key) })
	}
	if err != nil {
		return err
	}
	if err := r.Confirm(ctx); err != nil { // the keys of a later run would look like a fault
		return err
	}
	return errors.Join(t.keys.Each(t.count), t.keys.Close())
}

// tally groups the keys of both sides on the local disk.
type tally struct {
	keys, deleted spill.Groups
	value         []byte
	keepsAll      bool

	changes plugins.Changes
	kept    int64
}

// The first byte of a value in tally.keys. The values of a key have this order.
const (
	equalRow     = 'e'
	differentRow = 'd'
	targetRow    = 't'
	dirtyRow     = 'x'
)

// add adds a key. stored is that key before it was normalized, such as with its padding.
func (t *tally) add(kind byte, key, stored []byte) error {
	t.value = append(t.value[:0], kind)
	if !bytes.Equal(key, stored) {
		t.value = append(t.value, stored...)
	}
	return t.keys.Add(key, t.value)
}

// count decides what becomes of the rows with one key.
func (t *tally) count(key string, values []string) error {
	stays := t.keepsAll
	for len(values) > 0 && values[len(values)-1][0] == dirtyRow {
		stays = true
		values = values[:len(values)-1]
	}
	if len(values) == 0 {
		return nil
	}
	switch first := values[0][0]; {
	case first == targetRow && stays:
		t.kept += int64(len(values))
	case first == targetRow:
		for _, value := range values { // a unique key may repeat a NULL
			t.changes.Deleted++
			if err := t.deleted.Add([]byte(cmp.Or(value[1:], key)), nil); err != nil {
				return err
			}
		}
	case len(values) > 1 && values[1][0] != targetRow:
		return fault.Fatal(plugins.ReasonRepeatedKey,
			remedy.Hint("name a key that is unique in all rows, with %s", remedy.Key),
			"several rows of the source have the key %s", describe(key))
	case len(values) > 2:
		return fault.Fatal(plugins.ReasonMismatch, "delete these rows, and sync again", "several rows of the target have the key %s", describe(key))
	case len(values) == 1 && first == equalRow:
		return fault.Fatal(plugins.ReasonChanged, "sync again", "the row with the key %s has left the target since it was compared", describe(key))
	case len(values) == 1:
		t.changes.Inserted++
	case first == differentRow:
		t.changes.Updated++
	default:
		t.changes.Unchanged++
	}
	return nil
}

func describe(key string) string {
	if !rowkey.IsKey(key) { // a plugin of another module may have its own form
		return fmt.Sprintf("%.60q", key)
	}
	var texts []string
	for _, value := range rowkey.Values(key) {
		texts = append(texts, *cmp.Or(value, new("NULL")))
	}
	return fmt.Sprintf("%.60q", texts)
}

// eachDeleted passes the stored keys that only the target has to visit, up to most at a time. It may be repeated.
func (t *tally) eachDeleted(most int, visit func(keys []string) error) error {
	var keys []string
	flush := func() error {
		if len(keys) == 0 {
			return nil
		}
		slices.Sort(keys)
		err := visit(keys)
		keys = keys[:0]
		return err
	}
	err := t.deleted.Each(func(key string, _ []string) error {
		keys = append(keys, key)
		if len(keys) < most {
			return nil
		}
		return flush()
	})
	if err != nil {
		return err
	}
	return flush()
}

// close releases the temporary files.
func (t *tally) close() error { return errors.Join(t.keys.Close(), t.deleted.Close()) }
