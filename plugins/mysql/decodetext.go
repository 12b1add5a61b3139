package mysql

import (
	"strconv"

	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/mysql/wire"
)

// textDecode chooses, once per column, how values of the text protocol are
// decoded. It serves servers and proxies that know no prepared statements.
func textDecode(d wire.ColumnDefinition, c plugins.Column) func(*resultColumn, *plugins.Vector, []byte, int) decodeResult {
	switch d.Type {
	case wire.TypeTiny, wire.TypeShort, wire.TypeLong, wire.TypeInt24, wire.TypeLongLong, wire.TypeYear:
		return textInteger
	case wire.TypeFloat, wire.TypeDouble:
		return textFloat
	case wire.TypeDate, wire.TypeDatetime, wire.TypeTimestamp:
		return textDatetime
	case wire.TypeTime:
		return textTime
	}
	return lengthDecode(c.Kind, d.Type)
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
	var t wire.CivilTime
	ok := cutNumber(&text, 4, &t.Year) && cutByte(&text, '-') && cutNumber(&text, 2, &t.Month) && cutByte(&text, '-') && cutNumber(&text, 2, &t.Day)
	if ok && len(text) > 0 {
		ok = cutByte(&text, ' ') && cutNumber(&text, 2, &t.Hour) && cutMinuteSecond(&text, &t)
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
	var t wire.CivilTime
	if !cutNumber(&text, width, &t.Hour) || !cutMinuteSecond(&text, &t) || len(text) > 0 {
		return noDate
	}
	micros := int64(t.Hour*3600+t.Minute*60+t.Second)*microsPerSecond + int64(t.Micros)
	v.AppendInt(pick.If(negative, -micros, micros))
	return end
}

// cutMinuteSecond takes :mm:ss[.ffffff] off the front of text.
func cutMinuteSecond(text *[]byte, t *wire.CivilTime) bool {
	if !cutByte(text, ':') || !cutNumber(text, 2, &t.Minute) || !cutByte(text, ':') || !cutNumber(text, 2, &t.Second) {
		return false
	}
	if !cutByte(text, '.') {
		return true
	}
	digits := len(*text)
	if digits == 0 || digits > 6 || !cutNumber(text, digits, &t.Micros) {
		return false
	}
	for ; digits < 6; digits++ {
		t.Micros *= 10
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
