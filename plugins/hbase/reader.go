package hbase

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"math"
	"strings"

	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/internal/hadoop/hbaseclient"
	"github.com/weft-hadoop/weft/plugins"
)

// reader reads ranges of row keys. A position is the last row key as escape writes it. In the middle of a row that is
// read by versions, a tab and the last cell follow.
type reader struct {
	connection
	config   *ReaderConfig
	scan     hbaseclient.Scan
	cells    *cellIndex
	numbers  []int     // in cells, for each field
	versions *versions // nil in the normal mode
	// findsColumns says that the job names none; see foundcolumns.go.
	findsColumns      bool
	refusesOtherCells bool
	inferred          json.RawMessage
	findings          []plugins.Finding
	// skip, if not nil, says which rows are left out.
	skip func(*hbaseclient.Row) bool

	decoded, columns []plugins.Column
	typing           *textfile.Typing
	scanner          *hbaseclient.Scanner
	lastKey          []byte
	scratch          plugins.Vector
}

var _ interface {
	plugins.Reader
	plugins.Describer
	plugins.Splitter
	plugins.Checker
} = (*reader)(nil)

func newReader(c *ReaderConfig, s plugins.Setup, find hbaseclient.Find) (r *reader, err error) {
	r = &reader{connection: connection{find: find, settings: c.HBaseConfig, setup: s}, config: c, findsColumns: len(c.fields) == 0}
	if r.findsColumns && s.Inferred != "" {
		return r, r.usePlannedColumns()
	}
	return r, r.use(c)
}

// use prepares the scan and the columns for the fields of a config.
func (r *reader) use(c *ReaderConfig) (err error) {
	s := r.setup
	r.config, r.cells = c, newCellIndex(c.fields)
	r.decoded, r.columns, r.numbers = nil, nil, nil
	r.scan = hbaseclient.Scan{Table: c.table, Columns: r.cells.columns, AllRows: !c.SkipEmptyRows || r.findsColumns, AllCells: r.refusesOtherCells,
		MaxRowBytes: s.MaxRowBytes}
	if r.scan.From, r.scan.Until, err = c.TimeRange.millis(s.Zone); err != nil {
		return &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonConfig, Op: "settings of hbase", Err: err}
	}
	delivered := c.fields
	if c.readsVersions() {
		r.versions = newVersions(c.fields, r.cells)
		delivered = r.versions.delivered()
		r.scan.AllRows, r.scan.Versions = false, math.MaxInt32
		if c.MaxVersion > 0 {
			r.scan.Versions = c.MaxVersion
		}
	}
	for _, f := range delivered {
		r.decoded, r.columns, r.numbers = append(r.decoded, f.decoded()), append(r.columns, f.column), append(r.numbers, r.cells.numbers[f.cell])
	}
	r.typing, err = textfile.NewTyping(r.decoded, r.columns, s.Zone)
	return err
}

// Describe implements plugins.Describer.
func (r *reader) Describe(ctx context.Context) ([]plugins.Column, error) {
	err := r.check(ctx)
	if err == nil && len(r.config.fields) == 0 {
		err = r.findColumns(ctx)
	}
	return r.columns, err
}

// Check implements plugins.Checker.
func (r *reader) Check(ctx context.Context) []plugins.Finding {
	return findingOf(fmt.Sprintf("table %s can be read", r.config.table), r.check(ctx))
}

func (r *reader) check(ctx context.Context) error {
	client, err := r.connect()
	if err != nil {
		return err
	}
	return client.CheckRead(ctx, r.config.table, r.cells.columns)
}

// SourceInfo implements plugins.SourceDescriber.
func (r *reader) SourceInfo() plugins.SourceInfo {
	name := r.config.table.String()
	return plugins.SourceInfo{Name: name, Layouts: r.columnLayouts, CheckFields: r.checkFields, Key: r.Key,
		UniqueKey: func() []string { return r.Key(plugins.Split{}) },
		Resources: func() []plugins.Resource { return r.resources(name) },
		Table:     func(plugins.Split) string { return name[strings.IndexByte(name, ':')+1:] },
		Locations: func(s plugins.Split) ([]string, error) {
			data, err := dataOf(s)
			return []string{data.Store}, err
		}}
}

// Key is plugins.SourceInfo.Key.
func (r *reader) Key(plugins.Split) []string {
	if r.versions != nil {
		return []string{r.columns[0].Name, r.columns[1].Name, r.columns[2].Name}
	}
	for _, f := range r.config.fields {
		if f.isRowKey() {
			return []string{f.column.Name}
		}
	}
	return nil
}

// Open implements plugins.Reader.
func (r *reader) Open(ctx context.Context, split plugins.Split, from plugins.Position) error {
	r.closeScanner(ctx)
	client, err := r.connect()
	if err != nil {
		return err
	}
	data, err := dataOf(split)
	if err != nil {
		return err
	}
	scan := r.scan
	scan.Range = data.Range
	keyText, cellText, inRow := strings.Cut(string(from), "\t")
	key, err := unescape(keyText)
	if err == nil && r.versions != nil {
		err = r.versions.resume(key, cellText)
	}
	switch {
	case err != nil:
		return fmt.Errorf("open %s after %.100q: %w", split, from, err)
	case inRow:
		scan.Range.Start = key
	case from != "":
		scan.Range = scan.Range.After(key)
	}
	r.scanner = client.Scan(scan)
	return nil
}

// Read implements plugins.Reader.
func (r *reader) Read(ctx context.Context, b *plugins.Batch) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	if r.scanner == nil {
		return errNotOpen
	}
	r.typing.Begin()
	b.Reset(r.decoded)
	err := r.fill(ctx, b)
	if err != nil && (err != io.EOF || b.RowsRead() == 0) {
		b.Reset(r.columns)
		return err
	}
	r.typing.Finish(b)
	for i := range b.Refused {
		b.Refused[i].Raw = "row key " + escape([]byte(b.Refused[i].Raw))
	}
	b.Position = plugins.Position(escape(r.lastKey))
	if r.versions != nil && r.versions.hasMore() {
		b.Position += plugins.Position("\t" + r.versions.position())
	}
	return nil
}

// fill appends rows until the batch is full. Refused rows have their row key as Raw.
func (r *reader) fill(ctx context.Context, b *plugins.Batch) error {
	for !b.Full() {
		if r.versions != nil && r.versions.hasMore() {
			size, refusal := r.versions.appendNext(b, r.lastKey)
			r.endRow(b, size, refusal)
			continue
		}
		row, err := r.scanner.Next(ctx)
		if err != nil {
			return err
		}
		r.lastKey = append(r.lastKey[:0], row.Key...)
		switch values, size := r.cells.valuesOf(row); {
		case r.skip != nil && r.skip(row):
		case row.TooLarge || size > r.scan.MaxRowBytes:
			r.endRow(b, len(row.Key), &plugins.RowError{Code: plugins.RowTooLarge, Cause: fmt.Sprintf("the row has more than %d bytes (maxRowBytes)", r.scan.MaxRowBytes)})
		case r.versions != nil:
			r.versions.begin(row)
		default:
			r.endRow(b, size+len(b.Columns), r.appendRow(b, row, values)) // a NULL takes memory, too
		}
	}
	return nil
}

func (r *reader) appendRow(b *plugins.Batch, row *hbaseclient.Row, values [][]byte) *plugins.RowError {
	if r.refusesOtherCells {
		if refusal := r.otherCellIn(row); refusal != nil {
			return refusal
		}
	}
	for i := range r.config.fields {
		f, raw := &r.config.fields[i], row.Key
		if f.item != nil {
			if refusal := f.decodeFamily(&b.Columns[i], &r.scratch, row.Cells); refusal != nil {
				return refusal
			}
			continue
		}
		if f.cell != "" {
			raw = values[r.numbers[i]]
		} else if f.constant != nil {
			raw = f.constant
		}
		if refusal := f.decode(&b.Columns[i], raw); refusal != nil {
			return refusal
		}
	}
	return nil
}

func (r *reader) endRow(b *plugins.Batch, size int, refusal *plugins.RowError) {
	if refusal == nil {
		r.typing.EndRow(b, r.lastKey, size)
		return
	}
	refusal.Raw = string(r.lastKey)
	b.Refuse(*refusal, size)
}

func (r *reader) closeScanner(ctx context.Context) {
	if r.scanner != nil {
		r.scanner.Close(ctx)
		r.scanner = nil
	}
}

// Close implements plugins.Reader.
func (r *reader) Close() error {
	r.closeScanner(context.Background())
	return r.connection.Close()
}
