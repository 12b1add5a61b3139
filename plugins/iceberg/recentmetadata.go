package iceberg

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/weft-hadoop/weft/internal/run/job"
)

// A run makes a new writer for most of its steps, and each needs the metadata of the table. So the writers of one run in
// one process share what they have loaded. A step that must see the commits of others calls reloadNext first: a commit,
// and the removal of files.

const (
	// recentAge is how long a load is shared.
	recentAge = time.Minute
	// maxRecentBytes limits the memory in a run with many tables.
	maxRecentBytes = 32 << 20
)

// recentLoads has the newest known metadata of each table. It is safe for concurrent use.
type recentLoads struct {
	mu     sync.Mutex
	tables map[string]recentLoad
	bytes  int
}

type recentLoad struct {
	run string
	at  time.Time
	// file and text are parsed for each writer, so that none can change the metadata of another.
	file string
	text []byte
	// isOwnCommit says that the catalogue has answered a commit of the run with it.
	isOwnCommit bool
	grant       storeGrant
}

func (r *recentLoads) find(table, run string) (_ recentLoad, isFound bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	known := r.tables[table]
	return known, known.text != nil && known.run == run && time.Since(known.at) < recentAge
}

// put forgets the table if the load is empty.
func (r *recentLoads) put(table string, next recentLoad) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.bytes += len(next.text) - len(r.tables[table].text)
	if r.tables == nil || r.bytes > maxRecentBytes {
		r.tables, r.bytes = map[string]recentLoad{}, len(next.text)
	}
	r.tables[table] = next
}

// sharingCatalog is the catalog of a writer.
type sharingCatalog struct {
	catalog
	loads      *recentLoads
	table, run string
	// grant is that of a REST catalogue. Other catalogues leave it empty.
	grant    *storeGrant
	mustLoad bool
}

// shareLoads lets the table share its metadata with the other writers of a run.
func (t *table) shareLoads(loads *recentLoads, run string) {
	if parent, _, isOfTable := job.CutTableRun(run); isOfTable {
		run = parent
	}
	name := fmt.Sprintf("%q", []string{t.CatalogType, t.URI, t.Warehouse, t.Username, t.Database, t.Table})
	t.shared = &sharingCatalog{catalog: t.catalog, loads: loads, table: name, run: run, grant: new(storeGrant)}
	if rest, ok := t.catalog.(*restCatalog); ok {
		t.shared.grant = &rest.storeGrant
	}
	t.catalog = t.shared
}

// reloadNext lets the next load ask the catalogue.
func (c *sharingCatalog) reloadNext() { c.mustLoad = true }

// hasJustCommitted reports whether the shared metadata is the result of a commit of the run.
func (c *sharingCatalog) hasJustCommitted() bool {
	known, isFound := c.loads.find(c.table, c.run)
	return isFound && known.isOwnCommit
}

func (c *sharingCatalog) load(ctx context.Context) (*metadata, error) {
	if known, isFound := c.loads.find(c.table, c.run); isFound && !c.mustLoad {
		if known.grant.vendedAt.After(c.grant.vendedAt) {
			*c.grant = known.grant
		}
		return parseMetadata(known.file, known.text)
	}
	m, err := c.catalog.load(ctx)
	c.mustLoad = false
	c.share(m, false)
	return m, err
}

func (c *sharingCatalog) commit(ctx context.Context, base *metadata, change change) (*metadata, error) {
	m, err := c.catalog.commit(ctx, base, change)
	c.share(m, true)
	return m, err
}

// share forgets the table if m is nil.
func (c *sharingCatalog) share(m *metadata, isOwnCommit bool) {
	var next recentLoad
	if m != nil {
		next = recentLoad{run: c.run, at: time.Now(), file: m.file, text: m.text, isOwnCommit: isOwnCommit, grant: *c.grant}
	}
	c.loads.put(c.table, next)
}
