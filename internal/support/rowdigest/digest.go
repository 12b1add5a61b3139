// Package rowdigest remembers rows in little space, so that a later run can tell which rows are new or changed.
package rowdigest

import (
	"crypto/sha256"
	"encoding/binary"
	"hash/crc32"
	"math/bits"

	"github.com/weft-hadoop/weft/plugins"
)

// Digest stands for a row. Its low valueBits come from all values, and the other bits from the key alone.
type Digest uint64

const (
	valueBits        = 24
	valueMask Digest = 1<<valueBits - 1
)

// Key returns the part of a digest that comes from the key. A row whose digest has only that part counts as changed.
func (d Digest) Key() Digest { return d &^ valueMask }

// Columns has the indexes of the columns that make a Digest.
type Columns struct {
	Key    []int   `json:"key"`
	Values []Value `json:"values,omitempty"`
	// Cells, if not nil, collects the share of each value in the digests that Of returns.
	Cells *Cells `json:"-"`
}

// Value is a column whose values count. Its place and its NULLs do not, so a new column changes only the rows that fill it.
type Value struct {
	Index int    `json:"index"`
	Salt  uint32 `json:"salt"`
}

// NewValue returns the Value of a column. shape has its name and its type.
func NewValue(index int, shape string) Value {
	return Value{Index: index, Salt: crc32.ChecksumIEEE([]byte(shape))}
}

// Of returns the digests of the rows of a batch, and then those of its refused rows.
func (c Columns) Of(b *plugins.Batch) []Digest {
	sums := make([]Digest, b.Rows)
	cells := c.Cells.grow((b.Rows + len(b.Refused)) * len(c.Values))
	for i, v := range c.Values {
		for row, hash := range hashesOf(b, v.Index) {
			if !b.Columns[v.Index].IsNull(row) {
				high, low := bits.Mul64(hash^uint64(v.Salt), 0x9e3779b97f4a7c15)
				share := Digest(high^low) >> (64 - valueBits)
				sums[row] += share
				cells.set(row*len(c.Values)+i, share)
			}
		}
	}
	digests := make([]Digest, 0, b.Rows+len(b.Refused))
	for row, hash := range hashesOf(b, c.Key...) {
		digests = append(digests, Digest(hash).Key()|max(1, sums[row]&valueMask))
	}
	for _, refused := range b.Refused { // the batch lacks their values
		sum := sha256.Sum256([]byte(refused.Raw))
		digests = append(digests, Digest(binary.BigEndian.Uint64(sum[:]))|1)
	}
	return digests
}

func hashesOf(b *plugins.Batch, columns ...int) []uint64 {
	part := plugins.Batch{Rows: b.Rows}
	for _, i := range columns {
		part.Columns = append(part.Columns, b.Columns[i])
	}
	return plugins.HashRows(nil, &part)
}
