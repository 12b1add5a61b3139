package follow

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// An endless stream asks the source for the end of its log each second. When it has passed that end, the target is
// current as of the question. That needs no common clock, and also holds while nothing changes.

const (
	probeInterval = time.Second
	// choreInterval is how often a stream does the work that no row waits for: the position of an idle stream, counters, retention and
	// altered targets.
	choreInterval = 10 * time.Second
	// unrelatedOffsets is how far the log may grow without a position, about a megabyte. The source keeps that much.
	unrelatedOffsets = 1 << 21
	// maxProbes limits the unanswered probes of a stream that is behind.
	maxProbes = 3600
)

// progress is how far a stream has come.
type progress struct {
	// stored is the position in the target, and seen follows all that the target has got from queries.
	stored, seen cdc.Position
	// storedAt is the last commit, changedAt the last one with a change, and choresAt the last call of doChores.
	storedAt, changedAt, choresAt time.Time
	// reached is as far as the target has the log, and offset is its cdc.Offset. The auditor reads that too.
	reached cdc.Position
	offset  atomic.Uint64
	probes  []probe
	// hasInspected says that the control log knows the tables.
	hasInspected bool
}

type probe struct {
	sent time.Time
	end  cdc.Offset
}

// isDueToStore reports whether a position without any change is worth a transaction.
func (p *progress) isDueToStore(position cdc.Position) bool {
	return position != p.stored && time.Since(p.storedAt) >= choreInterval
}

// reach notes that the target has all changes before an offset.
func (f *Follower) reach(offset cdc.Offset) {
	p := &f.progress
	p.offset.Store(uint64(offset))
	var asOf time.Time
	for len(p.probes) > 0 && p.probes[0].end <= offset {
		asOf, p.probes = p.probes[0].sent, p.probes[1:]
	}
	f.change(func(s *job.StreamState) {
		if !asOf.IsZero() {
			s.AsOf = asOf.UTC()
		}
		if len(p.probes) == 0 && time.Since(p.changedAt) > max(f.o.Task.Every, probeInterval) {
			s.DelayMillis = 0
		}
	})
}

// probe returns errEnded if the catalogue has changed.
func (f *Follower) probe(ctx context.Context) error {
	p, sent := &f.progress, time.Now()
	found, err := f.control.Probe(ctx)
	if err != nil {
		return err
	}
	if found.Catalogue != f.o.Task.Catalogue {
		f.change(func(s *job.StreamState) { s.IsRedefined = true })
		return errEnded
	}
	if found.End == 0 {
		if found.End, err = f.endOffset(ctx); err != nil {
			return err
		}
	}
	if len(p.probes) < maxProbes {
		p.probes = append(p.probes, probe{sent, found.End})
	}
	f.reach(cdc.Offset(p.offset.Load()))
	if time.Since(p.choresAt) < choreInterval {
		return nil
	}
	p.choresAt = time.Now()
	return f.doChores(ctx, found.End)
}

// endOffset asks for the end of a log whose probe does not tell it.
func (f *Follower) endOffset(ctx context.Context) (cdc.Offset, error) {
	if !f.progress.hasInspected {
		var sources []cdc.Table
		for _, t := range f.tables {
			sources = append(sources, t.Shards...)
		}
		if _, err := f.control.Inspect(ctx, sources); err != nil {
			return 0, err
		}
		f.progress.hasInspected = true
	}
	end, err := f.control.End(ctx)
	return f.offsetOf(end), err
}

func (f *Follower) doChores(ctx context.Context, end cdc.Offset) error {
	if stored := f.progress.stored; stored != "" && end > f.offsetOf(stored)+unrelatedOffsets {
		if _, err := f.control.End(ctx); err != nil { // the stream gets a position, although no table of it changes
			return err
		}
	}
	retention, err := f.control.Retention(ctx)
	if err != nil {
		return err
	}
	f.change(func(s *job.StreamState) { s.Retention = retention })
	if err := f.moveCounters(ctx); err != nil {
		return err
	}
	return f.checkOpenTables(ctx)
}
