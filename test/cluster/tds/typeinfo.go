package tds

import (
	"bytes"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5/pgtype"
)

// column is a column of a result, or the type of a parameter. The exported fields are those of
// sys.columns; Name is that of the type.
type column struct {
	Name                    string
	Bytes, Precision, Scale int
	Collation               string
	NotNull                 bool

	label string
	wire  *wireType
}

// framing says how the length of a value is sent.
type framing int

const (
	byteLength framing = iota
	shortLength
	chunked
	textPointer
	variant
)

// wireType is how a type is sent ([MS-TDS] 2.2.5.4).
type wireType struct {
	name string
	// fixed replaces id in columns without NULLs. size tells types with the same id apart.
	id, fixed byte
	size      int
	framing   framing
	// oid is the type of a parameter in PostgreSQL; with 0 PostgreSQL infers it.
	oid uint32
}

var wireTypes = []wireType{
	{"bit", 0x68, 0x32, 1, byteLength, pgtype.Int2OID}, {"tinyint", 0x26, 0x30, 1, byteLength, pgtype.Int2OID},
	{"smallint", 0x26, 0x34, 2, byteLength, pgtype.Int2OID}, {"int", 0x26, 0x38, 4, byteLength, pgtype.Int4OID},
	{"bigint", 0x26, 0x7f, 8, byteLength, pgtype.Int8OID},
	{"real", 0x6d, 0x3b, 4, byteLength, pgtype.Float4OID}, {"float", 0x6d, 0x3e, 8, byteLength, pgtype.Float8OID},
	{"smallmoney", 0x6e, 0x7a, 4, byteLength, pgtype.NumericOID}, {"money", 0x6e, 0x3c, 8, byteLength, pgtype.NumericOID},
	{"decimal", 0x6a, 0, 0, byteLength, pgtype.NumericOID}, {"numeric", 0x6c, 0, 0, byteLength, pgtype.NumericOID},
	{"smalldatetime", 0x6f, 0x3a, 4, byteLength, pgtype.TimestampOID}, {"datetime", 0x6f, 0x3d, 8, byteLength, pgtype.TimestampOID},
	{"date", 0x28, 0, 0, byteLength, pgtype.DateOID}, {"time", 0x29, 0, 0, byteLength, pgtype.TimeOID},
	{"datetime2", 0x2a, 0, 0, byteLength, pgtype.TimestampOID}, {"datetimeoffset", 0x2b, 0, 0, byteLength, pgtype.TimestamptzOID},
	{"uniqueidentifier", 0x24, 0, 16, byteLength, pgtype.UUIDOID},
	{"char", 0xaf, 0, 0, shortLength, 0}, {"varchar", 0xa7, 0, 0, shortLength, 0}, {"text", 0x23, 0, 0, textPointer, 0},
	{"nchar", 0xef, 0, 0, shortLength, 0}, {"nvarchar", 0xe7, 0, 0, shortLength, 0}, {"ntext", 0x63, 0, 0, textPointer, 0},
	{"binary", 0xad, 0, 0, shortLength, pgtype.ByteaOID}, {"varbinary", 0xa5, 0, 0, shortLength, pgtype.ByteaOID},
	{"timestamp", 0xad, 0, 0, shortLength, pgtype.ByteaOID}, {"image", 0x22, 0, 0, textPointer, pgtype.ByteaOID},
	{"xml", 0xf1, 0, 0, chunked, 0}, {"sql_variant", 0x62, 0, 0, variant, 0}, {"hierarchyid", 0xf0, 0, 0, chunked, pgtype.ByteaOID},
	{"geometry", 0xf0, 0, 0, chunked, pgtype.ByteaOID}, {"geography", 0xf0, 0, 0, chunked, pgtype.ByteaOID},
}

// latin1 is the collation Latin1_General_BIN2 on the wire: locale, flags and sort order.
var latin1 = []byte{0x09, 0x04, 0x00, 0x02, 0x00}

// collations are those with another code page. Only Chinese_PRC_BIN2 can encode texts; tests store
// those of the others with sqlfront.Bytes.
var collations = map[string][]byte{
	"Chinese_PRC_BIN2": {0x04, 0x08, 0x00, 0x02, 0x00}, "Chinese_Taiwan_Stroke_BIN2": {0x04, 0x04, 0x00, 0x02, 0x00},
	"Japanese_BIN2": {0x11, 0x04, 0x00, 0x02, 0x00}, "Korean_Wansung_BIN2": {0x12, 0x04, 0x00, 0x02, 0x00},
	"SQL_Latin1_General_Pref_CP850_CI_AS": {0x09, 0x04, 0xd0, 0x00, 43},
	"SQL_MixDiction_CP1253_CS_AS":         {0x09, 0x04, 0xc0, 0x00, 120}, "SQL_AltDiction2_CP1253_CS_AS": {0x09, 0x04, 0xc0, 0x00, 122},
}

func (c *column) is(names ...string) bool { return slices.Contains(names, c.Name) }

func (c *column) isText() bool { return c.is("char", "varchar", "text", "nchar", "nvarchar", "ntext") }

func (c *column) isChinese() bool { return strings.HasPrefix(c.Collation, "Chinese") }

func (c *column) isFixed() bool { return c.NotNull && c.wire.fixed != 0 }

func (c *column) isChunked() bool { return c.wire.framing == chunked || c.Bytes < 0 }

// named completes a column for a result. Clients that have not asked for UTF-8 get such a column as Unicode.
func (c column) named(label string) column {
	if strings.HasSuffix(c.Collation, "UTF8") && c.is("char", "varchar") {
		c.Name, c.Bytes = "nvarchar", max(2*c.Bytes, -1)
	}
	c.label, c.wire = label, &wireTypes[slices.IndexFunc(wireTypes, func(w wireType) bool { return w.name == c.Name })]
	return c
}

// appendInfo appends TYPE_INFO.
func (c *column) appendInfo(dst []byte) []byte {
	if c.isFixed() {
		return append(dst, c.wire.fixed)
	}
	switch dst = append(dst, c.wire.id); {
	case c.wire.size > 0:
		dst = append(dst, byte(c.wire.size))
	case c.is("decimal", "numeric"):
		dst = append(dst, 17, byte(c.Precision), byte(c.Scale))
	case c.is("time", "datetime2", "datetimeoffset"):
		dst = append(dst, byte(c.Scale))
	case c.is("xml"):
		dst = append(dst, 0) // no schema
	case c.wire.framing == chunked:
		dst = appendText(appendText(appendText(appendText(append(dst, 0xff, 0xff), 1, Database), 1, "sys"), 1, c.Name), 2, "Microsoft.SqlServer.Types")
	case c.wire.framing == shortLength:
		dst = appendNumber(dst, 2, c.Bytes)
	case c.wire.framing == textPointer:
		dst = appendNumber(dst, 4, math.MaxInt32-1)
	case c.wire.framing == variant:
		dst = appendNumber(dst, 4, 8009)
	}
	if own := collations[c.Collation]; c.isText() && own != nil {
		dst = append(dst, own...)
	} else if c.isText() {
		dst = append(dst, latin1...)
	}
	if c.wire.framing == textPointer {
		dst = appendText(append(dst, 1), 2, "table")
	}
	return dst
}

// appendValue appends the bytes of a value with their length; nil is NULL.
func (c *column) appendValue(dst, data []byte) []byte {
	switch framing := c.wire.framing; {
	case c.isFixed():
		return append(dst, data...)
	case c.isChunked() && data == nil:
		return appendNumber(dst, 8, -1)
	case c.isChunked():
		dst = appendNumber(dst, 8, len(data))
		for chunk := range slices.Chunk(data, 8000) {
			dst = appendSized(dst, 4, chunk)
		}
		return appendNumber(dst, 4, 0)
	case framing == shortLength && data == nil:
		return appendNumber(dst, 2, -1)
	case framing == shortLength:
		return appendSized(dst, 2, data)
	case framing == variant && data == nil:
		return appendNumber(dst, 4, 0)
	case framing == variant:
		return appendSized(dst, 4, data)
	case framing == textPointer && data != nil:
		return appendSized(appendNumber(appendSized(dst, 1, make([]byte, 16)), 8, 0), 4, data)
	}
	return appendSized(dst, 1, data)
}

// info reads the TYPE_INFO of a parameter, or of a column of a bulk copy. The collation is
// dropped: without a COLLATE clause, bytes are in the code page of the database.
func (m *message) info() (column, error) {
	id := byte(m.number(1))
	at := slices.IndexFunc(wireTypes, func(w wireType) bool {
		return id != 0 && w.fixed == id || w.id == id && w.framing <= shortLength && (w.size == 0 || bytes.HasPrefix(m.data, []byte{byte(w.size)}))
	})
	if at < 0 {
		return column{}, &refusal{8009, fmt.Sprintf("Data type 0x%02X is unknown.", id)}
	}
	w := &wireTypes[at]
	c := column{Name: w.name, Bytes: w.size, NotNull: id == w.fixed, wire: w}
	switch {
	case c.NotNull:
	case w.size > 0:
		m.take(1)
	case c.is("decimal", "numeric"):
		c.Bytes, c.Precision, c.Scale = m.number(1), m.number(1), m.number(1)
	case c.is("time", "datetime2", "datetimeoffset"):
		c.Scale = m.number(1)
	case w.framing == shortLength:
		c.Bytes = int(int16(m.number(2)))
	}
	if c.isText() {
		m.take(len(latin1))
	}
	return c, nil
}

// value reads the bytes of a value; nil is NULL.
func (m *message) value(c *column) []byte {
	switch {
	case c.isFixed():
		return m.take(c.wire.size)
	case c.isChunked():
		if m.number(8) == -1 {
			return nil
		}
		data := []byte{}
		for n := m.number(4); n > 0; n = m.number(4) {
			data = append(data, m.take(n)...)
		}
		return data
	case c.wire.framing == shortLength:
		if n := m.number(2); n != 0xffff {
			m.short = m.short || n > c.Bytes
			return m.take(n)
		}
	default:
		if n := m.number(1); n != 0 {
			return m.take(n)
		}
	}
	return nil
}
