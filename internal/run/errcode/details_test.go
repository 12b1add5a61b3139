package errcode

import (
	"io/fs"
	"path"
	"strings"
	"testing"
)

func TestEachFileOfDetailsBelongsToACode(t *testing.T) {
	files, err := fs.Glob(details, "details/*")
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range files {
		entry := lookup(strings.TrimSuffix(path.Base(file), ".txt"))
		if entry.Meaning == "" {
			t.Errorf("%s belongs to no code of the table", file)
		}
		if !strings.HasSuffix(entry.Details(), "\n") {
			t.Errorf("%s does not end with a line end", file)
		}
	}
}
