package binlog

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins/mysql/wire"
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
	wire.TypeTiny: "tinyint", wire.TypeShort: "smallint", wire.TypeInt24: "mediumint", wire.TypeLong: "int", wire.TypeLongLong: "bigint", wire.TypeFloat: "float", wire.TypeDouble: "double",
	wire.TypeNewDecimal: "decimal", wire.TypeBit: "bit", wire.TypeYear: "year", wire.TypeDate: "date", typeTimestamp2: "timestamp", typeDatetime2: "datetime", typeTime2: "time",
	wire.TypeEnum: "enum", wire.TypeSet: "set", wire.TypeJSON: "json", wire.TypeVector: "vector", wire.TypeVarchar: "varchar varbinary", wire.TypeString: "char binary uuid inet4 inet6",
	wire.TypeBlob:     "tinytext text mediumtext longtext tinyblob blob mediumblob longblob",
	wire.TypeGeometry: "geometry point linestring polygon multipoint multilinestring multipolygon geometrycollection geomcollection",
}

// readMetadata completes a column from the metadata of a table map.
func (c *loggedColumn) readMetadata(s *wire.Parser) {
	switch c.Type {
	case wire.TypeTiny, wire.TypeYear:
		c.Bytes = 1
	case wire.TypeShort:
		c.Bytes = 2
	case wire.TypeInt24, wire.TypeDate:
		c.Bytes = 3
	case wire.TypeLong:
		c.Bytes = 4
	case wire.TypeLongLong:
		c.Bytes = 8
	case wire.TypeFloat, wire.TypeDouble:
		c.Bytes = s.Uint8()
	case wire.TypeNewDecimal:
		c.Precision, c.Scale = s.Uint8(), s.Uint8()
		c.Bytes = decimalBytes(c.Precision-c.Scale) + decimalBytes(c.Scale)
	case wire.TypeBit:
		c.Bytes = (s.Uint8()+7)/8 + s.Uint8()
	case typeTime2:
		c.Bytes = 3 + (s.Uint8()+1)/2
	case typeTimestamp2:
		c.Bytes = 4 + (s.Uint8()+1)/2
	case typeDatetime2:
		c.Bytes = 5 + (s.Uint8()+1)/2
	case wire.TypeBlob, wire.TypeGeometry, wire.TypeJSON, wire.TypeVector:
		c.LengthBytes = s.Uint8()
	case wire.TypeVarchar:
		c.LengthBytes = pick.If(s.Uint16() > 255, 2, 1)
	case wire.TypeString: // two bits of the real type extend the length
		first := s.Uint8()
		if c.Type, c.Bytes = byte(first|0x30), s.Uint8()|(first&0x30^0x30)<<4; c.Type == wire.TypeString {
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
	m, s := &tableMap{table: t, text: string(text)}, wire.Parser{Rest: text}
	types := s.Bytes(s.Length())
	metadata := wire.Parser{Rest: s.Bytes(s.Length())}
	known := shape.loggedColumns()
	more := len(types) - len(known)
	fits := more == t.hashes || more < 0 && t.hashes == 0
	if shape.isRecalled { // the log range may have added unique keys
		fits = more >= 0 && more <= t.hashes
	}
	if s.Malformed || len(types) == 0 || !fits {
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
func splitImage(s *wire.Parser, columns []loggedColumn, values [][]byte) (image []byte) {
	all := s.Rest
	nulls := s.Bytes((len(columns) + 7) / 8)
	for i := 0; i < len(columns) && !s.Malformed; i++ {
		switch c := &columns[i]; {
		case hasBit(nulls, i):
			values[i] = nil
		case c.LengthBytes > 0:
			values[i] = s.Bytes(int(littleEndian(s.Bytes(c.LengthBytes))))
		default:
			values[i] = s.Bytes(c.Bytes)
		}
	}
	return all[:len(all)-len(s.Rest)]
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
