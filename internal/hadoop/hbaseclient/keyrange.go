package hbaseclient

import "bytes"

// MaxKeyBytes is the length of the longest row key.
const MaxKeyBytes = 1<<15 - 1

// Range has the row keys from Start to just before Stop. An empty Stop is the end of the table.
type Range struct {
	Start []byte `json:"start,omitempty"`
	Stop  []byte `json:"stop,omitempty"`
}

// PrefixRange returns the range of the keys that begin with prefix.
func PrefixRange(prefix []byte) Range {
	stop := bytes.Clone(prefix)
	for len(stop) > 0 && stop[len(stop)-1] == 0xff {
		stop = stop[:len(stop)-1]
	}
	if len(stop) > 0 {
		stop[len(stop)-1]++
	}
	return Range{prefix, stop}
}

// IsEmpty says that no key is in the range.
func (r Range) IsEmpty() bool { return !r.contains(r.Start) }

func (r Range) contains(key []byte) bool {
	return bytes.Compare(r.Start, key) <= 0 && (len(r.Stop) == 0 || bytes.Compare(key, r.Stop) < 0)
}

// Intersect returns the keys that are in both ranges.
func (r Range) Intersect(other Range) Range {
	if bytes.Compare(other.Start, r.Start) > 0 {
		r.Start = other.Start
	}
	if len(r.Stop) == 0 || len(other.Stop) > 0 && bytes.Compare(other.Stop, r.Stop) < 0 {
		r.Stop = other.Stop
	}
	return r
}

// After returns the part of the range behind a row key.
func (r Range) After(key []byte) Range {
	if len(key) < MaxKeyBytes {
		return r.Intersect(Range{Start: append(bytes.Clone(key), 0)})
	}
	return r.behind(PrefixRange(key)) // servers refuse a longer key, also as a bound
}

// behind returns the part of the range behind another range.
func (r Range) behind(other Range) Range {
	if len(other.Stop) == 0 {
		return Range{[]byte{0}, []byte{0}}
	}
	return r.Intersect(Range{Start: other.Stop})
}
