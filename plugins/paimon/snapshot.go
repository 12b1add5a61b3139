package paimon

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"strconv"
	"strings"
)

// snapshot is the content of a file snapshot/snapshot-N, or of a tag. The zero value stands for a table that has none.
type snapshot struct {
	Version  int   `json:"version"`
	ID       int64 `json:"id"`
	SchemaID int64 `json:"schemaId"`
	// Base lists the manifests of all earlier commits, and Delta those of this one.
	Base          string            `json:"baseManifestList"`
	BaseBytes     int64             `json:"baseManifestListSize"`
	Delta         string            `json:"deltaManifestList"`
	DeltaBytes    int64             `json:"deltaManifestListSize"`
	Changelog     *string           `json:"changelogManifestList"`
	IndexManifest string            `json:"indexManifest,omitempty"`
	User          string            `json:"commitUser"`
	Identifier    int64             `json:"commitIdentifier"`
	Kind          string            `json:"commitKind"`
	Time          int64             `json:"timeMillis"`
	LogOffsets    json.RawMessage   `json:"logOffsets,omitempty"`
	TotalRows     int64             `json:"totalRecordCount"`
	DeltaRows     int64             `json:"deltaRecordCount"`
	ChangelogRows int64             `json:"changelogRecordCount"`
	Watermark     *int64            `json:"watermark,omitempty"`
	Statistics    string            `json:"statistics,omitempty"`
	Properties    map[string]string `json:"properties,omitempty"`
	NextRowID     *int64            `json:"nextRowId,omitempty"`
}

// The kinds of snapshots.
const kindAppend, kindCompact, kindOverwrite, kindAnalyze = "APPEND", "COMPACT", "OVERWRITE", "ANALYZE"

func (s snapshot) mayChangeRows() bool { return s.Kind != kindCompact && s.Kind != kindAnalyze }

func (t *table) snapshotFile(id int64) string { return fmt.Sprint(t.root, "/snapshot/snapshot-", id) }

// readSnapshot returns the zero snapshot if the file is missing.
func (t *table) readSnapshot(ctx context.Context, location string) (s snapshot, _ error) {
	if err := t.readJSON(ctx, location, &s); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return s, err
	}
	return s, t.checkVersion(s.Version)
}

// latestSnapshot trusts the file LATEST only if that names a snapshot without a successor.
func (t *table) latestSnapshot(ctx context.Context) (snapshot, error) {
	hint, _ := t.ReadFile(ctx, t.root+"/snapshot/LATEST") // the list reports an error
	if id, err := strconv.ParseInt(strings.TrimSpace(string(hint)), 10, 64); err == nil {
		if next, err := t.readSnapshot(ctx, t.snapshotFile(id+1)); err == nil && next.ID == 0 {
			if s, err := t.readSnapshot(ctx, t.snapshotFile(id)); err != nil || s.ID != 0 {
				return s, err
			}
		}
	}
	ids, err := t.numbersIn(ctx, t.root+"/snapshot", "snapshot-")
	if len(ids) == 0 {
		return snapshot{}, err
	}
	var s snapshot
	if err := t.readJSON(ctx, t.snapshotFile(ids[len(ids)-1]), &s); err != nil {
		return s, err
	}
	return s, t.checkVersion(s.Version)
}

// since returns the snapshots after one id, up to the latest one, with the newest first. isComplete is false if some have
// expired, or if the table was rolled back.
func (t *table) since(ctx context.Context, id int64, latest snapshot) (later []snapshot, isComplete bool, err error) {
	for s := latest; s.ID > id; {
		if later = append(later, s); s.ID == id+1 {
			return later, true, nil
		}
		if s, err = t.readSnapshot(ctx, t.snapshotFile(s.ID-1)); err != nil {
			return nil, false, err
		}
	}
	return later, latest.ID == id, nil
}

// view is a snapshot with its files, and the schema in which they are read.
type view struct {
	*table
	*layout
	snapshot snapshot
	// lists has the manifests of the snapshot. live has the data files that they leave, and index the index files.
	lists []manifest
	live  []entry
	index []indexEntry
}

func (t *table) viewOf(ctx context.Context, s *schema, at snapshot) (v *view, err error) {
	v = &view{table: t, snapshot: at}
	if v.layout, err = newLayout(s); err != nil {
		return nil, err
	}
	if v.lists, err = t.readLists(ctx, at.Base, at.Delta); err != nil {
		return nil, err
	}
	if v.live, err = t.liveFiles(ctx, v.lists); err != nil {
		return nil, err
	}
	v.index, err = t.readIndex(ctx, at.IndexManifest)
	return v, err
}

// latestView returns nil if the table does not exist.
func (t *table) latestView(ctx context.Context) (*view, error) {
	if err := t.findRoot(ctx); err != nil || t.root == "" {
		return nil, err
	}
	at, err := t.latestSnapshot(ctx) // it comes first, so that no file is newer than the schema
	if err != nil {
		return nil, err
	}
	s, err := t.latestSchema(ctx)
	if s == nil || err != nil {
		return nil, err
	}
	return t.viewOf(ctx, s, at)
}

// filesIn returns the data files of some partitions, by their places.
func (v *view) filesIn(isWanted scope) map[place][]entry {
	files := byPlace(v.live)
	maps.DeleteFunc(files, func(p place, _ []entry) bool { return !isWanted(p.partition) })
	return files
}

func byPlace(entries []entry) map[place][]entry {
	files := map[place][]entry{}
	for _, e := range entries {
		files[e.place()] = append(files[e.place()], e)
	}
	return files
}

func sortedPlaces[V any](m map[place]V) []place {
	return slices.SortedFunc(maps.Keys(m), comparePlaces)
}

// pathOf returns the location of a file in a bucket. external may be nil.
func (v *view) pathOf(p place, name string, external *string) (string, error) {
	if external != nil {
		return *external, nil
	}
	folder, err := v.folderOf(p)
	return v.root + "/" + folder + "/" + name, err
}

func (v *view) pathOfIndex(e indexEntry) (string, error) {
	if e.External == nil && !v.isOn("index-file-in-data-file-dir") {
		return v.root + "/index/" + e.Name, nil
	}
	return v.pathOf(e.place(), e.Name, e.External)
}
