package jobledger

import (
	"context"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// A run with fewer rows than leastCountedRows proves nothing about the size of its target. mostCountedRows keeps the count cheap.
const (
	leastCountedRows = 100
	mostCountedRows  = 100_000
)

// HasLostMostRows reports whether an existing target has fewer than half as many rows as one run has written there. An owner
// who erases single rows or purges old ones does not cause that. Only SQL databases are counted, because the other stores may
// merge or expire rows by themselves.
func HasLostMostRows(ctx context.Context, spec *job.Spec, writer *abilities.Writer, written int64) (bool, error) {
	info := plugins.TargetInfoOf(writer)
	mayMergeRows := spec.Setting.MergeDuplicateKeys || info.Delivery.Repeat == plugins.RepeatSkips || spec.Writer.Has("postSql")
	if written < leastCountedRows || writer.SchemaKeeper == nil || info.Sync.CountRows == nil || mayMergeRows || !SharesPositions(spec) {
		return false, nil
	}
	least := min(written/2, mostCountedRows)
	rows, err := info.Sync.CountRows(ctx, least)
	return rows < least && err == nil, err
}
