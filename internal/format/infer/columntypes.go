package infer

import (
	"bytes"
	"encoding/base64"
	"fmt"
	"slices"

	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/internal/support/remedy"
)

const stringType = "string"

// Origin is what a file says about the type of a value.
type Origin uint8

// The origins.
const (
	// Untyped is a field of a text file.
	Untyped Origin = iota
	// Text is a string of JSON or a text cell. It may be a date. It is a number only if the job has a decimalSeparator.
	Text
	// Nested is an object or a list of JSON.
	Nested
	// Literal is any other value of JSON or of a workbook.
	Literal
)

// Types finds the types of columns from their values.
type Types struct {
	// given has the job's settings.
	given             textfile.Spelling
	columns           []column
	parser            *timeParser
	number, respelled []byte
}

// column keeps what all of its values may be.
type column struct {
	name               string
	count              int
	isNoBool, isNested bool
	// hasT and hasF are for the booleans of PostgreSQL, and isNoHex for its bytes.
	hasT, hasF, isNoHex bool
	isNoBase64          bool
	// isOnlyText says that no further word can change the result.
	isOnlyText bool
	// isOnlyNumbers says that the first HeadRows values or more were numbers, and that no other type but text is left.
	isOnlyNumbers bool
	// nullWord is a text such as N/A. It is not counted.
	nullWord string
	// lookalikes counts those of the first values that resemble a number or a date. hasCode is for 007.
	lookalikes int
	hasCode    bool
	numbers    [len(notations)]numbers
	times      times
	codes      codes
	// showsPoint and showsComma say that some text is a number only with that decimal separator.
	showsPoint, showsComma bool
	hasCurrency            bool
	// readable counts those of the lookalikes that some type would take. second is nil without values.
	readable int
	second   *secondReading
	bad      badValues
	// hasOtherCode is for a value such as A-1.
	hasOtherCode bool
	// ambiguousNumbers counts the values such as 1.200, and clearNumbers the others with a point or a comma.
	ambiguousNumbers, clearNumbers int
}

// NewTypes returns Types without columns, for a job with these settings.
func NewTypes(given textfile.Spelling) *Types { return &Types{given: given, parser: newTimeParser()} }

// column returns the column at a place. It adds the columns up to there.
func (t *Types) column(place int) *column {
	if place >= len(t.columns) {
		t.columns = append(t.columns, make([]column, place+1-len(t.columns))...)
	}
	return &t.columns[place]
}

// Name gives a column its name for messages.
func (t *Types) Name(place int, name string) { t.column(place).name = name }

// Forget drops the values of a column.
func (t *Types) Forget(place int) { *t.column(place) = column{name: t.column(place).name} }

// Add adds a value of a column; nil is NULL.
func (t *Types) Add(place int, text []byte, origin Origin) {
	c := t.column(place)
	if last := len(text) - 1; last >= 0 && (text[0] <= ' ' || text[last] <= ' ') {
		text = bytes.Trim(text, " \t")
	}
	switch {
	case len(text) == 0 && origin != Text || t.given.IsNull(text):
		return
	case len(text) <= len("(null)") && isNullWord(string(text)):
		c.nullWord = string(text)
		return
	}
	if c.isOnlyNumbers && origin == Untyped && t.addPlainNumber(c, text) {
		return
	}
	c.hasOtherCode = c.hasOtherCode || isOtherCode(text)
	if c.isOnlyText && len(text) > 0 && origin != Nested && (text[0] > '9' || t.given.Currency == "" && formOf(text) == noNumber) {
		c.count++
		return
	}
	if amount, ok := textfile.AppendAmount(nil, text, t.given.Currency); ok {
		text, c.hasCurrency = amount, true
	} else if date, ok := textfile.AppendWithCentury(nil, text, t.given.Century); ok {
		text = date
	}
	t.addAndCountBad(c, text, origin)
	t.addSecond(c, text, origin)
	if c.count%HeadRows == 0 {
		hasNoOtherType := c.isNoBool && c.isNoHex && c.isNoBase64 && c.times.isNoTimeOfDay && c.second.isOut
		c.isOnlyText = hasNoOtherType && !c.hasNumbersOrDates() && c.bad.others == nil
		c.isOnlyNumbers = hasNoOtherType && !c.isDate() && c.bad.count == 0 && t.given.Currency == ""
	}
}

// addPlainNumber is the fast path of Add for a column of numbers. It takes a value such as -12.50, unless that may be a bad one.
func (t *Types) addPlainNumber(c *column, text []byte) bool {
	form := formOf(text)
	if form != plainInteger && form != plainFraction || len(text) > maxNumberBytes || isCode(text) || c.bad.count > 0 || !c.fits('.') {
		return false
	}
	c.count++
	t.addNumber(c, text, Untyped, form)
	return true
}

// add gets a value that is not NULL.
func (t *Types) add(c *column, text []byte, origin Origin) {
	c.count++
	c.isNested = c.isNested || origin == Nested
	isT, isF := string(text) == "t", string(text) == "f"
	c.hasT, c.hasF = c.hasT || isT, c.hasF || isF
	c.isNoBool = c.isNoBool || origin == Text || len(text) > len("false") || !isT && !isF && !isBool(string(text))
	c.isNoHex = c.isNoHex || origin != Untyped || !isHex(text)
	if !c.isNoBase64 {
		var err error
		t.number, err = base64.StdEncoding.AppendDecode(t.number[:0], text)
		c.isNoBase64 = err != nil
	}
	if len(text) == 0 || len(text) > maxNumberBytes {
		text = []byte("text")
	}
	if c.count <= HeadRows && text[0] != '=' && looksTyped(string(text)) && !isShortCode(text) { // a formula is plainly a text
		c.lookalikes++
		if t.isReadable(text) {
			c.readable++
		}
	}
	c.times.add(t.parser, text)
	t.addNumber(c, text, origin, formOf(text))
}

// addNumber reads a value in each notation. form only saves work: with otherForm the result is the same.
func (t *Types) addNumber(c *column, text []byte, origin Origin, form numberForm) {
	if form == noNumber {
		for i := range c.numbers {
			c.numbers[i].isOut = true
		}
		return
	}
	c.hasCode = c.hasCode || isCode(text) && textfile.CountDigits(text[1:]) == len(text)-1
	showsNothingNew := form == plainInteger || form == plainFraction && c.showsPoint
	if origin != Literal && text[len(text)-1]-'0' <= 9 && !showsNothingNew {
		t.noteSeparator(c, text)
	}
	isText := origin == Text && t.given.DecimalSeparator == ""
	var plain measure // of a value that no notation changes
	if form != otherForm {
		plain = measureOf(text)
	}
	isClear := form == plainFraction && plain.scale != len("000")
	for i := range notations {
		n, notation := &c.numbers[i], &notations[i]
		if n.isOut = n.isOut || isText; n.isOut {
			continue
		}
		if plain.isValid && (!plain.hasPoint || notation.decimal == '.') {
			n.add(plain)
			continue
		}
		number, isGrouped, ok := textfile.AppendNumber(t.number[:0], text, notation.decimal, notation.thousands)
		var m measure
		if t.number, n.isGrouped = number, n.isGrouped || isGrouped; ok {
			m = measureOf(number)
		}
		if n.add(m); bytes.Equal(number, text) {
			plain = m
		}
	}
	if c.fits('.') || c.fits(',') {
		c.codes.add(text, origin)
		switch {
		case form == plainInteger:
		case isClear:
			c.clearNumbers++
		default:
			c.countMarks(text)
		}
	}
}

// isShortCode reports whether a text has only three or four digits and capitals, and some of both, as the airport 00M has.
func isShortCode(text []byte) bool {
	const digits, capitals = "0123456789", "ABCDEFGHIJKLMNOPQRSTUVWXYZ"
	return len(text) >= 3 && len(text) <= 4 && len(bytes.Trim(text, digits+capitals)) == 0 && bytes.ContainsAny(text, digits) && bytes.ContainsAny(text, capitals)
}

// isHex reports whether a text has bytes as PostgreSQL writes them.
func isHex(text []byte) bool {
	digits, ok := bytes.CutPrefix(text, []byte(`\x`))
	return ok && len(digits)%2 == 0 && len(bytes.TrimLeft(digits, "0123456789abcdef")) == 0
}

// IsEmpty reports whether a column has no values.
func (t *Types) IsEmpty(place int) bool {
	return t.columns[place].count == 0 && t.columns[place].nullWord == ""
}

// HasCodes reports whether a column has values with digits that no integer keeps, such as 01067 or A-1.
func (t *Types) HasCodes(place int) bool {
	c := &t.columns[place]
	return c.hasCode || c.hasOtherCode || c.numbers[0].exceedsInt
}

// MayBeBase64 reports whether a column has values, and all of them are valid base64.
func (t *Types) MayBeBase64(place int) bool {
	return t.columns[place].count > 0 && !t.columns[place].isNoBase64
}

// Breaks reports whether a value is the first word in a column of numbers or dates.
func (t *Types) Breaks(place int, text []byte) bool {
	c := &t.columns[place]
	if c.isOnlyText || c.count < 2 || !c.hasNumbersOrDates() {
		return false
	}
	cell := string(bytes.TrimSpace(text))
	return cell != "" && !looksTyped(cell) && !isNullWord(cell) && !t.given.IsNull(text)
}

func (c *column) isDate() bool { return !c.times.isOut[0] || !c.times.isOut[1] }

// fits reports whether all values are numbers with the decimal separator.
func (c *column) fits(decimal byte) bool { return c.reading(decimal) >= 0 }

// reading returns the first notation with the decimal separator that all values have, or -1.
func (c *column) reading(decimal byte) int {
	for i := range notations {
		if notations[i].decimal == decimal && !c.numbers[i].isOut {
			return i
		}
	}
	return -1
}

// readingOf is reading for the decimal separator of a spelling.
func (c *column) readingOf(s textfile.Spelling) int {
	if s.DecimalSeparator == "," {
		return c.reading(',')
	}
	return c.reading('.')
}

// likelyType returns a type for values with two meanings. It serves to ask the target.
func (c *column) likelyType() string {
	if c.isDate() {
		return c.times.typeName()
	}
	if point := c.reading('.'); point >= 0 {
		return c.numbers[point].typeName()
	}
	return c.numbers[c.reading(',')].typeName()
}

// decides reports whether the values of the column say something about the spelling.
func (c *column) decides() bool { return c.count > 0 && c.nullWord == "" && !c.isNested }

// Result is what the values say.
type Result struct {
	// Types has the name of each column's type, as plugins.ParseType takes it.
	Types []string
	// Digits has the precision that the values of each column need, if they are numbers.
	Digits []int
	// Spelling has the job's settings, and those that the values need.
	Spelling textfile.Spelling
	// Notes say which setting would give a column another type.
	Notes []Note
	// Doubts name the columns whose values have two meanings. Only a target that takes their texts may get them.
	Doubts []Note
	// AmbiguousMarks has for each column the results of [AmbiguousMark] with which a text must not become a number.
	AmbiguousMarks []string
}

// Note is a remark about the column with this place.
type Note struct {
	Column int `json:"column"`
	Unclear
}

// decideByAllValues takes a notation only from columns in which each value has it.
func (t *Types) decideByAllValues(form Form) (Result, error) {
	r := Result{Spelling: t.given}
	if err := t.findSeparators(&r.Spelling, form); err != nil {
		return r, err
	}
	if t.given.DecimalSeparator == "" && r.Spelling.DecimalSeparator == "." && r.Spelling.ThousandsSeparator == "" {
		r.Spelling.DecimalSeparator = "" // the default is faster
	}
	for i := range t.columns {
		form.PointIsUsual = form.PointIsUsual && !t.columns[i].hasDecimalComma()
	}
	if err := t.findDateOrder(&r.Spelling); err != nil {
		return r, err
	}
	for i := range t.columns {
		c := &t.columns[i]
		name, unclear := t.typeName(c, r.Spelling, form)
		switch {
		case c.nullWord != "" && c.count > 0 && name != "json" && (name != stringType || unclear != nil):
			name, unclear = stringType, NewUnclear(fmt.Sprintf("column %q is text, because it has %s among its values", c.name, c.nullWord),
				"if that means NULL, add %s", remedy.Reader("nullValues", fmt.Sprintf("[%q]", c.nullWord)))
		case name == "":
			r.Doubts, name, unclear = append(r.Doubts, Note{i, *unclear}), c.likelyType(), nil
		case name == stringType && unclear == nil && !c.hasCode && !c.numbers[0].exceedsInt && 2*c.lookalikes > min(c.count, HeadRows):
			unclear = c.whyText()
		}
		digits := 0
		if at := c.readingOf(r.Spelling); at >= 0 {
			digits = c.numbers[at].whole + c.numbers[at].scale
		}
		if r.Types, r.Digits = append(r.Types, name), append(r.Digits, digits); unclear != nil {
			r.Notes = append(r.Notes, Note{i, *unclear})
		}
		r.AmbiguousMarks = append(r.AmbiguousMarks, t.ambiguousMarks(c, r.Spelling, form))
	}
	return r, nil
}

// findDateOrder takes the order from days after the 12th.
func (t *Types) findDateOrder(s *textfile.Spelling) error {
	prover := ""
	for i := range t.columns {
		c := &t.columns[i]
		if t.given.DateOrder != "" || !c.decides() || c.times.isOut[0] == c.times.isOut[1] {
			continue
		}
		order := orders[slices.Index(c.times.isOut[:], false)]
		if prover != "" && order != s.DateOrder {
			return NewUnclear(fmt.Sprintf("the columns %q and %q have day and month in different orders", prover, c.name),
				"add %s or %s; the other column is then text", remedy.Reader("dateOrder", s.DateOrder), remedy.Reader("dateOrder", order))
		}
		s.DateOrder, prover = order, c.name
	}
	return nil
}

// typeName returns the type of the column, and perhaps a note. If the values have two meanings it returns no type.
func (t *Types) typeName(c *column, s textfile.Spelling, form Form) (string, *Unclear) {
	switch {
	case c.count == 0:
		return stringType, nil
	case c.isNested:
		return "json", nil
	case !c.isNoBool && c.hasT == c.hasF: // f alone may be a letter
		return "boolean", nil
	case !c.isNoHex:
		return "bytes", nil
	case !c.times.isNoTimeOfDay:
		return "time(6)", nil
	case !c.isDate():
		return t.numberType(c, s, form)
	case !c.times.endsWithYear:
	case t.given.DateOrder == "" && !c.times.isOut[0] && !c.times.isOut[1] && s.DateOrder != "":
		return c.times.typeName(), NewUnclear(fmt.Sprintf("the dates of column %q may begin with the day or with the month, and are read in the order of another column", c.name),
			"add %s if that is right, or keep the text with %s", remedy.Reader("dateOrder", s.DateOrder), c.withType(stringType))
	case t.given.DateOrder == "" && !c.times.isOut[0] && !c.times.isOut[1]:
		return "", NewUnclear(fmt.Sprintf("the dates of column %q may begin with the day or with the month", c.name),
			"add %s or %s; or keep the text with %s", remedy.Reader("dateOrder", "DMY"), remedy.Reader("dateOrder", "MDY"), c.withType(stringType))
	case s.DateOrder == "" && c.nullWord != "":
	case c.times.isOut[slices.Index(orders[:], s.DateOrder)]:
		return stringType, nil
	}
	return c.times.typeName(), nil
}

// hasTwoMeanings reports whether all values are like 1.234, which is a fraction in one notation and whole in the other.
func (c *column) hasTwoMeanings() bool {
	point, comma := c.reading('.'), c.reading(',')
	return point >= 0 && comma >= 0 && c.numbers[point].hasPoint != c.numbers[comma].hasPoint
}

func (t *Types) numberType(c *column, s textfile.Spelling, form Form) (string, *Unclear) {
	if t.mayHaveLists(c, form) {
		return "", NewUnclear(fmt.Sprintf("column %q has values like 12,34, which may be fractions or lists, because commas also divide the fields", c.name),
			"add %s; or keep the text with %s", remedy.Reader("decimalSeparator", ","), c.withType(stringType))
	}
	point, comma, at := c.reading('.'), c.reading(','), c.readingOf(s)
	if at < 0 {
		if c.nullWord != "" && comma >= 0 {
			return c.numbers[comma].typeName(), nil
		}
		return stringType, nil
	}
	n, thousands := &c.numbers[at], notations[at].thousands
	hasTwoMeanings := c.hasTwoMeanings()
	isSettled := t.isSettled(c, s, form)
	asNumber := remedy.Hint("if these are numbers, give a type such as %s", c.withType(n.typeName()))
	switch {
	case !c.codes.isNoAddress:
		return stringType, NewUnclear(fmt.Sprintf("column %q is text, because its values look like IP addresses", c.name), "%s", asNumber)
	case isSettled && n.isGrouped && !n.hasPoint && !c.codes.hasShort && t.given.ThousandsSeparator == "":
		return stringType, NewUnclear(fmt.Sprintf("column %q is text, because all its values have several groups of digits, as codes do", c.name), "%s", asNumber)
	case isSettled && at == point && c.codes.zerosCount():
		return stringType, NewUnclear(fmt.Sprintf("column %q is text, because zeros at the end tell its values apart, as in the sections 1.1 and 1.10", c.name), "%s", asNumber)
	case isSettled && at == point && c.codes.zerosMayCount():
		return n.typeName(), NewUnclear(fmt.Sprintf("column %q has numbers, although only some of them are filled with zeros at the end", c.name),
			"if these zeros count, as in the version 1.10, keep the text with %s", c.withType(stringType))
	case isSettled:
		return n.typeName(), nil
	case !hasTwoMeanings: // such as a phone number, or a list
		return stringType, NewUnclear(fmt.Sprintf("column %q is text, because it has %q between digits", c.name, thousands),
			"if these are numbers, add %s", remedy.Reader("thousandsSeparator", thousands))
	}
	mark := "."
	if c.numbers[comma].hasPoint {
		mark = ","
	}
	likely, other := remedy.Reader("decimalSeparator", mark), remedy.Reader("thousandsSeparator", mark)
	if form.CommasDivide && mark == "," {
		likely, other = other, likely
	}
	return "", NewUnclear(fmt.Sprintf("column %q has numbers like 1%s234, which may be a fraction or more than a thousand", c.name, mark),
		"add %s or %s; or keep the text with %s", likely, other, c.withType(stringType))
}
