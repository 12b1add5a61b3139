package mysql

import (
	"strconv"

	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins"
)

// textDecode chooses, once per column, how values of the text protocol are
// decoded. It serves servers and proxies that know no prepared statements.
func textDecode(d columnDefinition, c plugins.Column) func(*resultColumn, *plugins.Vector, []byte, int) decodeResult {
	switch d.typ {
	case typeTiny, typeShort, typeLong, typeInt24, typeLongLong, typeYear:
		return textInteger
	case typeFloat, typeDouble:
		return textFloat
	case typeDate, typeDatetime, typeTimestamp:
		return textDatetime
	case typeTime:
		return textTime
	}
	return lengthDecode(c.Kind, d.typ)
}

func textInteger(c *resultColumn, v *plugins.Vector, p []byte, i int) decodeResult {
	from, end := lengthEncodedField(p, i)
	if end < 0 {
		return malformed
	}
	text := p[from:end]
	negative := len(text) > 0 && text[0] == '-'
	if negative {
		text = text[1:]
	}
	if len(text) == 0 || len(text) > 20 {
		return noNumber
	}
	var x uint64
	for _, b := range text {
		if b-'0' > 9 {
			return noNumber
		}
		x = x*10 + uint64(b-'0')
	}
	if negative {
		x = -x
	}
	v.AppendInt(int64(x))
	return end
}

func textFloat(c *resultColumn, v *plugins.Vector, p []byte, i int) decodeResult {
	from, end := lengthEncodedField(p, i)
	if end < 0 {
		return malformed
	}
	x, err := strconv.ParseFloat(string(p[from:end]), pick.If(c.column.Kind == plugins.KindFloat32, 32, 64))
	if err != nil {
		return noNumber
	}
	v.AppendFloat(x)
	return end
}

// textDatetime takes apart YYYY-MM-DD[ hh:mm:ss[.ffffff]].
func textDatetime(c *resultColumn, v *plugins.Vector, p []byte, i int) decodeResult {
	from, end := lengthEncodedField(p, i)
	if end < 0 {
		return malformed
	}
	text := p[from:end]
	var t civilTime
	ok := cutNumber(&text, 4, &t.year) && cutByte(&text, '-') && cutNumber(&text, 2, &t.month) && cutByte(&text, '-') && cutNumber(&text, 2, &t.day)
	if ok && len(text) > 0 {
		ok = cutByte(&text, ' ') && cutNumber(&text, 2, &t.hour) && cutMinuteSecond(&text, &t)
	}
	if !ok || len(text) > 0 {
		return noDate
	}
	return c.appendCivilTime(v, t, end)
}

// textTime takes apart [-]hh[h]:mm:ss[.ffffff].
func textTime(_ *resultColumn, v *plugins.Vector, p []byte, i int) decodeResult {
	from, end := lengthEncodedField(p, i)
	if end < 0 {
		return malformed
	}
	text := p[from:end]
	negative := cutByte(&text, '-')
	width := 2
	if len(text) > 2 && text[2] != ':' {
		width = 3
	}
	var t civilTime
	if !cutNumber(&text, width, &t.hour) || !cutMinuteSecond(&text, &t) || len(text) > 0 {
		return noDate
	}
	micros := int64(t.hour*3600+t.minute*60+t.second)*microsPerSecond + int64(t.micros)
	v.AppendInt(pick.If(negative, -micros, micros))
	return end
}

// cutMinuteSecond takes :mm:ss[.ffffff] off the front of text.
func cutMinuteSecond(text *[]byte, t *civilTime) bool {
	if !cutByte(text, ':') || !cutNumber(text, 2, &t.minute) || !cutByte(text, ':') || !cutNumber(text, 2, &t.second) {
		return false
	}
	if !cutByte(text, '.') {
		return true
	}
	digits := len(*text)
	if digits == 0 || digits > 6 || !cutNumber(text, digits, &t.micros) {
		return false
	}
	for ; digits < 6; digits++ {
		t.micros *= 10
	}
	return true
}

// cutNumber takes width digits off the front of text.
func cutNumber(text *[]byte, width int, to *int) bool {
	if len(*text) < width {
		return false
	}
	for _, b := range (*text)[:width] {
		if b-'0' > 9 {
			return false
		}
		*to = *to*10 + int(b-'0')
	}
	*text = (*text)[width:]
	return true
}

// cutByte takes one expected byte off the front of text.
func cutByte(text *[]byte, b byte) bool {
	if len(*text) == 0 || (*text)[0] != b {
		return false
	}
	*text = (*text)[1:]
	return true
}
