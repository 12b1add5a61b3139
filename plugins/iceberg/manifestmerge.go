package iceberg

import (
	"context"
	"slices"
	"strings"
)

// mergeManifests joins the small manifests of earlier snapshots, as Iceberg's own library does. The list has the new
// ones first. Those stay apart, because their files inherit the sequence number of the snapshot.
func (w *writer) mergeManifests(ctx context.Context, snapshotID int64, list []manifest) (merged []manifest, _ error) {
	m := w.design.metadata
	// A compaction that repeats its commit looks for the outdated deletes only in the manifests where it has found them.
	mustStay := func(of manifest) bool { return m.allowsCompaction() && number(of["content"]) != contentData }
	mergeable := len(slices.DeleteFunc(slices.Clone(list), mustStay))
	if strings.EqualFold(m.Properties["commit.manifest-merge.enabled"], "false") || int64(mergeable) < m.setting("commit.manifest.min-count-to-merge", 100) {
		return list, nil
	}
	type kind struct{ spec, content int64 }
	type bin struct {
		manifests []manifest
		bytes     int64
	}
	targetBytes := m.setting("commit.manifest.target-size-bytes", 8<<20)
	var bins []*bin
	open := map[kind]*bin{}
	for _, of := range list {
		size := number(of["manifest_length"])
		if number(of["added_snapshot_id"]) == snapshotID || size > targetBytes/2 || mustStay(of) {
			merged = append(merged, of)
			continue
		}
		k := kind{number(of["partition_spec_id"]), number(of["content"])}
		if open[k] == nil || open[k].bytes+size > min(targetBytes, maxMergedBytes) {
			open[k] = new(bin)
			bins = append(bins, open[k])
		}
		open[k].manifests = append(open[k].manifests, of)
		open[k].bytes += size
	}
	for _, b := range bins {
		joined, err := w.joinManifests(ctx, snapshotID, b.manifests)
		if err != nil {
			return nil, err
		}
		merged = append(merged, joined)
	}
	return merged, nil
}

// maxMergedBytes limits the entries in memory, which take a hundred times their stored size.
const maxMergedBytes = 512 << 10

func (w *writer) joinManifests(ctx context.Context, snapshotID int64, some []manifest) (manifest, error) {
	if len(some) == 1 {
		return some[0], nil
	}
	m := w.design.metadata
	var all []entry
	for _, of := range some {
		entries, err := w.entries(ctx, m, of)
		if err != nil {
			return nil, err
		}
		all = append(all, entries...)
	}
	for i := range all {
		all[i].status = statusExisting
	}
	return w.writeManifest(ctx, m, m.folder("metadata"), snapshotID, all)
}
