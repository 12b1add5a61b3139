package plugins

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
)

// ErrUnknownType is wrapped by ParseType's error for an unknown name.
var ErrUnknownType = errors.New("unknown type")

// typeNames are the type names for files and generated rows: those of weft, FlinkX, DataX and
// databases. User interfaces have copied the last into job files.
var typeNames = map[string]Column{
	"bool": {Kind: KindBool}, "boolean": {Kind: KindBool},
	"byte": {Kind: KindInt64, Length: 1}, "tinyint": {Kind: KindInt64, Length: 1},
	"short": {Kind: KindInt64, Length: 2}, "smallint": {Kind: KindInt64, Length: 2},
	"mediumint": {Kind: KindInt64, Length: 3}, "int32": {Kind: KindInt64, Length: 4}, "year": {Kind: KindInt64, Length: 2},
	"int": {Kind: KindInt64, Length: 4}, "integer": {Kind: KindInt64, Length: 4},
	"long": {Kind: KindInt64}, "bigint": {Kind: KindInt64}, "int64": {Kind: KindInt64},
	"uint64": {Kind: KindUint64},
	"float":  {Kind: KindFloat32}, "float32": {Kind: KindFloat32},
	"double": {Kind: KindFloat64}, "float64": {Kind: KindFloat64},
	"decimal": {Kind: KindDecimal}, "bigdecimal": {Kind: KindDecimal}, "number": {Kind: KindDecimal}, "numeric": {Kind: KindDecimal},
	"biginteger": {Kind: KindDecimal, Precision: 38},
	"string":     {Kind: KindString}, "varchar": {Kind: KindString}, "text": {Kind: KindString},
	"char": {Kind: KindString}, "character": {Kind: KindString},
	"varchar2": {Kind: KindString}, "nvarchar": {Kind: KindString}, "nvarchar2": {Kind: KindString}, "nchar": {Kind: KindString},
	"tinytext": {Kind: KindString}, "mediumtext": {Kind: KindString}, "longtext": {Kind: KindString}, "clob": {Kind: KindString},
	"enum": {Kind: KindString}, "uuid": {Kind: KindString}, "keyword": {Kind: KindString},
	"bytes": {Kind: KindBytes}, "binary": {Kind: KindBytes},
	"date": {Kind: KindDate}, "time": {Kind: KindTime}, "datetime": {Kind: KindDatetime}, "timestamp": {Kind: KindTimestamp},
	"json": {Kind: KindJSON},
}

// usualTypes are the names to choose from; the others are for jobs of other tools.
const usualTypes = "bool, int, bigint, uint64, float, double, decimal(10,2), string, bytes, date, time, datetime, timestamp, json"

// ParseType reads the type of a column as jobs spell it for files and
// generated rows: a name in any case, and in parentheses precision and scale
// (decimal), a length (string, bytes) or digits of fractional seconds (time,
// datetime, timestamp). The result has SourceType set and no name.
func ParseType(text string) (Column, error) {
	lower, unsigned := strings.CutSuffix(strings.ToLower(strings.TrimSpace(text)), " unsigned")
	name, rest, sized := strings.Cut(lower, "(")
	c, ok := typeNames[strings.TrimSpace(name)]
	if !ok {
		return Column{}, fmt.Errorf("%w %q: use one of %s", ErrUnknownType, text, usualTypes)
	}
	c.SourceType = text
	if unsigned && c.Kind == KindInt64 {
		c.Kind = KindUint64
	}
	if !sized {
		return c, nil
	}
	inside, closed := strings.CutSuffix(strings.TrimSpace(rest), ")")
	if !closed {
		return Column{}, fmt.Errorf("type %q: the parenthesis is not closed", text)
	}
	var sizes []int
	for part := range strings.SplitSeq(inside, ",") {
		n, err := strconv.Atoi(strings.TrimSpace(part))
		if err != nil || n < 0 || n > 1<<30 {
			return Column{}, fmt.Errorf("type %q: %q is no size", text, part)
		}
		sizes = append(sizes, n)
	}
	return withSizes(c, sizes)
}

// withSizes sets precision, scale or length from the numbers in parentheses.
func withSizes(c Column, sizes []int) (Column, error) {
	switch {
	case c.Kind == KindDecimal && len(sizes) <= 2:
		c.Precision, c.Scale = sizes[0], 0
		if len(sizes) == 2 {
			c.Scale = sizes[1]
		}
		if c.Precision < 1 || c.Scale > c.Precision {
			return Column{}, fmt.Errorf("type %q: a precision above 0 and a scale within it are possible", c.SourceType)
		}
	case len(sizes) == 1 && (c.Kind == KindString || c.Kind == KindBytes):
		c.Length = sizes[0]
	case len(sizes) == 1 && sizes[0] <= 6 && isFractional(c.Kind):
		c.Scale = sizes[0]
	case len(sizes) == 1 && isInteger(c.Kind):
		// A display width, as in int(11).
	default:
		return Column{}, fmt.Errorf("type %q: this type takes no such size", c.SourceType)
	}
	return c, nil
}
