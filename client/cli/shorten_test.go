package cli

import "testing"

func TestCountsRoundUpToTheNextUnit(t *testing.T) {
	for n, want := range map[int64]string{999: "999", 999_499: "999k", 999_500: "1M", 999_999_999: "1G"} {
		if got := shortCount(n); got != want {
			t.Errorf("%d is shown as %s, want %s", n, got, want)
		}
	}
}
