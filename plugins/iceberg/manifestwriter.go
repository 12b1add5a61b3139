package iceberg

import (
	"bytes"
	"compress/flate"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"uuid"

	"github.com/twmb/avro"
	"github.com/twmb/avro/ocf"

	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/internal/lake"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/plugins"
)

// The schemas of manifests and their lists, with the field ids of the specification.

func required(id int, name string, of any) object {
	return object{"field-id": id, "name": name, "type": of}
}

func optional(id int, name string, of any) object {
	return object{"field-id": id, "name": name, "type": []any{"null", of}, "default": nil}
}

func recordOf(name string, fields ...object) object {
	return object{"type": "record", "name": name, "fields": append([]object{}, fields...)}
}

func listOf(id int, of any) object { return object{"type": "array", "element-id": id, "items": of} }

func mapOf(keyID int, of string) object {
	pair := recordOf(fmt.Sprintf("k%d_v%d", keyID, keyID+1), required(keyID, "key", "int"), required(keyID+1, "value", of))
	return object{"type": "array", "logicalType": "map", "items": pair}
}

func entrySchema(version int, partition object) object {
	file := []object{required(134, "content", "int"), required(100, "file_path", "string"), required(101, "file_format", "string"),
		required(102, "partition", partition), required(103, "record_count", "long"), required(104, "file_size_in_bytes", "long"),
		optional(108, "column_sizes", mapOf(117, "long")), optional(109, "value_counts", mapOf(119, "long")),
		optional(110, "null_value_counts", mapOf(121, "long")), optional(137, "nan_value_counts", mapOf(138, "long")),
		optional(125, "lower_bounds", mapOf(126, "bytes")), optional(128, "upper_bounds", mapOf(129, "bytes")),
		optional(131, "key_metadata", "bytes"), optional(132, "split_offsets", listOf(133, "long")),
		optional(135, "equality_ids", listOf(136, "int")), optional(140, "sort_order_id", "int"), optional(143, "referenced_data_file", "string")}
	if version == 1 {
		file = append(file[1:], required(105, "block_size_in_bytes", "long"))
		return recordOf("manifest_entry", required(0, "status", "int"), required(1, "snapshot_id", "long"), required(2, "data_file", recordOf("r2", file...)))
	}
	return recordOf("manifest_entry", required(0, "status", "int"), optional(1, "snapshot_id", "long"), optional(3, "sequence_number", "long"),
		optional(4, "file_sequence_number", "long"), required(2, "data_file", recordOf("r2", file...)))
}

func listSchema() object {
	summary := recordOf("r508", required(509, "contains_null", "boolean"), optional(518, "contains_nan", "boolean"),
		optional(510, "lower_bound", "bytes"), optional(511, "upper_bound", "bytes"))
	return recordOf("manifest_file", required(500, "manifest_path", "string"), required(501, "manifest_length", "long"),
		required(502, "partition_spec_id", "int"), required(517, "content", "int"), required(515, "sequence_number", "long"),
		required(516, "min_sequence_number", "long"), required(503, "added_snapshot_id", "long"),
		required(504, "added_files_count", "int"), required(505, "existing_files_count", "int"), required(506, "deleted_files_count", "int"),
		required(512, "added_rows_count", "long"), required(513, "existing_rows_count", "long"), required(514, "deleted_rows_count", "long"),
		optional(507, "partitions", listOf(508, summary)))
}

// avroType returns the type of a partition value. Without its logical type the library takes the stored form as it is.
func avroType(t *hivetype.Type, isLogical bool) any {
	c := t.Value
	stored := object{"type": "fixed", "name": fmt.Sprint("fixed_", t.ID), "size": t.FixedBytes}
	switch {
	case lake.IsUUID(t):
		stored["logicalType"] = "uuid"
	case t.FixedBytes > 0:
	case c.Kind == plugins.KindDecimal:
		stored["size"], stored["logicalType"], stored["precision"], stored["scale"] = decimalBytes(t), "decimal", c.Precision, c.Scale
	case c.Kind == plugins.KindDate:
		stored = object{"type": "int", "logicalType": "date"}
	case c.Kind == plugins.KindTime:
		stored = object{"type": "long", "logicalType": "time-micros"}
	case c.Kind == plugins.KindDatetime || c.Kind == plugins.KindTimestamp:
		stored = object{"type": "long", "logicalType": "timestamp-micros", "adjust-to-utc": c.Kind == plugins.KindTimestamp}
	default:
		return strings.Replace(primitiveOf(c), "binary", "bytes", 1)
	}
	if !isLogical {
		maps.DeleteFunc(stored, func(key string, _ any) bool { return key != "type" && key != "name" && key != "size" })
	}
	return stored
}

func decimalBytes(t *hivetype.Type) int {
	return int(math.Ceil(float64(t.Value.Precision)*math.Log2(10)))/8 + 1
}

func toAvro(t *hivetype.Type, value []byte) any {
	switch kind := t.Value.Kind; {
	case value == nil:
		return nil
	case kind == plugins.KindDecimal:
		return fixedOf(bigOf(value), decimalBytes(t))
	case kind == plugins.KindBytes || lake.IsUUID(t):
		return value
	case kind == plugins.KindString:
		return string(value)
	case kind == plugins.KindBool:
		return value[0] != 0
	case kind == plugins.KindFloat32:
		return float32(lake.FloatOf(value))
	case kind == plugins.KindFloat64:
		return lake.FloatOf(value)
	}
	return lake.IntegerOf(value)
}

var notInAvroName = lazyregexp.New(`^[0-9]|[^A-Za-z0-9_]`)

func avroName(name string) string {
	return notInAvroName().ReplaceAllStringFunc(name, func(char string) string { return fmt.Sprintf("_x%X", []rune(char)[0]) })
}

func partitionSchema(types *hivetype.Type, isLogical bool) object {
	var fields []object
	for i, t := range types.Parts {
		fields = append(fields, optional(t.ID, avroName(types.Names[i]), avroType(t, isLogical)))
	}
	return recordOf("r102", fields...)
}

// jsonOf is for values that always have a JSON form.
func jsonOf(value any) string {
	data, _ := json.Marshal(value)
	return string(data)
}

// writeRecords writes an Avro file whose header has the declared schema, and returns its size. The records have the values
// of the stored schema, which lacks the logical types.
func (t *table) writeRecords(ctx context.Context, location string, stored, declared, notes object, records []object) (int64, error) {
	encoding, err := avro.Parse(jsonOf(stored))
	if err != nil {
		return 0, err
	}
	schema, err := avro.Parse(jsonOf(declared))
	if err != nil {
		return 0, err
	}
	header := map[string][]byte{}
	for key, value := range notes {
		header[key] = fmt.Append(nil, value)
	}
	var file bytes.Buffer // PyIceberg needs a header that names a codec
	out, err := ocf.NewWriter(&file, schema, ocf.WithMetadata(header), ocf.WithCodec(ocf.DeflateCodec(flate.BestSpeed)))
	var record []byte
	for i := 0; i < len(records) && err == nil; i++ {
		if record, err = encoding.AppendEncode(record[:0], records[i]); err == nil {
			_, err = out.Write(record)
		}
	}
	if err == nil {
		err = out.Close()
	}
	if err != nil {
		return 0, fmt.Errorf("encode %s: %w", location, err)
	}
	return int64(file.Len()), t.WriteFile(ctx, location, file.Bytes())
}

// writeManifest lists files of one spec, which are all data or all deletes. Added files inherit their sequence number.
func (t *table) writeManifest(ctx context.Context, m *metadata, folder string, snapshot int64, entries []entry) (manifest, error) {
	spec, content := m.spec(entries[0].spec), min(entries[0].Content, 1)
	types, err := m.partitionType(spec)
	if err != nil {
		return nil, err
	}
	var records []object
	var files, rows [3]int64
	lowest, bounds := int64(math.MaxInt64), make([]metrics, len(spec.Fields))
	for _, e := range entries {
		values := object{}
		for i, value := range splitTuple(e.tuple) {
			values[avroName(types.Names[i])] = toAvro(types.Parts[i], value)
			bounds[i].addValue(types.Parts[i], value)
		}
		maps.Copy(e.details, object{"content": e.Content, "file_path": e.Path, "file_format": e.Format, "partition": values,
			"record_count": e.Rows, "file_size_in_bytes": e.Bytes, "block_size_in_bytes": 64 << 20})
		record := object{"status": e.status, "snapshot_id": snapshot, "data_file": e.details}
		if e.status != statusAdded {
			record["sequence_number"], record["file_sequence_number"] = e.sequence, e.fileSequence
		}
		if e.status == statusExisting {
			record["snapshot_id"], lowest = e.snapshot, min(lowest, e.sequence)
		}
		records, files[e.status], rows[e.status] = append(records, record), files[e.status]+1, rows[e.status]+e.Rows
	}
	summaries := []any{}
	for _, b := range bounds {
		summaries = append(summaries, b.summary())
	}
	location := folder + "/" + uuid.NewV4().String() + "-m0.avro"
	result := manifest{"manifest_path": location, "partition_spec_id": int64(spec.ID), "content": content, "added_snapshot_id": snapshot,
		"sequence_number": int64(math.MaxInt64), "min_sequence_number": lowest, "partitions": summaries}
	if slices.ContainsFunc(types.Parts, lake.IsUUID) { // engines disagree on their order, and a summary must have bounds
		result["partitions"] = nil
	}
	for status, name := range stateNames {
		result[name+"_files_count"], result[name+"_rows_count"] = files[status], rows[status]
	}
	notes := object{"schema": jsonOf(m.schema(m.SchemaID)), "schema-id": m.SchemaID, "partition-spec": jsonOf(append([]partitionField{}, spec.Fields...)),
		"partition-spec-id": spec.ID, "format-version": m.Version, "content": []string{"data", "deletes"}[content]}
	result["manifest_length"], err = t.writeRecords(ctx, location,
		entrySchema(m.Version, partitionSchema(types, false)), entrySchema(m.Version, partitionSchema(types, true)), notes, records)
	return result, err
}

// writeList gives new manifests the sequence number of the snapshot.
func (t *table) writeList(ctx context.Context, m *metadata, s *snapshot, list []manifest) error {
	var records []object
	for _, of := range list {
		record := object(maps.Clone(of))
		record["content"] = number(of["content"])
		for _, key := range []string{"sequence_number", "min_sequence_number"} {
			record[key] = min(number(of[key]), s.Sequence)
		}
		records = append(records, record)
	}
	notes := object{"snapshot-id": s.ID, "parent-snapshot-id": jsonOf(s.Parent), "sequence-number": s.Sequence, "format-version": m.Version}
	_, err := t.writeRecords(ctx, s.ManifestList, listSchema(), listSchema(), notes, records)
	return err
}
