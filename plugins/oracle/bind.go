package oracle

import (
	"math"
	"strconv"

	ora "github.com/sijms/go-ora/v2"

	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/plugins"
)

// The most bytes that every Oracle takes in a bind that is no LONG and no LOB.
const maxTextBind, maxRawBind = 4000, 2000

// maxBindBytes is that limit for a type. UTF-16 may have twice the bytes of UTF-8.
func (t dataType) maxBindBytes() int {
	if t.isNational || t.kind == plugins.KindBytes {
		return maxRawBind
	}
	return maxTextBind
}

// array returns the values of a column as one array bind, and their size. All but bytes are
// texts: the driver encodes some numbers wrongly, and takes the character set of an array from its
// last value, even if that is nil. An empty value is NULL.
func (s *sender) array(c *sqldb.SentColumn, v *plugins.Vector, rows []int32) (array any, size int) {
	t := typeOf(c.Column)
	if t.isLOB && len(rows) == 1 && isLonger(v, rows[0], t.maxBindBytes()) {
		value := v.Bytes(int(rows[0]))
		return []any{t.lob(value)}, len(value) + 1
	}
	scale := secondDigits
	if c.SourceType == "DATE" {
		scale = 0
	}
	s.data, s.offsets = s.data[:0], s.offsets[:0]
	for _, i := range rows {
		s.data = appendValue(s.data, v, int(i), scale)
		s.offsets = append(s.offsets, len(s.data))
	}
	switch {
	case c.Kind == plugins.KindBytes:
		array = parts(append([]byte{}, s.data...), s.offsets)
	case t.isNational:
		array = parts(ora.NVarChar(s.data), s.offsets)
	default:
		array = parts(string(s.data), s.offsets)
	}
	return array, len(s.data) + len(rows)
}

func isLonger(v *plugins.Vector, row int32, bytes int) bool {
	return v.InData() && !v.IsNull(int(row)) && len(v.Bytes(int(row))) > bytes
}

func (t dataType) lob(value []byte) any {
	switch {
	case t.kind == plugins.KindBytes:
		return ora.Blob{Data: value, Valid: true}
	case t.isNational:
		return ora.NClob{String: string(value), Valid: true}
	}
	return ora.Clob{String: string(value), Valid: true}
}

func parts[T ~string | ~[]byte](data T, offsets []int) []T {
	list, start := make([]T, len(offsets)), 0
	for i, end := range offsets {
		list[i], start = data[start:end], end
	}
	return list
}

func appendValue(dst []byte, v *plugins.Vector, i, scale int) []byte {
	switch {
	case v.IsNull(i):
		return dst
	case v.InData():
		return append(dst, v.Bytes(i)...)
	case v.Kind != plugins.KindFloat32 && v.Kind != plugins.KindFloat64:
		return plugins.AppendText(dst, v, i, scale)
	case math.IsInf(v.Floats[i], 1):
		return append(dst, "Inf"...)
	}
	return strconv.AppendFloat(dst, v.Floats[i], 'E', -1, 64)
}
