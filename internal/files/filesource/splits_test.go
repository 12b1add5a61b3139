package filesource

import (
	"fmt"
	"testing"

	"github.com/weft-hadoop/weft/internal/format/fileformat"
)

// Containers accept messages of up to 8 MiB.
func TestSplitsOfLongPathsFitAMessage(t *testing.T) {
	const count = 20_000
	for _, splittable := range []bool{false, true} {
		var files FileList
		for i := range count {
			files.Add(File{Folder: fmt.Sprintf("hdfs://nn/%0250d/", i), Name: fmt.Sprintf("%0250d", i), Size: 1})
		}
		s := Splitter{Traits: fileformat.Traits{Splittable: splittable}}
		splits, err := s.Split(&files, 1)
		if err != nil {
			t.Fatal(err)
		}
		listed := 0
		for _, split := range splits {
			list, err := ParseFiles(split.Data)
			if err != nil || len(split.Data) > 4<<20 {
				t.Fatalf("split of %d bytes: %v", len(split.Data), err)
			}
			listed += len(list)
		}
		if listed != count {
			t.Errorf("the splits list %d files, want %d", listed, count)
		}
	}
}
