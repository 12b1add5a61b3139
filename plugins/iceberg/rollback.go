package iceberg

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/weft-hadoop/weft/internal/ledger"
)

// A rollback does not reach the ledger, which is beside the snapshots. The run id and the time of a load give the id of its
// snapshot. So the history of the branch main shows whether the table still has that load.

// pickedSummary names the snapshot that a cherry-pick has applied again.
const pickedSummary = "source-snapshot-id"

// snapshotIDOf returns the id of the snapshot that a plan commits to a table.
func snapshotIDOf(table, run string, planned time.Time) int64 {
	sum := sha256.Sum256(fmt.Appendln(nil, table, run, planned.UnixMicro()))
	return int64(binary.BigEndian.Uint64(sum[:]) >> 1)
}

// findRolledBack implements ledger.Home.FindRolledBack. The known metadata may be older than a load, so it only raises a suspicion.
func (s *ledgerStore) findRolledBack(ctx context.Context, loads []ledger.Load) ([]ledger.Load, error) {
	if s.table == nil || len(s.table.rolledBack(s.writer.fullName(), loads)) == 0 {
		return nil, nil
	}
	s.writer.shared.reloadNext()
	m, err := s.writer.catalog.load(ctx)
	if m == nil {
		return nil, err
	}
	s.table = m
	return m.rolledBack(s.writer.fullName(), loads), nil
}

// rolledBack returns the committed loads whose snapshots are certainly no ancestors of the current one.
func (m *metadata) rolledBack(table string, loads []ledger.Load) (lost []ledger.Load) {
	line := m.ancestorsOf(m.Current)
	if len(line) == 0 { // the rules for an empty target apply
		return nil
	}
	isApplied, hasRun := map[int64]bool{}, map[string]bool{}
	for _, s := range line {
		isApplied[s.ID], hasRun[s.Summary[runSummary]] = true, true
		if picked, err := strconv.ParseInt(s.Summary[pickedSummary], 10, 64); err == nil {
			isApplied[picked] = true
		}
	}
	idOf := func(l ledger.Load) int64 { return snapshotIDOf(table, l.Run, l.Planned) }
	var inLine []ledger.Load
	for _, l := range loads {
		if id := idOf(l); l.State == ledger.Committed && slices.ContainsFunc(line, func(s *snapshot) bool { return s.ID == id }) {
			inLine = append(inLine, l)
		}
	}
	for _, l := range loads {
		if l.State != ledger.Committed || isApplied[idOf(l)] {
			continue
		}
		var isLost bool
		if own := m.snapshot(idOf(l)); own != nil {
			isLost = m.isBeside(own, line)
		} else { // it has expired, or the table has had another name. A sync may commit no snapshot
			followsLine := slices.ContainsFunc(inLine, func(earlier ledger.Load) bool { return earlier.Number <= l.Seen })
			isLost = followsLine && !hasRun[l.Run] && l.Mode != ledger.Sync && l.Counters.RowsWritten > 0
		}
		if isLost {
			lost = append(lost, l)
		}
	}
	return lost
}

// isBeside reports whether a snapshot that a history lacks cannot be an ancestor from before its expired part.
func (m *metadata) isBeside(own *snapshot, line []*snapshot) bool {
	oldest := line[len(line)-1]
	if own.Sequence > oldest.Sequence {
		return true
	}
	// Version 1 has no sequence numbers. Two histories with a common parent have parted.
	parentOf := func(s *snapshot) int64 { return *cmp.Or(s.Parent, new(int64(noSnapshot))) }
	isShared := map[int64]bool{}
	for _, s := range line {
		isShared[s.ID], isShared[parentOf(s)] = true, true
	}
	delete(isShared, noSnapshot)
	return slices.ContainsFunc(m.ancestorsOf(own.ID), func(s *snapshot) bool { return isShared[parentOf(s)] })
}
