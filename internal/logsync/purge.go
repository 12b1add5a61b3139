package logsync

import (
	"context"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/support/parallel"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

const (
	// purgeEvery is how often a follower lets its targets remove deleted rows.
	purgeEvery = time.Minute
	// purgers is the number of tables that do so at the same time.
	purgers = 4
)

// purgeDeleted lets the targets remove the deleted rows that they only hide. Queries do not depend on that, so a failure
// is only a warning.
func (s *Sync) purgeDeleted(ctx context.Context, tables []table) {
	tables = slices.DeleteFunc(slices.Clone(tables), func(t table) bool { return !t.purges })
	if len(tables) == 0 || !s.o.Rounds.beginPurge() {
		return
	}
	_ = parallel.Each(ctx, purgers, tables, func(ctx context.Context, _ int, t table) error { // it fails only with its context
		err := t.spec.WithWriter(s.o.Registry, s.o.Run, s.o.Log, func(writer plugins.Writer) error {
			purger := abilities.OfWriter(writer).Purger // describe has found it
			return purger.PurgeDeleted(ctx)
		})
		if err != nil && ctx.Err() == nil {
			finding := plugins.FindingOf("", err)
			s.o.Log.Warn("deleted rows stay stored in "+t.entry+": "+finding.Text, "subject", "writer", "hint", remedy.OfFinding(finding))
		}
		return nil
	})
}

// beginPurge reports whether this round lets the targets remove deleted rows.
func (r *Rounds) beginPurge() bool {
	if r == nil {
		return true
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	isDue := time.Since(r.purgedAt) >= purgeEvery
	if isDue {
		r.purgedAt = time.Now()
	}
	return isDue
}
