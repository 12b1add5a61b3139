package postgresql

import (
	"bytes"
	"encoding/hex"
	"strconv"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins"
)

// textParser returns the decodeFunc for the output of a type, which is what the log has. It gives malformed for a
// text in another style than that of readSetup.
func textParser(oid uint32, moneyScale int) decodeFunc {
	if oid == oidMoney {
		return func(_ *resultColumn, v *plugins.Vector, p []byte) decodeResult { return parseMoney(v, p, moneyScale) }
	}
	switch codecOf(oid).kind {
	case plugins.KindBool:
		return parseBool
	case plugins.KindInt64:
		return parseInteger
	case plugins.KindFloat32, plugins.KindFloat64:
		return parseFloat
	case plugins.KindDecimal:
		return parseNumeric
	case plugins.KindBytes:
		return parseBytes
	case plugins.KindTime:
		return parseTime
	case plugins.KindDate, plugins.KindDatetime, plugins.KindTimestamp:
		return parseTimestamp
	}
	return decodeText
}

func parseNothing(*resultColumn, *plugins.Vector, []byte) decodeResult { return malformed }

func parseBool(_ *resultColumn, v *plugins.Vector, p []byte) decodeResult {
	v.AppendInt(pick.If[int64](string(p) == "t", 1, 0))
	return pick.If(string(p) == "t" || string(p) == "f", decoded, malformed)
}

func parseInteger(_ *resultColumn, v *plugins.Vector, p []byte) decodeResult {
	n, err := strconv.ParseInt(string(p), 10, 64)
	v.AppendInt(n)
	return pick.If(err == nil, decoded, malformed)
}

func parseFloat(_ *resultColumn, v *plugins.Vector, p []byte) decodeResult {
	f, err := strconv.ParseFloat(string(p), pick.If(v.Kind == plugins.KindFloat32, 32, 64))
	v.AppendFloat(f)
	return pick.If(err == nil, decoded, malformed)
}

func parseNumeric(c *resultColumn, v *plugins.Vector, p []byte) decodeResult {
	if string(p) == "NaN" || bytes.HasSuffix(p, []byte("Infinity")) {
		return c.appendSpecial(v, string(p))
	}
	v.AppendBytes(p)
	return pick.If(len(p) > 0 && len(bytes.Trim(p, "-.0123456789")) == 0, decoded, malformed)
}

// parseMoney reads the digits and the sign of any locale.
func parseMoney(v *plugins.Vector, p []byte, scale int) decodeResult {
	digits := strings.Map(func(r rune) rune { return pick.If(r >= '0' && r <= '9', r, -1) }, string(p))
	point := len(digits) - scale
	if point < 1 {
		return malformed
	}
	v.AppendString(pick.If(bytes.ContainsAny(p, "-("), "-", "") + strings.TrimSuffix(digits[:point]+"."+digits[point:], "."))
	return decoded
}

func parseBytes(_ *resultColumn, v *plugins.Vector, p []byte) decodeResult {
	digits, isHex := bytes.CutPrefix(p, []byte(`\x`))
	data, err := hex.AppendDecode(v.Data, digits)
	if !isHex || err != nil {
		return malformed
	}
	v.Data = data
	v.EndValue()
	return decoded
}

// timeText is the unread part of a time in the style ISO, such as 0044-03-15 12:00:00.5+00:53:28 BC.
type timeText []byte

// skip reports whether the text has begun with c.
func (t *timeText) skip(c byte) bool {
	if len(*t) == 0 || (*t)[0] != c {
		return false
	}
	*t = (*t)[1:]
	return true
}

// number reads digits, and the separator after them if it is there.
func (t *timeText) number(separator byte) (n, digits int) {
	for ; digits < len(*t) && (*t)[digits] >= '0' && (*t)[digits] <= '9'; digits++ {
		n = n*10 + int((*t)[digits]-'0')
	}
	*t = (*t)[digits:]
	t.skip(separator)
	return n, digits
}

// clock reads hours, and as much of the smaller units as there is. It returns microseconds.
func (t *timeText) clock() int64 {
	hours, _ := t.number(':')
	minutes, _ := t.number(':')
	seconds, _ := t.number('.')
	micros, digits := t.number(0)
	for ; digits < 6; digits++ {
		micros *= 10
	}
	return int64((hours*60+minutes)*60+seconds)*1e6 + int64(micros)
}

func parseTime(_ *resultColumn, v *plugins.Vector, p []byte) decodeResult {
	t := timeText(p)
	v.AppendInt(t.clock())
	return pick.If(len(t) == 0, decoded, malformed)
}

// lastWholeYear is the last one whose microseconds since 1970 fit into 64 bits.
const lastWholeYear = 294_246

func parseTimestamp(c *resultColumn, v *plugins.Vector, p []byte) decodeResult {
	if bytes.HasSuffix(p, []byte("infinity")) {
		return c.appendSpecial(v, string(p))
	}
	p, isBC := bytes.CutSuffix(p, []byte(" BC"))
	t := timeText(p)
	year, digits := t.number('-')
	month, _ := t.number('-')
	day, _ := t.number(' ')
	micros := t.clock()
	if t.skip('+') {
		micros -= t.clock()
	} else if t.skip('-') {
		micros += t.clock()
	}
	midnight := time.Date(pick.If(isBC, 1-year, year), time.Month(month), day, 0, 0, 0, 0, time.UTC).Unix()
	switch {
	case digits < 4 || day == 0 || len(t) > 0:
		return malformed
	case v.Kind == plugins.KindDate:
		v.AppendInt(midnight / 86_400)
	case year > lastWholeYear:
		return outOfRange
	default:
		v.AppendInt(midnight*1e6 + micros)
	}
	return decoded
}
