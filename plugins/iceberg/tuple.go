package iceberg

import (
	"encoding/binary"
	"math/big"

	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/internal/lake"
	"github.com/weft-hadoop/weft/plugins"
)

// Bounds, partition values and the rows of a sync hold values in the binary form of lake.AppendValue.

func bigOf(value []byte) *big.Int {
	low, high := lake.UnscaledOf(value)
	n := big.NewInt(high)
	return n.Lsh(n, 64).Add(n, new(big.Int).SetUint64(uint64(low)))
}

// fixedOf returns an integer in two's complement.
func fixedOf(n *big.Int, size int) []byte {
	modulus := new(big.Int).Lsh(big.NewInt(1), uint(8*size))
	return new(big.Int).Mod(n, modulus).FillBytes(make([]byte, size))
}

// appendToTuple adds a value to a list of values. Each begins with its length plus one; NULL is a 0.
func appendToTuple(tuple, value []byte) []byte {
	if value == nil {
		return append(tuple, 0)
	}
	return append(binary.AppendUvarint(tuple, uint64(len(value)+1)), value...)
}

// appendTuple appends some columns of a row.
func appendTuple(dst []byte, row *hivetype.Type, b *plugins.Batch, at int, columns []int) []byte {
	var room [64]byte
	for _, i := range columns {
		if v := &b.Columns[i]; v.IsNull(at) {
			dst = appendToTuple(dst, nil)
		} else {
			dst = appendToTuple(dst, lake.AppendValue(room[:0], row.Parts[i], v, at))
		}
	}
	return dst
}

func splitTuple(tuple string) (values [][]byte) {
	for rest := []byte(tuple); len(rest) > 0; {
		length, n := binary.Uvarint(rest)
		if rest = rest[n:]; length == 0 {
			values = append(values, nil)
		} else {
			values, rest = append(values, rest[:length-1]), rest[length-1:]
		}
	}
	return values
}
