// Package rowdigest remembers rows in little space, so that a later run can tell which rows are new or changed.
package rowdigest

import (
	"crypto/sha256"
	"encoding/binary"

	"github.com/weft-hadoop/weft/plugins"
)

// Digest stands for a row. Its low valueBits come from all values, and the other bits from the key alone.
type Digest uint64

const (
	valueBits        = 24
	valueMask Digest = 1<<valueBits - 1
)

// Columns has the indexes of the columns that make a Digest. Without Values, a digest has only its key.
type Columns struct {
	Key    []int `json:"key"`
	Values []int `json:"values,omitempty"`
}

// Of returns the digests of the rows of a batch, and then those of its refused rows.
func (c Columns) Of(b *plugins.Batch) []Digest {
	digests := make([]Digest, 0, b.Rows+len(b.Refused))
	for _, hash := range hashesOf(b, c.Key) {
		digests = append(digests, Digest(hash)&^valueMask)
	}
	if len(c.Values) > 0 {
		for i, hash := range hashesOf(b, c.Values) {
			digests[i] |= Digest(hash >> (64 - valueBits))
		}
	}
	for _, refused := range b.Refused { // the batch lacks their values
		sum := sha256.Sum256([]byte(refused.Raw))
		digests = append(digests, Digest(binary.BigEndian.Uint64(sum[:]))&^valueMask)
	}
	return digests
}

func hashesOf(b *plugins.Batch, columns []int) []uint64 {
	part := plugins.Batch{Rows: b.Rows}
	for _, i := range columns {
		part.Columns = append(part.Columns, b.Columns[i])
	}
	return plugins.HashRows(nil, &part)
}
