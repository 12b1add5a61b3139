package tablefiles

import (
	"testing"

	"github.com/weft-hadoop/weft/plugins"
)

func TestProgressInGroupsOfRows(t *testing.T) {
	for fileType, fileOf := range map[string]func([][]int64) (string, error){"orc": stripesOf, "parquet": rowGroupsOf} {
		content, err := fileOf([][]int64{{1, 2, 3, 4, 5, 6}, {7, 8, 9, 10}})
		if err != nil {
			t.Fatal(err)
		}
		w := newWorld(t)
		w.put("/t/in/a", content)
		r := typedReader(t, w.fs, "/t/in", func(c *ReaderConfig) { c.FileType = fileType })
		if err := r.Open(t.Context(), wholeSource(t, r), ""); err != nil {
			t.Fatal(err)
		}
		for rows := int64(1); rows <= 10; rows++ {
			b := plugins.NewBatch(r.setup.Columns)
			b.MaxRows = 1
			err := r.Read(t.Context(), b)
			if done, total := r.Progress(); err != nil || total != int64(len(content)) || max(done-rows*total/10, rows*total/10-done) > 1 {
				t.Errorf("%s, row %d: %d of %d bytes, %v", fileType, rows, done, total, err)
			}
		}
		if err := r.Close(); err != nil {
			t.Error(err)
		}
	}
}
