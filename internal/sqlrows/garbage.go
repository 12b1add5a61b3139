package sqlrows

import (
	"runtime"

	"github.com/weft-hadoop/weft/plugins"
)

// largeRowBytes is the size from which a row costs more time than a garbage collection.
const largeRowBytes = 1 << 20

// collectAfterLargeRows frees the copies that a driver has made of large values. Go would first
// let the heap grow to a multiple of what is in use, and with such rows much is in use.
func collectAfterLargeRows(b *plugins.Batch) {
	areLarge := b.BytesRead >= max(b.RowsRead(), 1)*largeRowBytes
	lastIsLarge := b.BytesRead >= int64(b.MaxBytes)+largeRowBytes/2
	if areLarge || lastIsLarge {
		runtime.GC()
	}
}
