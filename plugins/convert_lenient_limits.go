package plugins

import (
	"strings"
	"unicode/utf8"
)

// applyRules sets up the conversions of to.Rules.
func (c *Converter) applyRules(from, to Column) {
	if _, native := ruleOf(from.Kind, to.Kind); !native {
		c.lenient = lenientOfExtraPair(from, to)
	}
	if c.lenient == nil {
		c.lenient = lenientOf(from, to)
	}
	if text := ownText(from, to); text != nil {
		c.convert, c.own = text, true
	}
	if from.Kind == KindFloat32 && to.Kind == KindFloat64 && !to.Rules.IsOlder() {
		c.convert = widenByText
	}
	if c.convert == nil && c.limited && isFractional(to.Kind) {
		c.convert = keepInt // fractions are rounded in a copy: the original may have to be shown
	}
}

// microsTo2000 lie between 1970 and 2000, from which PostgreSQL counts.
const microsTo2000 = 946_684_800 * microsPerSecond

// fitTime brings a time to the digits of a second that the target keeps: MySQL and
// PostgreSQL round, MariaDB and text files cut.
func (c *Converter) fitTime(x int64, kind Kind) (fitting int64, change string) {
	if !c.limited || c.limits.quantum == 0 || x%c.limits.quantum == 0 {
		return x, ""
	}
	quantum := c.limits.quantum
	const rounded, cut = "fraction of a second rounded", "fraction of a second cut"
	switch _, system := c.to.Rules.parts(); {
	case system == mysqlSystem && kind != KindTime:
		return floorDiv(x+quantum/2, quantum) * quantum, rounded
	case system == postgresqlSystem && kind != KindTime:
		return awayFromZero(x-microsTo2000, quantum) + microsTo2000, rounded
	case system == mysqlSystem || system == postgresqlSystem:
		return awayFromZero(x, quantum), rounded
	case kind == KindTime:
		return x / quantum * quantum, cut
	}
	return floorDiv(x, quantum) * quantum, cut
}

// adjustTime applies fitTime to value i in place, and records the change.
func (c *Converter) adjustTime(v *Vector, i int, refused *Refusals) {
	before := rawText(v, i, c.from.Scale)
	var change string
	v.Ints[i], change = c.fitTime(v.Ints[i], v.Kind)
	if a := refused.Adjust(i, c.to.Name, change); a != nil {
		a.Show(before, rawText(v, i, c.to.Scale))
	}
}

// awayFromZero rounds to a multiple of quantum, halves away from zero.
func awayFromZero(x, quantum int64) int64 {
	if x < 0 {
		return (x - quantum/2) / quantum * quantum
	}
	return (x + quantum/2) / quantum * quantum
}

// onlySpaces reports whether only spaces follow the first length characters. Databases cut
// such spaces in every mode.
func onlySpaces(text []byte, length int) bool {
	return len(text[cutAt(text, length):]) == countSpaces(text[cutAt(text, length):])
}

func countSpaces(text []byte) int {
	n := 0
	for n < len(text) && text[n] == ' ' {
		n++
	}
	return n
}

// cutAt returns where the first length characters of a text end.
func cutAt(text []byte, length int) int {
	at := 0
	for ; length > 0 && at < len(text); length-- {
		_, size := utf8.DecodeRune(text[at:])
		at += size
	}
	return at
}

// cutSpaces shortens texts that are too long only because of trailing spaces.
func (c *Converter) cutSpaces(v *Vector, refused *Refusals) {
	var cut Vector // such columns are rare
	cut.Reset(v.Kind)
	for i := range v.Len() {
		if v.IsNull(i) {
			cut.AppendNull()
			continue
		}
		text := v.Bytes(i)
		at := cutAt(text, c.to.Length)
		if at == len(text) || refused.Has(i) {
			cut.AppendBytes(text)
			continue
		}
		cut.AppendBytes(text[:at])
		if a := refused.Adjust(i, c.to.Name, "spaces at the end cut"); a != nil {
			a.Show(text, text[:at])
		}
	}
	*v = cut
}

// lenientText is lossyText for the rules of another tool: what it changes, and what it
// refuses.
func lenientText(from, to Column, risk func(from, to Column) string) string {
	var parts, refused []string
	changed := changes(from, to)
	if changed != "" {
		parts = append(parts, changed)
	}
	_, limited := limitsOf(from, to)
	if limited && isFractional(to.Kind) {
		parts = append(parts, "rounds or cuts "+limitText(to))
		limited = false
	}
	if from.Nullable && !to.Nullable {
		refused = append(refused, "NULL")
	}
	_, native := ruleOf(from.Kind, to.Kind)
	if risk != nil && (changed == "" || to.Kind == KindDecimal || !native) {
		if text := risk(from, to); text != "" && !(to.Kind == KindDecimal && wholeFits(from, to)) {
			refused = append(refused, text)
		}
	}
	if limited {
		refused = append(refused, limitText(to))
	}
	if len(refused) > 0 {
		parts = append(parts, "refuses "+strings.Join(refused, ", "))
	}
	return strings.Join(parts, "; ")
}

// wholeFits reports whether the digits before the point of every decimal of from fit to.
func wholeFits(from, to Column) bool {
	return from.Kind == KindDecimal && from.Precision > 0 && (to.Precision == 0 || from.Precision-from.Scale < to.Precision-to.Scale)
}
