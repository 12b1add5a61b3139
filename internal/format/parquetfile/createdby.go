package parquetfile

import (
	"cmp"
	"strconv"
	"strings"
	"time"

	"github.com/parquet-go/parquet-go/format"

	"github.com/weft-hadoop/weft/internal/format/hivetype"
)

// origin is the program that wrote a file, as far as it matters.
type origin struct {
	// isImpala: byte arrays without a logical type are texts.
	isImpala bool
	// The clocks of DATE, of INT96, and of instants in INT64.
	dates, int96, instants hivetype.Clock
}

const (
	// createdBy has the format that readers parse to detect old writers with defects.
	createdBy = "weft version 1.0.0 (build 0)"
	// convertingPrefix makes Hive convert INT96 from UTC. It does that only for names that begin like its own library's.
	convertingPrefix = "parquet-mr-"
	julianNote       = "weft.int96.julian"
)

func isOwn(meta *format.FileMetaData) bool {
	return strings.TrimPrefix(meta.CreatedBy, convertingPrefix) == createdBy
}

// sign notes in a footer that weft wrote the file, which clock its INT96 has, and which calendar its dates.
func sign(meta *fileMeta, int96 hivetype.Clock, hasJulianDates bool) {
	meta.CreatedBy = createdBy
	if int96.Zone != nil {
		meta.CreatedBy = convertingPrefix + createdBy
	}
	meta.KeyValueMetadata = []format.KeyValue{{Key: "writer.date.proleptic", Value: strconv.FormatBool(!hasJulianDates)},
		{Key: "writer.time.zone", Value: cmp.Or(int96.Zone, time.UTC).String()}, {Key: "writer.zone.conversion.legacy", Value: "false"}}
	if int96.IsJulian {
		meta.KeyValueMetadata = append(meta.KeyValueMetadata, format.KeyValue{Key: julianNote, Value: "true"})
	}
}

// originOf reads what Hive and Spark note about their dates and times. Both use parquet-mr, and convert
// INT96 to UTC. Other programs store the wall clock. isOfOldHive says that Hive 1 or 2 has the file.
func originOf(meta *format.FileMetaData, isOfOldHive bool) origin {
	o := origin{isImpala: strings.HasPrefix(meta.CreatedBy, "impala")}
	if !strings.HasPrefix(meta.CreatedBy, "parquet-mr") && !isOwn(meta) {
		o.int96.Zone = time.UTC
		return o
	}
	notes := map[string]string{}
	for _, note := range meta.KeyValueMetadata {
		notes[note.Key] = cmp.Or(note.Value, "true")
	}
	isSpark2 := strings.HasPrefix(notes["org.apache.spark.version"], "2.")
	isHive4 := notes["writer.date.proleptic"] != ""
	o.instants.IsJulian = isSpark2 || notes["org.apache.spark.legacyDateTime"] != ""
	o.dates.IsJulian = o.instants.IsJulian || notes["writer.date.proleptic"] == "false"
	o.int96.Zone = hivetype.WriterZone(notes["writer.time.zone"])
	o.int96.IsJulian = isSpark2 || notes["org.apache.spark.legacyINT96"] != "" || isHive4
	if isOfOldHive && !isHive4 && notes["writer.time.zone"] == "" && notes["org.apache.spark.version"] == "" {
		o.dates.IsJulian, o.int96.IsJulian = true, true
	}
	if isOwn(meta) {
		o.int96.IsJulian = notes[julianNote] != ""
	}
	if meta.CreatedBy == createdBy {
		o.int96.Zone = time.UTC
	}
	return o
}

// nested returns the origin of values in nested columns. They are text, which no later step converts,
// so INT96 without a zone gets that of the job.
func (o origin) nested(zone *time.Location) origin {
	o.int96.Zone = cmp.Or(o.int96.Zone, zone, time.UTC)
	return o
}
