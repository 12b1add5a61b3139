package am

import (
	"cmp"
	"context"
	"log/slog"
	"slices"
	"sync/atomic"
	"time"

	"github.com/weft-hadoop/weft/internal/ledger/jobledger"
	"github.com/weft-hadoop/weft/internal/migrate/catalogues"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/retry"
)

// A follower compares the catalogs again after compareInterval, or after idleShare times the duration of the last
// comparison if that is longer. After a schema change it waits only changedShare times that duration.
const (
	compareInterval = time.Minute
	idleShare       = 100
	changedShare    = 10
)

// lastComparison is what a repeated run knows of the catalogs of its source and its target.
type lastComparison struct {
	// turn has a value while a comparison runs.
	turn   chan struct{}
	result atomic.Pointer[comparison]
}

type comparison struct {
	catalogues.Report
	ended time.Time
	took  time.Duration
	// isDone is false before the first comparison. isOutdated says that the source has had a schema change since.
	isDone, isOutdated bool
}

func newLastComparison() *lastComparison {
	last := &lastComparison{turn: make(chan struct{}, 1)}
	last.result.Store(&comparison{ended: time.Now()})
	return last
}

// due returns the time of the next comparison.
func (c *comparison) due() time.Time {
	if c.isOutdated {
		return c.ended.Add(changedShare * c.took)
	}
	return c.ended.Add(max(compareInterval, idleShare*c.took))
}

// Compared returns the newest comparison of the catalogs. It may be called during a round.
func (f *Following) Compared() catalogues.Report { return f.lacks.result.Load().Report }

// findLacks compares the catalogs of source and target, when all rows have arrived. Most rounds of a follower keep the
// last result.
func (m *Master) findLacks(ctx context.Context, copies func() []catalogues.Copy) {
	switch {
	case !m.o.Spec.IsCopy(), m.o.Spec.IsOfCutover: // a cut-over compares the catalogs itself
	case m.o.Following != nil:
		m.lacks = m.compareIfDue(ctx, copies, func(c *comparison) bool {
			c.isOutdated = c.isOutdated || !m.feed.HasSameCatalog() || m.mayHaveChangedTables()
			return !c.isDone || !m.feed.IsSync()
		})
	default:
		all := copies()
		m.lacks = m.compareCatalogs(ctx, all).Lacks
		if err := m.markKnownLacks(ctx, all); err != nil {
			m.o.Log.Debug("remember what the target lacks", "err", err)
		}
	}
}

// markKnownLacks marks what an earlier run has reported. A new state folder learns that from the ledger of the first table.
func (m *Master) markKnownLacks(ctx context.Context, copies []catalogues.Copy) error {
	hadList, err := m.o.Root.MarkKnownLacks(ctx, job.WithRoute(m.o.Spec.Name, m.o.Spec.Route), m.lacks)
	if err != nil || len(copies) == 0 || !slices.ContainsFunc(m.lacks, func(l job.Lack) bool { return !l.IsKnown }) {
		return err
	}
	first := slices.MinFunc(copies, func(a, b catalogues.Copy) int { return cmp.Compare(a.Spec.TableName(), b.Spec.TableName()) }).Spec
	o := jobledger.Options{Spec: first, Registry: m.o.Registry, Run: m.o.Run, Root: m.o.Root.Of(first), Log: slog.New(slog.DiscardHandler)}
	return jobledger.With(ctx, o, func(t *jobledger.Target) error {
		areKnown, err := t.RememberLacks(ctx, m.lacks)
		for i := range m.lacks {
			m.lacks[i].IsKnown = m.lacks[i].IsKnown || areKnown && !hadList
		}
		return err
	})
}

// mayHaveChangedTables reports whether the run may have created or altered a table. It follows the runs of all tables.
func (m *Master) mayHaveChangedTables() bool {
	if !m.o.Spec.HasTables() {
		return !m.feed.IsIdle("")
	}
	return len(m.tables.list.New) > 0 ||
		slices.ContainsFunc(m.tables.summary.tables, func(t job.TableResult) bool { return t.SchemaChanges != nil && len(t.SchemaChanges.Steps) > 0 })
}

func (m *Master) compareCatalogs(ctx context.Context, copies []catalogues.Copy) catalogues.Report {
	report := catalogues.Compare(ctx, catalogues.Options{Spec: m.o.Spec, Run: m.o.Run, Registry: m.o.Registry, Log: m.o.Log}, copies)
	report.Lacks = job.MaskLacks(report.Lacks, m.o.Mask)
	return report
}

// compareIfDue renews the comparison of a repeated run, and returns its list; nil if it keeps the last one. isUrgent may
// change the last comparison, and says that the next one cannot wait.
func (m *Master) compareIfDue(ctx context.Context, copies func() []catalogues.Copy, isUrgent func(*comparison) bool) []job.Lack {
	last := m.o.Following.lacks
	select {
	case last.turn <- struct{}{}:
		defer func() { <-last.turn }()
	case <-ctx.Done():
		return nil
	}
	c, began := *last.result.Load(), time.Now()
	defer last.result.Store(&c)
	if !isUrgent(&c) && began.Before(c.due()) {
		return nil
	}
	report := m.compareCatalogs(ctx, copies())
	if ctx.Err() != nil {
		return nil
	}
	if report.IsPartial && c.isDone { // what it could not compare is still missing
		isUnknown := func(l job.Lack) bool { return l.Kind == job.LackUnknown }
		report.Lacks = append(report.Lacks[:1], slices.DeleteFunc(slices.Clone(c.Lacks), isUnknown)...)
		report.Checks = c.Checks
	}
	c = comparison{Report: report, ended: time.Now(), took: time.Since(began), isDone: true}
	return c.Lacks
}

// watchLacks compares the catalogs while a round only streams, which may last for days. The stream notices neither a
// new routine of the source, nor an object that the user makes in the target.
func (m *Master) watchLacks(ctx context.Context) {
	const shortestPause = time.Second
	for retry.Sleep(ctx, max(time.Until(m.o.Following.lacks.result.Load().due()), shortestPause)) == nil {
		answer := make(chan func() []catalogues.Copy, 1)
		m.post(func() {
			defer close(answer)
			if t := &m.tables; t.isPrepared && len(t.active)+len(t.waiting) == 0 && m.feed.IsSync() {
				tables := t.list.Tables
				answer <- func() []catalogues.Copy { return catalogues.CopiesOf(m.o.Spec, tables) }
			}
		})
		select {
		case copies := <-answer:
			if copies != nil {
				m.compareIfDue(ctx, copies, func(*comparison) bool { return false })
			}
		case <-ctx.Done():
		}
	}
}
