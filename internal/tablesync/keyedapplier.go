package tablesync

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/support/parallel"
	"github.com/weft-hadoop/weft/plugins"
)

// A keyed store has no transactions, but each change can be applied twice. So its stream works like this:
//
//	Apply   writes the rows at once, and holds the deletes back for the guard against mass deletes
//	Commit  deletes, and now and then stores the cursors
//	Finish  stores all cursors, and takes the tables out of the stream
//
// After a kill, the next stream repeats the changes since the stored cursor.

// keyedStores is the changelog.Target of all writers with plugins.SyncInfo.TakesStream.
type keyedStores struct{}

// StreamDatabase implements changelog.Target. Each table has its own connection, so one applier serves all.
func (keyedStores) StreamDatabase() string { return "keyed stores" }

// OpenApplier implements changelog.Target.
func (keyedStores) OpenApplier(context.Context) (changelog.Applier, error) {
	return &keyedApplier{cursors: map[string]*ownCursor{}, storedAllAt: time.Now()}, nil
}

const (
	// tablesAtOnce is the number of tables that are changed at the same time.
	tablesAtOnce = 8
	// A record may be part of the state of a whole cluster, so it is written rarely. storeChangedEvery limits what a
	// stream repeats after a kill, and storeAllEvery the log that the source keeps.
	storeChangedEvery = 10 * time.Second
	storeAllEvery     = time.Minute
	// stopGrace is how long a request may go on when the stream is stopped. An abandoned one could overtake a later write.
	stopGrace = 10 * time.Second
)

// keyedApplier implements changelog.Applier.
type keyedApplier struct {
	// cursors has one for each table, by the name of its target.
	cursors     map[string]*ownCursor
	tables      []*keyedTable
	storedAllAt time.Time
}

// ForeignKeyIDs implements changelog.Applier. A keyed store has no foreign keys.
func (a *keyedApplier) ForeignKeyIDs(context.Context, plugins.Writer) ([]string, error) {
	return nil, nil
}

// Own implements changelog.Applier. No lock outlasts a request.
func (a *keyedApplier) Own(context.Context, string) {}

// Evict implements changelog.Applier.
func (a *keyedApplier) Evict(context.Context, string) {}

// LocksDatabase implements changelog.Applier.
func (a *keyedApplier) LocksDatabase() bool { return false }

// Begin implements changelog.Applier.
func (a *keyedApplier) Begin(context.Context) error { return nil }

// Close implements changelog.Applier. The writers have the connections.
func (a *keyedApplier) Close() {}

// withGrace returns a context that ends stopGrace after another one.
func withGrace(parent context.Context) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(context.WithoutCancel(parent))
	forget := context.AfterFunc(parent, func() { time.AfterFunc(stopGrace, cancel) })
	return ctx, func() {
		forget()
		cancel()
	}
}

// forEach uses several items at a time. A failure interrupts none of the others.
func forEach[T any](ctx context.Context, items []T, use func(context.Context, T) error) error {
	lasting, cancel := withGrace(ctx)
	defer cancel()
	failures := make([]error, len(items))
	err := parallel.Each(lasting, tablesAtOnce, items, func(ctx context.Context, i int, item T) error {
		failures[i] = use(ctx, item)
		return nil
	})
	for _, failure := range failures {
		if failure != nil {
			return failure
		}
	}
	return err
}

// Apply implements changelog.Applier.
func (a *keyedApplier) Apply(ctx context.Context, tables []*changelog.TableChanges) error {
	return forEach(ctx, tables, func(ctx context.Context, changes *changelog.TableChanges) error {
		t := changes.Table.(*keyedTable)
		return t.blame(t.apply(ctx, changes))
	})
}

// Commit implements changelog.Applier.
func (a *keyedApplier) Commit(ctx context.Context) (hasStoredAll bool, _ error) {
	deleting := slices.DeleteFunc(slices.Clone(a.tables), func(t *keyedTable) bool { return len(t.held) == 0 })
	err := forEach(ctx, deleting, func(ctx context.Context, t *keyedTable) error { return t.blame(t.deleteHeld(ctx)) })
	if err != nil {
		return false, err
	}
	hasStoredAll = time.Since(a.storedAllAt) >= storeAllEvery
	if hasStoredAll {
		a.storedAllAt = time.Now()
	}
	var due []*ownCursor
	for _, c := range a.cursors {
		c.commit()
		if hasStoredAll || c.isDue() {
			due = append(due, c)
		}
	}
	return hasStoredAll, forEach(ctx, due, func(ctx context.Context, c *ownCursor) error { return c.store(ctx) })
}

// Finish implements changelog.Applier.
func (a *keyedApplier) Finish(ctx context.Context) error {
	notShown := forEach(ctx, a.tables, func(ctx context.Context, t *keyedTable) error { return t.show(ctx) })
	notReleased := forEach(ctx, slices.Collect(maps.Values(a.cursors)), func(ctx context.Context, c *ownCursor) error {
		return c.release(ctx)
	})
	return cmp.Or(notShown, notReleased)
}
