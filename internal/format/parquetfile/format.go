package parquetfile

import (
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/format/fileformat"
	"github.com/weft-hadoop/weft/internal/format/hivetype"
)

// Format is Parquet, for the list of package typedfile.
var Format = fileformat.TypedFormat{
	Name:      "parquet",
	Extension: ".parquet",
	Magic:     magic,
	Check: func(o fileformat.TypedOptions) error {
		_, err := parseOptions(o)
		return err
	},
	Refuse: refuse,
	Create: create,
	Join:   join,
	Open:   open,
}

// options are what a job says about the files that it writes.
type options struct {
	codec codec
	// int64Times stores TIMESTAMP as INT64, not as INT96.
	int64Times bool
	// clock turns TIMESTAMP into INT96. The zero Clock stores the wall clock.
	clock hivetype.Clock
	// isJulian stores early dates in the Julian calendar, and so the INT96 of the zero Clock.
	isJulian bool
	// isPlain leaves out dictionaries.
	isPlain bool
}

func parseOptions(o fileformat.TypedOptions) (options, error) {
	result := options{isJulian: o.IsJulian}
	var ok bool
	if result.codec, ok = codecs[o.Compress]; !ok {
		return result, fmt.Errorf("compression %q does not exist in Parquet: use snappy, gzip, zstd, lz4 or none", o.Compress)
	}
	if o.Compress == "zstd" && o.CompressesFast {
		result.codec.newCompressor = newFastZstd
	}
	zone := o.Zone
	for key, value := range o.Settings {
		text := strings.ToLower(fmt.Sprint(value))
		allowed := []string{"true", "false"}
		switch key {
		case "timestamps":
			allowed = []string{"int96", "int64"}
			result.int64Times = text == "int64"
		case "dictionary":
			result.isPlain = text == "false"
		case "julian":
			result.clock.IsJulian = text == "true"
		case "timezone":
			if zone = hivetype.WriterZone(fmt.Sprint(value)); zone == nil {
				return result, fmt.Errorf("parquet.timezone is %q: use a name such as UTC or Asia/Shanghai", value)
			}
			continue
		default:
			return result, fmt.Errorf("a writer of parquet has no setting %q: it has timestamps, timezone, julian and dictionary", key)
		}
		if !slices.Contains(allowed, text) {
			return result, fmt.Errorf("parquet.%s is %q: use %s", key, text, strings.Join(allowed, " or "))
		}
	}
	if result.int64Times {
		result.clock = hivetype.Clock{}
	} else if !hivetype.IsUTC(zone) || result.clock.IsJulian {
		result.clock.Zone = hivetype.NamedInJava(zone)
	}
	return result, nil
}
