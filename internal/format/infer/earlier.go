package infer

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"

	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// Notation is how the earlier files of a job have written dates and numbers. A field is empty if no file has shown it.
type Notation struct {
	DateOrder          string `json:"dateOrder,omitempty"`
	DecimalSeparator   string `json:"decimalSeparator,omitempty"`
	ThousandsSeparator string `json:"thousandsSeparator,omitempty"`
}

// mixed says that the files of a job have differed. Only a setting ends that.
const mixed = "mixed"

// together returns the notation of two groups of values.
func together(a, b string) string {
	if a != "" && b != "" && a != b {
		return mixed
	}
	return cmp.Or(a, b)
}

// shown returns the notation that the values prove.
func (t *Types) shown(form Form) (n Notation) {
	for i := range t.columns {
		c := &t.columns[i]
		if c.hasSecondReading() {
			c = &c.second.column
		}
		if c.bad.mixesOrders {
			n.DateOrder = mixed
		}
		isClear := c.decides() && c.times.isOut[0] != c.times.isOut[1]
		if isClear && (c == &t.columns[i] || !t.columns[i].second.mayBeginWithYear) {
			n.DateOrder = together(n.DateOrder, orders[slices.Index(c.times.isOut[:], false)])
		}
		if at := c.provenNotation(); at >= 0 && !t.mayHaveLists(c, form) {
			n.DecimalSeparator = together(n.DecimalSeparator, string(notations[at].decimal))
			if c.numbers[at].isGrouped {
				n.ThousandsSeparator = notations[at].thousands
			}
		}
	}
	return n
}

func (c *column) countMarks(number []byte) {
	switch {
	case !bytes.ContainsAny(number, ".,"):
	case AmbiguousMark(number) != 0:
		c.ambiguousNumbers++
	default:
		c.clearNumbers++
	}
}

// CheckAgainst refuses a file in which only a few values contradict the notation of the earlier files. If those are mistakes,
// they would change the meaning of all others.
func (t *Types) CheckAgainst(earlier Notation, form Form) error {
	good, _ := t.withoutBadValues()
	shown := good.shown(form)
	for i := range good.columns {
		c := &good.columns[i]
		if c.hasSecondReading() {
			c = &c.second.column
		}
		hasFewDates := c.isDate() && c.times.clear > 0 && areFew(c.times.clear, c.count)
		if hasFewDates && t.given.DateOrder == "" && contradicts(shown.DateOrder, earlier.DateOrder) {
			return c.fewAgainstEarlier(c.times.clear, "dateOrder", earlier.DateOrder, shown.DateOrder)
		}
		hasFewNumbers := c.provenNotation() >= 0 && c.clearNumbers > 0 && areFew(c.clearNumbers, c.clearNumbers+c.ambiguousNumbers)
		if hasFewNumbers && t.given.DecimalSeparator == "" && contradicts(shown.DecimalSeparator, earlier.DecimalSeparator) {
			return c.fewAgainstEarlier(c.clearNumbers, "decimalSeparator", earlier.DecimalSeparator, shown.DecimalSeparator)
		}
	}
	return nil
}

// AgainstSettings names the columns that are written in another notation than the job says. They are text. As numbers or
// dates, some of their values would be dirty, and those with two meanings would change.
func (t *Types) AgainstSettings() (doubts []Note) {
	for i := range t.columns {
		c := &t.columns[i]
		doubt := func(key, given, shown string) {
			why := fmt.Sprintf("the job has the %s %q, but column %q is written with %q, so some of its values would change", key, given, c.name, shown)
			doubts = append(doubts, Note{i, *NewUnclear(why, "read these files with %s", remedy.Reader(key, shown))})
		}
		order := slices.Index(orders[:], t.given.DateOrder)
		if order >= 0 && c.times.isOut[order] && c.isDate() && c.times.clear < c.count && areMany(c.times.clear, c.count) {
			doubt("dateOrder", orders[order], orders[1-order])
		}
		at, given := c.provenNotation(), t.given.DecimalSeparator
		if at >= 0 && given != "" && given[0] != notations[at].decimal && c.ambiguousNumbers > 0 && areMany(c.clearNumbers, c.count) {
			doubt("decimalSeparator", given, string(notations[at].decimal))
		}
	}
	return doubts
}

// areMany reports whether some of all values are too many for mistakes.
func areMany(some, all int) bool { return some > 1 && !areFew(some, all) }

func contradicts(a, b string) bool { return a != mixed && b != mixed && together(a, b) == mixed }

func (c *column) fewAgainstEarlier(few int, key, earlier, shown string) error {
	text := fmt.Sprintf("the earlier files of this job had the %s %q, but column %q needs %q for %d of its %d values", key, earlier, c.name, shown, few, c.count)
	return NewUnclear(text, "if those values are mistakes, correct them, or add %s. If the whole file has changed, add %s",
		remedy.Reader(key, earlier), remedy.Reader(key, shown))
}

// Follow precedes Decide. It takes the notation of earlier files for a setting, unless the job or a value says otherwise.
// It returns the notation for the next files, and the part of the earlier one that decides about values with two meanings.
func (t *Types) Follow(earlier Notation, form Form) (next, used Notation) {
	good, _ := t.withoutBadValues()
	shown := good.shown(form)
	next = Notation{
		DateOrder:          cmp.Or(t.given.DateOrder, together(earlier.DateOrder, shown.DateOrder)),
		DecimalSeparator:   cmp.Or(t.given.DecimalSeparator, together(earlier.DecimalSeparator, shown.DecimalSeparator)),
		ThousandsSeparator: cmp.Or(t.given.ThousandsSeparator, shown.ThousandsSeparator),
	}
	if next.DecimalSeparator == earlier.DecimalSeparator {
		next.ThousandsSeparator = cmp.Or(next.ThousandsSeparator, earlier.ThousandsSeparator)
	}
	if t.given.DecimalSeparator != "" && t.given.DecimalSeparator == earlier.DecimalSeparator {
		t.given.ThousandsSeparator = next.ThousandsSeparator
	}
	if t.given.DateOrder == "" && earlier.DateOrder != "" && next.DateOrder != mixed {
		t.given.DateOrder = next.DateOrder
		if shown.DateOrder == "" {
			used.DateOrder = next.DateOrder
		}
	}
	if t.given.DecimalSeparator == "" && earlier.DecimalSeparator != "" && good.needsSeparator(next.DecimalSeparator, form) {
		t.given.DecimalSeparator = next.DecimalSeparator
		t.given.ThousandsSeparator = next.ThousandsSeparator
		used.DecimalSeparator = next.DecimalSeparator
		used.ThousandsSeparator = next.ThousandsSeparator
	}
	return next, used
}

// needsSeparator reports whether some numbers have two meanings, and no value speaks against a decimal separator.
func (t *Types) needsSeparator(decimal string, form Form) (isNeeded bool) {
	if decimal == mixed {
		return false
	}
	for i := range t.columns {
		c := &t.columns[i]
		if c.hasSecondReading() {
			c = &c.second.column
		}
		showsOther := decimal == "." && c.showsComma || decimal == "," && c.showsPoint
		if showsOther && 2*c.lookalikes > min(c.count, HeadRows) {
			return false
		}
		isUsual := decimal == "." && form.PointIsUsual && c.fits('.') && c.numbers[c.reading('.')].hasPoint
		isNeeded = isNeeded || c.hasTwoMeanings() && !isUsual || t.mayHaveLists(c, form)
	}
	return isNeeded
}

// KeepType gives a column of a result the type of the earlier files, if that holds its values. So the type does not
// change in a night without fractions, leading zeros or any values. It returns the type for the next files.
func (t *Types) KeepType(r *Result, place int, earlier string) (next string) {
	if old, err := plugins.ParseType(earlier); err == nil && t.fitsInto(r, place, old) {
		r.Types[place] = earlier
		r.Digits[place] = max(r.Digits[place], 1)
	}
	if r.Types[place] == stringType && !t.HasCodes(place) { // a bad value must not decide about later files
		return earlier
	}
	return r.Types[place]
}

func (t *Types) fitsInto(r *Result, place int, old plugins.Column) bool {
	c := &t.columns[place]
	now, _ := plugins.ParseType(r.Types[place]) // Decide has named it
	at := c.readingOf(r.Spelling)
	switch {
	case t.IsEmpty(place):
		return true
	case now.Kind == plugins.KindDate:
		return old.Kind == plugins.KindDatetime
	case now.Kind != plugins.KindInt64 && now.Kind != plugins.KindDecimal, at < 0, r.doubts(place):
		return false
	case old.Kind == plugins.KindDecimal:
		return c.numbers[at].scale <= old.Scale && c.numbers[at].whole <= old.Precision-old.Scale
	case old.Kind == plugins.KindFloat64:
		return !c.numbers[at].exceedsDouble
	}
	return old.Kind == plugins.KindString && now.Kind == plugins.KindInt64 && !c.numbers[at].isGrouped
}

// Departure precedes Follow. It returns the part of the notation that the values prove against the earlier files.
func (t *Types) Departure(earlier Notation, form Form) (n Notation) {
	good, _ := t.withoutBadValues()
	shown := good.shown(form)
	departs := func(given, before, now string) bool {
		return given == "" && now != mixed && together(before, now) == mixed
	}
	if departs(t.given.DateOrder, earlier.DateOrder, shown.DateOrder) {
		n.DateOrder = shown.DateOrder
	}
	if departs(t.given.DecimalSeparator, earlier.DecimalSeparator, shown.DecimalSeparator) {
		n.DecimalSeparator = shown.DecimalSeparator
	}
	return n
}

// CheckBeside refuses the values of one file if only the Departure of its neighbours would give them their meaning.
func (t *Types) CheckBeside(departure, earlier Notation, form Form) error {
	good, _ := t.withoutBadValues()
	shown := good.shown(form)
	refuse := func(what, key, value string) error {
		why := fmt.Sprintf("its %s have two meanings, and another file of this run has the %s %q, unlike earlier files of this job", what, key, value)
		return NewUnclear(why, "read it by itself, or add %s if that is right for it too", remedy.Reader(key, value))
	}
	if departure.DateOrder != "" && shown.DateOrder == "" && slices.ContainsFunc(good.columns, hasDatesInBothOrders) {
		return refuse("dates", "dateOrder", departure.DateOrder)
	}
	if decimal := departure.DecimalSeparator; decimal != "" && shown.DecimalSeparator == "" {
		if good.needsSeparator(decimal, form) || good.needsSeparator(earlier.DecimalSeparator, form) {
			return refuse("numbers", "decimalSeparator", decimal)
		}
	}
	return t.CheckAgainst(earlier, form)
}

func hasDatesInBothOrders(c column) bool {
	if c.hasSecondReading() {
		c = c.second.column
	}
	return c.count > 0 && c.times.endsWithYear && !c.times.isOut[0] && !c.times.isOut[1]
}
