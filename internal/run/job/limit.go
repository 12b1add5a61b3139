package job

import (
	"bytes"
	"context"
	"io"
	"slices"

	"github.com/weft-hadoop/weft/plugins"
)

// limitedReader reads the first rows of a table, for a trial. The plan has only its first split. If that has too few
// rows, the reader lists the others itself. It has no positions, so all its rows are one unit.
type limitedReader struct {
	plugins.Reader
	limit, left int64
	first       plugins.Split
	// later has the splits that are still to be read. isListed says that the first one has ended.
	later    []plugins.Split
	isListed bool
}

// Unwrap returns the plugin's reader; see plugins.As.
func (r *limitedReader) Unwrap() plugins.Reader { return r.Reader }

func (r *limitedReader) allSplits(ctx context.Context) ([]plugins.Split, error) {
	if splitter, ok := plugins.As[plugins.Splitter](r.Reader); ok {
		return splitter.Splits(ctx, 1)
	}
	return []plugins.Split{{Label: "everything", Rows: -1}}, nil
}

// Splits implements plugins.Splitter.
func (r *limitedReader) Splits(ctx context.Context, _ int) ([]plugins.Split, error) {
	splits, err := r.allSplits(ctx)
	if len(splits) == 0 {
		return nil, err
	}
	splits[0].Rows = -1
	return splits[:1], err
}

// Open implements plugins.Reader.
func (r *limitedReader) Open(ctx context.Context, split plugins.Split, _ plugins.Position) error {
	r.left, r.first, r.later, r.isListed = r.limit, split, nil, false
	return r.Reader.Open(ctx, split, "")
}

// Read implements plugins.Reader.
func (r *limitedReader) Read(ctx context.Context, b *plugins.Batch) error {
	if r.left <= 0 {
		return io.EOF
	}
	most := b.MaxRows
	b.MaxRows = int(min(int64(most), r.left))
	err := r.Reader.Read(ctx, b)
	b.MaxRows, b.Position = most, ""
	r.left -= b.RowsRead() - b.Filtered
	if err == io.EOF {
		return r.openNext(ctx)
	}
	return err
}

// Progress returns how many rows of the limit have been read, and the limit.
func (r *limitedReader) Progress() (done, total int64) { return r.limit - r.left, r.limit }

// openNext returns io.EOF after the last split.
func (r *limitedReader) openNext(ctx context.Context) (err error) {
	if _, isExported := plugins.As[plugins.Exporter](r.Reader); !r.isListed && !isExported {
		if r.later, err = r.allSplits(ctx); err != nil {
			return err
		}
		r.later = slices.DeleteFunc(r.later[min(1, len(r.later)):], r.cannotFollow)
	}
	if r.isListed = true; len(r.later) == 0 {
		return io.EOF
	}
	next := r.later[0]
	r.later = r.later[1:]
	return r.Reader.Open(ctx, next, "")
}

// cannotFollow is true for the split of another merged table, because a transform knows only the name of the first one.
func (r *limitedReader) cannotFollow(split plugins.Split) bool {
	info := plugins.SourceInfoOf(r.Reader)
	differs := func(name func(plugins.Split) string) bool { return name != nil && name(split) != name(r.first) }
	return bytes.Equal(split.Data, r.first.Data) || differs(info.Table) || differs(info.Schema)
}
