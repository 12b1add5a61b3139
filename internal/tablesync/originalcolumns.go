package tablesync

import (
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/plugins"
)

// OriginalColumns says which columns of an original the way back has synced. An original is a table with
// rowsync.KeptTypes. weft has not created it, so no stored design tells these columns from those of the owner.
type OriginalColumns struct {
	// Synced are the columns that the source had at the last sync, or at the cut-over. Lost are those that it had only earlier.
	Synced []string `json:"synced,omitempty"`
	Lost   []string `json:"lost,omitempty"`
}

// With returns the lists for the columns that the source has now.
func (o OriginalColumns) With(source []plugins.Column) (next OriginalColumns) {
	for _, c := range source {
		next.Synced = append(next.Synced, c.Name)
	}
	for _, name := range slices.Concat(o.Lost, o.Synced) {
		if !slices.ContainsFunc(next.Synced, func(other string) bool { return strings.EqualFold(other, name) }) {
			next.Lost = append(next.Lost, name)
		}
	}
	return next
}
