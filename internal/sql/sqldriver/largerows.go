package sqldriver

import "github.com/weft-hadoop/weft/plugins"

// largeRowBytes is the size from which a row costs more time than a garbage collection.
const largeRowBytes = 1 << 20

// hasLargeRows reports whether a driver's copies of the rows take much memory. A driver allocates
// up to 25 times the size of a text.
func hasLargeRows(b *plugins.Batch) bool {
	areLarge := b.BytesRead >= max(b.RowsRead(), 1)*largeRowBytes
	lastIsLarge := b.BytesRead >= int64(b.MaxBytes)+largeRowBytes/2
	return areLarge || lastIsLarge
}
