package changelog

import (
	"context"
	"strings"

	"github.com/weft-hadoop/weft/plugins/cdc"
)

// ExactSnapshot is the snapshot of a run that has got all its rows from the log. So its target has no change that
// follows its position.
const ExactSnapshot Snapshot = "exact"

const boundPrefix = "before "

// SnapshotBefore returns a snapshot of which it is only known that it has seen no change from a position on.
func SnapshotBefore(p cdc.Position) Snapshot { return Snapshot(boundPrefix + p) }

// BoundOf returns the position from which SnapshotBefore has made a snapshot; "" for any other snapshot.
func BoundOf(s Snapshot) cdc.Position {
	if p, ok := strings.CutPrefix(string(s), boundPrefix); ok {
		return cdc.Position(p)
	}
	return ""
}

// has reports whether the target has a change already, if that is known. The transaction of the change begins at the offset.
func (o Overlap) has(snapshots SnapshotChecker, at cdc.Offset, c *cdc.Change) (isCopied, isKnown bool) {
	switch {
	case at >= o.End || o.Snapshot == ExactSnapshot:
		return false, true
	case o.Snapshot == "" || BoundOf(o.Snapshot) != "":
		return false, false
	}
	return snapshots.IsInSnapshot(o.Snapshot, at, c)
}

// OverlapFilter is a log that leaves out the changes which a target has already. A table without a key needs that,
// because it would take them twice.
type OverlapFilter struct {
	cdc.Log
	// Snapshots is nil if the log gives no table a snapshot.
	Snapshots SnapshotChecker
	// Overlaps has an entry for each table that is read.
	Overlaps map[cdc.Table]Overlap

	isUncertain map[cdc.Table]bool
}

// Read implements cdc.Log.
func (f *OverlapFilter) Read(ctx context.Context, r cdc.Request, sink cdc.Sink) error {
	if f.isUncertain == nil {
		f.isUncertain = map[cdc.Table]bool{}
	}
	filtered := &overlapSink{Sink: sink, filter: f, tables: r.Tables}
	for _, t := range r.Tables {
		filtered.overlaps = append(filtered.overlaps, f.Overlaps[t.Table])
	}
	return f.Log.Read(ctx, r, filtered)
}

// PassedOnlyNew reports whether the target certainly has none of the changes that the reads have passed for a table.
func (f *OverlapFilter) PassedOnlyNew(t cdc.Table) bool { return !f.isUncertain[t] }

// overlapSink is the sink of one read of an OverlapFilter. Its lists have an entry for each table of the request.
type overlapSink struct {
	cdc.Sink
	filter   *OverlapFilter
	tables   []cdc.TableRequest
	overlaps []Overlap
	// at is where the open transaction begins.
	at cdc.Offset
}

// Add implements cdc.Sink.
func (s *overlapSink) Add(table int, c *cdc.Change) error {
	isCopied, isKnown := s.overlaps[table].has(s.filter.Snapshots, s.at, c)
	if isCopied {
		return nil
	}
	if !isKnown {
		s.filter.isUncertain[s.tables[table].Table] = true
	}
	return s.Sink.Add(table, c)
}

// Commit implements cdc.Sink.
func (s *overlapSink) Commit(at cdc.Offset, position func() cdc.Position) error {
	s.at = at
	return s.Sink.Commit(at, position)
}
