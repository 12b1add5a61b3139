package sqlread

import (
	"context"
	"io"

	"github.com/weft-hadoop/weft/plugins"
)

// RowSum stands for the rows of a table as a reader delivers them, in any order.
type RowSum struct {
	Rows int64  `json:"rows"`
	Hash uint64 `json:"hash"`
}

// Add adds the rows of a batch.
func (s *RowSum) Add(b *plugins.Batch) {
	s.Rows += int64(b.Rows)
	for _, hash := range plugins.HashRows(nil, b) {
		s.Hash += hash
	}
}

// HasRows reads the whole table of a reader that has its columns. It reports whether the table has the rows of a sum,
// and no value that the reader refuses or adjusts.
func (r *Reader) HasRows(ctx context.Context, want RowSum) (bool, error) {
	r.IsPrompt = true
	if err := r.Open(ctx, plugins.Split{Label: "the whole table", Data: []byte("{}")}, ""); err != nil {
		return false, err
	}
	var found RowSum
	for b := plugins.NewBatch(r.Setup.Columns); found.Rows <= want.Rows; b.Reset(r.Setup.Columns) {
		err := r.Read(ctx, b)
		if err == io.EOF {
			return found == want, nil
		}
		if err != nil || len(b.Refused)+len(b.Adjusted.Count(nil)) > 0 {
			return false, err
		}
		found.Add(b)
	}
	return false, nil
}
