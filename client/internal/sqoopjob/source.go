package sqoopjob

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/client/internal/sqoop"
	"github.com/weft-hadoop/weft/client/internal/tableread"
	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/internal/plan"
	"github.com/weft-hadoop/weft/plugins"
)

// describe prepares the reading of a load. Its sketch is nil if the source has no rows.
func (s *sqoopSite) describe(ctx context.Context, load sqoop.Load, setting sqoop.Settings) (tableread.Table, error) {
	reading, err := s.outline(load, setting)
	if err != nil {
		return tableread.Table{}, err
	}
	open, err := s.op.ResolveSecrets(ctx, reading.Job.Spec)
	if err != nil {
		return tableread.Table{}, err
	}
	return tableread.Describe(ctx, s.op, open)
}

// withoutMissing drops the error of a source that does not exist. The run reports it, and a job file may be saved before
// its source exists.
func withoutMissing(err error) error {
	if plugins.ReasonOf(err) == plugins.ReasonNotFound || errors.Is(err, filesource.ErrNoFiles) {
		return nil
	}
	return err
}

var errScanEnded = errors.New("the scan has ended")

// Scan implements sqoop.Site.
func (s *sqoopSite) Scan(ctx context.Context, load sqoop.Load, visit func(row [][]byte) bool) error {
	if s.side == "writer" && valueIn(s.Reader, "column") != "" { // it would replace the columns of the load
		return sqoop.ErrNoScan
	}
	side, err := s.describe(ctx, load, nil)
	if err != nil {
		return withoutMissing(err)
	}
	err = side.Read(ctx, func(b *plugins.Batch) error {
		for i := range b.Rows {
			if !visit(textsOfRow(b, i)) {
				return errScanEnded
			}
		}
		return nil
	})
	switch {
	case errors.Is(err, errScanEnded):
		return nil
	case errors.Is(err, plan.ErrNeedsRun):
		return sqoop.ErrNoScan
	}
	return withoutMissing(err)
}

// textsOfRow returns the values of a row. NULL is nil, and bytes stay as they are.
func textsOfRow(b *plugins.Batch, i int) [][]byte {
	row := make([][]byte, len(b.Columns))
	for c := range row {
		switch v := &b.Columns[c]; {
		case v.IsNull(i):
		case !v.InData():
			row[c] = plugins.AppendText(nil, v, i, plugins.AnyScale)
		case len(v.Bytes(i)) == 0:
			row[c] = []byte{}
		default:
			row[c] = v.Bytes(i)
		}
	}
	return row
}

// FileType implements sqoop.Site.
func (s *sqoopSite) FileType(ctx context.Context, path string) (string, error) {
	firstField := []any{sqoop.Settings{"name": "first", "index": 0, "type": "string"}}
	_, err := s.Files(ctx, sqoop.Side{Plugin: "hdfs", Settings: sqoop.Settings{"path": []string{path}, "column": firstField}})
	if other, ok := errors.AsType[*textfile.NotTextError](err); ok && slices.Contains([]string{".avro", ".parquet", ".orc"}, other.Extension) {
		return other.Extension[1:], nil
	}
	return "", err
}

// Files implements sqoop.Site.
func (s *sqoopSite) Files(ctx context.Context, reader sqoop.Side) (locations []string, _ error) {
	side, err := s.describe(ctx, sqoop.Load{Reader: reader}, nil)
	if err != nil || side.Sketch == nil {
		return nil, withoutMissing(err)
	}
	splits, err := side.Sketch.Splits(ctx, side.Options)
	if err != nil {
		return nil, withoutMissing(err)
	}
	for _, split := range splits {
		files, err := filesource.ParseFiles(split.Data)
		if err != nil {
			return nil, err
		}
		for _, file := range files {
			locations = append(locations, file.Path())
		}
	}
	return locations, nil
}

// The limits of a search for the table of a folder: by its name, and among all tables.
const nameSearchTime, fullSearchTime = 30 * time.Second, 10 * time.Minute

// HiveTableAt implements sqoop.Site.
func (s *sqoopSite) HiveTableAt(ctx context.Context, folder string, searchesAll bool) (*metastore.Table, error) {
	if uris, err := s.op.Files.MetastoreURIs(); err != nil || uris == "" {
		return nil, err
	}
	if err := s.connectHive(); err != nil {
		return nil, err
	}
	var names []string
	for part := range strings.SplitSeq(strings.ToLower(folder), "/") {
		if part != "" && !strings.ContainsAny(part, `=:.*|?+\()[]{}^$`) { // the metastore would take these for a pattern
			names = append(names, part)
		}
	}
	table, err := s.searchHive(ctx, folder, strings.Join(names, "|"), nameSearchTime)
	if table == nil && err == nil && searchesAll {
		return s.searchHive(ctx, folder, "*", fullSearchTime)
	}
	return table, err
}

// searchHive returns the table of a folder among those whose names match a pattern. Of several it prefers the innermost,
// and then the oldest, because a later table over the same folder mostly serves for reading.
func (s *sqoopSite) searchHive(ctx context.Context, folder, pattern string, limit time.Duration) (*metastore.Table, error) {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	var found []*metastore.Table
	err := s.metastore.EachTable(ctx, pattern, func(table *metastore.Table) {
		if sqoop.IsWithin(folder, table.Storage.Location) {
			found = append(found, table)
		}
	})
	if err != nil || len(found) == 0 {
		return nil, err
	}
	return slices.MinFunc(found, func(a, b *metastore.Table) int {
		return cmp.Or(cmp.Compare(len(b.Storage.Location), len(a.Storage.Location)), cmp.Compare(a.Created(), b.Created()))
	}), nil
}
