package typedfile

import (
	"bytes"
	"fmt"

	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/plugins"
)

// dateTexts is a column of texts that the job reads as dates, with a pattern.
type dateTexts struct {
	name    string
	column  int // of the chunk
	pattern *textfile.DatePattern
	// keepsEmpty says that an empty text does not become NULL.
	keepsEmpty bool
	spare      plugins.Vector
}

// rewrite brings the texts into the canonical form, and refuses those that do not match.
func (d *dateTexts) rewrite(v *plugins.Vector, refused *plugins.Refusals) {
	d.spare.Reset(v.Kind)
	for i := range v.Len() {
		text := bytes.TrimSpace(v.Bytes(i))
		if len(text) == 0 && d.keepsEmpty {
			d.spare.Append(v, i)
		} else if len(text) == 0 {
			d.spare.AppendNull()
		} else if data, ok := d.pattern.Append(d.spare.Data, text, false); ok {
			d.spare.Data = data
			d.spare.EndValue()
		} else {
			d.spare.AppendBytes(text)
			refused.Add(plugins.RowError{Index: i, Column: d.name, Code: plugins.RowConversion, Cause: fmt.Sprintf("%.60q does not match the format", text)})
		}
	}
	*v, d.spare = d.spare, *v
}
