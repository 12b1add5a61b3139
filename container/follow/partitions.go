package follow

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/tablesync"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// A stream with an end follows the upkeep of partitions. It commits only at its end then, together with the new list.

// beginMaintenance deletes the ranges of the partitions that are gone without a trace in the log. The log has no later change
// of their rows.
func (f *Follower) beginMaintenance(ctx context.Context) error {
	for _, t := range f.tables {
		if !t.NeedsMaintenance {
			continue
		}
		f.open.notBefore = f.offsetOf(f.o.Task.End)
		if len(t.Dropped) == 0 {
			continue
		}
		if err := f.prepareBeforeMore(ctx, []*table{t}); err != nil {
			return err
		}
		if err := f.deleteRanges(ctx, t, t.Dropped); err != nil {
			return err
		}
	}
	return nil
}

// followPartitions applies a statement of the log.
func (f *Follower) followPartitions(ctx context.Context, t *table, c *cdc.Change) error {
	if !t.NeedsMaintenance || t.Partitions == nil {
		return leaveError{t, errors.New("its partitions have just changed")}
	}
	dropped, err := t.Partitions.Follow(c)
	if err != nil {
		return leaveError{t, err}
	}
	return f.deleteRanges(ctx, t, dropped)
}

func (f *Follower) deleteRanges(ctx context.Context, t *table, ranges []cdc.Range) error {
	if len(ranges) == 0 {
		return nil
	}
	column, ok := t.plan.Columns[strings.ToLower(t.Partitions.Column)]
	if !ok {
		return leaveError{t, errors.New("a partition was dropped, and the target lacks its column as it is")}
	}
	if err := f.begin(ctx); err != nil {
		return err
	}
	for _, r := range ranges {
		rows, err := t.target.DeleteRange(ctx, column, r)
		if err != nil {
			return blame(ctx, t, err)
		}
		f.count(t, plugins.Changes{Deleted: rows})
	}
	return nil
}

// endMaintenance stores the new lists in the last transaction.
func (f *Follower) endMaintenance(ctx context.Context) error {
	for _, t := range slices.DeleteFunc(slices.Clone(f.tables), func(t *table) bool { return !t.NeedsMaintenance }) {
		if err := tablesync.StorePartitions(ctx, t.cursor.stored, t.Entry, t.StreamedTable.State); err != nil {
			return err
		}
	}
	return nil
}
