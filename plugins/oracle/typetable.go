package oracle

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/readback"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/plugins"
)

// dataType says how the values of an Oracle type are read and written.
type dataType struct {
	kind plugins.Kind
	// isKey says that a column can be compared with a literal. A national text cannot: its
	// literal passes through the character set of the database.
	isKey             bool
	isNational, isLOB bool
	// fetch is the SQL that reads column %s, and bind the SQL that makes a value of the text or
	// bytes in parameter %s. Both are empty if nothing has to be done.
	fetch, bind string
	// form is what Oracle keeps of a value.
	form readback.Form
}

const bindInstant = "FROM_TZ(TO_TIMESTAMP(%s, " + timestampFormat + "), '+00:00')"

// dataTypes are the types by their names, without lengths.
var dataTypes = map[string]dataType{
	"NUMBER":        {kind: plugins.KindDecimal, isKey: true, bind: "TO_NUMBER(%s)"},
	"FLOAT":         {kind: plugins.KindDecimal, isKey: true, bind: "TO_NUMBER(%s)"},
	"BINARY_FLOAT":  {kind: plugins.KindFloat32, bind: "TO_BINARY_FLOAT(%s)"},
	"BINARY_DOUBLE": {kind: plugins.KindFloat64, bind: "TO_BINARY_DOUBLE(%s)"},
	"BOOLEAN":       {kind: plugins.KindBool, fetch: "TO_NUMBER(%s)", bind: "TO_BOOLEAN(%s)"},

	"VARCHAR2":  {kind: plugins.KindString, isKey: true},
	"CHAR":      {kind: plugins.KindString, isKey: true, form: readback.WithoutSpacePadding},
	"NVARCHAR2": {kind: plugins.KindString, isNational: true},
	"NCHAR":     {kind: plugins.KindString, isNational: true, form: readback.WithoutSpacePadding},
	"LONG":      {kind: plugins.KindString},
	"CLOB":      {kind: plugins.KindString, isLOB: true, bind: "TO_CLOB(%s)"},
	"NCLOB":     {kind: plugins.KindString, isLOB: true, isNational: true, bind: "TO_NCLOB(%s)"},
	"RAW":       {kind: plugins.KindBytes, isKey: true},
	"LONG RAW":  {kind: plugins.KindBytes},
	"BLOB":      {kind: plugins.KindBytes, isLOB: true, bind: "TO_BLOB(%s)"},
	"ROWID":     {kind: plugins.KindString, bind: "CHARTOROWID(%s)"},
	"UROWID":    {kind: plugins.KindString},
	"XMLTYPE":   {kind: plugins.KindString, isLOB: true, fetch: "XMLSERIALIZE(CONTENT %s AS CLOB)", bind: "XMLPARSE(DOCUMENT %s)", form: readback.NotNullOnly},
	"JSON":      {kind: plugins.KindJSON, isLOB: true, fetch: "JSON_SERIALIZE(%s RETURNING CLOB)", bind: "JSON(%s)", form: readback.JSONContent},

	"DATE":                           {kind: plugins.KindDatetime, isKey: true, bind: "TO_DATE(%s, " + dateFormat + ")"},
	"TIMESTAMP":                      {kind: plugins.KindDatetime, isKey: true, bind: "TO_TIMESTAMP(%s, " + timestampFormat + ")"},
	"TIMESTAMP WITH TIME ZONE":       {kind: plugins.KindTimestamp, isKey: true, fetch: "SYS_EXTRACT_UTC(%s)", bind: bindInstant},
	"TIMESTAMP WITH LOCAL TIME ZONE": {kind: plugins.KindTimestamp, isKey: true, fetch: "SYS_EXTRACT_UTC(%s)", bind: bindInstant},
	"INTERVAL YEAR TO MONTH":         {kind: plugins.KindString, bind: "TO_YMINTERVAL(%s)", form: readback.NotNullOnly},
	"INTERVAL DAY TO SECOND":         {kind: plugins.KindString, bind: "TO_DSINTERVAL(%s)", form: readback.NotNullOnly},
}

// typeName takes the lengths out of a declared type.
func typeName(declared string) string {
	before, rest, found := strings.Cut(declared, "(")
	if !found {
		return declared
	}
	_, after, _ := strings.Cut(rest, ")")
	return before + typeName(after)
}

// typeOf returns the type of a column; its kind is KindInvalid if weft does not know it.
func typeOf(c plugins.Column) dataType { return dataTypes[typeName(c.SourceType)] }

func isTime(k plugins.Kind) bool { return k == plugins.KindDatetime || k == plugins.KindTimestamp }

const (
	// anyScale is the scale of a NUMBER that was declared without one.
	anyScale = -127
	// The most digits of a NUMBER, of an int64, and of the seconds of weft's times.
	numberDigits, integerDigits, secondDigits = 38, 18, 6
)

// declaration is a type as the dictionary or the description of a result has it.
type declaration struct {
	name              string
	precision, scale  int
	bytes, characters int
	countsBytes       bool
}

// String returns the type as CREATE TABLE takes it.
func (d declaration) String() string {
	switch name := d.name; {
	case name == "NUMBER" && d.scale != anyScale:
		return fmt.Sprintf("NUMBER(%d,%d)", cmp.Or(d.precision, numberDigits), d.scale)
	case name == "FLOAT":
		return fmt.Sprintf("FLOAT(%d)", d.precision)
	case name == "RAW" && d.bytes > 0:
		return fmt.Sprintf("RAW(%d)", d.bytes)
	case d.characters == 0:
		return name
	case dataTypes[name].isNational:
		return fmt.Sprintf("%s(%d)", name, d.characters)
	case d.countsBytes:
		return fmt.Sprintf("%s(%d BYTE)", name, d.bytes)
	}
	return fmt.Sprintf("%s(%d CHAR)", d.name, d.characters)
}

// column returns what a column of the type is delivered as.
func (d declaration) column(name string, nullable bool) plugins.Column {
	c := plugins.Column{Name: name, Kind: dataTypes[typeName(d.name)].kind, Nullable: nullable, SourceType: d.String(), Length: d.characters}
	switch {
	case d.name == "RAW":
		c.Length = d.bytes
	case strings.HasPrefix(d.name, "TIMESTAMP"):
		c.Scale = min(d.scale, secondDigits)
	case d.name == "NUMBER" && d.scale != anyScale: // the scale may be negative, or above the precision
		c.Scale = max(d.scale, 0)
		c.Precision = max(cmp.Or(d.precision, numberDigits)-d.scale, 0) + c.Scale
		if c.Scale == 0 && c.Precision <= integerDigits {
			c.Kind, c.Precision = plugins.KindInt64, 0
		}
	}
	return c
}

// selectExpression returns the SQL that reads a column of a table.
func selectExpression(_ sqlconn.Target, c plugins.Column, name string) string {
	if _, digits, ok := strings.Cut(c.SourceType, " TO SECOND("); ok && digits[0]-'0' > secondDigits {
		return "TO_CHAR(" + name + ")" // the driver drops nanoseconds
	}
	return fmt.Sprintf(cmp.Or(typeOf(c).fetch, "%s"), name)
}
