package cli

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"strings"
	"testing"
)

func TestJSONArray(t *testing.T) {
	d := newDesk(t)
	first, second := d.file("a.csv", "id,note\n1,\"],\n\"\n2,\n"), d.file("b.csv", "id,note\n3,c\n")
	const array = "[\n" + `{"id":1,"note":"],\n"},` + "\n" + `{"id":2,"note":null}` + "\n]\n"
	d.exports(first, "array.json", array, "--format", "json")
	d.exports(first, "empty.json", "[\n]\n", "--format", "json", "--where", "id < 0")
	d.exports(second, "lines.json", `{"id":3,"note":"c"}`+"\n")
	if got := d.copy(first, "-", "--format", "json"); got.stdout != array {
		t.Errorf("the pipe got %q", got.stdout)
	}
	d.copy(first, d.path("array.json"), "--format", "json", "--append").want(t, 2, "append")
	d.copy(first, d.path("a.jsonl"), "--format", "json").want(t, 2, "the file extension means jsonl")
	d.copy(first, d.path("c.csv"), "--writer", "jsonArray=true").want(t, 2, "only for JSON")
	d.copy(first, d.path("gbk.json"), "--format", "json", "--writer", "encoding=GBK").want(t, 2, "UTF-8")

	for _, source := range []string{first, second} {
		d.copy(source, d.path("folder"), "--format", "json", "--append").want(t, 0)
	}
	files, _ := filepath.Glob(d.path("folder/*.json"))
	if len(files) != 2 || len(elementsOf(t, files[0]))+len(elementsOf(t, files[1])) != 3 {
		t.Errorf("the folder has %q; want two arrays with three rows", files)
	}
}

// A resumed run also joins the files that it has sealed.
func TestJSONArrayOfManyParts(t *testing.T) {
	d := newDesk(t)
	const rows = 3000
	var text strings.Builder
	for i := range rows {
		fmt.Fprintf(&text, "%d,%s\n", i, strings.Repeat("x", 1000))
	}
	source := d.file("in.csv", "id,note\n"+text.String())
	d.copy(source, d.path("out.json"), "--format", "json", "--setting", "unitBytes=2097152").want(t, 0)
	d.copy(source, d.path("out.json.gz"), "--format", "json", "--setting", "unitBytes=2097152").want(t, 0)
	if got := len(elementsOf(t, d.path("out.json"))); got != rows {
		t.Errorf("the array has %d elements, want %d", got, rows)
	}
	d.exports(d.path("out.json.gz"), "back.csv", "id,note\n"+text.String())
}

func elementsOf(t *testing.T, file string) (rows []map[string]any) {
	t.Helper()
	if err := json.Unmarshal([]byte(readText(t, file)), &rows); err != nil {
		t.Fatal(err)
	}
	return rows
}
