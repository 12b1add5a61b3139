package enginetest

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"strconv"

	"github.com/weft-hadoop/weft/plugins"
)

// reader reads the numbered rows. A position is the number of the next row.
type reader struct {
	w         *Fixture
	table     string
	split     int
	next, end int
	view      string // the snapshot it reads in
}

var (
	_ plugins.Reader    = (*reader)(nil)
	_ plugins.Describer = (*reader)(nil)
	_ plugins.Splitter  = (*reader)(nil)
	_ plugins.Divider   = (*reader)(nil)
)

// Describe implements plugins.Describer.
func (r *reader) Describe(context.Context) ([]plugins.Column, error) {
	if r.w.BeforeDescribe != nil {
		return Columns(), r.w.BeforeDescribe(r.table)
	}
	return Columns(), nil
}

// Splits implements plugins.Splitter.
func (r *reader) Splits(context.Context, int) ([]plugins.Split, error) {
	var splits []plugins.Split
	for id := range r.w.Splits {
		splits = append(splits, plugins.Split{ID: id, Label: fmt.Sprintf("part %d", id), Rows: int64(r.w.Rows)})
	}
	return splits, nil
}

// Open implements plugins.Reader.
func (r *reader) Open(_ context.Context, s plugins.Split, from plugins.Position) error {
	part := span{Split: s.ID, To: r.w.rowsOf(s.ID)}
	if s.Data != nil {
		if err := json.Unmarshal(s.Data, &part); err != nil {
			return err
		}
	}
	r.split, r.next, r.end = part.Split, part.From, part.To
	if from == "" {
		return nil
	}
	next, err := strconv.Atoi(string(from))
	r.next = next
	return err
}

// span is the Data of a part: rows From to To-1 of a planned split.
type span struct{ Split, From, To int }

// RowsAfter implements plugins.Divider.
func (r *reader) RowsAfter(ctx context.Context, s plugins.Split, at plugins.Position, _ int64) (int64, error) {
	if err := r.Open(ctx, s, at); err != nil || !r.w.Divides {
		return 0, err
	}
	return int64(r.end - r.next), nil
}

// Divide implements plugins.Divider.
func (r *reader) Divide(ctx context.Context, s plugins.Split, at plugins.Position, want int) (parts []plugins.Split, _ error) {
	rows, err := r.RowsAfter(ctx, s, at, 0)
	if err == nil && r.w.BeforeDivide != nil {
		err = r.w.BeforeDivide(ctx)
	}
	want = min(want, int(rows))
	for i := 0; i < want && err == nil; i++ {
		part := plugins.Split{Rows: -1}
		part.Data, err = json.Marshal(span{r.split, r.next + int(rows)*i/want, r.next + int(rows)*(i+1)/want})
		parts = append(parts, part)
	}
	return parts, err
}

// Read implements plugins.Reader.
func (r *reader) Read(ctx context.Context, b *plugins.Batch) error {
	if r.next == r.end {
		return io.EOF
	}
	if r.w.BatchRows > 0 {
		b.MaxRows = min(b.MaxRows, r.w.BatchRows)
	}
	for ; r.next < r.end && !b.Full(); r.next++ {
		if err := r.row(ctx, b); err != nil {
			return err
		}
	}
	if !r.w.NoPositions {
		b.Position = plugins.Position(strconv.Itoa(r.next))
	}
	return nil
}

func (r *reader) row(ctx context.Context, b *plugins.Batch) error {
	id := int64(r.split*SplitStride + r.next)
	if r.w.BeforeRow != nil {
		if err := r.w.BeforeRow(ctx, id); err != nil {
			return err
		}
	}
	if err := r.look(id); err != nil {
		return err
	}
	size := cmp.Or(r.w.RowBytes, 16)
	if r.w.Refused != nil && r.w.Refused(id) {
		b.Refuse(plugins.RowError{Column: "id", Code: plugins.RowFormat, Cause: "ordered", Raw: fmt.Sprint(id)}, size)
		return nil
	}
	b.Columns[0].AppendInt(id)
	b.Columns[1].Data = appendName(b.Columns[1].Data, id)
	b.Columns[1].EndValue()
	b.EndRow(size)
	return nil
}

// Name returns the second column of the row with this id.
func Name(id int64) string { return string(appendName(nil, id)) }

func appendName(dst []byte, id int64) []byte {
	return strconv.AppendInt(append(dst, "row-"...), id, 10)
}

// Close implements plugins.Reader.
func (r *reader) Close() error { return nil }
