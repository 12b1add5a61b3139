package hivetype

import (
	"bytes"
	"encoding/base64"
	"fmt"
	"strconv"
	"time"
	"unicode/utf8"

	"github.com/weft-hadoop/weft/plugins"
)

// leaf converts primitive values. It takes each as its canonical text, and bytes as they are.
type leaf struct {
	from, to plugins.Column
	rules    *Rules
	// convert appends a value, or returns false where Hive shows NULL.
	convert func(l *leaf, dst *plugins.Vector, text []byte, n *note) bool
	// trims removes the spaces that pad a CHAR.
	trims bool
	// nanos are the digits after the microseconds of the last value.
	nanos   int
	scratch []byte
	number  number
	zones   map[string]*time.Location
}

// The changes that several types have.
const (
	respelled     = "read as Hive reads it"
	replacedBytes = "had bytes that are not UTF-8"
)

func isNumber(k plugins.Kind) bool {
	return k == plugins.KindInt64 || k == plugins.KindUint64 || k == plugins.KindDecimal || isFloat(k)
}

func isFloat(k plugins.Kind) bool { return k == plugins.KindFloat32 || k == plugins.KindFloat64 }

func isTime(k plugins.Kind) bool {
	return k == plugins.KindDate || k == plugins.KindDatetime || k == plugins.KindTimestamp
}

func newLeaf(from, to plugins.Column, rules *Rules) (*leaf, error) {
	l := &leaf{from: from, to: to, rules: rules, trims: IsChar(from) && !IsChar(to), zones: map[string]*time.Location{}}
	isText := from.Kind == plugins.KindString
	isNumeric := isText || isNumber(from.Kind) || from.Kind == plugins.KindBool
	switch kind := to.Kind; {
	case kind == plugins.KindString:
		l.convert = (*leaf).toString
	case kind == plugins.KindBytes && (isText || from.Kind == plugins.KindBytes || from.Kind == plugins.KindJSON):
		l.convert = (*leaf).toBytes
	case kind == plugins.KindBool && isNumeric:
		l.convert = (*leaf).toBool
	case kind == plugins.KindInt64 && isNumeric:
		l.convert = (*leaf).toInteger
	case kind == plugins.KindDecimal && isNumeric:
		l.convert = (*leaf).toDecimal
	case isFloat(kind) && isNumeric:
		l.convert = (*leaf).toFloat
	case isTime(kind) && (isText || isTime(from.Kind)):
		l.convert = (*leaf).toTime
	default:
		return nil, fmt.Errorf("%s cannot become %s", &Type{Value: from}, &Type{Value: to})
	}
	return l, nil
}

// agreesWithStrict says that Hive gives the same result for each value that plugins.Converter accepts.
func (l *leaf) agreesWithStrict() bool {
	switch from, to := l.from.Kind, l.to.Kind; {
	case to == plugins.KindString:
		return from == plugins.KindInt64 && l.to.Length == 0
	case from == plugins.KindString:
		return isNumber(to) || to == plugins.KindDate || to == plugins.KindDatetime && l.rules.TimeFormats == nil
	default:
		return from == to || isTime(from) || !isFloat(from) && !isFloat(to)
	}
}

// parses says that the value is a text which a SerDe parses.
func (l *leaf) parses(s Storage) bool {
	return l.rules.Storage == s && l.from.Kind == plugins.KindString
}

// append appends a value to dst. A text that only means NULL becomes NULL. Any other for which Hive shows NULL
// is refused, unless the job wants NULL.
func (l *leaf) append(dst *plugins.Vector, text []byte, n *note) error {
	if l.rules.IsRecoded && bytes.IndexByte(text, 0xff) >= 0 {
		text, n.change = replaceInvalid(bytes.ReplaceAll(text, []byte("\xff\xff\xff"), []byte("\ufffd"))), replacedBytes
	}
	if l.nanos = 0; l.convert(l, dst, text, n) {
		return nil
	}
	switch word := trim(text); {
	case len(word) == 0:
	case l.rules.InvalidAsNull, bytes.EqualFold(word, []byte("null")), string(word) == `\N`:
		n.change = "read as NULL"
	default:
		return &refusal{l.codeOf(text), fmt.Sprintf("%.60q is no %s for Hive: set invalidAsNull to read NULL, or read the column as a string", text, l.to.SourceType)}
	}
	dst.AppendNull()
	return nil
}

func (l *leaf) codeOf(text []byte) plugins.RowCode {
	if isNumber(l.to.Kind) && l.number.parse(text, false) {
		return plugins.RowOverflow
	}
	return plugins.RowConversion
}

// trim is Java's String.trim.
func trim(text []byte) []byte {
	for len(text) > 0 && text[0] <= ' ' {
		text = text[1:]
	}
	for len(text) > 0 && text[len(text)-1] <= ' ' {
		text = text[:len(text)-1]
	}
	return text
}

func (l *leaf) toString(dst *plugins.Vector, text []byte, n *note) bool {
	switch kind := l.from.Kind; {
	case kind == plugins.KindBool:
		text = bytes.ToUpper(text)
	case isFloat(kind) && l.rules.Storage == ORC && string(text) == "NaN":
		return false
	case isFloat(kind):
		bits := floatBits(kind)
		if l.rules.Storage == ORC { // a float becomes a double first
			bits = 64
		}
		l.scratch = appendJavaFloat(l.scratch[:0], l.storedFloat(text), bits)
		text = l.scratch
	case kind == plugins.KindTimestamp || kind == plugins.KindDatetime:
		text = l.timeText(text)
	case kind == plugins.KindDecimal && l.rules.Storage != Partition:
		text = trimFraction(text)
	case l.trims:
		text = bytes.TrimRight(text, " ")
	}
	if !plugins.ValidUTF8(text) {
		text, n.change = replaceInvalid(text), replacedBytes
	}
	if most := l.to.Length; most > 0 && len(text) > most && utf8.RuneCount(text) > most {
		end := 0
		for range most {
			_, size := utf8.DecodeRune(text[end:])
			end += size
		}
		if !IsChar(l.to) || len(bytes.TrimRight(text, " ")) > end {
			n.change = "cut to " + strconv.Itoa(most) + " characters"
		}
		text = text[:end]
	}
	dst.AppendBytes(text)
	return true
}

func trimFraction(text []byte) []byte {
	if bytes.IndexByte(text, '.') < 0 {
		return text
	}
	return bytes.TrimSuffix(bytes.TrimRight(text, "0"), []byte("."))
}

// replaceInvalid puts U+FFFD for each broken character, as Java does.
func replaceInvalid(text []byte) (valid []byte) {
	for len(text) > 0 {
		c, size := utf8.DecodeRune(text)
		for c == utf8.RuneError && size < len(text) && !utf8.FullRune(text[:size+1]) {
			size++
		}
		valid, text = utf8.AppendRune(valid, c), text[size:]
	}
	return valid
}

// toBytes takes a text that is not base64 as it is.
func (l *leaf) toBytes(dst *plugins.Vector, text []byte, n *note) bool {
	switch {
	case l.parses(JSON) && l.rules.guessesJSON(plugins.KindBytes):
		return guessBytes(dst, text)
	case l.rules.RawBytes || !l.parses(Delimited) && !l.parses(JSON):
	case bytes.IndexByte(text, '\n') < 0 && ParseBinary(dst, text) == nil:
		return true
	case l.rules.Storage == JSON:
		return false
	case l.rules.IsHive3:
		text, n.change = looseBase64(text), respelled
	default:
		n.change = respelled
	}
	dst.AppendBytes(text)
	return true
}

// looseBase64 decodes as Hive 3 does. It takes both alphabets, skips spaces, and stops at the first '='.
func looseBase64(text []byte) []byte {
	var letters []byte
	for _, c := range text {
		switch {
		case c == '-':
			letters = append(letters, '+')
		case c == '_':
			letters = append(letters, '/')
		case c == '+' || c == '/' || c == '=' || isDigit(c) || c|0x20 >= 'a' && c|0x20 <= 'z':
			letters = append(letters, c)
		case c != ' ' && c != '\t' && c != '\n' && c != '\r':
			return text
		}
	}
	if letters, _, _ = bytes.Cut(letters, []byte("=")); len(letters)%4 == 1 {
		letters = letters[:len(letters)-1]
	}
	if data, err := base64.RawStdEncoding.AppendDecode(nil, letters); err == nil && len(data) > 0 {
		return data
	}
	return text
}

func (l *leaf) toBool(dst *plugins.Vector, text []byte, n *note) bool {
	var value bool
	switch word := string(text); {
	case l.parses(JSON) && l.rules.guessesJSON(plugins.KindBool):
		return guessBool(dst, text, l.rules, n)
	case word == "true" || word == "false":
		value = word == "true"
	case l.from.Kind != plugins.KindString:
		if value = l.number.parse(text, false) && !l.number.isZero(); word != "0" && word != "1" {
			n.change = respelled
		}
	case bytes.EqualFold(text, []byte("true")):
		value = true
	case bytes.EqualFold(text, []byte("false")):
	case l.parses(JSON):
		n.change = respelled
	case l.rules.ShortBooleans && len(text) == 1 && bytes.ContainsAny(text, "1tT0fF"):
		value = bytes.ContainsAny(text, "1tT")
	default:
		return false
	}
	if value {
		dst.AppendInt(1)
	} else {
		dst.AppendInt(0)
	}
	return true
}
