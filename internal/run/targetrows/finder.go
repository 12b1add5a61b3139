package targetrows

import (
	"context"
	"errors"
	"slices"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/internal/support/special"
	"github.com/weft-hadoop/weft/internal/tablesync/rowkey"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

// Finder implements changelog.TargetRows.
type Finder struct {
	Table
	Plan changelog.TopicPlan
}

const (
	// keysPerQuery is the length of a list that each server takes.
	keysPerQuery = 500
	// mostFiltered is the longest list of keys by which a table of files skips some.
	mostFiltered = 10_000
)

type visitor = func(*plugins.Batch, *plugins.Refusals) error

// Find implements changelog.TargetRows.
func (f Finder) Find(ctx context.Context, keys changelog.Values, columns []int, visit func(*plugins.Batch, []bool) error) (err error) {
	written := slices.Concat(f.Plan.Key, columns)
	wanted := pick.At(f.Setup.Columns, written)
	mark := indexOf(f.Setup.Columns, f.Plan.MarkColumn)
	if mark >= 0 {
		written = append(written, mark)
	}
	r, err := f.Open(ctx, written)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, r.Close()) }()
	if slices.Contains(r.places[:len(f.Plan.Key)], -1) {
		return plugins.ErrNotReadable
	}
	var isWritten []bool
	for n := range columns {
		isWritten = append(isWritten, r.names[len(f.Plan.Key)+n] != "")
	}
	return f.eachWithKey(ctx, r, keys, func(b *plugins.Batch, refused *plugins.Refusals) error {
		isLive := func(row int) bool { return !refused.Has(row) && (mark < 0 || b.Columns[len(wanted)].IsNull(row)) }
		return visit(changelog.CopyRows(wanted, &plugins.Batch{Rows: b.Rows, Columns: b.Columns[:len(wanted)]}, isLive), isWritten)
	})
}

// eachWithKey reads as few other rows as the target allows. The reader's first columns are the key.
func (f Finder) eachWithKey(ctx context.Context, r *Reader, keys changelog.Values, visit visitor) error {
	if _, ok := plugins.As[rowsync.KeySearcher](r.inner); ok {
		return f.eachInStore(ctx, r, keys, visit)
	}
	columns, texts, err := f.storedKeys(r, keys)
	if err != nil || len(texts) == 0 {
		return err
	}
	if database, ok := plugins.As[changelog.RowFinder](r.inner); ok {
		for some := range slices.Chunk(texts, keysPerQuery) {
			if err := database.OpenKeys(ctx, columns, some); err != nil {
				return err
			}
			if err := r.eachOpen(ctx, visit); err != nil {
				return err
			}
		}
		return nil
	}
	var filter keyFilter
	if len(texts) <= mostFiltered {
		filter = filterOf(columns, texts)
	}
	if err := r.narrow(ctx, rowsync.Search{}, filter); err != nil {
		return err
	}
	if searcher, ok := plugins.As[rowsync.ValueSearcher](r.inner); ok {
		searcher.SearchValues(filter)
	}
	return r.Each(ctx, visit)
}

// eachInStore lets the writer make the keys by which a keyed store finds its rows.
func (f Finder) eachInStore(ctx context.Context, r *Reader, keys changelog.Values, visit visitor) (err error) {
	writer, err := f.NewWriter()
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, writer.Close()) }()
	target, _ := plugins.As[plugins.SyncTarget](writer) // the plan is that of a sync
	target.UseSync(plugins.SyncRun{Reads: plugins.ReadsLoggedRows, Key: f.Plan.Key, Target: f.Target})
	store, _ := plugins.As[rowsync.AuditedStore](writer) // a KeySearcher promises one
	ids, err := store.KeyFinder().Keys(ctx, keys.Batch)
	if err != nil {
		return err
	}
	searcher, _ := plugins.As[rowsync.KeySearcher](r.inner)
	for some := range slices.Chunk(ids, keysPerQuery) {
		if err := searcher.SearchKeys(ctx, some); err != nil {
			return err
		}
		if err := r.Each(ctx, visit); err != nil {
			return err
		}
	}
	return nil
}

// storedKeys returns keys as texts of rowkey.Key, in the types of the target. It leaves out those that do not fit.
func (f Finder) storedKeys(r *Reader, keys changelog.Values) (columns []plugins.Column, texts []string, _ error) {
	var refused plugins.Refusals
	refused.Reset(keys.Batch.Rows)
	for n, from := range keys.Columns {
		to, _ := r.Stored(n)
		convert, err := special.NewConverter(from, to, f.Setup.Zone)
		if err != nil {
			return nil, nil, err
		}
		convert.Convert(&keys.Batch.Columns[n], &refused)
		columns = append(columns, to)
	}
	for row, text := range (changelog.Values{Columns: columns, Batch: keys.Batch}).Keys() {
		if !refused.Has(row) {
			texts = append(texts, text)
		}
	}
	return columns, texts, nil
}

// keyFilter tells a reader which values the wanted rows have in the columns of their key.
type keyFilter []plugins.Comparison

var _ plugins.Comparer = keyFilter(nil)

func filterOf(columns []plugins.Column, keys []string) (filter keyFilter) {
	for n, column := range columns {
		isNumber := column.Kind == plugins.KindInt64 || column.Kind == plugins.KindUint64
		if !isNumber && column.Kind != plugins.KindString {
			continue
		}
		c := plugins.Comparison{Column: column.Name, Operator: plugins.OneOf}
		for _, key := range keys {
			c.Values = append(c.Values, plugins.Constant{Text: *rowkey.Values(key)[n], IsNumber: isNumber})
		}
		filter = append(filter, c)
	}
	return filter
}

// Comparisons implements plugins.Comparer.
func (f keyFilter) Comparisons() []plugins.Comparison { return f }

// Uses implements plugins.Transform.
func (keyFilter) Uses(string) bool { return false }

// Changes implements plugins.Transform.
func (keyFilter) Changes(string) bool { return false }
