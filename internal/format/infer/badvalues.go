package infer

import "slices"

// One bad value makes its column a text, which loses nothing. But a target with numbers or dates needs the notation of the
// other values. So such a column is read a second time, without the values that do not fit.

// badValues describes the values of a column that have made it a text.
type badValues struct {
	// others is the column without them. It is nil before the first one, and if they are too many.
	others *column
	count  int
	// first is the beginning of the first one.
	first string
	// areMany ends the second reading. mixesOrders also ends it, because some dates have day and month the other way round.
	areMany, mixesOrders bool
}

const (
	// Bad values are few if the column has so many values for each.
	valuesPerBadValue = 10
	// So many may stand at the beginning of a column.
	earlyBadValues = 20
)

// areFew reports whether some of all values may be mistakes.
func areFew(some, all int) bool { return some*valuesPerBadValue <= all || some == 1 && all > 2 }

// readings are the fields of a column that a bad value changes.
type readings struct {
	times            times
	isOut, isGrouped [len(notations)]bool
}

func (c *column) readings() readings {
	r := readings{times: c.times}
	for i := range c.numbers {
		r.isOut[i] = c.numbers[i].isOut
		r.isGrouped[i] = c.numbers[i].isGrouped
	}
	return r
}

// dropLastValue takes the readings from before that value.
func (c *column) dropLastValue(before readings) {
	c.count--
	c.times = before.times
	for i := range c.numbers {
		c.numbers[i].isOut = before.isOut[i]
		c.numbers[i].isGrouped = before.isGrouped[i]
	}
}

func (c *column) hasNumbersOrDates() bool { return c.isDate() || c.fits('.') || c.fits(',') }

// addAndCountBad adds a value to its column, and to the reading without bad values.
func (t *Types) addAndCountBad(c *column, text []byte, origin Origin) {
	bad, good := &c.bad, c
	if bad.count > 0 {
		t.add(c, text, origin)
		good = bad.others
	}
	if good == nil {
		return
	}
	before := good.readings()
	t.add(good, text, origin)
	if good.hasNumbersOrDates() {
		return
	}
	if good == c {
		bad.others = new(*c)
		bad.first = string(text[:min(len(text), maxNumberBytes)])
	}
	bad.others.dropLastValue(before)
	bad.count++
	bad.areMany = bad.count > earlyBadValues && bad.count*valuesPerBadValue > c.count
	bad.mixesOrders = bad.others.isDate() && t.isDate(text)
	if bad.areMany || bad.mixesOrders {
		bad.others = nil
	}
}

// isDate reports whether a value is a date in some order of day and month.
func (t *Types) isDate(text []byte) bool {
	var single column
	if len(text) == 0 || len(text) > maxNumberBytes {
		return false
	}
	single.times.add(t.parser, text)
	return single.isDate()
}

// withoutBadValues returns the columns without their few bad values and words such as N/A, and the places of those that differ.
func (t *Types) withoutBadValues() (_ *Types, places []int) {
	other := &Types{given: t.given, columns: slices.Clone(t.columns)}
	for i, c := range t.columns {
		switch {
		case c.bad.others != nil && areFew(c.bad.count, c.count):
			other.columns[i] = *c.bad.others
		case c.bad.count > 0 || c.nullWord == "":
			continue
		}
		other.columns[i].nullWord = ""
		places = append(places, i)
	}
	return other, places
}

// decide is Decide without second readings. Columns with a few bad values give their notation, if no other column changes by that.
func (t *Types) decide(form Form) (Result, error) {
	r, err := t.decideByAllValues(form)
	good, places := t.withoutBadValues()
	if err != nil || places == nil {
		return r, err
	}
	lenient, conflict := good.decideByAllValues(form)
	hasNewDoubt := slices.ContainsFunc(lenient.Doubts, func(n Note) bool { return !r.doubts(n.Column) })
	if conflict == nil && !hasNewDoubt && lenient.keepsOthers(r, places) {
		for _, i := range places { // a bad value may show another separator
			lenient.AmbiguousMarks[i] = t.ambiguousMarks(&t.columns[i], lenient.Spelling, form)
		}
		r.Spelling = lenient.Spelling
		r.AmbiguousMarks = lenient.AmbiguousMarks
	}
	return r, nil
}
