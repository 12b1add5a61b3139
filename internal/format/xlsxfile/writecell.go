package xlsxfile

import (
	"bytes"
	"encoding/base64"
	"fmt"
	"strconv"
	"unicode/utf16"
	"unicode/utf8"

	"github.com/weft-hadoop/weft/internal/format/fileformat"
	"github.com/weft-hadoop/weft/internal/support/spreadsheet"
	"github.com/weft-hadoop/weft/plugins"
)

// Fractions are rounded to what a cell holds. A value that no cell of its kind holds is a text with all its digits. That
// happens only in a run that cannot start again with a column of texts. Both count as adjusted.

const (
	// maxCellLength counts in UTF-16, as Excel does.
	maxCellLength = 32767
	// maxScale is the most digits after the point that a format can show.
	maxScale = 30

	microsPerMilli  = 1000
	microsPerSecond = 1000 * microsPerMilli
	microsPerDay    = 24 * 3600 * microsPerSecond
)

// checkCells refuses the texts that a cell cannot hold, and counts the other values that a cell changes.
func checkCells(_ fileformat.TypedOptions, c plugins.Column, v *plugins.Vector, refused *plugins.Refusals) {
	if v.InData() && v.Kind != plugins.KindDecimal {
		refuseTexts(c, v, refused)
		return
	}
	for i := range v.Len() {
		if change, after := changeOf(v, i); change != "" {
			if a := refused.Adjust(i, c.Name, change); a != nil {
				a.Show(plugins.AppendText(nil, v, i, plugins.AnyScale), after())
			}
		}
	}
}

// changeOf says how a cell changes a value; "" if it keeps it. after returns the text of the result, if that is another one.
func changeOf(v *plugins.Vector, i int) (change string, after func() []byte) {
	switch {
	case v.IsNull(i):
	case !spreadsheet.Holds(v, i):
		return "written as text, which sums and filters skip: it is " + spreadsheet.Misfits(v.Kind), func() []byte { return nil }
	case v.Kind == plugins.KindDecimal:
		if rounded, isRounded := spreadsheet.RoundNumber(v.Bytes(i)); isRounded {
			return "rounded to 15 digits", func() []byte { return rounded }
		}
	case v.Kind == plugins.KindDatetime, v.Kind == plugins.KindTimestamp, v.Kind == plugins.KindTime:
		if micros := spreadsheet.RoundTime(v.Ints[i]); micros != v.Ints[i] {
			return "rounded to milliseconds", func() []byte {
				var rounded plugins.Vector
				rounded.Reset(v.Kind)
				rounded.AppendInt(micros)
				return plugins.AppendText(nil, &rounded, 0, plugins.AnyScale)
			}
		}
	}
	return "", nil
}

// refuseTexts refuses the rows with a text that a cell cannot hold.
func refuseTexts(c plugins.Column, v *plugins.Vector, refused *plugins.Refusals) {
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
	if !spreadsheet.Holds(v, i) {
		return appendTextCell(dst, w.text, textStyle)
	}
	switch v.Kind {
	case plugins.KindBool:
		return fmt.Appendf(dst, ` t="b"><v>%d</v></c>`, min(uint64(v.Ints[i]), 1))
	case plugins.KindInt64, plugins.KindUint64, plugins.KindDecimal:
		number, _ := spreadsheet.RoundNumber(w.text)
		_, fraction, _ := bytes.Cut(number, []byte("."))
		return appendNumberCell(dst, number, integerStyle+min(len(fraction), maxScale))
	case plugins.KindFloat32, plugins.KindFloat64:
		return appendNumberCell(dst, w.text, generalStyle)
	case plugins.KindDate:
		return w.appendDays(dst, float64(v.Ints[i]+spreadsheet.UnixEpochDay), dateStyle)
	case plugins.KindDatetime, plugins.KindTimestamp:
		return w.appendClock(dst, spreadsheet.RoundTime(v.Ints[i])+spreadsheet.UnixEpochDay*microsPerDay, datetimeStyle, datetimeMillisStyle)
	case plugins.KindTime:
		return w.appendClock(dst, spreadsheet.RoundTime(v.Ints[i]), timeStyle, timeMillisStyle)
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
