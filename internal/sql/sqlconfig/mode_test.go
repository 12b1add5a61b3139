package sqlconfig

import (
	"strings"
	"testing"
)

func TestParseMode(t *testing.T) {
	for text, want := range map[string]Mode{"": Insert, "INSERT": Insert, "update": Upsert, "upsert": Upsert, "replace": Replace,
		"on duplicate  key update": Upsert, "REPLACE INTO": Replace} {
		if got, err := ParseMode(text); got != want || err != nil {
			t.Errorf("%q: %s, %v, want %s", text, got, err, want)
		}
	}
	if _, err := ParseMode("INSERT IGNORE"); err == nil || !strings.Contains(err.Error(), "errorLimit") {
		t.Errorf("insert ignore: %v, want the way to do without", err)
	}
	if _, err := ParseMode("merge"); err == nil {
		t.Error("merge is taken for a mode")
	}
}
