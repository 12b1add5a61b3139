package csvreader

import (
	"slices"

	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/transform"
	"github.com/weft-hadoop/weft/plugins"
)

// Files that were joined, as by cat, have their headers among the rows. Such a line is never data.

// repeatsHeader reports whether a row of the open file equals its header.
func (l *layout) repeatsHeader(fields [][]byte) bool {
	return l.header != nil && len(fields) >= len(l.header) && slices.EqualFunc(fields[:len(l.header)], l.header, textfile.MayBeName)
}

// refuseHeader makes a repeated header a dirty row. A job with a filter leaves it out, because that is the way to skip such lines.
func (l *layout) refuseHeader() *plugins.RowError {
	if l.reader.hasFilter() {
		return &plugins.RowError{Filtered: true}
	}
	return &plugins.RowError{Code: plugins.RowFormat, Cause: "the line repeats the header" +
		remedy.InCause(*l.setup, "; remove it, or give the folder of the separate files as the source, with %s", remedy.Merge)}
}

func (r *Reader) hasFilter() bool {
	steps, _ := r.setup.Transform.(transform.Steps)
	return steps.Filter() != ""
}
