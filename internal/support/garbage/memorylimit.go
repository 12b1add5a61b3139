package garbage

import (
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"sync"
)

// lowered is the state of the runtime's memory limit, which all slots share.
var lowered struct {
	sync.Mutex
	calls     int   // of LimitDuring that have not returned
	before    int64 // the limit without them
	isWaiting bool  // afterCollection will be called
}

// LimitDuring runs f, and lets the runtime apply the rule of [Limit] meanwhile. For that it lowers
// the runtime's memory limit, which also returns free pages to the operating system.
func LimitDuring(f func() error) error {
	addCalls(1)
	defer addCalls(-1)
	return f()
}

func addCalls(n int) {
	lowered.Lock()
	defer lowered.Unlock()
	if lowered.calls == 0 {
		lowered.before = debug.SetMemoryLimit(-1)
		lowerLimit()
	}
	if lowered.calls += n; lowered.calls == 0 {
		debug.SetMemoryLimit(lowered.before)
	}
}

// lowerLimit sets the limit until the next collection. The caller holds the lock.
func lowerLimit() {
	_, allowed := heapBytes()
	debug.SetMemoryLimit(min(lowered.before, int64(allowed+overheadBytes())))
	if !lowered.isWaiting {
		lowered.isWaiting = true
		runtime.AddCleanup(new(*byte), afterCollection, struct{}{}) // the next collection frees this object
	}
}

// afterCollection adjusts the limit to the live heap. With a limit below it, the collector would
// run all the time.
func afterCollection(struct{}) {
	lowered.Lock()
	defer lowered.Unlock()
	if lowered.isWaiting = false; lowered.calls > 0 {
		lowerLimit()
	}
}

// overheadBytes is what the memory limit counts besides objects and free pages, such as stacks.
func overheadBytes() uint64 {
	samples := []metrics.Sample{{Name: "/memory/classes/total:bytes"}, {Name: "/memory/classes/heap/objects:bytes"},
		{Name: "/memory/classes/heap/free:bytes"}, {Name: "/memory/classes/heap/released:bytes"}}
	metrics.Read(samples)
	return samples[0].Value.Uint64() - samples[1].Value.Uint64() - samples[2].Value.Uint64() - samples[3].Value.Uint64()
}
