package tablesync

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/plugins"
)

// source identifies where the rows of a target come from.
type source struct {
	ledger.SourceTables
	// Origin is nil unless the source is one table of a job with many.
	Origin *origin `json:"origin,omitempty"`
	// Selection is a digest of the condition, the query and the path. Only the record of a day has it; see selection.go.
	Selection string `json:"selection,omitempty"`
}

// namesTables is false for files, and for a plugin that does not say what it reads.
func (s *source) namesTables(plugin string) bool { return s.Name != plugin && s.Name != anyFiles }

// anyFiles is the name of each source of files.
const anyFiles = "files"

// isSameAs reports whether two sources are the same tables. It cannot tell two servers apart that answer at one address,
// as two tunnels on one port do.
func (s *source) isSameAs(other *source) bool { return s.IsSameAs(&other.SourceTables) }

// readsTables is false for files and for a query.
func readsTables(reader plugins.Reader) bool {
	resources := plugins.ResourcesOf(reader)
	isNoTable := func(r plugins.Resource) bool { return r.Table == "" || r.Query != "" }
	return len(resources) > 0 && !slices.ContainsFunc(resources, isNoTable) && len(plugins.SourceInfoOf(reader).Queried) == 0
}

// SourceTables returns the tables that the run reads. It is nil for files and for a query, and if r is nil.
func (r *Run) SourceTables() *ledger.SourceTables {
	if r == nil || !r.plan.ReadsTables {
		return nil
	}
	return &r.plan.Source.SourceTables
}

// maxTables limits what a record keeps of a source with merged tables.
const maxTables = 8

// sourceOf describes the source of a reader. Files have only their kind, because each night may bring another name.
func sourceOf(ctx context.Context, plugin string, reader plugins.Reader, table *origin, servers *Servers) *source {
	info := plugins.SourceInfoOf(reader)
	resources := append(plugins.ResourcesOf(reader), info.Queried...)
	if info.ReadsFile != nil && !slices.ContainsFunc(resources, func(r plugins.Resource) bool { return r.Table != "" }) {
		plugin, resources = anyFiles, nil
	}
	if len(resources) == 0 {
		return &source{SourceTables: ledger.SourceTables{Name: plugin, Places: []string{digest(plugin)}}}
	}
	for i, r := range resources {
		if r.Dataset.Name == "" { // as for a table of Hive that is read without its metastore
			resources[i].Dataset = plugins.Dataset{Namespace: plugin, Name: r.Database + "." + r.Table}
		}
	}
	first := resources[0].Dataset
	s := &source{Origin: table}
	s.Name = fmt.Sprintf("%.100s of %.200s", first.Name, first.Namespace)
	// In the order of digests, a list that grows or shrinks keeps most of its first tables.
	slices.SortFunc(resources, func(a, b plugins.Resource) int {
		return strings.Compare(digest(a.Dataset.Namespace, a.Dataset.Name), digest(b.Dataset.Namespace, b.Dataset.Name))
	})
	for _, r := range resources[:min(len(resources), maxTables)] {
		// The run may not need the server that knows the site. Without its answer the address counts, and else the sample.
		site, _ := servers.Identify(ctx, r)
		add := func(list *[]string, names ...string) {
			for _, name := range names {
				*list = append(*list, digest(name, r.Dataset.Name+r.Query))
			}
		}
		add(&s.Places, r.Dataset.Namespace)
		add(&s.Places, site.IDs...)
		add(&s.Lineage, r.Dataset.Namespace)
		add(&s.Lineage, site.Lineage...)
		add(&s.Follows, site.Follows...)
	}
	return s
}

func digest(texts ...string) string {
	sum := sha256.Sum256([]byte(strings.Join(texts, "\x00")))
	return hex.EncodeToString(sum[:8])
}

// Servers remembers what the servers of a source have said about themselves, so that a run asks once for all its
// tables. It is safe for concurrent use. The zero value is ready, and nil remembers nothing.
type Servers struct{ sites sync.Map }

// Describe returns a text that changes when a record would name the source of a reader in another way.
func (s *Servers) Describe(ctx context.Context, plugin string, reader plugins.Reader) string {
	return jsonText(sourceOf(ctx, plugin, reader, nil, s))
}

// Identify asks the server of a resource who it is.
func (s *Servers) Identify(ctx context.Context, r plugins.Resource) (plugins.Site, error) {
	if r.Identify == nil {
		return plugins.Site{}, nil
	}
	if s == nil {
		return r.Identify(ctx)
	}
	key := [2]string{r.Dataset.Namespace, r.Database}
	if site, ok := s.sites.Load(key); ok {
		return site.(plugins.Site), nil
	}
	site, err := r.Identify(ctx)
	if err == nil && site.IsOfServer {
		s.sites.Store(key, site)
	}
	return site, err
}
