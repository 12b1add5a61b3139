package paimon

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/twmb/avro"
	"github.com/twmb/avro/ocf"

	"github.com/weft-hadoop/weft/internal/support/pick"
)

// recordOf returns the schema of an Avro record. Its arguments are pairs of a name and a type.
func recordOf(name string, namesAndTypes ...string) string {
	var fields []string
	for pair := range slices.Chunk(namesAndTypes, 2) {
		isOptional := strings.HasPrefix(pair[1], "[")
		fields = append(fields, fmt.Sprintf(`{"name":%q,"type":%s%s}`, pair[0], pair[1], pick.If(isOptional, `,"default":null`, "")))
	}
	return fmt.Sprintf(`{"type":"record","name":%q,"fields":[%s]}`, name, strings.Join(fields, ","))
}

func optional(of string) string { return `["null",` + of + `]` }
func arrayOf(of string) string  { return `{"type":"array","items":` + of + `}` }

const avroInt, avroLong, avroBytes, avroString = `"int"`, `"long"`, `"bytes"`, `"string"`

func statsRecord(name string) string {
	return recordOf(name, "_MIN_VALUES", avroBytes, "_MAX_VALUES", avroBytes, "_NULL_COUNTS", optional(arrayOf(optional(avroLong))))
}

var entrySchema = sync.OnceValue(func() *avro.Schema {
	file := recordOf("file", "_FILE_NAME", avroString, "_FILE_SIZE", avroLong, "_ROW_COUNT", avroLong,
		"_MIN_KEY", avroBytes, "_MAX_KEY", avroBytes, "_KEY_STATS", statsRecord("keys"), "_VALUE_STATS", statsRecord("values"),
		"_MIN_SEQUENCE_NUMBER", avroLong, "_MAX_SEQUENCE_NUMBER", avroLong, "_SCHEMA_ID", avroLong, "_LEVEL", avroInt,
		"_EXTRA_FILES", arrayOf(avroString), "_CREATION_TIME", optional(`{"type":"long","logicalType":"timestamp-millis"}`),
		"_DELETE_ROW_COUNT", optional(avroLong), "_EMBEDDED_FILE_INDEX", optional(avroBytes), "_FILE_SOURCE", optional(avroInt),
		"_VALUE_STATS_COLS", optional(arrayOf(avroString)), "_EXTERNAL_PATH", optional(avroString),
		"_FIRST_ROW_ID", optional(avroLong), "_WRITE_COLS", optional(arrayOf(avroString)))
	return avro.MustParse(recordOf("record", "_VERSION", avroInt, "_KIND", avroInt, "_PARTITION", avroBytes, "_BUCKET", avroInt,
		"_TOTAL_BUCKETS", avroInt, "_FILE", file))
})

var listSchema = sync.OnceValue(func() *avro.Schema {
	return avro.MustParse(recordOf("record", "_VERSION", avroInt, "_FILE_NAME", avroString, "_FILE_SIZE", avroLong,
		"_NUM_ADDED_FILES", avroLong, "_NUM_DELETED_FILES", avroLong, "_PARTITION_STATS", statsRecord("partitions"), "_SCHEMA_ID", avroLong,
		"_MIN_BUCKET", optional(avroInt), "_MAX_BUCKET", optional(avroInt), "_MIN_LEVEL", optional(avroInt), "_MAX_LEVEL", optional(avroInt)))
})

var indexSchema = sync.OnceValue(func() *avro.Schema {
	vector := recordOf("vector", "f0", avroString, "f1", avroInt, "f2", avroInt, "_CARDINALITY", optional(avroLong))
	return avro.MustParse(recordOf("record", "_VERSION", avroInt, "_KIND", avroInt, "_PARTITION", avroBytes, "_BUCKET", avroInt,
		"_INDEX_TYPE", avroString, "_FILE_NAME", avroString, "_FILE_SIZE", avroLong, "_ROW_COUNT", avroLong,
		"_DELETIONS_VECTORS_RANGES", optional(arrayOf(optional(vector))), "_EXTERNAL_PATH", optional(avroString)))
})

// writeRecords writes a file into the folder manifest, and returns its name and its size.
func writeRecords[T any](ctx context.Context, o *output, prefix string, of *avro.Schema, records []T) (string, int64, error) {
	var file bytes.Buffer
	name := o.newName(prefix)
	out, err := ocf.NewWriter(&file, of, ocf.WithCodec(ocf.SnappyCodec()))
	for i := 0; i < len(records) && err == nil; i++ {
		err = out.Encode(&records[i])
	}
	if err == nil {
		err = out.Close()
	}
	if err != nil {
		return "", 0, fmt.Errorf("encode %s: %w", name, err)
	}
	if err := o.enter(ctx, "manifest"); err != nil {
		return "", 0, err
	}
	return name, int64(file.Len()), o.WriteFile(ctx, o.manifestFile(name), file.Bytes())
}

// entriesInManifest lets a query skip the manifests of other partitions.
const entriesInManifest = 4000

func (o *output) writeManifests(ctx context.Context, all []entry, schemaID int64) (list []manifest, err error) {
	for entries := range slices.Chunk(all, entriesInManifest) {
		first := entries[0]
		m := manifest{Version: manifestVersion, SchemaID: schemaID,
			MinBucket: new(first.Bucket), MaxBucket: new(first.Bucket), MinLevel: new(first.File.Level), MaxLevel: new(first.File.Level)}
		partitions := newBounds(o.partition.dense())
		for _, e := range entries {
			values, err := o.partition.decode(e.Partition)
			if err != nil {
				return nil, err
			}
			partitions.add(values, 1)
			*pick.If(e.Kind == entryAdds, &m.Added, &m.Deleted)++
			*m.MinBucket, *m.MaxBucket = min(*m.MinBucket, e.Bucket), max(*m.MaxBucket, e.Bucket)
			*m.MinLevel, *m.MaxLevel = min(*m.MinLevel, e.File.Level), max(*m.MaxLevel, e.File.Level)
		}
		m.Partitions = partitions.stats()
		if m.Name, m.Bytes, err = writeRecords(ctx, o, "manifest-", entrySchema(), entries); err != nil {
			return nil, err
		}
		list = append(list, m)
	}
	return list, nil
}
