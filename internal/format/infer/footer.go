package infer

import (
	"bytes"
	"math"
	"slices"
	"strconv"

	"github.com/weft-hadoop/weft/internal/format/textfile"
)

// Footer looks at all rows of a file, to tell whether the last ones are a total or remarks.
type Footer struct {
	// sums has those of each column, with a decimal point and with a decimal comma.
	sums [][2]sum
	rows int
	// remarks counts the last rows that have only words in their first field. hasInnerRemark says that other rows follow such a row.
	remarks        int
	hasInnerRemark bool
	// addends is the number of values of which the last other row has the sum; otherwise 0.
	addends int
	// isSmallSum says that each such sum is a whole number below 100. hasNumber says that the row has a number other than 0.
	isSmallSum, hasNumber bool
	// hasOtherNumber says that one of its numbers is no sum, and isCalledTotal that it has a sum and begins with such a word.
	hasOtherNumber, isCalledTotal bool
	// lacksLabel says that this row has no first value, and hadNoLabel that an earlier one had none.
	lacksLabel, hadNoLabel bool
	// label is the first value of that row, and labelAbove that of the row before. hasGap says that the last one lacks a value.
	label, labelAbove []byte
	hasGap            bool
	number, amount    []byte
}

// sum adds the values of a column that are not 0.
type sum struct {
	total float64
	count int
	// largest is the largest absolute value.
	largest float64
}

// Add adds a row that is not empty.
func (e *Footer) Add(fields [][]byte) {
	isFilled := func(field []byte) bool { return len(bytes.TrimSpace(field)) > 0 }
	if len(fields) > 1 && !slices.ContainsFunc(fields[1:], isFilled) && !looksTyped(string(fields[0])) {
		e.remarks++
		return
	}
	e.rows, e.hasInnerRemark, e.remarks, e.addends = e.rows+1, e.hasInnerRemark || e.remarks > 0, 0, 0
	e.isSmallSum, e.hasNumber, e.hasOtherNumber = true, false, false
	e.hadNoLabel, e.lacksLabel = e.hadNoLabel || e.lacksLabel, !isFilled(fields[0])
	e.label, e.labelAbove = append(e.labelAbove[:0], fields[0]...), e.label
	e.hasGap = slices.ContainsFunc(fields, func(field []byte) bool { return !isFilled(field) })
	e.sums = append(e.sums, make([][2]sum, max(0, len(fields)-len(e.sums)))...)
	for i, field := range fields {
		if field = e.withoutCurrency(bytes.TrimSpace(field)); len(field) == 0 || len(field) > maxNumberBytes || field[len(field)-1]-'0' > 9 {
			continue
		}
		isNumber, isSum := false, false
		for n, notation := range [...]notation{{'.', ","}, {',', "."}} {
			var ok bool
			if e.number, _, ok = textfile.AppendNumber(e.number[:0], field, notation.decimal, notation.thousands); !ok {
				continue
			}
			if x, err := strconv.ParseFloat(string(e.number), 64); err == nil && x != 0 {
				s := &e.sums[i][n]
				if math.Abs(x-s.total) <= 1e-9*math.Abs(x) {
					e.addends, isSum = max(e.addends, s.count), true
					e.isSmallSum = e.isSmallSum && math.Abs(x) < 100 && x == math.Trunc(x)
				}
				isNumber = true
				s.total, s.count, s.largest = s.total+x, s.count+1, max(s.largest, math.Abs(x))
			}
		}
		e.hasNumber, e.hasOtherNumber = e.hasNumber || isNumber, e.hasOtherNumber || isNumber && !isSum
	}
	e.isCalledTotal = e.addends > 0 && textfile.IsTotal(fields[slices.IndexFunc(fields, isFilled)])
}

// withoutCurrency returns the number of an amount such as -$7.50, and any other field as it is.
func (e *Footer) withoutCurrency(field []byte) []byte {
	if len(field) > maxNumberBytes || bytes.IndexByte(field, '$') < 0 && !textfile.HasNonASCII(field) {
		return field
	}
	var ok bool
	if e.amount, ok = textfile.AppendAmount(e.amount[:0], field, currencyOf(field)); ok {
		return e.amount
	}
	return field
}

// IsLabel reports whether the word at a place begins a total or a remark. It is the first value of its row, and the
// row is half empty or has no other word.
func IsLabel(fields [][]byte, place int) bool {
	var filled, words int
	for i, field := range fields {
		cell := string(bytes.TrimSpace(field))
		if cell == "" {
			continue
		}
		if i < place {
			return false
		}
		if filled++; !looksTyped(cell) {
			words++
		}
	}
	return words == 1 || 2*filled <= len(fields)
}

// IsTotal reports whether the last row has the sum of the rows above, and says so or is the only one without a first value.
func (e *Footer) IsTotal() bool {
	return e.addends >= 2 && (e.lacksLabel && !e.hadNoLabel || e.MentionsTotal())
}

// MentionsTotal reports whether the last row lacks a value, and has a label such as "Transactions Total".
func (e *Footer) MentionsTotal() bool {
	return e.hasGap && e.rows > 1 && textfile.MentionsTotal(string(e.label))
}

// HasSum reports whether the last row has the sum of more rows than 1, 2 and 3 would explain. Small numbers often add up by
// chance, so they do not count in a row that begins with an id or a date, or has another number that does not add up.
func (e *Footer) HasSum() bool {
	return e.addends >= 3 && (!e.isSmallSum || !e.hasOtherNumber && !isTyped(e.label))
}

func isTyped(label []byte) bool { return looksTyped(string(bytes.TrimSpace(label))) }

// ShowsTotal reports whether the last line has the sum of the rows above, and chance does not explain that.
func (e *Footer) ShowsTotal() bool {
	hasWordForID := e.addends >= 2 && e.hasGap && isTyped(e.labelAbove) && !isTyped(e.label)
	return !e.EndsWithRemark() && (e.isCalledTotal || e.IsTotal() || e.HasSum() || hasWordForID)
}

// LabelOfSum returns the first value of the last line, if that has the sum of the rows above, however few they are.
func (e *Footer) LabelOfSum() (label string, hasSum bool) {
	return string(bytes.TrimSpace(e.label)), e.addends > 0 && !e.EndsWithRemark()
}

// EndsWithRemark reports whether the last line has nothing but words in its first field.
func (e *Footer) EndsWithRemark() bool { return e.remarks > 0 }

// CanBeTotal reports whether the last line has the sum of the rows above, however few they are, or has only zeros.
func (e *Footer) CanBeTotal() bool {
	if e.EndsWithRemark() { // a total of nothing may be empty
		return e.rows == 0
	}
	return e.addends > 0 || !e.hasNumber
}

// MayHaveRemark reports whether only the last rows have nothing but words in their first field.
func (e *Footer) MayHaveRemark() bool { return e.remarks > 0 && !e.hasInnerRemark && e.rows >= 2 }
