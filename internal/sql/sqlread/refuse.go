package sqlread

import (
	"fmt"

	"github.com/weft-hadoop/weft/plugins"
)

// Refusal says why a row is refused for the value of a column.
type Refusal struct {
	Code plugins.RowCode
	Text string
}

// Refuse records a row that is refused for the value of a column, which the result calls
// name. raw shows the row.
func (f Refusal) Refuse(b *plugins.Batch, name string, c plugins.Column, raw string, size int) {
	b.Refuse(plugins.RowError{Column: name, Code: f.Code, Raw: raw, Cause: fmt.Sprintf("column %s (%s): %s", name, c.SourceType, f.Text)}, size)
}

// RefuseLarge records a row that is larger than the limit. raw shows its beginning.
func RefuseLarge(b *plugins.Batch, raw string, size, limit int) {
	b.Refuse(plugins.RowError{Code: plugins.RowTooLarge, Raw: raw,
		Cause: fmt.Sprintf("the row has %d bytes, the limit is %d (maxRowBytes)", size, limit)}, size)
}
