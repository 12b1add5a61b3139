package garbage

import (
	"io"
	"runtime"
	"runtime/debug"
	"testing"
	"time"
)

var buffer []byte

func memoryLimit() int64 { return debug.SetMemoryLimit(-1) }

func TestLimitCollectsOnlyALargeHeap(t *testing.T) {
	defer debug.SetGCPercent(debug.SetGCPercent(-1))
	for size, want := range map[uint64]bool{smallHeapBytes / 2: false, smallHeapBytes: true} {
		runtime.GC()
		buffer = make([]byte, size)
		buffer = nil
		Limit()
		if used, _ := heapBytes(); (used < size) != want {
			t.Errorf("the heap has %d bytes after %d bytes of garbage; want a collection: %t", used, size, want)
		}
	}
}

func TestLastCallRestoresTheMemoryLimit(t *testing.T) {
	defer debug.SetMemoryLimit(memoryLimit())
	for _, before := range []int64{smallHeapBytes / 2, 1 << 30} {
		runtime.GC()
		debug.SetMemoryLimit(before)
		var during int64
		err := LimitDuring(func() error {
			err := LimitDuring(func() error { return io.EOF })
			during = memoryLimit()
			return err
		})
		if err != io.EOF || during > min(before, 2*smallHeapBytes) || memoryLimit() != before {
			t.Errorf("the limit is %d before, %d during and %d after the calls; error: %v", before, during, memoryLimit(), err)
		}
	}
}

func TestMemoryLimitFollowsTheLiveHeap(t *testing.T) {
	addCalls(1)
	defer addCalls(-1)
	for _, size := range []int64{2 * smallHeapBytes, 6 * smallHeapBytes} {
		live := make([]byte, size)
		for start := time.Now(); memoryLimit() < size; runtime.GC() {
			if time.Since(start) > time.Minute {
				t.Fatalf("the limit stays at %d with %d live bytes", memoryLimit(), size)
			}
		}
		runtime.KeepAlive(live)
	}
}
