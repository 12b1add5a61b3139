package garbage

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

// Limit runs the garbage collector if the heap is large and has grown enough to be worth a collection.
// Otherwise it is cheap enough to be called for each batch.
func Limit() {
	if !collecting.TryLock() {
		return
	}
	defer collecting.Unlock()
	if used, allowed := heapBytes(); used > allowed {
		runtime.GC()
	}
}

// heapBytes returns the size of all objects, and the size above which a collection is due.
func heapBytes() (used, allowed uint64) {
	samples := []metrics.Sample{{Name: "/memory/classes/heap/objects:bytes"}, {Name: "/gc/heap/live:bytes"}, {Name: "/gc/scan/heap:bytes"}}
	metrics.Read(samples)
	used, live, withPointers := samples[0].Value.Uint64(), samples[1].Value.Uint64(), samples[2].Value.Uint64()
	return used, max(smallHeapBytes, live+max(minGarbageBytes, live/8)+withPointers)
}
