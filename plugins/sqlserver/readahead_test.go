package sqlserver

import (
	"sync/atomic"
	"testing"
	"testing/synctest"
)

func TestDriverWaitsAboveTheReadAheadLimit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var ahead readAhead
		var reads atomic.Int32
		ahead.setLimited(true)
		go func() {
			for range 5 {
				ahead.count(readAheadBytes / 2)
				reads.Add(1)
			}
		}()
		for _, want := range []int32{2, 5} {
			if synctest.Wait(); reads.Load() != want {
				t.Errorf("%d reads have returned, want %d", reads.Load(), want)
			}
			ahead.setLimited(false)
		}
	})
}
