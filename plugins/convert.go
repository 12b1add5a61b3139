package plugins

import (
	"bytes"
	"fmt"
	"time"
)

// Converter converts the values of one column to the kind (see conversions) and the limits of
// another. It never rounds or cuts: a value that does not fit refuses its row. It uses floating
// point only from or to floats. It never shifts a datetime, and converts instants in the given
// zone. A target column with Rules accepts more values, see convert_lenient.go.
//
// A Converter has memory of its own that it reuses: one goroutine at a time.
type Converter struct {
	from, to Column
	// convert appends the converted value i of src to dst, or appends nothing
	// and names the problem. nil if the kind stays.
	convert func(c *Converter, dst, src *Vector, i int) problem
	// limited says that limits has to look at the values.
	limited bool
	limits  limits
	// lenient, if not nil, converts a value that convert refused, as another tool
	// does, and says what was changed. It returns "" if that tool refuses it too.
	lenient lenient
	// respell, if not nil, rewrites a text that convert refused into respelled; see convert_spelling.go.
	respell   func(dst, text []byte, kind Kind) ([]byte, bool)
	respelled Vector
	// own says that texts have another form than the canonical one, such as that of FlinkX or DataX.
	own   bool
	lossy string
	// refusesCodes says that a text is refused if its number would lose a part of it.
	refusesCodes bool
	// detour, if not nil, does all the work for a source with ReadAs.
	detour *detour
	// list, if not nil, does all the work for arrays that become lists.
	list *listConverter

	clock zoneClock
	// parsed and spare receive the parsed and the converted values, and are then swapped with the
	// vector. With two buffers the original values survive until the next Convert, for reports of
	// refused rows.
	parsed, spare Vector
	// scratch holds one value's text.
	scratch []byte
	// digits holds those of a decimal that has an exponent.
	digits []byte
}

// NewConverter returns the converter of values of from into values of to.
// zone is where instants become wall-clock times and text, and the reverse;
// nil means UTC. The declared limits of from are trusted: where they lie
// within those of to, nothing is checked. to.Nullable must be set where the
// target takes NULL. The error, Fatal with ReasonSchema, says that no
// conversion between the two kinds exists.
func NewConverter(from, to Column, zone *time.Location) (*Converter, error) {
	if zone == nil {
		zone = time.UTC
	}
	if from.ReadAs != nil && to.ReadAs == nil {
		return newDetour(from, to, zone)
	}
	if from.IsArray() && to.Kind == KindJSON && to.List != nil {
		return newListConverter(from, to, zone)
	}
	rule, ok := ruleOf(from.Kind, to.Kind)
	rule, ok = bitRule(from, to, rule, ok)
	rule, ok = extraPairRule(from, to, rule, ok)
	if hasDigitsOfDates(from, to) {
		rule, ok = digitsOfDatesRule, true
	}
	if !ok {
		return nil, &Error{
			Class:  Fatal,
			Reason: ReasonSchema,
			Op:     fmt.Sprintf("convert column %q to %q", from.Name, to.Name),
			Err:    fmt.Errorf("%s cannot become %s", describe(from), describe(to)),
			Hint:   "convert the values in a computed column or a query, or give the column of the target another type",
		}
	}
	c := &Converter{from: from, to: to, convert: rule.convert, respell: respellerOf(from, to), clock: zoneClock{zone: zone}}
	if from.Kind == KindDecimal && to.Kind == KindDecimal && fitsDecimal(from, to) {
		c.convert = nil
	}
	if inline := inlineRule(from, to); inline != nil {
		c.convert = inline
	}
	c.limits, c.limited = limitsOf(from, to)
	c.refusesCodes = mayLoseSpelling(from, to)
	if from.Kind == KindDatetime && to.Kind == KindTimestamp && zone.String() == "UTC" { // UTC skips no time
		rule.risk = nil
	}
	c.lossy = lossyText(from, to, rule.risk)
	if takesOnlyDigits(from, to) {
		c.convert = uuidToDigits
		c.lossy = ""
	}
	if interval := intervalRule(from, to); interval != nil {
		c.convert, c.own, c.respell = interval, true, nil
	}
	if to.Rules != "" {
		c.applyRules(from, to)
	}
	return c, nil
}

// blankIsNull makes c convert blank texts to NULL, if the target is nullable and is neither
// string nor bytes.
func (c *Converter) blankIsNull() {
	if c.from.Kind != KindString || c.to.Kind == KindString || c.to.Kind == KindBytes || !c.to.Nullable {
		return
	}
	convert := c.convert
	c.convert = func(c *Converter, dst, src *Vector, i int) problem {
		if len(bytes.TrimSpace(src.Bytes(i))) == 0 {
			dst.AppendNull()
			return fine
		}
		return convert(c, dst, src, i)
	}
}

// Lossy describes the values that the converter may refuse. It is empty if all values of the
// source's declared type fit.
func (c *Converter) Lossy() string { return c.lossy }

// ReportsLosses says whether a run reports each value that Lossy describes, as a dirty row or an Adjustment. That is false
// if the rules of another tool give all values a new meaning, such as a number that becomes a time.
func (c *Converter) ReportsLosses() bool {
	_, isNative := ruleOf(c.from.Kind, c.to.Kind)
	return isNative || c.to.Rules == "" || changes(c.from, c.to) == ""
}

// Identity reports whether Convert does nothing: the kinds are equal, and the target has no
// stricter limit.
func (c *Converter) Identity() bool {
	return c.convert == nil && c.detour == nil && c.list == nil && !c.limited && (c.to.Nullable || !c.from.Nullable)
}

// Convert converts the values of v in place. They must have the source's kind. It adds
// refused rows to refused, with the name of the target column; their values in v are then
// undefined. If Identity is true, v is unchanged and may stay in text form. Otherwise the
// result is in typed form.
func (c *Converter) Convert(v *Vector, refused *Refusals) {
	if c.Identity() {
		return
	}
	if c.list != nil {
		c.list.apply(v, refused)
		return
	}
	if v.Nulls > 0 && !c.to.Nullable {
		c.refuseNulls(v, refused)
	}
	if c.detour != nil {
		c.detour.apply(v, refused)
		return
	}
	if v.Text {
		c.parseTextForm(v, refused)
	}
	if c.refusesCodes {
		c.refuseCodes(v, refused)
	}
	// parseTextForm has finished the job for texts that become strings.
	if c.convert != nil && v.Kind == c.from.Kind && !c.parseColumn(v) {
		c.spare.Reset(c.to.Kind)
		c.run(c.convert, c.lenient, v, &c.spare, refused)
	}
	if c.limited {
		c.limits.check(c, v, refused)
	}
}

// run converts value by value into spare, which was reset, and swaps that with
// v.
func (c *Converter) run(convert func(*Converter, *Vector, *Vector, int) problem, fallback lenient, v, spare *Vector, refused *Refusals) {
	for i := range v.Len() {
		if v.IsNull(i) {
			spare.AppendNull()
			continue
		}
		p := convert(c, spare, v, i)
		if p == noForm && c.respell != nil {
			p = c.convertRespelled(spare, v, i, p)
		}
		if p != fine && (fallback == nil || !c.adjust(fallback, spare, v, i, p, refused)) {
			c.refuse(v, i, p, refused)
			spare.AppendNull()
		}
	}
	*v, *spare = *spare, *v
}

// parseTextForm parses a vector in text form. If the text is already the result, the data is not copied.
func (c *Converter) parseTextForm(v *Vector, refused *Refusals) {
	switch {
	case kindStorage[v.Kind] == inData && v.Kind != KindBytes:
		v.Text = false
	case c.to.Kind == KindString && v.Kind != KindBytes && v.Kind != KindTimestamp && !c.own:
		v.Text, v.Kind = false, KindString
	default:
		c.parsed.Reset(v.Kind)
		c.run(parseValue, nil, v, &c.parsed, refused)
	}
}

// adjust converts value i of src as FlinkX or DataX does, and appends it to dst. It returns
// false if that tool refuses the value too.
func (c *Converter) adjust(fallback lenient, dst, src *Vector, i int, p problem, refused *Refusals) bool {
	if src.Kind == KindString && len(src.Bytes(i)) > maxNumberBytes {
		return false
	}
	change := fallback(c, dst, src, i, p)
	if change == "" {
		return false
	}
	if a := refused.Adjust(i, c.to.Name, change); a != nil {
		a.Show(rawText(src, i, c.from.Scale), rawText(dst, dst.Len()-1, c.to.Scale))
	}
	return true
}

func (c *Converter) refuseNulls(v *Vector, refused *Refusals) {
	for i := range v.Len() {
		if v.IsNull(i) {
			refused.Add(RowError{Index: i, Column: c.to.Name, Code: RowNull, Cause: "NULL for a column that takes none"})
		}
	}
}

// refuse adds row i to refused, quoting its value.
func (c *Converter) refuse(v *Vector, i int, p problem, refused *Refusals) {
	if refused.Has(i) {
		return
	}
	refused.Add(RowError{Index: i, Column: c.to.Name, Code: p.code(), Cause: c.explain(v, i, p)})
}
