package tablefiles

import (
	"bytes"
	"testing"

	"github.com/weft-hadoop/weft/plugins"
)

// A format is appendable exactly if two files, one behind the other, are what one file with the
// rows of both is.
func TestAppendable(t *testing.T) {
	columns := []plugins.Column{{Name: "id", Kind: plugins.KindInt64}}
	for name, tt := range map[string]struct {
		head, encoding string
		want           bool
	}{
		"lines": {want: true}, "GBK": {encoding: "GBK", want: true}, "header": {head: "id\n"}, "byte order mark": {encoding: "UTF-16"},
	} {
		c := NewWriterConfig()
		c.Path, c.Encoding = "/out", tt.encoding
		if found := c.Validate(); len(found) > 0 {
			t.Fatal(name, found)
		}
		c.form.head = []byte(tt.head)
		f := &format{config: c, setup: setup()}
		encoder, err := f.NewEncoder(plugins.Attempt{Columns: columns, Target: columns})
		if err != nil {
			t.Fatal(name, err)
		}
		fileOf := func(batches int) string {
			var out bytes.Buffer
			w, err := encoder.File(&out)
			if err != nil {
				t.Fatal(name, err)
			}
			for range batches {
				b := plugins.NewBatch(columns)
				b.Columns[0].AppendInt(7)
				b.EndRow(1)
				var refused plugins.Refusals
				refused.Reset(b.Rows)
				encoder.Begin(b, &refused)
				text, _ := encoder.Append(nil, 0, 1<<20)
				if _, err := w.Write(text); err != nil {
					t.Fatal(name, err)
				}
			}
			if err := w.Close(); err != nil {
				t.Fatal(name, err)
			}
			return out.String()
		}
		same := fileOf(1)+fileOf(1) == fileOf(2)
		if got := f.Traits().Appendable; got != tt.want || same != tt.want {
			t.Errorf("%s: appendable %v, two files are like one: %v; want %v", name, got, same, tt.want)
		}
	}
}
