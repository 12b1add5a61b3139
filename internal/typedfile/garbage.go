package typedfile

import (
	"runtime"
	"runtime/metrics"
	"sync"
)

const (
	// smallHeapBytes is the size of the heap up to which the runtime decides alone.
	smallHeapBytes = 48 << 20
	// minGarbageBytes is how much the heap may always grow between two collections.
	minGarbageBytes = 6 << 20
)

var collecting sync.Mutex

// limitGarbage runs the garbage collector earlier than the runtime would. Readers and writers keep a
// whole group of rows in memory, and the runtime lets garbage grow to a multiple of the live heap. These
// buffers have no pointers and add little to the cost of a collection, so they count for much less here.
func limitGarbage() {
	if !collecting.TryLock() {
		return
	}
	defer collecting.Unlock()
	samples := []metrics.Sample{{Name: "/memory/classes/heap/objects:bytes"}, {Name: "/gc/heap/live:bytes"}, {Name: "/gc/scan/heap:bytes"}}
	metrics.Read(samples)
	used, live, withPointers := samples[0].Value.Uint64(), samples[1].Value.Uint64(), samples[2].Value.Uint64()
	if used > live+max(minGarbageBytes, live/8)+withPointers && used > smallHeapBytes {
		runtime.GC()
	}
}
