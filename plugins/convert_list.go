package plugins

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"time"
)

// listConverter fills a column with Column.List from the arrays of a source.
type listConverter struct {
	from, to Column
	array    arrayText
	// values has the elements of one array. They are read as kind, and element converts them.
	values  Vector
	kind    Kind
	element *Converter
	refused Refusals
	spare   Vector
}

func newListConverter(from, to Column, zone *time.Location) (*Converter, error) {
	source, target := from.List.Element, to.List.Element
	source.Name, source.KeepsSpelling, target.Name = from.Name, true, to.Name
	source.Nullable = target.Nullable                         // a declared type does not say whether it has NULL, so that is no reason to warn
	if target.Kind == KindString && source.Kind != KindBool { // the spelling of the server also has infinity
		source = Column{Name: from.Name, Kind: KindString, Nullable: source.Nullable}
	}
	element, err := NewConverter(source, target, zone)
	if err != nil {
		return nil, err
	}
	c := &Converter{from: from, to: to, list: &listConverter{from: from, to: to, kind: source.Kind, element: element}}
	if !to.List.TextForMisfit && !to.List.MayBecomeText {
		c.lossy = element.lossy
	}
	return c, nil
}

// apply converts v in place.
func (l *listConverter) apply(v *Vector, refused *Refusals) {
	out := &l.spare
	out.Reset(KindJSON)
	for i := range v.Len() {
		if v.IsNull(i) {
			l.appendNull(i, refused)
			continue
		}
		switch why := l.load(v.Bytes(i)); {
		case why == "":
			out.Data = l.array.appendList(out.Data, &l.values, AppendListElement)
			out.EndValue()
		case l.to.List.TextForMisfit:
			out.Data = appendJSONText(out.Data, string(v.Bytes(i)))
			out.EndValue()
			if a := refused.Adjust(i, l.to.Name, "stays a text where no list holds the array"); a != nil {
				a.Show(v.Bytes(i), nil)
			}
		default:
			out.AppendNull()
			refused.Add(RowError{Index: i, Column: l.to.Name, Code: RowConversion,
				Cause: fmt.Sprintf("%s does not fit %s: %s; a column of texts holds each array", shorten(v.Bytes(i)), describe(l.to), why)})
		}
	}
	*v, *out = *out, *v
}

func (l *listConverter) appendNull(row int, refused *Refusals) {
	if l.to.List.EmptyForNull {
		l.spare.AppendString("[]")
		refused.Adjust(row, l.to.Name, "has [] in place of NULL, because the target's arrays cannot be NULL")
		return
	}
	l.spare.AppendNull()
	if !l.to.Nullable {
		refused.Add(RowError{Index: row, Column: l.to.Name, Code: RowNull, Cause: "NULL for a column that takes none"})
	}
}

// load fills array and values. It says why the list cannot hold the array; "" if it can.
func (l *listConverter) load(text []byte) (why string) {
	a, wanted := &l.array, l.to.List.Dimensions
	switch {
	case !a.parse(text):
		return "a list begins at the index 1"
	case wanted != 0 && a.dimensions != 0 && a.dimensions != wanted:
		return fmt.Sprintf("the number of its dimensions is %d, and not %d", a.dimensions, wanted)
	case a.elements.Nulls > 0 && !l.to.List.Element.Nullable:
		return "an element is NULL"
	}
	l.values.Reset(l.kind)
	for i := range a.elements.Len() {
		if a.elements.IsNull(i) {
			l.values.AppendNull()
		} else if !parseElement(&l.values, a.elements.Bytes(i)) {
			return fmt.Sprintf("%s is no %s of the target", shorten(a.elements.Bytes(i)), l.kind)
		}
	}
	l.refused.Reset(l.values.Len())
	if l.element.Convert(&l.values, &l.refused); l.refused.Len() > 0 {
		return l.refused.Rows()[0].Cause
	}
	return ""
}

// parseElement appends the value that has this text in PostgreSQL, with the style ISO for times and hex for bytes.
func parseElement(v *Vector, text []byte) bool {
	switch v.Kind {
	case KindBool:
		v.AppendInt(int64(bytes.Count(text, []byte("t"))))
		return string(text) == "t" || string(text) == "f"
	case KindBytes:
		digits, isHex := bytes.CutPrefix(text, []byte(`\x`))
		data, err := hex.AppendDecode(v.Data, digits)
		v.Data = data
		v.EndValue()
		return isHex && err == nil
	case KindJSON:
		v.AppendBytes(text)
		return json.Valid(text)
	case KindTimestamp:
		return parseInstantElement(v, text)
	}
	return parseInto(v, text) == nil
}

// parseInstantElement reads a time that ends with an offset such as +00, -03:30 or +00:53:28.
func parseInstantElement(v *Vector, text []byte) bool {
	const wholeOffset = "+00:00:00"
	at := bytes.LastIndexAny(text, "+-")
	if at < 0 || len(text)-at > len(wholeOffset) {
		return false
	}
	wall, wallErr := parseDatetime(text[:at])
	offset, offsetErr := parseTime([]byte(string(text[at+1:]) + wholeOffset[len(text)-at:]))
	if text[at] == '-' {
		offset = -offset
	}
	v.AppendInt(wall - offset)
	return wallErr == nil && offsetErr == nil
}

// AppendListElement appends a value that is not NULL, as the JSON of a List has it.
func AppendListElement(dst []byte, v *Vector, i int) []byte {
	start := len(dst)
	switch v.Kind {
	case KindBool, KindInt64, KindUint64, KindDecimal:
		return AppendText(dst, v, i, 0)
	case KindFloat32, KindFloat64:
		if dst = AppendText(dst, v, i, 0); dst[len(dst)-1] <= '9' {
			return dst
		}
		return appendJSONText(dst[:start], string(dst[start:])) // NaN, Infinity
	case KindJSON:
		line := bytes.NewBuffer(dst)
		_ = json.Compact(line, v.Bytes(i)) // it has been checked
		return line.Bytes()
	case KindString:
		return appendJSONText(dst, string(v.Bytes(i)))
	}
	dst = AppendText(append(dst, '"'), v, i, AnyScale)
	if v.Kind == KindDatetime || v.Kind == KindTimestamp {
		dst[bytes.LastIndexByte(dst, ' ')] = 'T'
	}
	if v.Kind == KindTimestamp {
		dst = append(dst, 'Z')
	}
	return append(dst, '"')
}
