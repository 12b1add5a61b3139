package csvreader

import (
	"slices"

	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// Some programs leave out the empty fields at the end of a row. A file that was cut off looks the same, so only the setting
// shortRows lets such rows pass.

// maxTotals is the number of short lines at the end of a file that may be totals, and not rows.
const maxTotals = 2

// padded adds NULL for the missing fields of a row, if the job allows that. The result is valid until the next call.
func (l *layout) padded(fields [][]byte) [][]byte {
	if !l.config.ShortRows || len(fields) == 0 || len(fields) >= l.width {
		return fields
	}
	l.paddedFields = append(l.paddedFields[:0], fields...)
	l.paddedFields = append(l.paddedFields, make([][]byte, l.width-len(fields))...)
	return l.paddedFields
}

// warnOfShortRows warns once.
func (s *sampler) warnOfShortRows(name string) {
	const key = "shortRows"
	if !s.config.dividesAtBlanks() && !slices.ContainsFunc(s.findings, func(f plugins.Finding) bool { return f.Key == key }) {
		s.warn(key, remedy.JobHint("add %s to read the missing fields as NULL", remedy.Reader(key, "true")), "some rows of %s lack their last fields", name)
	}
}
