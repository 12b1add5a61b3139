package csvreader

import (
	"crypto/sha256"
	"fmt"
	"io"
	"math"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/plugins"
)

func TestProgressFollowsTheRows(t *testing.T) {
	const rows = 30_000
	lines := func(format string, from, to int) string {
		var b strings.Builder
		for i := from; i < to; i++ {
			fmt.Fprintf(&b, format, 100_000+i, sha256.Sum256(fmt.Append(nil, i))) // compression cannot put them all into one buffer
		}
		return b.String()
	}
	csv := func(from, to int) string { return "id,v\n" + lines("%d,v%x\n", from, to) }
	const header = `<row><c t="inlineStr"><is><t>id</t></is></c><c t="inlineStr"><is><t>v</t></is></c></row>`
	for name, c := range map[string]struct {
		files map[string]string
		want  int // splits
	}{
		"csv":        {map[string]string{"a.csv": csv(0, rows)}, 1},
		"pieces":     {map[string]string{"a.csv": csv(0, rows)}, 2},
		"two files":  {map[string]string{"a.csv": csv(0, rows/4), "b.csv": csv(rows/4, rows)}, 1},
		"gzip":       {map[string]string{"a.csv.gz": gzipped(t, csv(0, rows))}, 1},
		"zip":        {map[string]string{"a.zip": zipped(t, nil, "a.csv", csv(0, rows/4), "b.csv", csv(rows/4, rows))}, 1},
		"JSON Lines": {map[string]string{"a.jsonl": lines(`{"id": %d, "v": "%x"}`+"\n", 0, rows)}, 1},
		"JSON list":  {map[string]string{"a.json": "[" + strings.TrimSuffix(lines(`{"id": %d, "v": "%x"},`, 0, rows), ",") + "]"}, 1},
		"workbook":   {map[string]string{"a.xlsx": withRows(t, header+lines(`<row><c><v>%d</v></c><c t="inlineStr"><is><t>v%x</t></is></c></row>`, 0, rows/10))}, 1},
	} {
		t.Run(name, func(t *testing.T) {
			columns, newReader, err := planned(t, write(t, c.files), `{"path": ["DIR"], "infer": true}`)
			if err != nil {
				t.Fatal(err)
			}
			r := newReader()
			defer r.Close()
			splits, err := r.Splits(t.Context(), c.want)
			if err != nil || len(splits) != c.want {
				t.Fatalf("%d splits, %v", len(splits), err)
			}
			var shares []float64
			for err = r.Open(t.Context(), splits[c.want-1], ""); err == nil; {
				b := plugins.NewBatch(columns)
				b.MaxRows = 200
				if err = r.Read(t.Context(), b); err == nil {
					done, total := r.Progress()
					shares = append(shares, float64(done)/float64(total))
				}
			}
			if err != io.EOF || len(shares) < 10 {
				t.Fatalf("%d batches, %v", len(shares), err)
			}
			for i, share := range shares {
				if want := float64(i+1) / float64(len(shares)); math.Abs(share-want) > 0.2 || i > 0 && share < shares[i-1] {
					t.Fatalf("after %.2f of the rows the share is %.2f", want, share)
				}
			}
		})
	}
}
