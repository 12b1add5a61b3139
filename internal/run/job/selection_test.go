package job

import "testing"

func TestTuningDoesNotHideAnUnfinishedRun(t *testing.T) {
	reads := func(config string) string {
		var s Spec
		s.Reader.Config = []byte(config)
		return s.reads("")
	}
	first := reads(`{"table": "a"}`)
	for config, same := range map[string]bool{
		`{"splitPk": "id", "table": "a", "readTimeout": 9}`: true,
		`{"table": "a", "where": "day = 2"}`:                false,
	} {
		if got := reads(config); (got == first) != same {
			t.Errorf("%s: digest %q after %q, want the same: %v", config, got, first, same)
		}
	}
}
