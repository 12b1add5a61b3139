package elasticsearch

import (
	"context"
	"encoding/json"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/plugins"
)

// shardSlice is the data of a split: the documents of one shard whose id has a certain hash.
type shardSlice struct {
	Index  string `json:"index"`
	UUID   string `json:"uuid"`
	Shard  int    `json:"shard"`
	Slice  int    `json:"slice"`
	Slices int    `json:"slices"`
	// Indirect says that the job may reach the index through an alias or data stream. Searches
	// then use the job's names, because filters and privileges are defined on them.
	Indirect bool `json:"indirect,omitempty"`
}

// isIndirect says that the job may reach an index through an alias or data stream. Each split
// of such an index searches all indices of the job, so this is avoided where it is safe.
func (r *reader) isIndirect(x *index) bool {
	if slices.Contains(r.config.Index, x.name) {
		return false
	}
	for alias := range x.aliases {
		for _, name := range r.config.Index {
			// Only * is special for the server. Validate has refused ? and the backslash.
			if matches, _ := path.Match(strings.ReplaceAll(name, "[", `\[`), alias); matches {
				return true
			}
		}
	}
	return x.dataStream != ""
}

// refreshIfDelayed makes all documents searchable in an index with a refresh interval of its own. The server refreshes
// any other index each second, or before a search.
func (r *reader) refreshIfDelayed(ctx context.Context, x *index) error {
	if r.setup.Dialect != plugins.DialectNative || !x.settings.Get("refresh_interval").Exists() {
		return nil
	}
	return unlessForbidden(r.client.refresh(ctx, x.name))
}

// Splits implements plugins.Splitter. Each slice costs the server a pass over all ids of
// its shard, so shards are only sliced if there are more slots than shards.
func (r *reader) Splits(ctx context.Context, want int) ([]plugins.Split, error) {
	list, err := r.sources(ctx)
	if err != nil {
		return nil, err
	}
	var shards []shardSlice
	for _, x := range list {
		if err := r.refreshIfDelayed(ctx, x); err != nil {
			return nil, err
		}
		indirect := r.isIndirect(x)
		count := x.shards()
		if count < 1 {
			return nil, fault.Fatal(plugins.ReasonConfig, "", "index %s cannot be read: the server does not tell its number of shards", x.name)
		}
		for shard := range count {
			shards = append(shards, shardSlice{Index: x.name, UUID: x.uuid(), Shard: shard, Indirect: indirect})
		}
	}
	rows, err := r.client.count(ctx, r.query(), r.config.Index...)
	if err != nil {
		return nil, err
	}
	if !r.scrolls() { // Elasticsearch cannot slice a point in time by id, and nothing else survives an update
		want = 1
	}
	var splits []plugins.Split
	for _, s := range shards {
		s.Slices = max(1, min(want, r.setup.Channel)/len(shards))
		for s.Slice = range s.Slices {
			label := fmt.Sprintf("shard %d of %s", s.Shard, s.Index)
			if s.Slices > 1 {
				label += fmt.Sprintf(", slice %d of %d", s.Slice+1, s.Slices)
			}
			data, err := json.Marshal(s)
			if err != nil {
				return nil, err
			}
			splits = append(splits, plugins.Split{ID: len(splits), Label: label, Rows: rows / int64(len(shards)*s.Slices), Data: data})
		}
	}
	return splits, nil
}
