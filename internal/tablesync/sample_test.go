package tablesync

import (
	"testing"

	"github.com/weft-hadoop/weft/plugins"
)

// The sample must not depend on the size of batches, or an unchanged table would get a new record in each run.
func TestSampleHasEvenlySpacedRows(t *testing.T) {
	columns := []plugins.Column{{Name: "id", Kind: plugins.KindInt64}}
	sampleOf := func(rows, step, batchRows int) string {
		s, b := sampler{columns: []int{0}}, plugins.NewBatch(columns)
		for row := 0; row < rows; row += step {
			b.Columns[0].AppendInt(int64(row))
			b.EndRow(0)
			if b.Rows == batchRows {
				s.add(b)
				b.Reset(columns)
			}
		}
		s.add(b)
		return s.seal()
	}
	want := sampleOf(1000, 32, 100)
	for _, batchRows := range []int{1, 7, 333, 4096} {
		if got := sampleOf(1000, 1, batchRows); got != want || got == "" {
			t.Errorf("batches of %d rows give the sample %q, want %q", batchRows, got, want)
		}
	}
}
