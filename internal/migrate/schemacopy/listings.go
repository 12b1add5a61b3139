package schemacopy

import (
	"context"
	"sync"

	"github.com/weft-hadoop/weft/internal/run/job"
)

// Listings has the catalogs of both sides of a job, as its first use has read them. Steps share it to shorten a
// cut-over, because a catalog with 1,000 tables takes about a second to read. It is safe for concurrent use.
type Listings struct {
	options Options
	tables  []job.Table

	mu sync.Mutex
	// read is nil before the first use.
	read *comparison
}

// NewListings does no I/O.
func NewListings(o Options, tables []job.Table) *Listings {
	return &Listings{options: o, tables: tables}
}

// Forget is Listings.Forget with listings of its own.
func Forget(ctx context.Context, o Options, tables []job.Table) error {
	return NewListings(o, tables).Forget(ctx)
}

// use calls do with a session that has both catalogs and the current records.
// withActions counts only in the first use. Missing needs the actions, to name those that would be refused.
// It does nothing between two systems, and for a job with one table.
func (l *Listings) use(ctx context.Context, withActions bool, do func(*session) error) (err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	s := openSession(l.options, l.tables)
	if s == nil {
		return nil
	}
	defer s.close()
	if l.read == nil {
		s.withActions = withActions
		err = s.compare(ctx, l.tables)
	} else {
		s.comparison = *l.read
		err = s.readRecords(ctx)
	}
	if err != nil {
		return err
	}
	l.read = &s.comparison
	return do(s)
}
