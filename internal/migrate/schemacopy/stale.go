package schemacopy

import (
	"context"

	"github.com/weft-hadoop/weft/internal/sql/sqlschema"
)

// Stale returns the objects beside the tables that the source has lost, and that a sync without --prune keeps. The Reason
// of each says why --prune keeps it too; it is empty if --prune drops it. Stale changes nothing.
func (l *Listings) Stale(ctx context.Context) (stale []Missing, _ error) {
	err := l.use(ctx, true, func(s *session) error {
		stale = s.staleObjects()
		return nil
	})
	return stale, err
}

func (c *comparison) staleObjects() (stale []Missing) {
	unpruned := *c
	unpruned.prunes = false
	for _, o := range unpruned.plan(sqlschema.AfterRows, nil).stale {
		stale = append(stale, Missing{Kind: o.Kind, Name: o.Name, Reason: o.keptBecause})
	}
	return stale
}
