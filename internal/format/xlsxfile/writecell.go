package xlsxfile

import (
	"bytes"
	"encoding/base64"
	"fmt"
	"math"
	"strconv"
	"unicode/utf16"
	"unicode/utf8"

	"github.com/weft-hadoop/weft/internal/format/fileformat"
	"github.com/weft-hadoop/weft/plugins"
)

// A value becomes a number or a date only if Excel keeps it exactly. Each other value is a text with all its digits.

const (
	// maxCellLength counts in UTF-16, as Excel does.
	maxCellLength = 32767
	// maxScale is the most digits after the point that a format can show.
	maxScale = 30
	// Excel's days begin in 1900. Those before March are off by one, because it takes that year for a leap year.
	unixEpochDay, firstExactDay, lastExactDay = 25569, 61, 2958465

	microsPerMilli  = 1000
	microsPerSecond = 1000 * microsPerMilli
	microsPerDay    = 24 * 3600 * microsPerSecond
)

// refuseTexts refuses the rows with a text that a cell cannot hold.
func refuseTexts(_ fileformat.TypedOptions, c plugins.Column, v *plugins.Vector, refused *plugins.Refusals) {
	if !v.InData() {
		return
	}
	for i := range v.Len() {
		text := v.Bytes(i)
		if v.Kind == plugins.KindBytes {
			text = base64.StdEncoding.AppendEncode(nil, text)
		}
		if code, why := checkText(text); why != "" {
			refused.Add(plugins.RowError{Index: i, Column: c.Name, Code: code, Cause: why})
		}
	}
}

// checkText says why a cell cannot hold a text; "" if it can.
func checkText(text []byte) (_ plugins.RowCode, why string) {
	if !utf8.Valid(text) {
		return plugins.RowEncoding, "the text is not valid UTF-8"
	}
	length := 0
	for _, r := range string(text) {
		if r < ' ' && r != '\t' && r != '\n' && r != '\r' || r == 0xFFFE || r == 0xFFFF {
			return plugins.RowEncoding, fmt.Sprintf("a workbook cannot have the control character %U: remove it with an expression, or write CSV", r)
		}
		length += utf16.RuneLen(r)
	}
	if length > maxCellLength {
		return plugins.RowTooLong, fmt.Sprintf("the text has %d characters, and a cell of Excel holds 32,767: shorten it with substr, or write CSV", length)
	}
	return "", ""
}

// beginCell appends the beginning of a cell's tag. sheetWriter adds the number of the row.
func beginCell(dst []byte, letters string) []byte {
	return append(append(append(dst, `<c r="`...), letters...), '"')
}

// cellWriter appends the rest of cells.
type cellWriter struct{ text []byte }

func (w *cellWriter) append(dst []byte, v *plugins.Vector, i int) []byte {
	w.text = plugins.AppendText(w.text[:0], v, i, plugins.AnyScale)
	switch v.Kind {
	case plugins.KindBool:
		return fmt.Appendf(dst, ` t="b"><v>%d</v></c>`, min(uint64(v.Ints[i]), 1))
	case plugins.KindInt64, plugins.KindUint64, plugins.KindDecimal:
		if scale, isExact := scaleOf(w.text); isExact {
			return appendNumberCell(dst, w.text, integerStyle+scale)
		}
	case plugins.KindFloat32, plugins.KindFloat64:
		if x := math.Abs(v.Floats[i]); x == 0 || x > 1e-307 && x < 1e308 {
			return appendNumberCell(dst, w.text, generalStyle)
		}
	case plugins.KindDate:
		if day := v.Ints[i] + unixEpochDay; day >= firstExactDay && day <= lastExactDay {
			return w.appendDays(dst, float64(day), dateStyle)
		}
	case plugins.KindDatetime, plugins.KindTimestamp:
		micros := v.Ints[i] + unixEpochDay*microsPerDay
		if day := micros / microsPerDay; day >= firstExactDay && day <= lastExactDay && micros%microsPerMilli == 0 {
			return w.appendClock(dst, micros, datetimeStyle, datetimeMillisStyle)
		}
	case plugins.KindTime:
		if micros := v.Ints[i]; micros >= 0 && micros < microsPerDay && micros%microsPerMilli == 0 {
			return w.appendClock(dst, micros, timeStyle, timeMillisStyle)
		}
	}
	return appendTextCell(dst, w.text, textStyle)
}

// appendClock appends a time that counts from Excel's day 0.
func (w *cellWriter) appendClock(dst []byte, micros int64, style, styleWithMillis int) []byte {
	if micros%microsPerSecond != 0 {
		style = styleWithMillis
	}
	return w.appendDays(dst, float64(micros/microsPerMilli)/(microsPerDay/microsPerMilli), style)
}

func (w *cellWriter) appendDays(dst []byte, days float64, style int) []byte {
	w.text = strconv.AppendFloat(w.text[:0], days, 'f', -1, 64)
	return appendNumberCell(dst, w.text, style)
}

// scaleOf returns the digits after the point of a number. isExact says that Excel keeps all its digits.
func scaleOf(number []byte) (scale int, isExact bool) {
	whole, fraction, _ := bytes.Cut(bytes.TrimPrefix(number, []byte("-")), []byte("."))
	needed := bytes.TrimRight(fraction, "0")
	digits := len(bytes.TrimLeft(needed, "0"))
	if whole := bytes.TrimLeft(whole, "0"); len(whole) > 0 {
		digits = len(whole) + len(needed)
	}
	isNumber := len(bytes.Trim(number, "-.0123456789")) == 0 // a decimal may be NaN
	return min(len(fraction), maxScale), isNumber && digits <= shownDigits && len(needed) <= maxScale
}

func appendNumberCell(dst, number []byte, style int) []byte {
	dst = strconv.AppendInt(append(dst, ` s="`...), int64(style), 10)
	return append(append(append(dst, `"><v>`...), number...), "</v></c>"...)
}

// appendTextCell appends a text, which is never a formula. It has no line end and no quote in the XML.
func appendTextCell(dst, text []byte, style int) []byte {
	dst = strconv.AppendInt(append(dst, ` s="`...), int64(style), 10)
	dst = append(dst, `" t="inlineStr"><is><t xml:space="preserve">`...)
	for i, c := range text {
		switch {
		case c == '<', c == '>', c == '&', c == '"', c < ' ':
			dst = fmt.Appendf(dst, "&#%d;", c)
		case c == '_' && beginsWithEscape(text[i:]):
			dst = append(dst, "_x005F_"...)
		default:
			dst = append(dst, c)
		}
	}
	return append(dst, "</t></is></c>"...)
}

// beginsWithEscape reports whether Excel would read the first bytes as one character, as it does with _x000D_.
func beginsWithEscape(text []byte) bool {
	const size = len("_x000D_")
	return len(text) >= size && text[1] == 'x' && text[size-1] == '_' && len(bytes.Trim(text[2:size-1], "0123456789abcdefABCDEF")) == 0
}
