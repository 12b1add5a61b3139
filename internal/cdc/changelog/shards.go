package changelog

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"slices"

	"github.com/weft-hadoop/weft/plugins/cdc"
)

// The shards of a table are the tables of the source that a job merges into it. Most tables are their own only shard.

// InspectShards is Log.Inspect for tables that are given by their shards.
func InspectShards(ctx context.Context, log cdc.Log, tables [][]cdc.Table) ([]cdc.TableState, error) {
	all, err := log.Inspect(ctx, slices.Concat(tables...))
	if err != nil {
		return nil, err
	}
	states := make([]cdc.TableState, len(tables))
	for i, shards := range tables {
		states[i] = mergeStates(shards, all[:len(shards)])
		all = all[len(shards):]
	}
	return states, nil
}

// mergeStates returns a state whose digests change with those of any shard.
func mergeStates(shards []cdc.Table, states []cdc.TableState) cdc.TableState {
	if len(shards) == 1 {
		return states[0]
	}
	merged, sum := cdc.TableState{Identity: states[0].Identity}, sha256.New()
	for i, s := range states {
		fmt.Fprintf(sum, "%q\n", []string{shards[i].Schema, shards[i].Name, s.Definition, s.Storage, s.Dependencies})
		if merged.Unlogged == "" {
			merged.Unlogged, merged.Remedy = s.Unlogged, s.Remedy
		}
		merged.Unordered = cmp.Or(merged.Unordered, s.Unordered)
		merged.Cascades = append(merged.Cascades, s.Cascades...)
		if !slices.Equal(s.Identity, merged.Identity) {
			merged.Unlogged = cmp.Or(merged.Unlogged, "the merged tables have different replica identities")
		}
	}
	merged.Definition = fmt.Sprintf("%.12x", sum.Sum(nil))
	return merged
}
