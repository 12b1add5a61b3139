package knowncolumns

import "slices"

// MayHaveShown reports whether the run that has stored the list may have written the clear values of a column. The empty
// list stands for a run that has hidden nothing.
func (l List) MayHaveShown(column string) bool {
	entries := l.entries()
	if i := slices.IndexFunc(entries, func(e entry) bool { return e.hash == hashOf(column) }); i >= 0 {
		return !entries[i].role.isHidden() && entries[i].role != absent
	}
	if l == "" || l.IsWhole() {
		return l == ""
	}
	// Cut forgets hidden columns only after all others.
	return slices.ContainsFunc(entries, entry.mayBeForgotten)
}

// WithNewMasks adds the columns that a run hides for the first time. If that run fails, their clear values remain.
func (l List) WithNewMasks(columns []string) List {
	for _, column := range columns {
		l += listOf([]entry{newMask(column)})
	}
	return l
}

// HasNewMask reports whether WithNewMasks has added a column.
func (l List) HasNewMask(column string) bool { return slices.Contains(l.entries(), newMask(column)) }

// newMask looks like a name that the source lacks, so all other rules ignore it.
func newMask(column string) entry { return entry{hashOf("\x00new mask\x00" + column), absent} }

// Concealed returns the indexes of the columns that the job drops or masks.
func (s *Source) Concealed() (indexes []int) {
	for i := range s.columns {
		if s.entries[i].role.isHidden() {
			indexes = append(indexes, i)
		}
	}
	return indexes
}
