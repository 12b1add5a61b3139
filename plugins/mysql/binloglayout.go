package mysql

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/pick"
)

// The types that only the log has.
const (
	typeTimestamp2 = 17
	typeDatetime2  = 18
	typeTime2      = 19
)

// loggedColumn is a column of an image. By default the log has no names, signs, character sets and members, so these
// come from the catalog. A cdc.Change.Layout is a list of them as JSON.
type loggedColumn struct {
	Name     string `json:"name"`
	DataType string `json:"data_type"`
	Declared string `json:"declared"`
	Charset  string `json:"charset,omitempty"`

	Type byte `json:"type"`
	// A value follows its length, which has LengthBytes. Without a length it has Bytes. A BINARY is padded to Bytes.
	LengthBytes int `json:"length_bytes,omitempty"`
	Bytes       int `json:"bytes,omitempty"`
	Precision   int `json:"precision,omitempty"`
	Scale       int `json:"scale,omitempty"`
}

// dataTypesOf lists the types of the catalog that the log has under a type.
var dataTypesOf = map[byte]string{
	typeTiny: "tinyint", typeShort: "smallint", typeInt24: "mediumint", typeLong: "int", typeLongLong: "bigint", typeFloat: "float", typeDouble: "double",
	typeNewDecimal: "decimal", typeBit: "bit", typeYear: "year", typeDate: "date", typeTimestamp2: "timestamp", typeDatetime2: "datetime", typeTime2: "time",
	typeEnum: "enum", typeSet: "set", typeJSON: "json", typeVector: "vector", typeVarchar: "varchar varbinary", typeString: "char binary uuid inet4 inet6",
	typeBlob:     "tinytext text mediumtext longtext tinyblob blob mediumblob longblob",
	typeGeometry: "geometry point linestring polygon multipoint multilinestring multipolygon geometrycollection geomcollection",
}

// readMetadata completes a column from the metadata of a table map.
func (c *loggedColumn) readMetadata(s *packetParser) {
	switch c.Type {
	case typeTiny, typeYear:
		c.Bytes = 1
	case typeShort:
		c.Bytes = 2
	case typeInt24, typeDate:
		c.Bytes = 3
	case typeLong:
		c.Bytes = 4
	case typeLongLong:
		c.Bytes = 8
	case typeFloat, typeDouble:
		c.Bytes = s.uint8()
	case typeNewDecimal:
		c.Precision, c.Scale = s.uint8(), s.uint8()
		c.Bytes = decimalBytes(c.Precision-c.Scale) + decimalBytes(c.Scale)
	case typeBit:
		c.Bytes = (s.uint8()+7)/8 + s.uint8()
	case typeTime2:
		c.Bytes = 3 + (s.uint8()+1)/2
	case typeTimestamp2:
		c.Bytes = 4 + (s.uint8()+1)/2
	case typeDatetime2:
		c.Bytes = 5 + (s.uint8()+1)/2
	case typeBlob, typeGeometry, typeJSON, typeVector:
		c.LengthBytes = s.uint8()
	case typeVarchar:
		c.LengthBytes = pick.If(s.uint16() > 255, 2, 1)
	case typeString: // two bits of the real type extend the length
		first := s.uint8()
		if c.Type, c.Bytes = byte(first|0x30), s.uint8()|(first&0x30^0x30)<<4; c.Type == typeString {
			c.LengthBytes = pick.If(c.Bytes > 255, 2, 1)
		}
	}
}

// tableMap describes the images of a table.
type tableMap struct {
	table *loggedTable
	text  string // the columns in the event
	// problem says why the images cannot be read.
	problem string
	columns []loggedColumn
	layout  string
	// referenced has the index of the column of each of the table's children.
	referenced []int
	// before and after take the values of one row.
	before, after [][]byte
}

// newTableMap matches the columns of an event with those of a shape by their order. One from the catalog may have
// further ones, which were added since.
func newTableMap(t *loggedTable, shape *tableShape, text []byte) *tableMap {
	m, s := &tableMap{table: t, text: string(text)}, packetParser{p: text}
	types := s.bytes(s.length())
	metadata := packetParser{p: s.bytes(s.length())}
	known := shape.loggedColumns()
	more := len(types) - len(known)
	fits := more == t.hashes || more < 0 && t.hashes == 0
	if shape.isRecalled { // the log range may have added unique keys
		fits = more >= 0 && more <= t.hashes
	}
	if s.malformed || len(types) == 0 || !fits {
		m.problem = "the log has other columns than the table"
		return m
	}
	m.columns, m.before, m.after = make([]loggedColumn, len(types)), make([][]byte, len(types)), make([][]byte, len(types))
	copy(m.columns, known)
	for i := range m.columns {
		c := &m.columns[i]
		c.Type = types[i]
		if c.readMetadata(&metadata); dataTypesOf[c.Type] == "" {
			m.problem = fmt.Sprintf("column %s is compressed, or has a format from before MySQL 5.6 (type %d)", c.Name, c.Type)
			return m
		} else if i < len(known) && !slices.Contains(strings.Fields(dataTypesOf[c.Type]), c.DataType) {
			m.problem = "the log has another type for column " + c.Name
			return m
		}
	}
	for _, child := range t.children {
		m.referenced = append(m.referenced, loggedIndex(m.columns, child.column))
	}
	layout, _ := json.Marshal(m.columns) // strings and numbers always marshal
	m.layout = string(layout)
	return m
}

func loggedIndex(columns []loggedColumn, name string) int {
	return slices.IndexFunc(columns, func(c loggedColumn) bool { return strings.EqualFold(c.Name, name) })
}

func hasBit(bits []byte, i int) bool { return bits[i/8]&(1<<(i%8)) != 0 }

// splitImage takes an image, and sets its values; nil for NULL.
//
//	| NULL bitmap | values that are not NULL |
func splitImage(s *packetParser, columns []loggedColumn, values [][]byte) (image []byte) {
	all := s.p
	nulls := s.bytes((len(columns) + 7) / 8)
	for i := 0; i < len(columns) && !s.malformed; i++ {
		switch c := &columns[i]; {
		case hasBit(nulls, i):
			values[i] = nil
		case c.LengthBytes > 0:
			values[i] = s.bytes(int(littleEndian(s.bytes(c.LengthBytes))))
		default:
			values[i] = s.bytes(c.Bytes)
		}
	}
	return all[:len(all)-len(s.p)]
}

func littleEndian(p []byte) (n uint64) {
	for i, b := range p {
		n |= uint64(b) << (8 * i)
	}
	return n
}

func bigEndian(p []byte) (n uint64) {
	for _, b := range p {
		n = n<<8 | uint64(b)
	}
	return n
}
