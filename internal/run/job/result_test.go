package job

import (
	"os"
	"reflect"
	"strings"
	"testing"
)

// The keys that scripts may rely on are those of the manual, each in both places.
func TestResultKeysAreInTheManual(t *testing.T) {
	manual, err := os.ReadFile("../../../docs/reference/output.md")
	if err != nil {
		t.Fatal(err)
	}
	_, section, _ := strings.Cut(string(manual), "\n## JSON output\n")
	section, _, _ = strings.Cut(section, "\n## ")
	_, table, _ := strings.Cut(section, "|---|---|\n")
	table, _, _ = strings.Cut(table, "\n\n")
	told := map[string]bool{}
	for line := range strings.Lines(table) {
		keys, _, _ := strings.Cut(strings.TrimPrefix(line, "|"), "|")
		for key := range strings.SplitSeq(keys, ",") {
			if key = strings.Trim(key, " `\n"); key != "" {
				told[key] = true
			}
		}
	}
	for _, f := range reflect.VisibleFields(reflect.TypeFor[Result]()) {
		key, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		if !f.Anonymous && !told[key] {
			t.Errorf("the manual does not tell of %s", key)
		}
		delete(told, key)
		if f.Type.Kind() == reflect.Pointer && f.Type.Elem().Kind() == reflect.Struct { // an inner key may have a row of its own
			for _, inner := range reflect.VisibleFields(f.Type.Elem()) {
				innerKey, _, _ := strings.Cut(inner.Tag.Get("json"), ",")
				delete(told, key+"."+innerKey)
			}
		}
	}
	for key := range told {
		t.Errorf("the manual tells of %s, which is not there", key)
	}
}
