package orc

import (
	"bytes"
	"encoding/binary"
	"math"
	"math/bits"
	"unicode/utf8"

	"google.golang.org/protobuf/encoding/protowire"
)

// Statistics describe the values of a column in a file, a stripe or a row group. Files of old
// writers may lack them.
type Statistics struct {
	// Values counts the values that are not NULL.
	Values int64
	// HasNull says that there may be NULLs.
	HasNull bool
	// HasRange says that the smallest and the largest value are known: as MinInt and MaxInt for
	// integers, dates (days) and timestamps (milliseconds), as MinFloat and MaxFloat for float and
	// double, and as MinText and MaxText for decimals and texts. Long texts are shortened, so that all
	// values are still between the two.
	HasRange           bool
	MinInt, MaxInt     int64
	MinFloat, MaxFloat float64
	MinText, MaxText   string
	// HasSum says that the sum is known: of integers, the bytes of texts and binaries, and the number
	// of values that are true in SumInt, of float and double in SumFloat, of decimals in SumText.
	HasSum   bool
	SumInt   int64
	SumFloat float64
	SumText  string
}

// maxStatisticsText is the number of bytes that statistics keep of a text.
const maxStatisticsText = 1024

// collector collects the statistics of values.
type collector struct {
	typ     *Type
	values  int64
	hasNull bool
	some    bool // min and max are set
	minInt  int64
	maxInt  int64
	minHigh int64 // upper 64 bits of decimals
	maxHigh int64
	sumLow  uint64
	sumHigh int64
	lost    bool // the sum is too large
	minText []byte
	maxText []byte
	// The first 8 bytes of the texts decide most comparisons.
	minHead, maxHead   uint64
	minFloat, maxFloat float64
	sumFloat           float64
	notNumber          bool // there was a NaN, which minFloat and maxFloat leave out
}

func (c *collector) reset() {
	*c = collector{typ: c.typ, minText: c.minText[:0], maxText: c.maxText[:0]}
}

func (c *collector) ints(v []int64) {
	if len(v) == 0 {
		return
	}
	low, high := v[0], v[0]
	sumLow, sumHigh := c.sumLow, c.sumHigh
	for _, x := range v {
		low, high = min(low, x), max(high, x)
		var carry uint64
		sumLow, carry = bits.Add64(sumLow, uint64(x), 0)
		sumHigh += x>>63 + int64(carry)
	}
	c.sumLow, c.sumHigh = sumLow, sumHigh
	c.rangeOf(low, high)
}

func (c *collector) rangeOf(low, high int64) {
	if !c.some {
		c.minInt, c.maxInt, c.some = low, high, true
		return
	}
	c.minInt, c.maxInt = min(c.minInt, low), max(c.maxInt, high)
}

func (c *collector) decimal(low uint64, high int64) {
	c.decimalRange(low, high)
	c.decimalSum(low, high)
}

func (c *collector) decimalRange(low uint64, high int64) {
	if !c.some {
		c.minInt, c.maxInt, c.minHigh, c.maxHigh, c.some = int64(low), int64(low), high, high, true
		return
	}
	if high < c.minHigh || high == c.minHigh && low < uint64(c.minInt) {
		c.minInt, c.minHigh = int64(low), high
	}
	if high > c.maxHigh || high == c.maxHigh && low > uint64(c.maxInt) {
		c.maxInt, c.maxHigh = int64(low), high
	}
}

func (c *collector) decimalSum(low uint64, high int64) {
	sum, carry := bits.Add64(c.sumLow, low, 0)
	upper := c.sumHigh + high + int64(carry)
	if (c.sumHigh^upper)&(high^upper) < 0 {
		c.lost = true
	}
	c.sumLow, c.sumHigh = sum, upper
}

func (c *collector) floats(v []float64) {
	for _, x := range v {
		c.sumFloat += x
		switch {
		case x != x:
			c.notNumber = true
		case !c.some:
			c.minFloat, c.maxFloat, c.some = x, x, true
		case x < c.minFloat:
			c.minFloat = x
		case x > c.maxFloat:
			c.maxFloat = x
		}
	}
}

// headOf returns the first 8 bytes of a text, so that a smaller number is a smaller text.
func headOf(p []byte) uint64 {
	if len(p) >= 8 {
		return binary.BigEndian.Uint64(p)
	}
	var h uint64
	for i, b := range p {
		h |= uint64(b) << (56 - 8*i)
	}
	return h
}

// text takes the smallest and largest text; it does not count bytes.
func (c *collector) text(p []byte) {
	p = p[:min(len(p), maxStatisticsText+1)] // one more byte tells that it is too long
	head := headOf(p)
	if !c.some {
		c.minText, c.maxText = append(c.minText[:0], p...), append(c.maxText[:0], p...)
		c.minHead, c.maxHead, c.some = head, head, true
		return
	}
	if head < c.minHead || head == c.minHead && bytes.Compare(p, c.minText) < 0 {
		c.minText, c.minHead = append(c.minText[:0], p...), head
	}
	if head > c.maxHead || head == c.maxHead && bytes.Compare(p, c.maxText) > 0 {
		c.maxText, c.maxHead = append(c.maxText[:0], p...), head
	}
}

// length counts bytes of texts or binaries, or values that are true.
func (c *collector) length(n int64) {
	var carry uint64
	c.sumLow, carry = bits.Add64(c.sumLow, uint64(n), 0)
	c.sumHigh += int64(carry)
}

// merge adds the values of o, which belongs to the same column.
func (c *collector) merge(o *collector) {
	c.values += o.values
	c.hasNull = c.hasNull || o.hasNull
	c.notNumber = c.notNumber || o.notNumber
	c.lost = c.lost || o.lost
	c.sumFloat += o.sumFloat
	switch c.typ.Kind {
	case Decimal:
		if o.some {
			c.decimalRange(uint64(o.minInt), o.minHigh)
			c.decimalRange(uint64(o.maxInt), o.maxHigh)
		}
		c.decimalSum(o.sumLow, o.sumHigh)
		return
	case String, Varchar, Char:
		if o.some {
			c.text(o.minText)
			c.text(o.maxText)
		}
	case Float, Double:
		if o.some {
			if !c.some {
				c.minFloat, c.maxFloat, c.some = o.minFloat, o.maxFloat, true
			}
			c.minFloat, c.maxFloat = min(c.minFloat, o.minFloat), max(c.maxFloat, o.maxFloat)
		}
		return
	default:
		if o.some {
			c.rangeOf(o.minInt, o.maxInt)
		}
	}
	var carry uint64
	c.sumLow, carry = bits.Add64(c.sumLow, o.sumLow, 0)
	c.sumHigh += o.sumHigh + int64(carry)
}

// sumFits says that the sum is within 64 bits.
func (c *collector) sumFits() bool { return c.sumHigh == int64(c.sumLow)>>63 }

// Field numbers of ColumnStatistics and of the messages in it.
const (
	statisticsValues     = 1
	statisticsInt        = 2
	statisticsDouble     = 3
	statisticsString     = 4
	statisticsBucket     = 5
	statisticsDecimal    = 6
	statisticsDate       = 7
	statisticsBinary     = 8
	statisticsTimestamp  = 9
	statisticsHasNull    = 10
	statisticsCollection = 12

	fieldMin = 1
	fieldMax = 2
	fieldSum = 3
)

// append appends the message ColumnStatistics.
func (c *collector) append(to []byte) []byte {
	to = appendVarint(to, statisticsValues, uint64(c.values))
	var part []byte
	number := protowire.Number(0)
	switch c.typ.Kind {
	case Boolean:
		number = statisticsBucket
		part = appendBytes(part, 1, protowire.AppendVarint(nil, c.sumLow))
	case Byte, Short, Int, Long:
		number = statisticsInt
		if c.some {
			part = appendSigned(part, fieldMin, c.minInt)
			part = appendSigned(part, fieldMax, c.maxInt)
		}
		if c.sumFits() {
			part = appendSigned(part, fieldSum, int64(c.sumLow))
		}
	case Float, Double:
		number, part = statisticsDouble, c.appendFloats(part)
	case String, Varchar, Char:
		part, number = c.appendText(part)
	case Decimal:
		number = statisticsDecimal
		if c.some {
			part = appendBytes(part, fieldMin, AppendDecimal(nil, c.minInt, c.minHigh, c.typ.Scale))
			part = appendBytes(part, fieldMax, AppendDecimal(nil, c.maxInt, c.maxHigh, c.typ.Scale))
		}
		if !c.lost && fitsDigits(c.sumLow, c.sumHigh, MaxPrecision) {
			part = appendBytes(part, fieldSum, AppendDecimal(nil, int64(c.sumLow), c.sumHigh, c.typ.Scale))
		}
	case Date:
		number = statisticsDate
		if c.some {
			part = appendSigned(part, fieldMin, c.minInt)
			part = appendSigned(part, fieldMax, c.maxInt)
		}
	case Binary:
		number = statisticsBinary
		if c.sumFits() {
			part = appendSigned(part, 1, int64(c.sumLow))
		}
	case Timestamp, TimestampInstant:
		number = statisticsTimestamp
		var low, high int64
		if c.some {
			// Milliseconds: older readers compare them without the digits beyond.
			low, high = floorDiv(c.minInt, 1000), -floorDiv(-c.maxInt, 1000)
		}
		// Hive before 2.3 knows only the first pair. Hive 1.2 fails to filter without it, even if all values
		// are NULL. It takes that pair for instants in its own zone, so the range is wide enough for every zone.
		const day = 24 * 60 * 60 * 1000
		part = appendSigned(appendSigned(part, fieldMin, low-day), fieldMax, high+day)
		if c.some {
			part = appendSigned(appendSigned(part, 3, low), 4, high)
		}
	case List, Map:
		number = statisticsCollection
		if c.some {
			part = appendVarint(part, fieldMin, uint64(c.minInt))
			part = appendVarint(part, fieldMax, uint64(c.maxInt))
		}
		part = appendVarint(part, fieldSum, c.sumLow)
	}
	if number != 0 {
		to = appendBytes(to, number, part)
	}
	if c.hasNull {
		return appendVarint(to, statisticsHasNull, 1)
	}
	return appendVarint(to, statisticsHasNull, 0)
}

func (c *collector) appendFloats(part []byte) []byte {
	if c.some || c.notNumber {
		low, high := c.minFloat, c.maxFloat
		// New readers see a NaN in the sum, and then skip no rows. Hive 2 compares with the range, and sorts NaN after infinity.
		// The range cannot be left out, because orc-core fails without it.
		if c.notNumber {
			low, high = math.Inf(-1), math.NaN()
		}
		if low == 0 {
			low = math.Copysign(0, -1) // Java sorts -0 before 0
		}
		if high == 0 {
			high = 0 // not -0
		}
		part = appendDouble(part, fieldMin, low)
		part = appendDouble(part, fieldMax, high)
	}
	return appendDouble(part, fieldSum, c.sumFloat)
}

func (c *collector) appendText(part []byte) ([]byte, protowire.Number) {
	if c.some {
		low, okLow := lowerBound(c.minText)
		high, okHigh := upperBound(c.maxText)
		if !okLow || !okHigh {
			return nil, 0
		}
		part = appendBytes(part, fieldMin, low)
		part = appendBytes(part, fieldMax, high)
	}
	if c.sumFits() {
		part = appendSigned(part, fieldSum, int64(c.sumLow))
	}
	return part, statisticsString
}

// lowerBound shortens a text. The result is not after it.
func lowerBound(p []byte) ([]byte, bool) {
	if len(p) > maxStatisticsText {
		p = p[:maxStatisticsText]
		for len(p) > 0 && !utf8.Valid(p) && len(p) > maxStatisticsText-utf8.UTFMax {
			p = p[:len(p)-1]
		}
	}
	return p, utf8.Valid(p)
}

// upperBound shortens a text. The result is not before it.
func upperBound(p []byte) ([]byte, bool) {
	short, ok := lowerBound(p)
	if !ok || len(short) == len(p) {
		return short, ok
	}
	for len(short) > 0 {
		last, size := utf8.DecodeLastRune(short)
		short = short[:len(short)-size]
		next := last + 1
		if next == 0xD800 { // the code points of surrogates are no characters
			next = 0xE000
		}
		if next <= utf8.MaxRune {
			return utf8.AppendRune(bytes.Clone(short), next), true
		}
	}
	return nil, false
}

func floorDiv(a, b int64) int64 {
	q := a / b
	if a%b < 0 {
		q--
	}
	return q
}
