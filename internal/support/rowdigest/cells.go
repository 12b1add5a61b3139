package rowdigest

import "slices"

// Cells has the share of each value in the digest of its row, row after row. With them, digests outlast a dropped column.
type Cells []byte

const cellBytes = valueBits / 8

// grow returns room for some more cells. It returns nil if c is nil, or is too large to be kept.
func (c *Cells) grow(cells int) Cells {
	if c == nil || len(*c) > 8*MaxDigests {
		return nil
	}
	*c = append(*c, make(Cells, cells*cellBytes)...)
	return (*c)[len(*c)-cells*cellBytes:]
}

func (c Cells) set(i int, share Digest) {
	if c != nil {
		copy(c[i*cellBytes:], []byte{byte(share >> 16), byte(share >> 8), byte(share)})
	}
}

func (c Cells) at(i int) Digest {
	cell := c[i*cellBytes:]
	return Digest(cell[0])<<16 | Digest(cell[1])<<8 | Digest(cell[2])
}

// Size counts the digests of a set, and its cells in the same unit.
func (s Set) Size() int { return len(s.Digests) + (len(s.Cells)+7)/8 }

// KeepCells stores the cells of all rows, unless the set would become too large.
func (s *Set) KeepCells(cells Cells) {
	if s.Cells = cells; s.Size() > MaxDigests {
		s.Cells = nil
	}
}

// WithColumns takes the columns that are gone out of the digests. was and is have the salts. A set without cells stays as it is.
func (s Set) WithColumns(was, is []uint32) Set {
	if len(s.Cells) != len(s.Digests)*len(was)*cellBytes {
		return s
	}
	s.Digests = slices.Clone(s.Digests)
	for column, salt := range was {
		if slices.Contains(is, salt) {
			continue
		}
		for row, d := range s.Digests {
			if d != d.Key() {
				s.Digests[row] = d.Key() | (d-s.Cells.at(row*len(was)+column))&valueMask
			}
		}
	}
	return s
}
