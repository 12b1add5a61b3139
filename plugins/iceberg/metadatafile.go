package iceberg

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/json"
	"io"
	"maps"
	"slices"
	"strings"
	"time"
	"uuid"

	"github.com/tidwall/gjson"
	"github.com/weft-hadoop/weft/internal/lake"
)

// The Hive and Hadoop catalogues only point to a metadata file. Their client must write it.

func (t *table) readMetadata(ctx context.Context, file string) (*metadata, error) {
	text, err := t.ReadFile(ctx, file)
	if bytes.HasPrefix(text, []byte{0x1f, 0x8b}) {
		var packed *gzip.Reader
		if packed, err = gzip.NewReader(bytes.NewReader(text)); err == nil {
			text, err = io.ReadAll(io.LimitReader(packed, lake.MaxMetadataBytes))
		}
	}
	if err != nil {
		return nil, err
	}
	return parseMetadata(file, text)
}

// firstFile returns the metadata of a new table.
func (m *metadata) firstFile(location string) ([]byte, error) {
	return json.Marshal(object{"format-version": m.Version, "table-uuid": uuid.NewV4().String(), "location": location,
		"last-sequence-number": 0, "last-updated-ms": time.Now().UnixMilli(), "last-column-id": m.LastColumn,
		"schemas": m.Schemas, "current-schema-id": m.SchemaID, "partition-specs": m.Specs, "default-spec-id": m.SpecID,
		"last-partition-id": firstPartitionID + len(m.Specs[0].Fields) - 1, "properties": m.Properties,
		"sort-orders": []object{{"order-id": 0, "fields": []any{}}}, "default-sort-order-id": 0,
		"current-snapshot-id": noSnapshot, "snapshots": []any{}})
}

// nextFile returns the metadata after a change. It keeps all that weft does not know.
func (m *metadata) nextFile(c change) ([]byte, error) {
	var next object
	decoder := json.NewDecoder(bytes.NewReader(m.text))
	decoder.UseNumber()
	if err := decoder.Decode(&next); err != nil {
		return nil, err
	}
	extended := func(key string, entry any) []any {
		list, _ := next[key].([]any)
		return append(list, entry)
	}
	log := extended("metadata-log", object{"metadata-file": m.file, "timestamp-ms": m.LastUpdated})
	next["metadata-log"], next["last-updated-ms"] = log[max(0, len(log)-m.keptVersions()):], m.now()
	properties := map[string]string{}
	maps.Copy(properties, m.Properties)
	maps.Copy(properties, c.properties)
	next["properties"] = properties
	if c.schema != nil {
		next["current-schema-id"], next["last-column-id"] = c.schema.ID, c.lastColumn
		if !m.hasSchema(c.schema.ID) {
			next["schemas"] = append(slices.Clone(m.Schemas), *c.schema)
		}
		if m.Version == 1 {
			next["schema"] = c.schema
		}
	}
	for _, s := range c.snapshots {
		next["snapshots"] = extended("snapshots", s)
	}
	if len(c.snapshots) > 0 {
		s := c.snapshots[len(c.snapshots)-1] // the log has only snapshots that were ever current
		refs := object{}
		for name, ref := range m.Refs {
			refs[name] = ref
		}
		refs["main"] = m.mainAt(s.ID)
		next["refs"], next["current-snapshot-id"] = refs, s.ID
		next["snapshot-log"] = extended("snapshot-log", object{"snapshot-id": s.ID, "timestamp-ms": s.Time})
		if m.Version > 1 {
			next["last-sequence-number"] = s.Sequence
		}
	}
	removeSnapshots(next, c.expired)
	return json.Marshal(next)
}

func (m *metadata) keptVersions() int {
	return int(max(1, m.setting("write.metadata.previous-versions-max", 100)))
}

// removeSnapshots also cuts the log before them, which would otherwise name a wrong snapshot for their time.
func removeSnapshots(next object, ids []int64) {
	isRemoved := func(entry any) bool {
		fields, _ := entry.(object)
		id, _ := fields["snapshot-id"].(json.Number)
		n, err := id.Int64()
		return err == nil && slices.Contains(ids, n)
	}
	for _, key := range []string{"snapshots", "statistics", "partition-statistics"} {
		if list, ok := next[key].([]any); ok {
			next[key] = slices.DeleteFunc(list, isRemoved)
		}
	}
	log, _ := next["snapshot-log"].([]any)
	for i, entry := range slices.Backward(log) {
		if isRemoved(entry) {
			next["snapshot-log"] = log[i+1:]
			break
		}
	}
}

// deleteOldVersions follows a commit on top of m. It deletes the metadata files that have left the log, if the table says so.
func (t *table) deleteOldVersions(ctx context.Context, m *metadata) {
	if !strings.EqualFold(m.Properties["write.metadata.delete-after-commit.enabled"], "true") {
		return
	}
	log := gjson.GetBytes(m.text, "metadata-log.#.metadata-file").Array()
	for _, file := range log[:max(0, len(log)+1-m.keptVersions())] {
		if m.hasInFolders(file.Str) {
			_ = t.removeFile(ctx, file.Str) // the commit has succeeded, and the file only takes room
		}
	}
}

// now never goes back, because readers refuse a log that is not sorted.
func (m *metadata) now() int64 { return max(time.Now().UnixMilli(), m.LastUpdated) }
