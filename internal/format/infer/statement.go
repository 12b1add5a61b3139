package infer

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/internal/support/remedy"
)

// Banks and payment services write amounts with a currency, and years with two digits. A column keeps a second reading of
// such values. It counts only if all values have it, and if it raises no doubt, because the text is a safe answer.

// secondReading is a column as it is read with a currency or a century.
type secondReading struct {
	column
	// currency is empty for dates.
	currency string
	// isOut says that a value has no such form, or another currency.
	isOut bool
	// latestYear has two digits. mayBeginWithYear says so of all dates.
	latestYear       int
	mayBeginWithYear bool
}

const usualCentury = 2000

// addSecond follows add.
func (t *Types) addSecond(c *column, text []byte, origin Origin) {
	if c.count == 1 {
		c.second = &secondReading{column: column{name: c.name}, currency: currencyOf(text), mayBeginWithYear: true}
		c.second.hasCurrency = c.second.currency != ""
	}
	s := c.second
	if s.isOut {
		return
	}
	var ok bool
	if s.currency != "" {
		t.respelled, ok = textfile.AppendAmount(t.respelled[:0], text, s.currency)
	} else if t.respelled, ok = textfile.AppendWithCentury(t.respelled[:0], text, usualCentury); ok {
		s.addYear(text)
	}
	if s.isOut = !ok; ok {
		t.add(&s.column, t.respelled, origin)
	}
}

// addYear gets a date whose third number has two digits.
func (s *secondReading) addYear(text []byte) {
	numbers := bytes.FieldsFunc(text, func(r rune) bool { return !unicode.IsDigit(r) })
	s.latestYear = max(s.latestYear, int(numbers[2][0]-'0')*10+int(numbers[2][1]-'0'))
	_, err := time.Parse("06-1-2", string(bytes.Join(numbers[:3], []byte("-"))))
	s.mayBeginWithYear = s.mayBeginWithYear && err == nil
}

// currencyOf returns the sign before or after the digits of an amount; "" if it has none.
func currencyOf(text []byte) string {
	for _, r := range string(text) {
		if unicode.Is(unicode.Sc, r) || r == '元' {
			return string(r)
		}
	}
	return ""
}

func (c *column) hasSecondReading() bool {
	s := c.second
	return s != nil && !s.isOut && c.nullWord == "" && !c.isNested && (s.currency == "" && s.isDate() || s.currency != "" && (s.fits('.') || s.fits(',')))
}

// isSafe reports whether the second reading of a column needs no word of the user. A year after the next one may be a birth.
func (t *Types) isSafe(s *secondReading) bool {
	if s.currency != "" {
		isClear := t.given.DecimalSeparator != "" || !s.hasTwoMeanings() // a price such as €1.500 is seldom a fraction
		return isClear && t.given.Currency == "" && !slices.ContainsFunc(t.columns, func(c column) bool {
			return c.hasSecondReading() && c.second.currency != "" && c.second.currency != s.currency
		})
	}
	return usualCentury+s.latestYear <= time.Now().Year()+1 && (t.given.DateOrder != "" || !s.mayBeginWithYear)
}

// Decide returns the types.
func (t *Types) Decide(form Form) (Result, error) {
	first, err := t.decide(form)
	var places []int
	for i := range t.columns {
		if c := &t.columns[i]; err == nil && c.hasSecondReading() && t.isSafe(c.second) {
			places = append(places, i)
		}
	}
	for try := 0; try < 2 && len(places) > 0; try++ { // the second try is without the doubtful ones
		r, err := t.withSecondReadings(places).decide(form)
		if err != nil {
			break
		}
		sure := slices.DeleteFunc(slices.Clone(places), func(i int) bool { return r.Types[i] == stringType || r.doubts(i) })
		if len(sure) == len(places) && r.keepsOthers(first, places) {
			return t.noteSecondReadings(r, places), nil
		}
		places = sure
	}
	return first, err
}

func (t *Types) withSecondReadings(places []int) *Types {
	other := &Types{given: t.given, columns: slices.Clone(t.columns)}
	for _, i := range places {
		other.columns[i] = t.columns[i].second.column
	}
	return other
}

func (r Result) doubts(place int) bool {
	return slices.ContainsFunc(r.Doubts, func(n Note) bool { return n.Column == place })
}

// keepsOthers reports whether all other columns have the types of another result.
func (r Result) keepsOthers(first Result, places []int) bool {
	for i, name := range first.Types {
		if _, isChanged := slices.BinarySearch(places, i); !isChanged && name != r.Types[i] {
			return false
		}
	}
	return true
}

// noteSecondReadings gives a result the settings that read these columns.
func (t *Types) noteSecondReadings(r Result, places []int) Result {
	for _, i := range places {
		c := &t.columns[i]
		if c.second.currency != "" {
			r.Spelling.Currency = c.second.currency
			continue
		}
		r.Spelling.Century = usualCentury
		r.Notes = append(r.Notes, Note{i, *NewUnclear(fmt.Sprintf("the years of column %q have two digits, and are read as 20xx", c.name),
			"add %s if that is right, or %s", remedy.Reader("century", "2000"), remedy.Reader("century", "1900"))})
	}
	return r
}

// whyText explains a column of texts that resemble numbers or dates. It returns nil for codes, which are meant as texts.
func (c *column) whyText() *Unclear {
	if !c.hasSecondReading() && isIdentifier(c.bad.first) {
		return nil
	}
	unclear := c.explainText()
	if !c.hasSecondReading() {
		unclear.Misfit = c.bad.first
	}
	return unclear
}

var (
	// datePattern matches what was meant as a date, such as 2026-02-30.
	datePattern = lazyregexp.New(`^(\d{4}[-/]\d\d?[-/]\d\d?|\d\d?[-/]\w{1,3}[-/](\d\d|\d{4}))([ T]|$)`)
	// identifierPattern matches digits among letters, groups of digits, long digits, and addresses of networks.
	identifierPattern = lazyregexp.New(`^#?(\w+([-/_ ]\w+)+|\w*[A-Za-z]\w*\d\w*|[[:xdigit:]]{5,}|\w*(:\w*){3,}|\d+(\.\d+){3}([:/]\d+)?)$`)
)

// isIdentifier reports whether a value is like the number of an order or an account, or like a hexadecimal address.
// A list of such values counts too.
func isIdentifier(value string) bool {
	if strings.ContainsAny(value, ",;|") && strings.ContainsFunc(value, unicode.IsLetter) {
		items := strings.FieldsFunc(value, func(r rune) bool { return r == ',' || r == ';' || r == '|' })
		return !slices.ContainsFunc(items, func(item string) bool { return !isIdentifier(strings.TrimSpace(item)) })
	}
	hasUnit := strings.Contains(value, " ") && strings.ContainsFunc(value, unicode.IsLower)
	return strings.ContainsAny(value, "0123456789") && !hasUnit && identifierPattern().MatchString(value) && !datePattern().MatchString(value)
}

// explainText names only a setting that reads most of the values.
func (c *column) explainText() *Unclear {
	why := fmt.Sprintf("column %q is text, although most of its values resemble numbers or dates", c.name)
	switch s := c.second; {
	case c.hasSecondReading() && s.currency != "" && s.hasTwoMeanings():
		return NewUnclear(fmt.Sprintf("column %q is text, because its amounts may be fractions or more than a thousand", c.name),
			"add %s, and set %s or %s to the mark between their digits",
			remedy.Reader("currency", s.currency), remedy.Reader("thousandsSeparator", ""), remedy.Reader("decimalSeparator", ""))
	case !s.isOut && s.currency != "" && (c.hasSecondReading() || s.showsPoint != s.showsComma): // a workbook or JSON has them as texts
		return NewUnclear(fmt.Sprintf("column %q is text, because its values have the currency %s", c.name, s.currency),
			"add %s %s", remedy.Reader("currency", s.currency), remedy.Reader("decimalSeparator", pick.If(s.fits('.') || s.showsPoint, ".", ",")))
	case c.hasSecondReading():
		order := remedy.Hint("%s or %s", remedy.Reader("dateOrder", "DMY"), remedy.Reader("dateOrder", "MDY"))
		if s.times.isOut[0] != s.times.isOut[1] {
			order = remedy.Hint("%s", remedy.Reader("dateOrder", orders[slices.Index(s.times.isOut[:], false)]))
		}
		return NewUnclear(fmt.Sprintf("column %q is text, because its dates have no year of four digits", c.name),
			"if they end with the year, add %s, and %s or %s", order, remedy.Reader("century", "2000"), remedy.Reader("century", "1900"))
	case 2*c.readable > min(c.count, HeadRows) && c.showsComma && !c.showsPoint:
		return NewUnclear(why, "give it a type with %s %s; the values that do not fit then make dirty rows, which say why", c.withType("TYPE"), remedy.Reader("decimalSeparator", ","))
	case 2*c.readable > min(c.count, HeadRows):
		return NewUnclear(why, "give it a type with %s; the values that do not fit then make dirty rows, which say why", c.withType("TYPE"))
	}
	return NewUnclear(why, "no setting reads them. Convert them with an expression, or keep them with %s", c.withType(stringType))
}

// isReadable reports whether some type and spelling take a value.
func (t *Types) isReadable(text []byte) bool {
	var dated times
	if dated.add(t.parser, text); !dated.isOut[0] || !dated.isOut[1] || !dated.isNoTimeOfDay {
		return true
	}
	if len(text) == len("9:05") && text[1] == ':' {
		return t.parser.takes(t.parser.clock, text)
	}
	return slices.ContainsFunc(notations[:], func(n notation) bool {
		_, _, ok := textfile.AppendNumber(t.number[:0], text, n.decimal, n.thousands)
		return ok
	})
}
