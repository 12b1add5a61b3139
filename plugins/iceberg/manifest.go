package iceberg

import (
	"cmp"
	"context"
	"encoding/binary"
	"math"
	"math/big"
	"strings"
	"time"

	"github.com/twmb/avro"
	"github.com/twmb/avro/ocf"

	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/internal/lake"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/plugins"
)

// The contents of files. A manifest has data, or deletes of both kinds.
const contentData, contentPositions, contentEquality = 0, 1, 2

// The states of an entry.
const statusExisting, statusAdded, statusDeleted = 0, 1, 2

// tableFile is what a reader must know of a data file or a delete file.
type tableFile struct {
	Content int64  `json:"content,omitempty"`
	Path    string `json:"path"`
	Format  string `json:"format"`
	Rows    int64  `json:"rows"`
	Bytes   int64  `json:"bytes"`
	// Offset and Length are those of a deletion vector in its file.
	Offset      int64 `json:"offset,omitempty"`
	Length      int64 `json:"length,omitempty"`
	EqualityIDs []int `json:"equality_ids,omitempty"`
}

// entry is a file in a manifest.
type entry struct {
	tableFile
	partition
	status, snapshot, sequence int64
	fileSequence               any
	// referenced is the only data file that position deletes name; "" if there may be several.
	referenced string
	// details are the other fields of the record data_file, such as its metrics.
	details object
	// bounds has those of the fields for which liveFiles was asked.
	bounds map[int]bounds
}

// partition identifies the rows that share files.
type partition struct {
	spec  int
	tuple string
}

// manifest is a record of a manifest list.
type manifest object

func number(value any) int64 {
	if small, ok := value.(int32); ok {
		return int64(small)
	}
	large, _ := value.(int64)
	return large
}

func text(value any) string {
	s, _ := value.(string)
	return s
}

// manifests returns those of a snapshot, which may be nil.
func (t *table) manifests(ctx context.Context, s *snapshot) (list []manifest, _ error) {
	if s == nil {
		return nil, nil
	} else if s.ManifestList == "" {
		return nil, fault.Fatal(plugins.ReasonSchema, "let Spark call rewrite_manifests", "snapshot %d has no manifest list", s.ID)
	}
	err := lake.ReadRecords(ctx, t.Files, s.ManifestList, func(_ *ocf.Reader, record object) error {
		for _, state := range stateNames {
			if count, isOld := record[state+"_data_files_count"]; isOld {
				record[state+"_files_count"] = count
			}
		}
		list = append(list, record)
		return nil
	})
	return list, err
}

// stateNames are in the order of the states of an entry.
var stateNames = []string{"existing", "added", "deleted"}

// entries returns the files of a manifest that are not deleted.
func (t *table) entries(ctx context.Context, m *metadata, of manifest) (list []entry, _ error) {
	spec := m.spec(int(number(of["partition_spec_id"])))
	types, err := m.partitionType(spec)
	if err != nil {
		return nil, err
	}
	var stored []avro.SchemaField
	location := text(of["manifest_path"])
	err = lake.ReadRecords(ctx, t.Files, location, func(in *ocf.Reader, record object) error {
		if stored == nil {
			stored = append([]avro.SchemaField{}, fieldsOf(fieldsOf(in.Schema().Root().Fields, "data_file"), "partition")...)
		}
		e := entryOf(record, of)
		if len(stored) != len(spec.Fields) || e.Path == "" || e.Content > contentEquality || e.details["key_metadata"] != nil {
			return fault.Fatal(plugins.ReasonSchema, "", "the manifest %s has a file that is encrypted, or of an unknown kind or partitioning", location)
		}
		var tuple []byte
		values, _ := e.details["partition"].(object)
		for i, f := range stored {
			tuple = appendToTuple(tuple, fromAvro(types.Parts[i], values[f.Name]))
		}
		if e.partition = (partition{spec.ID, string(tuple)}); e.status != statusDeleted {
			list = append(list, e)
		}
		return nil
	})
	if want := number(of["added_files_count"]) + number(of["existing_files_count"]); err == nil && int64(len(list)) < want {
		err = fault.Fatal("", "", "the manifest %s has %d of its %d files", location, len(list), want)
	}
	return list, err
}

func fieldsOf(fields []avro.SchemaField, name string) []avro.SchemaField {
	for _, f := range fields {
		if f.Name == name {
			return f.Type.Fields
		}
	}
	return nil
}

// entryOf lets a record inherit the numbers of its manifest.
func entryOf(record object, of manifest) entry {
	file, _ := record["data_file"].(object)
	e := entry{details: file, status: number(record["status"]), fileSequence: record["file_sequence_number"],
		snapshot:   number(cmp.Or(record["snapshot_id"], of["added_snapshot_id"])),
		sequence:   number(cmp.Or(record["sequence_number"], of["sequence_number"])),
		referenced: text(file["referenced_data_file"]),
		tableFile: tableFile{Content: number(file["content"]), Path: text(file["file_path"]), Format: strings.ToUpper(text(file["file_format"])),
			Rows: number(file["record_count"]), Bytes: number(file["file_size_in_bytes"]),
			Offset: number(file["content_offset"]), Length: number(file["content_size_in_bytes"])}}
	if e.fileSequence == nil && (e.status == statusAdded || number(of["sequence_number"]) == 0) {
		e.fileSequence = number(of["sequence_number"])
	}
	ids, _ := file["equality_ids"].([]any)
	for _, id := range ids {
		e.EqualityIDs = append(e.EqualityIDs, int(number(id)))
	}
	if lowest := pathBound(file["lower_bounds"]); e.Content == contentPositions && lowest == pathBound(file["upper_bounds"]) {
		e.referenced = cmp.Or(e.referenced, lowest)
	}
	return e
}

func pathBound(bounds any) string { return string(boundIn(bounds, deletedPathID)) }

// fromAvro returns the binary form of a partition value.
func fromAvro(t *hivetype.Type, value any) []byte {
	switch x := value.(type) {
	case bool:
		return []byte{map[bool]byte{true: 1}[x]}
	case int32, int64:
		return lake.AppendInteger(nil, t, number(x))
	case float32:
		if t.Value.Kind == plugins.KindFloat32 {
			return binary.LittleEndian.AppendUint32(nil, math.Float32bits(x))
		}
		return fromAvro(t, float64(x))
	case float64:
		return binary.LittleEndian.AppendUint64(nil, math.Float64bits(x))
	case time.Duration:
		return lake.AppendInteger(nil, t, x.Microseconds())
	case time.Time:
		if lake.IsInt32(t) {
			return lake.AppendInteger(nil, t, since1970("day", x.UnixMicro()))
		}
		return lake.AppendInteger(nil, t, x.UnixMicro())
	case *big.Rat:
		unscaled, _ := new(big.Int).SetString(strings.Replace(x.FloatString(t.Value.Scale), ".", "", 1), 10)
		return lake.Shortest(fixedOf(unscaled, 16))
	case [16]byte:
		return x[:]
	case string:
		return []byte(x)
	case []byte:
		return append([]byte{}, x...)
	}
	return nil
}

// liveFiles returns the data files and the delete files of a snapshot, without their details. It keeps the bounds of some fields.
func (t *table) liveFiles(ctx context.Context, m *metadata, s *snapshot, bounded ...int) (all []entry, _ error) {
	list, err := t.manifests(ctx, s)
	for _, of := range list {
		entries, err := t.entries(ctx, m, of)
		if err != nil {
			return nil, err
		}
		for _, e := range entries {
			e.bounds, e.details = boundsOf(e.details, bounded), nil
			all = append(all, e)
		}
	}
	return all, err
}
