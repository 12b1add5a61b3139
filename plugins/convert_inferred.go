package plugins

import "strconv"

// fitInferred lets the column of a target decide how the texts of an inferred column are read. A string gets
// them unchanged. Other types get all values that they hold, even if the sample had none like them.
func fitInferred(c *Column, to Column) {
	isExact := c.Kind == KindInt64 || c.Kind == KindDecimal
	hasMorePlaces := to.Kind == KindDecimal && (unbounded(to) || to.Scale > c.Scale) ||
		to.Kind == KindFloat32 || to.Kind == KindFloat64 || to.Kind == KindJSON
	switch {
	case to.Kind == KindString:
		*c = Column{Name: c.Name, Kind: KindString, Nullable: true, SourceType: "string", IsInferred: true, HasCodes: c.HasCodes}
	case to.Rules != "" || to.Bits != 0:
	case c.Kind == KindString && to.Kind != KindJSON:
		c.ReadAs = &to // the reader learns the type, and applies its settings for it
		// Nobody has asked for a type that an earlier run has guessed, so it must not change a code such as 007.
		c.KeepsSpelling = to.IsInferred
	case hasDigitsOfDates(*c, to):
		*c = Column{Name: c.Name, Kind: KindString, Nullable: true, SourceType: "string", IsInferred: true, ReadAs: &to}
	case isExact && hasMorePlaces:
		c.Kind, c.Length, c.Precision, c.Scale = KindDecimal, 0, 0, 0
	case c.Kind == KindDate && (to.Kind == KindDatetime || to.Kind == KindTimestamp):
		c.Kind, c.Scale = KindDatetime, AnyScale
	}
}

func isDated(kind Kind) bool {
	return kind == KindDate || kind == KindDatetime || kind == KindTimestamp
}

// hasDigitsOfDates reports whether texts that look like integers, such as 20171201, go into a column of dates or times.
func hasDigitsOfDates(from, to Column) bool {
	return from.IsInferred && from.Kind == KindInt64 && isDated(to.Kind) && to.Rules == ""
}

// digitsOfDatesRule serves such a column while it has integers: in the plan, and if an expression reads it.
var digitsOfDatesRule = rule{risk: always("numbers that are no date"), convert: func(c *Converter, dst, src *Vector, i int) problem {
	c.scratch = strconv.AppendInt(c.scratch[:0], src.Ints[i], 10)
	text := &c.respelled
	text.Reset(KindString)
	var ok bool
	if text.Data, ok = respellTime(text.Data, c.scratch, c.to.Kind); !ok {
		return noForm
	}
	text.EndValue()
	return conversions[KindString][c.to.Kind].convert(c, dst, text, 0)
}}
