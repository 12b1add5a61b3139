package plugintest

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/plugins"
)

// fewRows is the size of ReadSplit's batches: small, so that they end in the
// middle of things.
const fewRows = 97

// ReadSplit reads a split from a position, for at most a minute. It returns the rows as
// texts ("7|NULL|x'FF'") and the refusals. After an error it returns those read so far. If
// seen is not nil, it is called after each batch with the position and the row count so far.
// The reader stays open.
func ReadSplit(ctx context.Context, r plugins.Reader, columns []plugins.Column, split plugins.Split, from plugins.Position,
	seen func(plugins.Position, int)) (rows []string, refused []plugins.RowError, err error) {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	if err := r.Open(ctx, split, from); err != nil {
		return nil, nil, err
	}
	b := plugins.NewBatch(columns)
	b.MaxRows = fewRows
	for {
		b.Reset(columns)
		err := r.Read(ctx, b)
		if err == io.EOF {
			return rows, refused, nil
		}
		if err != nil {
			return rows, refused, err
		}
		for i := range b.Rows {
			rows = append(rows, plainRow(columns, b, i))
		}
		refused = append(refused, slices.Clone(b.Refused)...)
		if seen != nil {
			seen(b.Position, len(rows))
		}
	}
}

func plainRow(columns []plugins.Column, b *plugins.Batch, i int) string {
	out := make([]string, len(columns))
	for c := range b.Columns {
		v := &b.Columns[c]
		switch {
		case v.IsNull(i):
			out[c] = "NULL"
		case v.Kind == plugins.KindBytes:
			out[c] = fmt.Sprintf("x'%X'", v.Bytes(i))
		default:
			out[c] = string(plugins.AppendText(nil, v, i, columns[c].Scale))
		}
	}
	return strings.Join(out, "|")
}
