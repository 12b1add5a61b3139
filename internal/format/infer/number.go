package infer

import (
	"bytes"
	"fmt"
	"strconv"
	"unicode/utf8"

	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/internal/support/numeric"
)

// notation is one way to write numbers. The thousands separator is optional in each value.
type notation struct {
	decimal   byte
	thousands string
}

var notations = [...]notation{{'.', ","}, {'.', " "}, {'.', "'"}, {',', "."}, {',', " "}, {',', "'"}}

// measure describes one number, or the largest of many.
type measure struct {
	isValid, hasPoint, hasExponent bool
	// whole and scale are the digits before and after the point.
	whole, scale int
	// exceedsInt and exceedsDouble say that the value does not fit the type.
	exceedsInt, exceedsDouble bool
}

// maxNumberBytes is longer than any number that has a type.
const maxNumberBytes = 80

// measureOf measures a result of textfile.AppendNumber.
func measureOf(text []byte) measure {
	digits := withoutSign(text)
	m := measure{isValid: !isCode(text), whole: textfile.CountDigits(digits)}
	rest := digits[m.whole:]
	if m.hasPoint = len(rest) > 0 && rest[0] == '.'; m.hasPoint {
		m.scale = textfile.CountDigits(rest[1:])
		rest = rest[1+m.scale:]
	}
	if m.hasExponent = len(rest) > 0; m.hasExponent {
		exponent, _ := strconv.ParseInt(string(rest[1:]), 10, 16) // beyond the range it is the nearest number
		m.whole, m.scale = m.whole+int(exponent), max(0, m.scale-int(exponent))
	}
	if m.whole > 18 {
		_, err := strconv.ParseInt(string(text), 10, 64)
		m.exceedsInt = err != nil
	}
	isLongID := !m.hasPoint && !m.hasExponent && m.whole > exactDigits
	m.exceedsDouble = isLongID || (m.hasExponent || len(text) > exactDigits) && !fitsDouble(text)
	return m
}

// numberForm is what one pass over a text shows. It saves trying each notation.
type numberForm uint8

const (
	// otherForm may be a number in some notation.
	otherForm numberForm = iota
	// noNumber is a number in no notation.
	noNumber
	// plainInteger and plainFraction are like -12 and -12.50.
	plainInteger
	plainFraction
)

func formOf(text []byte) numberForm {
	digits := withoutSign(text)
	whole := textfile.CountDigits(digits)
	switch rest := digits[whole:]; {
	case whole > 0 && len(rest) == 0:
		return plainInteger
	case whole > 0 && len(rest) > 1 && rest[0] == '.' && textfile.CountDigits(rest[1:]) == len(rest)-1:
		return plainFraction
	}
	for i, c := range digits[whole:] {
		isExponentSign := (c == '+' || c == '-') && i > 0 && digits[whole+i-1]|0x20 == 'e'
		if c-'0' > 9 && c < utf8.RuneSelf && c != '.' && c != ',' && c != ' ' && c != '\'' && c|0x20 != 'e' && !isExponentSign {
			return noNumber
		}
	}
	return otherForm
}

// numbers describes the values of a column, if they are read in one notation.
type numbers struct {
	measure
	isOut     bool // a value is no number
	count     int
	isGrouped bool
	// mixesScales says that some values have fewer digits after the point.
	mixesScales bool
}

func (n *numbers) add(m measure) {
	if n.isOut = !m.isValid; n.isOut {
		return
	}
	n.hasPoint, n.hasExponent = n.hasPoint || m.hasPoint, n.hasExponent || m.hasExponent
	n.exceedsInt, n.exceedsDouble = n.exceedsInt || m.exceedsInt, n.exceedsDouble || m.exceedsDouble
	n.mixesScales = n.mixesScales || n.count > 0 && m.scale != n.scale
	n.count, n.whole, n.scale = n.count+1, max(n.whole, m.whole), max(n.scale, m.scale)
}

// isCode reports whether a number would lose something as a number: 007, +49301234 and 12E3. An amount such as +50.00
// has one or two digits after its point, and so is no phone number.
func isCode(text []byte) bool {
	digits := withoutSign(text)
	n := textfile.CountDigits(digits)
	rest := len(digits) - n
	isAmount := (rest == len(".0") || rest == len(".00")) && digits[n] == '.'
	return n > 1 && digits[0] == '0' || len(text) > 0 && text[0] == '+' && !isAmount || n+1 < len(digits) && digits[n] == 'E' && digits[n+1]-'0' <= 9
}

func withoutSign(text []byte) []byte {
	if len(text) > 0 && (text[0] == '-' || text[0] == '+') {
		return text[1:]
	}
	return text
}

// exactDigits is the number of digits that every double keeps.
const exactDigits = 15

// fitsDouble reports whether the nearest double has all digits of a number.
func fitsDouble(text []byte) bool {
	if n, ok := numeric.ParsePlain(text); ok && (len(text) <= exactDigits || n.SurvivesAsDouble()) {
		return true
	}
	mantissa := text
	if at := bytes.IndexAny(text, "eE"); at >= 0 {
		mantissa = text[:at]
	} else if len(text) <= exactDigits {
		return true
	}
	var room, again [maxNumberBytes]byte
	digits := significant(room[:0], mantissa)
	x, err := strconv.ParseFloat(string(text), 64)
	if err != nil || len(digits) == 0 {
		return err == nil
	}
	for _, precision := range [...]int{-1, len(digits) - 1} {
		printed, _, _ := bytes.Cut(strconv.AppendFloat(again[:0], x, 'e', precision, 64), []byte("e"))
		if bytes.Equal(significant(printed[:0], printed), digits) {
			return true
		}
	}
	return false
}

// significant appends the digits of a number, without zeros at either end.
func significant(dst, number []byte) []byte {
	for _, c := range number {
		if c-'0' <= 9 {
			dst = append(dst, c)
		}
	}
	return bytes.Trim(dst, "0")
}

// Limits of inferred decimals. All targets have such a type.
const (
	precision = 38
	maxScale  = 30
	// spareScale is the room for later values with more digits after the point.
	spareScale = 4
	// amountScale and amountWhole are the most digits that an amount has. Longer numbers are measured or computed.
	amountScale, amountWhole = 12, 20
)

// typeName returns the type that holds the numbers, and later ones like them.
func (n *numbers) typeName() string {
	isFixed := !n.mixesScales && !n.hasExponent && n.scale >= 2
	isAmount := n.scale <= amountScale && n.whole <= amountWhole || isFixed && n.count > 1
	switch {
	case !n.hasPoint && !n.hasExponent && n.exceedsInt:
		return stringType
	case !n.hasPoint && !n.hasExponent:
		return "bigint"
	case !isAmount && !n.exceedsDouble:
		return "double"
	case n.scale > maxScale || n.whole+n.scale > precision:
		return stringType
	case isFixed:
		return fmt.Sprintf("decimal(%d,%d)", precision, n.scale)
	}
	return fmt.Sprintf("decimal(%d,%d)", precision, min(n.scale+spareScale, maxScale, precision-n.whole))
}
