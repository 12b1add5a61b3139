package hive

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/files/typedfile"
	"github.com/weft-hadoop/weft/internal/format/fileformat"
	"github.com/weft-hadoop/weft/plugins"
)

// checkInstants warns of files that store TIMESTAMP as instants without a time zone, as Spark does, if the job names no
// zone. It looks at some files of the first and the last partition.
func (r *reader) checkInstants(ctx context.Context, l *listing) []plugins.Finding {
	if r.setup.Zone != time.UTC || len(l.partitions) == 0 {
		return nil
	}
	source := r.source(r.setup.Run)
	for _, p := range slices.Compact([]*listedPartition{l.partitions[0], l.partitions[len(l.partitions)-1]}) {
		typed, _, err := typedfile.Find(l.layouts[p.layout].Format.FileType)
		if err != nil || typed == nil || typed.Name == orc {
			continue
		}
		for f := range p.files.Sample() {
			if column := instantIn(ctx, &source, typed, f); column != "" {
				return []plugins.Finding{{Severity: plugins.Warn, Key: "table", Hint: `set the job's "timezone" to that of Hive and Spark; write Etc/UTC if it is UTC`,
					Text: fmt.Sprintf("%s stores column %q as instants and names no time zone, so weft reads the times in UTC", f.Path(), column)}}
			}
		}
	}
	return nil
}

// instantIn returns the name of a TIMESTAMP that a file stores as an instant; "" if it has none. Reading reports the errors of a file.
func instantIn(ctx context.Context, source *filesource.Source, typed *fileformat.TypedFormat, f filesource.File) string {
	raw, err := source.OpenFile(ctx, f)
	if err != nil {
		return ""
	}
	defer raw.Close()
	at, ok := raw.(io.ReaderAt)
	if !ok {
		return ""
	}
	file, err := typed.Open(at, f.Size, fileformat.TypedOptions{})
	if err != nil {
		return ""
	}
	defer file.Close()
	for _, c := range file.Columns() {
		if c.Kind == plugins.KindTimestamp {
			return strings.ToLower(c.Name)
		}
	}
	return ""
}
