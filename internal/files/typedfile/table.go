package typedfile

import (
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/format/avrofile"
	"github.com/weft-hadoop/weft/internal/format/fileformat"
	"github.com/weft-hadoop/weft/internal/format/orcfile"
	"github.com/weft-hadoop/weft/internal/format/parquetfile"
)

// formats are the typed formats. To add one, write its package and name it here.
var formats = []*fileformat.TypedFormat{
	&orcfile.Format,
	&parquetfile.Format,
	&avrofile.Format,
}

// Settings are the job's settings of the formats, by the name of the format.
type Settings struct {
	ORC     map[string]any `json:"orc" doc:"of ORC files. Writers: bloomFilters (names of columns). Readers: truncateNanos, prolepticDefault (true or false)"`
	Parquet map[string]any `json:"parquet" doc:"of Parquet files. Writers: timestamps (int96 or int64), timezone (a name), julian, dictionary (true or false). Readers: truncateNanos (true or false)"`
	Avro    map[string]any `json:"avro" doc:"of Avro files. Readers: truncateNanos (true or false)"`
}

// Options returns the options of a format. compress is the job's setting.
func (s Settings) Options(f *fileformat.TypedFormat, compress string, zone *time.Location) fileformat.TypedOptions {
	own := map[string]map[string]any{"orc": s.ORC, "parquet": s.Parquet, "avro": s.Avro}
	return fileformat.TypedOptions{Compress: strings.ToLower(strings.TrimSpace(compress)), Settings: own[f.Name], Zone: zone}
}

// converts has a hint for each unsupported format.
var converts = map[string]string{
	"rc":       "Hive converts: INSERT INTO a_table_with_orc SELECT * FROM the_table",
	"seq":      "the hdfs plugin reads SequenceFiles",
	"sequence": "the hdfs plugin reads SequenceFiles",
}

// Find returns the format that a job's fileType names, in any case, and nil for text.
func Find(fileType string) (format *fileformat.TypedFormat, hint string, err error) {
	name := strings.ToLower(strings.TrimSpace(fileType))
	if name == "" || name == "text" {
		return nil, "", nil
	}
	known := []string{"text"}
	for _, f := range formats {
		if f.Name == name {
			return f, "", nil
		}
		known = append(known, f.Name)
	}
	hint = converts[name]
	if hint == "" {
		hint = "use " + strings.Join(known, ", ")
	}
	return nil, hint, fmt.Errorf("file type %q is not supported", fileType)
}

// detect returns the name of the format whose magic bytes begin the file, or "".
func detect(file io.ReaderAt) string {
	var head [8]byte
	if _, err := file.ReadAt(head[:], 0); err != nil {
		return ""
	}
	for _, f := range formats {
		if strings.HasPrefix(string(head[:]), f.Magic) {
			return f.Name
		}
	}
	return ""
}
