package ledger

import (
	"slices"
	"strings"
)

// LastLoadOf returns the last committed load of a part. It returns nil if the head has none, or if a later load has changed
// a wider or a narrower part.
func (h *Head) LastLoadOf(part string) *Load {
	for _, l := range slices.Backward(h.Loads) {
		switch {
		case l.State != Committed:
		case l.Part == part:
			return &l
		case strings.HasPrefix(l.Part, part) || strings.HasPrefix(part, l.Part):
			return nil
		}
	}
	return nil
}

// RowsLeft returns how many rows the part had after a committed load; -1 if the load has kept older rows.
func (l *Load) RowsLeft() int64 {
	replacedAll := l.Mode == Replace && slices.Contains(l.Overwrites, AllRowsOf(l.Part))
	if !replacedAll && l.Mode != Copy {
		return -1
	}
	return l.Counters.RowsWritten
}

// HasOtherFilterThan reports whether a load selects its rows in another way than an earlier one. Another date is no other
// filter. The Series decides for an entry whose Filter is empty only because it is unknown.
func (l *Load) HasOtherFilterThan(earlier *Load) bool {
	return l.Filter != earlier.Filter && l.Series != earlier.Series
}
