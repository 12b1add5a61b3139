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

// KeepsEachRow reports whether a count of the target says something about the runs of a job. That holds only for SQL databases,
// because the other stores may merge or expire rows by themselves.
func KeepsEachRow(spec *job.Spec, writer *abilities.Writer) bool {
	mayMergeRows := spec.Setting.MergeDuplicateKeys || plugins.DeliveryOf(writer).Repeat == plugins.RepeatSkips || spec.Writer.Has("postSql")
	return writer.SchemaKeeper != nil && !mayMergeRows && SharesPositions(spec)
}

// HasLostMostRows reports whether an existing target has fewer than half as many rows as one run has written there. An owner
// who erases single rows or purges old ones does not cause that.
func HasLostMostRows(ctx context.Context, spec *job.Spec, writer *abilities.Writer, written int64) (bool, error) {
	info := plugins.TargetInfoOf(writer)
	if written < leastCountedRows || info.Sync.CountRows == nil || !KeepsEachRow(spec, writer) {
		return false, nil
	}
	least := min(written/2, mostCountedRows)
	rows, err := info.Sync.CountRows(ctx, least)
	return rows < least && err == nil, err
}
