package rowdigest

import (
	"encoding/binary"
	"encoding/json"
	"slices"
)

// MaxMarks limits Marks to 128 KiB.
const MaxMarks = 1 << 15

// Marks say which digests there were, in half the space of a List. They never lack one that was there. One in 100,000 of the
// others seems to have been there too.
type Marks []uint32

func (d Digest) mark() uint32 { return uint32(d>>32) ^ uint32(d) }

// Marks returns the marks of the digests, in ascending order.
func (l List) Marks() Marks {
	marks := make(Marks, len(l))
	for i, d := range l {
		marks[i] = d.mark()
	}
	slices.Sort(marks)
	return slices.Compact(marks)
}

// Has reports whether a digest was among those of the marks.
func (m Marks) Has(d Digest) bool {
	_, found := slices.BinarySearch(m, d.mark())
	return found
}

// MarshalJSON implements json.Marshaler. The text is in base64, with four bytes for each mark.
func (m Marks) MarshalJSON() ([]byte, error) {
	data := make([]byte, 0, 4*len(m))
	for _, mark := range m {
		data = binary.BigEndian.AppendUint32(data, mark)
	}
	return json.Marshal(data)
}

// UnmarshalJSON implements json.Unmarshaler.
func (m *Marks) UnmarshalJSON(text []byte) error {
	var data []byte
	err := json.Unmarshal(text, &data)
	for *m = nil; len(data) >= 4; data = data[4:] {
		*m = append(*m, binary.BigEndian.Uint32(data))
	}
	return err
}
