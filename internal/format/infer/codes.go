package infer

import (
	"bytes"
	"net/netip"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/format/textfile"
)

// maxFractions limits the different values of a column that codes compares.
const maxFractions = 1000

// codes looks for values that only look like numbers: the sections 1.1 and 1.10, or addresses.
type codes struct {
	// fractions has the first different values with a point, as their digits after it by those before it.
	fractions map[string][]string
	count     int
	// leastScale is the least number of digits after a point, and paddedScale the largest of the values that end with 0.
	leastScale, paddedScale int
	// isNoSection says that a value has a sign, or a part such as 05.
	isNoSection bool
	isNoAddress bool
	// hasShort says that a value is too short for two thousands separators.
	hasShort bool
}

func (c *codes) add(text []byte, origin Origin) {
	if !c.isNoAddress {
		_, err := netip.ParseAddr(string(text))
		c.isNoAddress = err != nil
	}
	c.hasShort = c.hasShort || len(text) < len("1.234.567")
	whole, fraction, _ := bytes.Cut(text, []byte("."))
	if origin == Literal || len(fraction) == 0 || textfile.CountDigits(fraction) < len(fraction) {
		return
	}
	c.isNoSection = c.isNoSection || textfile.CountDigits(whole) < len(whole) || len(fraction) > 1 && fraction[0] == '0'
	if c.leastScale == 0 || len(fraction) < c.leastScale {
		c.leastScale = len(fraction)
	}
	if fraction[len(fraction)-1] == '0' {
		c.paddedScale = max(c.paddedScale, len(fraction))
	}
	if c.count == maxFractions {
		return
	}
	known := c.fractions[string(whole)]
	if slices.Contains(known, string(fraction)) {
		return
	}
	if c.fractions == nil {
		c.fractions = map[string][]string{}
	}
	c.fractions[string(whole)], c.count = append(known, string(fraction)), c.count+1
}

// zerosMayCount reports whether a value ends with a zero that does not fill it to the length of the others.
func (c *codes) zerosMayCount() bool { return c.paddedScale > c.leastScale }

// zerosCount reports whether two different values are the same number, or follow each other as 3.9 and 3.10 do.
func (c *codes) zerosCount() bool {
	if !c.zerosMayCount() {
		return false
	}
	for _, fractions := range c.fractions {
		for _, padded := range fractions {
			if !strings.HasSuffix(padded, "0") {
				continue
			}
			for _, other := range fractions {
				if len(other) < len(padded) && (!c.isNoSection || strings.TrimRight(other, "0") == strings.TrimRight(padded, "0")) {
					return true
				}
			}
		}
	}
	return false
}

// maxCodeBytes is longer than a UUID.
const maxCodeBytes = 40

// isOtherCode reports whether a text has digits among letters or dashes, as A-1, 10115-2 and SW1A 1AA have.
// A number with a word, such as 12 pcs, is no code.
func isOtherCode(text []byte) bool {
	if len(text) > maxCodeBytes {
		return false
	}
	var hasDigit, hasOther, hasSpace, hasLowerCase bool
	for _, c := range bytes.TrimPrefix(text, []byte("-")) {
		switch {
		case c-'0' <= 9:
			hasDigit = true
		case c == '.' || c == ',' || c == ':':
			return false
		case c == ' ':
			hasSpace = true
		case c != '\'':
			hasOther = true
			hasLowerCase = hasLowerCase || c >= 'a'
		}
	}
	return hasDigit && hasOther && (!hasSpace || !hasLowerCase)
}
