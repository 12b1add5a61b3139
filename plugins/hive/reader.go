package hive

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/format/fileformat"
	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/internal/hadoop/hiveserver"
	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/internal/support/parallel"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/plugins"
)

// reader reads a table.
type reader struct {
	partReader
	warehouse
	question.Answers
	config *ReaderConfig
	setup  plugins.Setup
	// isFullACID says that the metastore has shown a transactional ORC table.
	isFullACID bool
	// beginsWithLast reverses the order of the partitions, so that a sample has the rows of the newest days.
	beginsWithLast bool
	// Splits sets one of these, for Partitions.
	listed   *listing
	exported *export
}

var (
	_ plugins.Describer = (*reader)(nil)
	_ plugins.Splitter  = (*reader)(nil)
	_ plugins.Checker   = (*reader)(nil)
)

func newReader(config *ReaderConfig, setup plugins.Setup, w warehouse) *reader {
	r := &reader{warehouse: w, config: config, setup: setup}
	r.columns = setup.Columns
	r.newFiles = func(_ context.Context, layout int) (fileReader, error) {
		decoder, columns, err := r.newDecoder(r.split.Layouts[layout], r.split.Keys)
		return fileReader{filesource.NewReader(r.source(setup.Run), func(context.Context) (fileformat.Decoder, error) { return decoder, nil }), columns}, err
	}
	return r
}

// SourceInfo implements plugins.SourceDescriber.
func (r *reader) SourceInfo() plugins.SourceInfo {
	return plugins.SourceInfo{Name: r.fullName(), Layouts: r.columnLayouts, Bounds: r.Bounds, Explain: r.Explain,
		Resources: func() []plugins.Resource { return r.resources(r.fullName(), r.config.PartitionFilter != "") },
		Table:     func(plugins.Split) string { return r.config.name }}
}

// Close implements plugins.Reader.
func (r *reader) Close() error {
	r.disconnect()
	return r.partReader.Close()
}

// Describe implements plugins.Describer.
func (r *reader) Describe(ctx context.Context) (columns []plugins.Column, _ error) {
	err := r.viaFilesOrServer(ctx, func() error {
		return r.withTable(ctx, func(_ *metastore.Client, stored *metastore.Table) error {
			t, err := r.readable(ctx, stored)
			if err == nil {
				columns, err = r.columnsOf(slices.Concat(t.Storage.Columns, t.PartitionKeys))
			}
			return err
		})
	}, func(s *hiveserver.Session, _ string) error {
		rel, err := r.relationOf(ctx, s)
		if err == nil {
			columns, err = r.columnsOf(rel.shown())
		}
		return err
	})
	return columns, err
}

// columnsOf returns the columns that the job reads.
func (r *reader) columnsOf(all []metastore.Column) ([]plugins.Column, error) {
	names := namesOf(all)
	if r.config.Column != nil {
		names = nil
		for _, c := range r.config.Column {
			names = append(names, c.Name)
		}
	}
	columns := make([]plugins.Column, len(names))
	for i, name := range names {
		at := indexOf(all, name)
		if at < 0 {
			return nil, r.noColumn(name, all, "")
		}
		declared := all[at]
		if r.config.Column != nil {
			declared.Type = cmp.Or(r.config.Column[i].Type, declared.Type)
		}
		c, err := columnOf(declared)
		if err != nil {
			return nil, r.fatal(plugins.ReasonSchema, "leave it out of the column list", "%w", err)
		}
		if c.Name = name; c.Kind == plugins.KindString {
			c.Length = 0 // see declared
		}
		columns[i] = c
	}
	return columns, nil
}

// listing is the partitions that a job reads.
type listing struct {
	keys       []string
	layouts    []layout
	partitions []*listedPartition
	// total is the number of partitions before the filter.
	total int
	// last is the name of the last partition before the filter.
	last string
}

type listedPartition struct {
	name, location string
	layout         int
	files          *filesource.FileList
	// isMissing: the folder does not exist, so the partition has no rows, as in Hive.
	isMissing bool
	// countedRows is what the statistics of the metastore say; -1 if they are not accurate.
	countedRows int64
}

// listedAtOnce is how many folders are listed at the same time.
const listedAtOnce = 8

// list finds the partitions and their files.
func (r *reader) list(ctx context.Context) (*listing, error) {
	l := &listing{}
	if err := r.withTable(ctx, func(client *metastore.Client, t *metastore.Table) error { return r.choose(ctx, client, t, l) }); err != nil {
		return nil, err
	}
	if err := r.listFiles(ctx, l); err != nil {
		return nil, err
	}
	return l, r.refuseLostFolders(l)
}

// listFiles finds the files of the partitions.
func (r *reader) listFiles(ctx context.Context, l *listing) error {
	source := r.source(r.setup.Run)
	opener, err := source.Opener()
	if err != nil {
		return err
	}
	return parallel.Each(ctx, listedAtOnce, l.partitions, func(ctx context.Context, _ int, p *listedPartition) error {
		if _, err := opener.Resolve(p.location); err != nil { // weft lacks the file system
			return needsServer("%v", err)
		}
		store, name, err := opener.Open(ctx, p.location)
		if err != nil {
			return filesource.Classed("list "+p.location, err)
		}
		if _, err := store.Stat(ctx, name); errors.Is(err, fs.ErrNotExist) {
			p.files, p.isMissing = &filesource.FileList{}, true
			return nil
		}
		var subfolders []string
		all := filesource.HadoopPaths{Enters: func(name string) bool { subfolders = append(subfolders, name); return true }}
		f := l.layouts[p.layout].Format
		own := source // a search notes in its Source what it has passed, and searches run at the same time
		search := filesource.Search{Source: &own, Paths: []string{p.location}, Rule: all, Codec: f.codecOf}
		if p.files, err = search.Files(ctx); err != nil {
			return err
		}
		return r.refuseACIDFolders(f, p.location, subfolders)
	})
}

// codecOf tells from its name how a whole file is compressed, as Hive does.
func (f format) codecOf(name string) (string, error) {
	if f.FileType != text {
		return "", nil
	}
	if strings.HasSuffix(strings.ToLower(name), ".zip") {
		return "", fmt.Errorf("%s is a zip archive, which Hive cannot read: unpack it", name)
	}
	codec, err := textfile.CodecOf(name)
	return string(codec), err
}

// choose adds the partitions that pass the filter to l.
func (r *reader) choose(ctx context.Context, client *metastore.Client, stored *metastore.Table, l *listing) error {
	t, err := r.readable(ctx, stored)
	if err != nil {
		return err
	}
	columns, err := r.columnsOf(slices.Concat(t.Storage.Columns, t.PartitionKeys))
	if err != nil {
		return err
	}
	isSame := func(planned, now plugins.Column) bool {
		planned.KeepsSpelling = now.KeepsSpelling // the plan sets it for a text that becomes a number
		return planned == now
	}
	if r.columns != nil && !slices.EqualFunc(r.columns, columns, isSame) {
		return r.fatal(plugins.ReasonChanged, "start the job again", "it was altered while the run was planned")
	}
	passes, err := parseFilter(r.config.PartitionFilter, keyIn(t.PartitionKeys))
	if err != nil {
		return r.fatal(plugins.ReasonConfig, filterHint, "partitionFilter: %w", err)
	}
	names, err := partitionNames(ctx, client, t.Table)
	if err != nil {
		return err
	}
	r.columns, l.keys, l.total = columns, namesOf(t.PartitionKeys), len(names)
	if len(names) > 0 {
		l.last = slices.Max(names)
	}
	names = slices.DeleteFunc(names, func(name string) bool { return passes(canonicalValues(t.PartitionKeys, name)) != yes })
	slices.Sort(names)
	for some := range slices.Chunk(names, metastore.PartitionsPerCall) { // a partition with its columns is large
		partitions, err := partitionsOf(ctx, client, t.Table, some)
		if err != nil {
			return err
		}
		if len(partitions) != len(some) {
			return r.fatal(plugins.ReasonChanged, "start the job again", "partitions were dropped while the run was planned")
		}
		for _, name := range slices.Sorted(maps.Keys(partitions)) {
			location := partitions[name].Storage.Location
			if isPattern(location) {
				return needsServer("%s", patternProblem(location))
			}
			own, err := r.layoutOf(t, name, partitions[name], client.Site())
			if err != nil {
				return err
			}
			if own.Format.isTyped() && !t.IsOfHive4() {
				release, err := client.Release(ctx)
				if err != nil {
					return err
				}
				own.Reading.IsJulian = release < 3
			}
			l.partitions = append(l.partitions, &listedPartition{name: name, location: location, layout: intern(&l.layouts, own),
				countedRows: metastore.StatisticsOf(partitions[name].Parameters).Rows})
		}
	}
	return nil
}

// Check implements plugins.Checker.
func (r *reader) Check(ctx context.Context) (found []plugins.Finding) {
	err := r.viaFilesOrServer(ctx, func() error {
		l, err := r.list(ctx)
		if err == nil {
			found = r.checkFiles(ctx, l)
		}
		return err
	}, func(s *hiveserver.Session, why string) error {
		f, err := r.checkExport(ctx, s, why)
		found = []plugins.Finding{f}
		return err
	})
	if err != nil {
		return []plugins.Finding{plugins.FindingOf("table", err)}
	}
	return found
}

func (r *reader) checkFiles(ctx context.Context, l *listing) []plugins.Finding {
	var files, bytes int64
	var missing []string
	for _, p := range l.partitions {
		if files, bytes = files+int64(p.files.Count), bytes+p.files.Bytes; p.isMissing {
			missing = append(missing, p.location)
		}
	}
	found := []plugins.Finding{{Severity: plugins.OK, Key: "table", Text: fmt.Sprintf("%s: %d files of %d bytes", r.fullName(), files, bytes)}}
	if len(l.keys) > 0 {
		found[0].Text += fmt.Sprintf(" in %d of %d partitions", len(l.partitions), l.total)
	}
	if files == 0 {
		found[0].Severity = plugins.Warn
	}
	if missing != nil {
		found = append(found, plugins.Finding{Severity: plugins.Warn, Key: "table",
			Text: fmt.Sprintf("%d folders do not exist and give no rows, such as %s", len(missing), missing[0])})
	}
	return append(found, r.checkInstants(ctx, l)...)
}
