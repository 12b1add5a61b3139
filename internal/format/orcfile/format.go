package orcfile

import (
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/internal/format/fileformat"
	"github.com/weft-hadoop/weft/internal/format/orc"
)

// Format is ORC, for the list of package typedfile.
var Format = fileformat.TypedFormat{
	Name:      "orc",
	Extension: ".orc",
	Magic:     "ORC",

	FlinkXDecimal:  []int{38, 18},
	ReaderSwitches: []string{"prolepticDefault"},
	Check: func(o fileformat.TypedOptions) error {
		_, err := parseOptions(o)
		return err
	},
	Refuse: refuse,
	Create: create,
	Open:   open,
}

// codecs are the values of the setting compress. FlinkX has gzip and bzip, with which it
// writes files of zlib.
var codecs = map[string]orc.Compression{
	"": orc.Zlib, "zlib": orc.Zlib, "gzip": orc.Zlib, "bzip": orc.Zlib, "snappy": orc.Snappy, "lz4": orc.LZ4, "zstd": orc.Zstd, "none": orc.None,
}

// options are what a job says about the files that it writes.
type options struct {
	compression orc.Compression
	// bloom are the names of the columns with Bloom filters.
	bloom []string
}

func parseOptions(o fileformat.TypedOptions) (options, error) {
	var result options
	var ok bool
	if result.compression, ok = codecs[o.Compress]; !ok {
		return result, fmt.Errorf("compression %q does not exist in ORC: use zlib, zstd, snappy, lz4 or none", o.Compress)
	}
	for key, value := range o.Settings {
		if key != "bloomFilters" {
			return result, fmt.Errorf("a writer of orc has no setting %q: it has bloomFilters", key)
		}
		switch names := value.(type) {
		case string:
			result.bloom = strings.Split(names, ",")
		case []any:
			for _, name := range names {
				result.bloom = append(result.bloom, fmt.Sprint(name))
			}
		default:
			return result, fmt.Errorf("orc.bloomFilters is %v: use a list of column names", value)
		}
	}
	for i, name := range result.bloom {
		if result.bloom[i] = strings.TrimSpace(name); result.bloom[i] == "" {
			return result, fmt.Errorf("orc.bloomFilters has an empty name")
		}
	}
	return result, nil
}
