package parquetfile

import (
	"bytes"
	"encoding/binary"
	"math/big"

	"github.com/weft-hadoop/weft/internal/format/fileformat"
	"github.com/weft-hadoop/weft/internal/format/orc"
	"github.com/weft-hadoop/weft/plugins"
)

// Parquet stores a decimal as an integer without its point, as ORC does. Package orc converts such
// integers of up to 128 bits from and to text.

// maxPrecision is the most digits that Hive, Spark and Impala read.
const maxPrecision = orc.MaxPrecision

func powerOfTen(n int) *big.Int { return new(big.Int).Exp(big.NewInt(10), big.NewInt(int64(n)), nil) }

// decimalBytes returns how many bytes hold every number of so many digits, with its sign.
func decimalBytes(precision int) int { return powerOfTen(precision).BitLen()/8 + 1 }

// appendUnscaled appends a decimal as a big-endian integer of size bytes. It returns false if the
// text is not a decimal of that scale.
func appendUnscaled(dst, text []byte, scale, size int) ([]byte, bool) {
	low, high, ok := orc.ParseDecimal(text, scale)
	if size <= 8 {
		return binary.BigEndian.AppendUint64(dst, uint64(low)<<(64-8*size))[:len(dst)+size], ok
	}
	dst = binary.BigEndian.AppendUint64(dst, uint64(high)<<(128-8*size))[:len(dst)+size-8]
	return binary.BigEndian.AppendUint64(dst, uint64(low)), ok
}

// decimalDecoder returns the decoder of decimals that are stored as INT32 or INT64, or else as bytes.
func decimalDecoder(isInteger bool, precision, scale int) valueDecoder {
	longest := precision + min(scale, 1) // digits and point
	return func(v *plugins.Vector, b []byte) {
		start := len(v.Data)
		if isInteger {
			x := integerOf(b)
			v.Data = orc.AppendDecimal(v.Data, x, x>>63, scale)
		} else {
			v.Data = appendDecimal(v.Data, b, scale)
		}
		v.EndValue()
		if text := v.Data[start:]; len(text) > longest && len(bytes.TrimLeft(text, "-0")) > longest {
			fileformat.ToTextForm(v)
		}
	}
}

// appendDecimal appends the text of a big-endian integer with scale digits after the point.
func appendDecimal(dst, value []byte, scale int) []byte {
	var high, low int64
	if len(value) > 0 && value[0] >= 0x80 {
		high, low = -1, -1
	}
	if len(value) > 16 {
		n := new(big.Int).Lsh(big.NewInt(high), uint(8*len(value)))
		n.Add(n, new(big.Int).SetBytes(value))
		return append(dst, new(big.Rat).SetFrac(n, powerOfTen(scale)).FloatString(scale)...)
	}
	for _, b := range value {
		high, low = high<<8|low>>56&0xff, low<<8|int64(b)
	}
	return orc.AppendDecimal(dst, low, high, scale)
}
