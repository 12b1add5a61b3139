package targetrows

import (
	"context"
	"errors"
	"io"
	"math"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/internal/support/special"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

// Table is the target of a plan.
type Table struct {
	// Setup is that of the writer. Its columns are those that the writer gets, and Target is what Map has made of them.
	Setup     plugins.Setup
	Target    []plugins.Column
	NewWriter func() (plugins.Writer, error)
	// Version is nil unless the rows are those of a version of a plugins.Renewer.
	Version *string
}

// Reader delivers some columns of a Table, in the types that the target has. Convert gives them those of Setup.Columns.
type Reader struct {
	table Table
	// written has the indexes of the columns in Setup.Columns. names has the target's name of each, or "" if the
	// writer leaves it out.
	written []int
	names   []string
	// newInner makes a reader that delivers stored. It is nil for a version.
	newInner func(plugins.Transform) (plugins.Reader, error)
	inner    plugins.Reader
	stored   []plugins.Column
	// places has an index into stored for each column; -1 if the target lacks it.
	places     []int
	batch      plugins.Batch
	converters []*special.Converter
}

// Open describes the target. Its error wraps plugins.ErrNotReadable if the target cannot be read back.
func (t Table) Open(ctx context.Context, written []int) (_ *Reader, err error) {
	writer, err := t.NewWriter()
	if err != nil {
		return nil, err
	}
	r := &Reader{table: t, written: written, converters: make([]*special.Converter, len(written))}
	if t.Version != nil {
		err = r.openVersion(ctx, writer)
	} else {
		err = r.openContents(ctx, writer)
	}
	if err = errors.Join(err, writer.Close()); err != nil {
		return nil, errors.Join(err, r.Close())
	}
	for _, name := range r.names {
		r.places = append(r.places, indexOf(r.stored, name))
	}
	return r, nil
}

func indexOf(columns []plugins.Column, name string) int {
	if at := slices.IndexFunc(columns, func(c plugins.Column) bool { return c.Name == name }); at >= 0 {
		return at
	}
	return slices.IndexFunc(columns, func(c plugins.Column) bool { return strings.EqualFold(c.Name, name) })
}

// openVersion reads the version from which a plugins.Renewer continues. That may be the partition of another day.
func (r *Reader) openVersion(ctx context.Context, writer plugins.Writer) (err error) {
	r.stored = r.table.Target
	for _, i := range r.written {
		r.names = append(r.names, r.stored[i].Name)
	}
	renewer, _ := plugins.As[plugins.Renewer](writer) // no other writer has versions
	r.inner, err = renewer.ReadVersion(ctx, *r.table.Version, r.stored)
	return err
}

// openContents reads the target as weft diff does.
func (r *Reader) openContents(ctx context.Context, writer plugins.Writer) error {
	target, ok := plugins.As[plugins.ComparableWriter](writer)
	if !ok {
		return plugins.ErrNotReadable
	}
	contents, err := target.Contents(ctx)
	if err != nil {
		return err
	}
	for _, i := range r.written {
		name := r.table.Setup.Columns[i].Name
		if len(contents.Names) > 0 {
			name = contents.Names[i]
		}
		r.names = append(r.names, name)
	}
	of := r.table.Setup
	r.newInner = func(filter plugins.Transform) (plugins.Reader, error) {
		return contents.NewReader(plugins.Setup{Run: of.Run, Dialect: plugins.DialectNative, Channel: 1, Zone: of.Zone, MaxRowBytes: math.MaxInt32,
			Pool: of.Pool, Log: of.Log, Columns: slices.Clone(r.stored), Transform: filter})
	}
	if r.stored, err = r.describe(ctx); err != nil {
		return err
	}
	return r.Narrow(ctx, nil)
}

// describe returns the columns that a reader of the target delivers if it is asked for some.
func (r *Reader) describe(ctx context.Context) (columns []plugins.Column, err error) {
	reader, err := r.newInner(nil)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, reader.Close()) }()
	var all []plugins.Column
	if schemaless, ok := plugins.As[plugins.SchemalessReader](reader); ok && schemaless.HasNoSchema() {
		for n, i := range r.written {
			c := r.table.Setup.Columns[i]
			all = append(all, plugins.Column{Name: r.names[n], Kind: c.Kind, Precision: c.Precision, Scale: c.Scale, Nullable: true})
		}
	} else {
		describer, _ := plugins.As[plugins.Describer](reader) // Contents promises one
		_, canNarrow := plugins.As[rowsync.Searcher](reader)
		if all, err = describer.Describe(ctx); err != nil || !canNarrow {
			return all, err
		}
	}
	for _, name := range r.names {
		if at := indexOf(all, name); name != "" && at >= 0 && indexOf(columns, all[at].Name) < 0 {
			columns = append(columns, all[at])
		}
	}
	return columns, nil
}

// Unwrap returns the reader of the target's plugin; see plugins.As.
func (r *Reader) Unwrap() plugins.Reader { return r.inner }

// Stored describes column n as the target has it. It returns false if the target lacks it.
func (r *Reader) Stored(n int) (plugins.Column, bool) {
	if r.places[n] < 0 {
		return plugins.Column{}, false
	}
	return r.stored[r.places[n]], true
}

// Narrow precedes Splits. It lets the server of the target leave out rows that pass no entry of a list.
func (r *Reader) Narrow(ctx context.Context, anyOf []rowsync.Numbers) error {
	return r.narrow(ctx, rowsync.Search{AnyOf: anyOf}, nil)
}

func (r *Reader) narrow(ctx context.Context, search rowsync.Search, filter plugins.Transform) (err error) {
	if r.newInner == nil {
		return nil
	}
	if err := r.Close(); err != nil {
		return err
	}
	if r.inner, err = r.newInner(filter); err != nil {
		return err
	}
	search.KeepsPart = true // the other partitions may have the same keys
	for _, c := range r.stored {
		search.Columns = append(search.Columns, c.Name)
	}
	if searcher, ok := plugins.As[rowsync.Searcher](r.inner); ok {
		return searcher.Narrow(ctx, search)
	}
	return nil
}

// Splits implements plugins.Splitter.
func (r *Reader) Splits(ctx context.Context, want int) ([]plugins.Split, error) {
	if splitter, ok := plugins.As[plugins.Splitter](r.inner); ok {
		return splitter.Splits(ctx, want)
	}
	return []plugins.Split{{Label: "everything", Rows: -1}}, nil
}

// Open implements plugins.Reader.
func (r *Reader) Open(ctx context.Context, split plugins.Split, from plugins.Position) error {
	return r.inner.Open(ctx, split, from)
}

// Read implements plugins.Reader. A column that the target lacks is NULL.
func (r *Reader) Read(ctx context.Context, b *plugins.Batch) error {
	stored := &r.batch
	stored.Reset(r.stored)
	stored.MaxRows, stored.MaxBytes = b.MaxRows, b.MaxBytes
	if err := r.inner.Read(ctx, stored); err != nil {
		return err
	}
	b.Rows, b.BytesRead, b.Position, b.Refused = stored.Rows, stored.BytesRead, stored.Position, append(b.Refused[:0], stored.Refused...)
	for n, place := range r.places {
		v := &b.Columns[n]
		if place < 0 {
			for range b.Rows {
				v.AppendNull()
			}
			continue
		}
		v.Reset(stored.Columns[place].Kind)
		v.Text = stored.Columns[place].Text
		v.AppendRange(&stored.Columns[place], 0, b.Rows)
	}
	return nil
}

// Convert gives column n of a batch the type that the writer gets. Any column may be NULL.
func (r *Reader) Convert(b *plugins.Batch, n int, refused *plugins.Refusals) (err error) {
	from, exists := r.Stored(n)
	if !exists {
		return nil
	}
	if r.converters[n] == nil {
		c := r.table.Setup.Columns[r.written[n]]
		to := plugins.Column{Name: c.Name, Kind: c.Kind, Precision: c.Precision, Scale: c.Scale, Length: c.Length, Nullable: true}
		if r.converters[n], err = special.NewConverter(from, to, r.table.Setup.Zone); err != nil {
			return err
		}
	}
	r.converters[n].Convert(&b.Columns[n], refused)
	return nil
}

// Each passes the converted rows of all splits to visit. refused has those of which a value does not fit.
func (r *Reader) Each(ctx context.Context, visit func(b *plugins.Batch, refused *plugins.Refusals) error) error {
	splits, err := r.Splits(ctx, 1)
	for i := 0; i < len(splits) && err == nil; i++ {
		if err = r.Open(ctx, splits[i], ""); err == nil {
			err = r.eachOpen(ctx, visit)
		}
	}
	return err
}

// eachOpen is Each for the open split.
func (r *Reader) eachOpen(ctx context.Context, visit func(*plugins.Batch, *plugins.Refusals) error) (err error) {
	columns := pick.At(r.table.Setup.Columns, r.written)
	var refused plugins.Refusals
	for b := plugins.NewBatch(columns); err == nil; b.Reset(columns) {
		if err = r.Read(ctx, b); err == io.EOF {
			return nil
		}
		refused.Reset(b.Rows)
		for n := 0; n < len(columns) && err == nil; n++ {
			err = r.Convert(b, n, &refused)
		}
		if err == nil {
			err = visit(b, &refused)
		}
	}
	return err
}

// Close implements plugins.Reader.
func (r *Reader) Close() (err error) {
	if r.inner != nil {
		err = r.inner.Close()
	}
	r.inner = nil
	return err
}
