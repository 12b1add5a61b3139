package tablesync

import (
	"bytes"
	"context"
	"errors"
	"slices"

	"github.com/weft-hadoop/weft/plugins"
)

// Many tables only grow and change. Numbers prove that without the keys of the target: if no key of the source repeats,
// and the target has as many rows as the slots have found in it, then it has no other row.

// countWithoutDeletes returns the changes of a run that has read all rows; nil unless it is certain that it deletes none.
func (r *Run) countWithoutDeletes(ctx context.Context, units []plugins.Manifest) (*plugins.Changes, error) {
	count := r.info().CountStaged
	if count == nil || r.reads != plugins.ReadsAllRows || r.plan.Checksums != nil {
		return nil, nil
	}
	found, err := count(ctx)
	written := countersOf(slices.Values(units)).RowsWritten
	if err != nil || found == nil || found.Inserted+found.Updated+found.Unchanged != written {
		return nil, err
	}
	equal, err := r.countEqualIfAscending(ctx, units)
	if errors.Is(err, errUnordered) {
		return nil, nil
	}
	if err != nil || equal != found.Unchanged {
		return nil, err
	}
	return found, r.Confirm(ctx)
}

var errUnordered = errors.New("the keys do not ascend")

// countEqualIfAscending counts the rows that the slots have found equal. It returns errUnordered unless the keys of each
// unit ascend, and no two units overlap.
func (r *Run) countEqualIfAscending(ctx context.Context, units []plugins.Manifest) (equal int64, _ error) {
	type keyRange struct{ first, last []byte }
	var ranges []keyRange
	for _, unit := range units {
		var own keyRange
		err := r.keys.readKeys(ctx, unit, func(key []byte, before plugins.RowState) error {
			if own.first == nil {
				own.first = bytes.Clone(key)
			} else if bytes.Compare(own.last, key) >= 0 {
				return errUnordered
			}
			own.last = append(own.last[:0], key...)
			if before == plugins.RowEqual {
				equal++
			}
			return nil
		})
		if err != nil {
			return 0, err
		}
		if own.first != nil {
			ranges = append(ranges, own)
		}
	}
	slices.SortFunc(ranges, func(a, b keyRange) int { return bytes.Compare(a.first, b.first) })
	for i := 1; i < len(ranges); i++ {
		if bytes.Compare(ranges[i-1].last, ranges[i].first) >= 0 {
			return 0, errUnordered
		}
	}
	return equal, nil
}
