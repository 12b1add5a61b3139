package paimon

import (
	"context"
	"strings"

	"github.com/twmb/avro/ocf"

	"github.com/weft-hadoop/weft/internal/lake"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/plugins"
)

// entry is a record of a manifest. It adds or deletes one data file.
type entry struct {
	Version   int      `avro:"_VERSION"`
	Kind      int      `avro:"_KIND"`
	Partition []byte   `avro:"_PARTITION"`
	Bucket    int      `avro:"_BUCKET"`
	Buckets   int      `avro:"_TOTAL_BUCKETS"`
	File      fileMeta `avro:"_FILE"`
}

// The kinds of entries.
const entryAdds, entryDeletes = 0, 1

type fileMeta struct {
	Name        string    `avro:"_FILE_NAME"`
	Bytes       int64     `avro:"_FILE_SIZE"`
	Rows        int64     `avro:"_ROW_COUNT"`
	MinKey      []byte    `avro:"_MIN_KEY"`
	MaxKey      []byte    `avro:"_MAX_KEY"`
	KeyStats    stats     `avro:"_KEY_STATS"`
	ValueStats  stats     `avro:"_VALUE_STATS"`
	MinSequence int64     `avro:"_MIN_SEQUENCE_NUMBER"`
	MaxSequence int64     `avro:"_MAX_SEQUENCE_NUMBER"`
	SchemaID    int64     `avro:"_SCHEMA_ID"`
	Level       int       `avro:"_LEVEL"`
	ExtraFiles  []string  `avro:"_EXTRA_FILES"`
	Created     *int64    `avro:"_CREATION_TIME"`
	Deletes     *int64    `avro:"_DELETE_ROW_COUNT"`
	Index       *[]byte   `avro:"_EMBEDDED_FILE_INDEX"`
	Source      *int      `avro:"_FILE_SOURCE"`
	StatsOf     *[]string `avro:"_VALUE_STATS_COLS"`
	External    *string   `avro:"_EXTERNAL_PATH"`
	FirstRowID  *int64    `avro:"_FIRST_ROW_ID"`
	Columns     *[]string `avro:"_WRITE_COLS"`
}

// stats has the lowest and the highest values of some fields as two BinaryRows. NULL there means that a value is unknown.
type stats struct {
	Min   []byte    `avro:"_MIN_VALUES"`
	Max   []byte    `avro:"_MAX_VALUES"`
	Nulls *[]*int64 `avro:"_NULL_COUNTS"`
}

// manifest is a record of a manifest list.
type manifest struct {
	Version    int    `avro:"_VERSION"`
	Name       string `avro:"_FILE_NAME"`
	Bytes      int64  `avro:"_FILE_SIZE"`
	Added      int64  `avro:"_NUM_ADDED_FILES"`
	Deleted    int64  `avro:"_NUM_DELETED_FILES"`
	Partitions stats  `avro:"_PARTITION_STATS"`
	SchemaID   int64  `avro:"_SCHEMA_ID"`
	MinBucket  *int   `avro:"_MIN_BUCKET"`
	MaxBucket  *int   `avro:"_MAX_BUCKET"`
	MinLevel   *int   `avro:"_MIN_LEVEL"`
	MaxLevel   *int   `avro:"_MAX_LEVEL"`
}

// indexEntry is a record of an index manifest. Its file has the hashes of the keys in a bucket, or deletion vectors.
type indexEntry struct {
	Version   int             `avro:"_VERSION"`
	Kind      int             `avro:"_KIND"`
	Partition []byte          `avro:"_PARTITION"`
	Bucket    int             `avro:"_BUCKET"`
	Type      string          `avro:"_INDEX_TYPE"`
	Name      string          `avro:"_FILE_NAME"`
	Bytes     int64           `avro:"_FILE_SIZE"`
	Rows      int64           `avro:"_ROW_COUNT"`
	Vectors   *[]*vectorRange `avro:"_DELETIONS_VECTORS_RANGES"`
	External  *string         `avro:"_EXTERNAL_PATH"`
}

// The types of index files.
const indexOfHashes, indexOfVectors = "HASH", "DELETION_VECTORS"

// vectorRange is where an index file has the deletion vector of a data file.
type vectorRange struct {
	File   string `avro:"f0"`
	Offset int    `avro:"f1"`
	Bytes  int    `avro:"f2"`
	Rows   *int64 `avro:"_CARDINALITY"`
}

// The versions of these records.
const manifestVersion, indexVersion = 2, 1

func (e entry) place() place      { return place{string(e.Partition), e.Bucket} }
func (e indexEntry) place() place { return place{string(e.Partition), e.Bucket} }

// fileID is what an entry that deletes a file shares with the one that has added it. A file that changes its level, or gets
// an index, is deleted and added again.
type fileID struct {
	place
	level        int
	name, extras string
}

func (e entry) id() fileID {
	extras := strings.Join(e.File.ExtraFiles, "/")
	if e.File.Index != nil {
		extras += "/" + string(*e.File.Index)
	}
	if e.File.External != nil {
		extras += "/" + *e.File.External
	}
	return fileID{e.place(), e.File.Level, e.File.Name, extras}
}

func (t *table) manifestFile(name string) string { return t.root + "/manifest/" + name }

// readRecords returns none for an empty name.
func readRecords[T any](ctx context.Context, t *table, name string) (records []T, _ error) {
	if name == "" {
		return nil, nil
	}
	err := lake.ReadRecords(ctx, t.Files, t.manifestFile(name), func(_ *ocf.Reader, record T) error {
		records = append(records, record)
		return nil
	})
	return records, err
}

func (t *table) readLists(ctx context.Context, names ...string) (all []manifest, _ error) {
	for _, name := range names {
		list, err := readRecords[manifest](ctx, t, name)
		if err != nil {
			return nil, err
		}
		all = append(all, list...)
	}
	return all, nil
}

func (t *table) readIndex(ctx context.Context, name string) ([]indexEntry, error) {
	return readRecords[indexEntry](ctx, t, name)
}

// eachEntry visits the entries of some manifests in their order.
func (t *table) eachEntry(ctx context.Context, lists []manifest, visit func(*entry)) (err error) {
	for _, m := range lists {
		if m.Version != manifestVersion {
			return fault.Fatal(plugins.ReasonSchema, "", "%s has manifests of version %d, which weft cannot read", t.subject(), m.Version)
		}
		entries, isKnown := t.manifests[m.Name]
		if !isKnown {
			if entries, err = readRecords[entry](ctx, t, m.Name); err != nil {
				return err
			}
			t.manifests[m.Name] = entries
		}
		for i := range entries {
			visit(&entries[i])
		}
	}
	return nil
}

// liveFiles returns the files that some manifests add and do not delete.
func (t *table) liveFiles(ctx context.Context, lists []manifest) (live []entry, _ error) {
	var added []*entry
	newest := map[fileID]*entry{}
	err := t.eachEntry(ctx, lists, func(e *entry) {
		newest[e.id()] = e
		if e.Kind == entryAdds {
			added = append(added, e)
		}
	})
	for _, e := range added {
		if newest[e.id()] == e {
			live = append(live, *e)
		}
	}
	return live, err
}

// deltaOf returns the entries that a snapshot has committed.
func (t *table) deltaOf(ctx context.Context, s snapshot) (entries []entry, _ error) {
	lists, err := t.readLists(ctx, s.Delta)
	if err != nil {
		return nil, err
	}
	err = t.eachEntry(ctx, lists, func(e *entry) { entries = append(entries, *e) })
	return entries, err
}
