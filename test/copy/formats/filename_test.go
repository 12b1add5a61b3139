package formats

import (
	"fmt"
	"path/filepath"
	"testing"
)

func TestNameOfTheFileAsAColumn(t *testing.T) {
	for _, format := range []string{"text", "orc", "parquet"} {
		out, fileType := filepath.Join(t.TempDir(), "out"), settings{"fileType": format}
		run(t, files(fileWith(t, "a\n"), structOf("string").columns()), files(out, fileType), nil).verified(t)
		got := readAsJSON(t, files(out, fileType, settings{"column": []settings{{"name": "file", "fromFile": "name"}, {"name": "c0", "index": 0}}}), nil)
		if want := fmt.Sprintf(`{"file":%q,"c0":"a"}`+"\n", filepath.Base(visibleFiles(t, out)[0])); string(got) != want {
			t.Errorf("%s: %s, want %s", format, got, want)
		}
	}
}
