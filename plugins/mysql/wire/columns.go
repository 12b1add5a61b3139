package wire

import "fmt"

// Column types of the protocol (enum_field_types in MySQL's
// field_types.h) as far as they reach a client.
const (
	TypeDecimal    = 0
	TypeTiny       = 1
	TypeShort      = 2
	TypeLong       = 3
	TypeFloat      = 4
	TypeDouble     = 5
	TypeNull       = 6
	TypeTimestamp  = 7
	TypeLongLong   = 8
	TypeInt24      = 9
	TypeDate       = 10
	TypeTime       = 11
	TypeDatetime   = 12
	TypeYear       = 13
	TypeVarchar    = 15
	TypeBit        = 16
	TypeVector     = 242
	TypeJSON       = 245
	TypeNewDecimal = 246
	TypeEnum       = 247
	TypeSet        = 248
	TypeTinyBlob   = 249
	TypeMediumBlob = 250
	TypeLongBlob   = 251
	TypeBlob       = 252
	TypeVarString  = 253
	TypeString     = 254
	TypeGeometry   = 255
)

// Flags of a column definition (mysql_com.h).
const (
	FlagNotNull  = 1
	FlagUnsigned = 32
	FlagEnum     = 256
	FlagSet      = 2048
)

// CharsetBinary is the collation id of columns that hold bytes, not text.
const CharsetBinary = 63

// ColumnDefinition is what the server says about one column of a result
// ("Protocol::ColumnDefinition41").
type ColumnDefinition struct {
	Name     string
	Charset  int
	Length   uint32
	Type     byte
	Flags    int
	Decimals int
	// Origin is the schema, the table and the name of a column that is no expression.
	Origin [3]string
}

// Unsigned reports whether the column is a number without a sign.
func (d ColumnDefinition) Unsigned() bool { return d.Flags&FlagUnsigned != 0 }

// ParseDefinition reads the packet that describes a column.
func ParseDefinition(p []byte) (ColumnDefinition, error) {
	s := Parser{Rest: p}
	s.Bytes(s.Length()) // catalog
	schema := s.text()
	s.Bytes(s.Length()) // alias of the table
	table := s.text()
	d := ColumnDefinition{Name: s.text()}
	d.Origin = [3]string{schema, table, s.text()}
	s.Length() // length of the rest: always 12
	d.Charset = s.Uint16()
	d.Length = s.Uint32()
	d.Type = byte(s.Uint8())
	d.Flags = s.Uint16()
	d.Decimals = s.Uint8()
	if s.Malformed {
		return d, fmt.Errorf("parse column definition: %d bytes make no definition", len(p))
	}
	return d, nil
}

// IsTimestamp reports whether the column is a TIMESTAMP, whose values depend on the zone of the session.
func (d ColumnDefinition) IsTimestamp() bool { return d.Type == TypeTimestamp }
