package rowdiff

import (
	"bytes"
	"encoding/base64"
	"encoding/hex"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/support/special"
	"github.com/weft-hadoop/weft/plugins"
)

// Widened returns a column of the same kind without limits.
func Widened(c plugins.Column) plugins.Column {
	wide := plugins.Column{Name: c.Name, Kind: c.Kind, Bits: c.Bits, Untyped: c.Untyped, Nullable: true}
	if c.Kind == plugins.KindTime || c.Kind == plugins.KindDatetime || c.Kind == plugins.KindTimestamp {
		wide.Scale = plugins.AnyScale
	}
	return wide
}

// normalizer writes the values of one column as canonical texts.
type normalizer struct {
	// index locates the column in a batch, and other is the kind of the column on the other side.
	index                      int
	other                      plugins.Kind
	isPadded, isUUID, isBase64 bool
	// dropsDashes says that the other side has room only for the digits of a UUID.
	dropsDashes bool
	// addsDashes says that the other side has UUIDs, and keeps their dashes.
	addsDashes bool
	// cutsMicroseconds says that the target keeps only the milliseconds of a time.
	cutsMicroseconds bool
	// hasRespelled says that the canonical text of some string was not the stored one.
	hasRespelled bool
	// converter is nil if the values keep their kind.
	converter              *special.Converter
	converted, parsed, cut plugins.Vector
	refused                plugins.Refusals
	// list, if not nil, does all the work for an array and the list that it has become.
	list *listNormalizer
	// parsePoint is nil unless one side has a POINT, and the other a geo_point.
	parsePoint func([]byte) (special.Point, bool)
}

func newNormalizer(index int, own, other plugins.Column, isTarget bool, zone *time.Location) (n *normalizer, err error) {
	n = &normalizer{index: index, other: other.Kind, isPadded: isPadded(own) || isPadded(other), isUUID: isUUID(own) || isUUID(other)}
	n.isBase64 = isTarget && own.IsInferred && other.Kind == plugins.KindBytes // as weft writes bytes into text files
	n.dropsDashes = own.IsUUID && other.Kind == plugins.KindString && other.Length == uuidDigits
	n.addsDashes = isUUID(other) && !(other.IsUUID && own.Length == uuidDigits)
	n.list = newListNormalizer(own, other, zone)
	if special.IsBinaryPoint(own) && special.IsJSONPoint(other) {
		n.parsePoint = special.ParseStoredPoint
	} else if special.IsJSONPoint(own) && special.IsBinaryPoint(other) {
		n.parsePoint = special.ParseJSONPoint
	}
	if n.list != nil || n.parsePoint != nil {
		n.hasRespelled = true
		return n, nil
	}
	if !n.isBase64 && takesKindOf(own.Kind, other.Kind, isTarget) {
		n.converter, err = special.NewConverter(own, Widened(other), zone)
	}
	return n, err
}

// takesKindOf reports whether a column is converted to the kind of the other side. At most one side is.
func takesKindOf(own, other plugins.Kind, isTarget bool) bool {
	hasClock := other == plugins.KindDatetime || other == plugins.KindTimestamp
	switch own {
	case other:
		return false
	case plugins.KindDate:
		return hasClock
	case plugins.KindDatetime, plugins.KindTimestamp:
		return hasClock && !isTarget
	case plugins.KindJSON:
		return other == plugins.KindBytes
	}
	return own == plugins.KindString
}

func hasType(c plugins.Column, names ...string) bool {
	name, _, _ := strings.Cut(strings.ToLower(c.SourceType), "(")
	return slices.Contains(names, name)
}

func isPadded(c plugins.Column) bool {
	return c.Length > 0 && hasType(c, "char", "character", "nchar", "bpchar")
}

func isUUID(c plugins.Column) bool { return c.IsUUID || hasType(c, "uuid", "uniqueidentifier") }

// begin must be called for each batch, before appendText.
func (n *normalizer) begin(b *plugins.Batch) {
	if n.converter == nil {
		return
	}
	v := &b.Columns[n.index]
	n.converted.Reset(v.Kind)
	n.converted.Text = v.Text
	n.converted.AppendRange(v, 0, b.Rows)
	n.refused.Reset(b.Rows)
	n.converter.Convert(&n.converted, &n.refused)
}

// appendText appends a value that is not NULL. One that the other kind cannot hold keeps its own text.
func (n *normalizer) appendText(dst []byte, v *plugins.Vector, row int) []byte {
	if n.list != nil {
		return n.list.appendText(dst, v, row)
	}
	if n.converter != nil && !n.refused.Has(row) && !n.converted.IsNull(row) {
		v = &n.converted
	}
	if v.Text {
		if n.parsed.Reset(v.Kind); plugins.ParseText(&n.parsed, v.Bytes(row)) != nil {
			return append(dst, v.Bytes(row)...)
		}
		v, row = &n.parsed, 0
	}
	if n.cutsMicroseconds && (v.Kind == plugins.KindDatetime || v.Kind == plugins.KindTimestamp) && !special.Is(v, row) {
		n.cut.Reset(v.Kind)
		n.cut.AppendInt(time.UnixMicro(v.Ints[row]).Truncate(time.Millisecond).UnixMicro())
		v, row = &n.cut, 0
	}
	if n.parsePoint != nil {
		if point, ok := n.parsePoint(v.Bytes(row)); ok {
			return point.AppendJSON(dst)
		}
	}
	switch v.Kind {
	case plugins.KindBool:
		if n.other != plugins.KindBool && n.other != plugins.KindString && n.other != plugins.KindJSON {
			return strconv.AppendInt(dst, v.Ints[row], 10)
		}
	case plugins.KindFloat32, plugins.KindFloat64:
		return n.appendFloat(dst, v, row)
	case plugins.KindDecimal:
		return append(dst, trimDecimal(v.Bytes(row))...)
	case plugins.KindString:
		return n.appendString(dst, v.Bytes(row))
	case plugins.KindBytes:
		return appendBytes(dst, v.Bytes(row))
	case plugins.KindJSON:
		return appendJSON(dst, v.Bytes(row))
	case plugins.KindTimestamp:
		if !special.Is(v, row) {
			return append(plugins.AppendText(dst, v, row, plugins.AnyScale), 'Z')
		}
	}
	return special.AppendText(dst, v, row, plugins.AnyScale)
}

// bytesPrefix precedes the hexadecimal digits in the canonical text of bytes.
const bytesPrefix = `\x`

func appendBytes(dst, data []byte) []byte { return hex.AppendEncode(append(dst, bytesPrefix...), data) }

func (n *normalizer) appendString(dst, text []byte) []byte {
	if n.isBase64 {
		if data, err := base64.StdEncoding.Strict().AppendDecode(nil, text); err == nil {
			return appendBytes(dst, data)
		}
	}
	if !n.isPadded && !n.isUUID {
		return append(dst, text...)
	}
	stored := text
	if n.isPadded {
		text = bytes.TrimRight(text, " ")
	}
	if n.isUUID && len(bytes.Trim(text, "0123456789abcdefABCDEF-")) == 0 { // SQLite lets any text into such a column
		text = bytes.ToLower(text)
	}
	if n.addsDashes {
		text = withDashes(text)
	}
	if n.dropsDashes {
		text = bytes.ReplaceAll(text, []byte("-"), nil)
	}
	n.hasRespelled = n.hasRespelled || !bytes.Equal(text, stored)
	return append(dst, text...)
}

// appendFloat appends the shortest text of a float, or beside an integer its exact value.
func (n *normalizer) appendFloat(dst []byte, v *plugins.Vector, row int) []byte {
	x, bits := v.Floats[row], 64
	if v.Kind == plugins.KindFloat32 || n.other == plugins.KindFloat32 && float64(float32(x)) == x {
		bits = 32
	}
	switch {
	case x == 0:
		return append(dst, '0')
	case math.IsNaN(x) || math.IsInf(x, 0):
		return plugins.AppendText(dst, v, row, 0)
	case (n.other == plugins.KindInt64 || n.other == plugins.KindUint64) && x == math.Trunc(x):
		return strconv.AppendFloat(dst, x, 'f', 0, 64)
	}
	return strconv.AppendFloat(dst, x, 'f', -1, bits)
}

// trimDecimal removes the zeros at the end of a fraction, and the sign of zero.
func trimDecimal(text []byte) []byte {
	if bytes.IndexByte(text, '.') >= 0 {
		text = bytes.TrimSuffix(bytes.TrimRight(text, "0"), []byte("."))
	}
	if string(text) == "-0" {
		return text[1:]
	}
	return text
}
