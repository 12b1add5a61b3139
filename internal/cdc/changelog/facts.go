package changelog

import (
	"maps"
	"slices"

	"github.com/weft-hadoop/weft/plugins/cdc"
)

// GapSince says why rows may have changed outside the log since the table had an earlier state; "" if they have not.
// harmless names the facts whose change is proved to have kept all values.
func (p *Part) GapSince(earlier cdc.TableState, harmless map[string]bool) string {
	for _, name := range slices.Sorted(maps.Keys(earlier.Facts)) {
		before := earlier.Facts[name]
		switch now, exists := p.Facts[name]; {
		case harmless[name]:
		case !exists:
			return name + " was removed or renamed"
		case now.Digest != before.Digest && !(now.IsFile && p.IsTruncated),
			p.IsTruncated && before.Version != "" && now.Version != before.Version:
			return name + " has changed"
		}
	}
	for _, name := range slices.Sorted(maps.Keys(p.Facts)) {
		if _, existed := earlier.Facts[name]; !existed && !p.Facts[name].IsBlank && !harmless[name] {
			return name + " was added, and may have values that the log lacks"
		}
	}
	return ""
}
