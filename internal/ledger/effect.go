package ledger

import "github.com/weft-hadoop/weft/plugins"

// This file says what a load does to the rows of earlier ones. It needs only what the writer declares, so code that has no
// Request asks here.

// ModeOf returns the mode of a writer. It never returns Copy, because only a plan knows whether the target must be empty.
func ModeOf(info plugins.TargetInfo) Mode {
	switch {
	case info.Sync.IsOn:
		return Sync
	case ReplacesRows(info.Removal):
		return Replace
	case info.Delivery.WritesByKey():
		return Upsert
	}
	return Append
}

// ReplacesRows reports whether the new rows take the place of all old ones, at least in some partitions or behind an alias.
func ReplacesRows(r plugins.Removal) bool {
	return r.Extent == plugins.RemovesAll || r.Extent == plugins.RemovesPartitions || r.Extent == plugins.RemovesOthers
}

// RemovesRecentRows reports whether a removal may reach the rows of the last run. A statement that deletes only what is
// older than some bound is a clean-up, and leaves them.
func RemovesRecentRows(r plugins.Removal) bool { return r.Extent != "" && !r.OnlyOld }

// OnlyAdds reports whether a writer puts its rows beside those of the last run, and leaves these as they are.
func OnlyAdds(info plugins.TargetInfo) bool {
	return ModeOf(info) == Append && !RemovesRecentRows(info.Removal)
}
