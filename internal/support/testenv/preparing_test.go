package testenv

import "testing"

func TestPreparingLastsUntilTheLastIsDone(t *testing.T) {
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	want := func(when string, want bool) {
		t.Helper()
		if got := IsPreparing(); got != want {
			t.Errorf("%s: got %t", when, got)
		}
	}
	want("before", false)
	first, second := Preparing(), Preparing()
	want("during two", true)
	first()
	want("during one", true)
	second()
	want("afterwards", false)
}
