package rowdigest

import (
	"encoding/binary"
	"encoding/json"
	"slices"
)

// MaxDigests limits a Set to 128 KiB.
const MaxDigests = 1 << 14

// Set stands for some rows. Up to MaxDigests rows, it has the digest of each. With more rows it has MaxDigests groups, to
// which the rows belong by their keys. It then knows only whether a group has changed.
type Set struct {
	// Digests has the sum of each group if IsGrouped.
	Digests   List `json:"digests,omitempty"`
	IsGrouped bool `json:"grouped,omitempty"`
	// Cells may be nil.
	Cells Cells `json:"cells,omitempty"`
}

// Add adds a row.
func (s *Set) Add(d Digest) {
	if !s.IsGrouped && len(s.Digests) < MaxDigests {
		s.Digests = append(s.Digests, d)
		return
	}
	if !s.IsGrouped {
		rows := s.Digests
		*s = emptyGroups()
		for _, row := range rows {
			s.Add(row)
		}
	}
	sum := &s.Digests[d.group()]
	*sum = (*sum&^valueMask + d&^valueMask) | (*sum+d)&valueMask // the sum of the values must not carry into that of the keys
}

func emptyGroups() Set { return Set{Digests: make(List, MaxDigests), IsGrouped: true} }

func (d Digest) group() int { return int(d>>valueBits) % MaxDigests }

// Doubt returns a set in which some of its digests count as changed, whatever their rows have. They keep their places.
func (s Set) Doubt(outdated List) Set {
	outdated = outdated.sorted()
	s.Digests = slices.Clone(s.Digests)
	for i, d := range s.Digests {
		if outdated.has(d) {
			s.Digests[i] = d.Key()
		}
	}
	return s
}

// List is stored in base64, with eight bytes for each digest.
type List []Digest

// MarshalJSON implements json.Marshaler.
func (l List) MarshalJSON() ([]byte, error) {
	data := make([]byte, 0, 8*len(l))
	for _, d := range l {
		data = binary.BigEndian.AppendUint64(data, uint64(d))
	}
	return json.Marshal(data)
}

// UnmarshalJSON implements json.Unmarshaler.
func (l *List) UnmarshalJSON(text []byte) error {
	var data []byte
	err := json.Unmarshal(text, &data)
	for *l = nil; len(data) >= 8; data = data[8:] {
		*l = append(*l, Digest(binary.BigEndian.Uint64(data)))
	}
	return err
}

func (l List) sorted() List { return slices.Compact(slices.Sorted(slices.Values(l))) }

// hasKeyOf needs a sorted list.
func (l List) hasKeyOf(d Digest) bool {
	i, _ := slices.BinarySearch(l, d.Key())
	return i < len(l) && l[i].Key() == d.Key()
}

// has needs a sorted list.
func (l List) has(d Digest) bool {
	_, found := slices.BinarySearch(l, d)
	return found
}
