package sqlconfig

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestUpdateKeyAsEveryToolSpellsIt(t *testing.T) {
	for text, want := range map[string][]string{``: nil, `null`: nil, `["a", "b"]`: {"a", "b"}, `{"uk": ["a"]}`: {"a"}, `"a"`: {"a"}} {
		if got, err := parseUpdateKey([]byte(text)); err != nil || cmp.Diff(want, got) != "" {
			t.Errorf("%s: %q, %v", text, got, err)
		}
	}
	for _, text := range []string{`1`, `{"a": ["x"], "b": ["y"]}`} {
		if _, err := parseUpdateKey([]byte(text)); err == nil {
			t.Errorf("%s is taken", text)
		}
	}
}
