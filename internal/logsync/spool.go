package logsync

import (
	"context"
	"math"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/logsync/cascades"
	"github.com/weft-hadoop/weft/internal/tablesync"
	"github.com/weft-hadoop/weft/internal/tablesync/decide"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// fill spools the changes of some tables. It leaves out those that their targets have already, and adds the keys of the
// rows that cascades have reached.
func (s *Sync) fill(ctx context.Context, log cdc.Log, in *inspection, all decide.Ways, starts []changelog.Start) error {
	o := cascades.Options{Run: s.o.Run, Registry: s.o.Registry, Log: s.o.Log, LogRange: in.LogRange, Spool: s.o.Spec.Spool}
	o.Continues = func(i int) bool {
		table, _ := decide.Decide(all[i].Table, tablesync.Spooled(in.Parts[s.tables[i].name]))
		return table.State != decide.Comparing && table.State != decide.Stopped
	}
	filter := &changelog.OverlapFilter{Overlaps: map[cdc.Table]changelog.Overlap{}}
	filter.Snapshots, _ = log.(changelog.SnapshotChecker)
	for i, t := range s.tables {
		cursor := in.stored[i].Log
		table := cascades.Table{Name: t.name, Spec: t.spec, Shards: t.shards, Cursor: cursor, Written: cursor}
		if known, ok := s.o.Rounds.lookUp(s.digest, t.name); ok && known.written != nil {
			table.Written = *known.written
		}
		o.Tables = append(o.Tables, table)
		for _, shard := range t.shards {
			filter.Overlaps[shard] = overlapOf(log, in.stored[i], in.End)
		}
	}
	watcher := cascades.Watch(o, log, starts)
	filter.Log = watcher
	if err := in.Fill(ctx, filter, s.o.Spec.Spool, starts); err != nil {
		return err
	}
	for _, start := range starts {
		in.Parts[start.Name].AreNew = len(start.Shards) == 1 && filter.PassedOnlyNew(start.Shards[0])
	}
	return watcher.Follow(ctx)
}

// overlapOf returns the part of the log whose changes a target with a position may have already.
func overlapOf(log cdc.Log, stored tablesync.Position, end cdc.Position) changelog.Overlap {
	if stored.Log.At == "" || stored.Log.IsExact {
		return changelog.Overlap{}
	}
	overlap := changelog.Overlap{End: math.MaxUint64}
	if stored.Log.Seen != "" {
		if seen, ok := log.OffsetOf(cdc.Position(stored.Log.Seen), end); ok {
			overlap.End = seen
		}
	}
	// The snapshot of a query means nothing after a failover. After a killed stream it may be so old that the server
	// has used its transaction ids again.
	_, isOfThisServer := log.OffsetOf(cdc.Position(stored.Log.At), end)
	isAfterKilledStream := stored.Log.Seen == "" && stored.Log.Job != ""
	if isOfThisServer && !isAfterKilledStream || stored.Snapshot == changelog.ExactSnapshot {
		overlap.Snapshot = stored.Snapshot
	}
	return overlap
}
