package jobsetting

import (
	"encoding/json"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestStrings(t *testing.T) {
	for text, want := range map[string]Strings{`"a"`: {"a"}, `["a", " ", "b "]`: {"a", "b"}, `""`: nil, `[]`: nil, `null`: nil} {
		var got Strings
		if err := json.Unmarshal([]byte(text), &got); err != nil || !cmp.Equal(got, want) {
			t.Errorf("%s: %q, %v", text, got, err)
		}
	}
	for _, text := range []string{`5`, `{}`, `[1]`} {
		var got Strings
		if err := json.Unmarshal([]byte(text), &got); err == nil {
			t.Errorf("%s: %q, want an error", text, got)
		}
	}
}
