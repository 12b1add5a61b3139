package tns

import (
	"cmp"
	"regexp"
	"strings"

	"github.com/jackc/pgx/v5/pgtype"
)

// Oracle's numbers of types.
const (
	typeVarchar      = 1
	typeNumber       = 2
	typeVarnum       = 6
	typeLong         = 8
	typeRowid        = 11
	typeDate         = 12
	typeRaw          = 23
	typeLongRaw      = 24
	typeLongVarchar  = 94
	typeChar         = 96
	typeFloat        = 100
	typeDouble       = 101
	typeObject       = 109
	typeClob         = 112
	typeBlob         = 113
	typeTimestamp    = 180
	typeTimestampTZ  = 181
	typeYearMonth    = 182
	typeDaySecond    = 183
	typeTimestampLTZ = 231
)

var typeNumbers = map[string]byte{"VARCHAR2": typeVarchar, "NVARCHAR2": typeVarchar, "CHAR": typeChar, "NCHAR": typeChar,
	"NUMBER": typeNumber, "FLOAT": typeNumber, "BINARY_FLOAT": typeFloat, "BINARY_DOUBLE": typeDouble, "LONG": typeLong, "LONG RAW": typeLongRaw,
	"RAW": typeRaw, "ROWID": typeRowid, "CLOB": typeClob, "NCLOB": typeClob, "JSON": typeClob, "BLOB": typeBlob, "XMLTYPE": typeObject,
	"DATE": typeDate, "TIMESTAMP": typeTimestamp, "TIMESTAMP WITH TIME ZONE": typeTimestampTZ, "TIMESTAMP WITH LOCAL TIME ZONE": typeTimestampLTZ,
	"INTERVAL YEAR TO MONTH": typeYearMonth, "INTERVAL DAY TO SECOND": typeDaySecond}

// expressionTypes are the types of results that are no column of a table; all others are VARCHAR2.
var expressionTypes = map[uint32]string{pgtype.Int2OID: "NUMBER", pgtype.Int4OID: "NUMBER", pgtype.Int8OID: "NUMBER", pgtype.NumericOID: "NUMBER",
	pgtype.Float4OID: "BINARY_FLOAT", pgtype.Float8OID: "BINARY_DOUBLE", pgtype.ByteaOID: "RAW", pgtype.TIDOID: "ROWID", pgtype.XMLOID: "CLOB",
	pgtype.JSONOID: "JSON", pgtype.TimestampOID: "TIMESTAMP", pgtype.TimestamptzOID: "TIMESTAMP WITH TIME ZONE", pgtype.IntervalOID: "INTERVAL DAY TO SECOND"}

// declaration is the Oracle type of a column. rules.py keeps it in the column's comment.
type declaration struct {
	Type              string
	Length, Precision int
	Scale             *int
}

// column is a column of a result.
type column struct {
	name string
	declaration
	variable
}

var digitsInType = regexp.MustCompile(`\(\d+\)`)

func newColumn(name string, oid uint32, d declaration) column {
	d.Type = cmp.Or(digitsInType.ReplaceAllString(d.Type, ""), expressionTypes[oid], "VARCHAR2")
	return column{name, d, variable{kind: typeNumbers[d.Type], size: cmp.Or(d.Length, 4000), national: strings.HasPrefix(d.Type, "N") && d.Type != "NUMBER"}}
}

func (c column) isLarge() bool { return c.isLong() || c.kind == typeClob || c.kind == typeBlob }

func (c column) scale() int {
	switch {
	case c.Scale != nil:
		return *c.Scale
	case c.kind == typeNumber:
		return -127
	case c.kind >= typeTimestamp:
		return 6
	}
	return 0
}

// describe sends the columns of a result.
func (s *session) describe(columns []column) {
	w := &s.out
	w.raw(messageDescribe)
	w.bytes(make([]byte, 23)) // the hash of the statement
	w.numbers(0, len(columns))
	w.raw(0x4D)
	for i, c := range columns {
		w.raw(c.kind, 0, byte(c.Precision))
		if s.wideScale {
			w.numbers(c.scale())
		} else {
			w.raw(byte(c.scale()))
		}
		charset, form, characters := 0, byte(0), 0
		switch {
		case c.national:
			charset, form, characters = al16utf16, 2, c.size
		case c.kind == typeVarchar || c.kind == typeChar || c.kind == typeLong || c.kind == typeClob:
			charset, form, characters = s.Charset, 1, c.size
		}
		w.numbers(max(c.size, 4*characters), 0, 0, 0, 0, charset)
		w.raw(form)
		w.numbers(characters, 0)
		w.raw(1, byte(len(c.name))) // nullable
		w.sized(c.name)
		if c.kind == typeObject {
			w.sized("SYS")
			w.sized(c.Type)
		} else {
			w.numbers(0, 0)
		}
		if w.numbers(i); c.Type == "JSON" {
			w.numbers(0x100)
		} else {
			w.numbers(0)
		}
	}
	w.numbers(0, 0, 0, 0, 0, 0)
}
