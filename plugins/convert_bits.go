package plugins

// The conversions between numbers and strings of bits (Column.Bits). A string of
// bits is a text such as 00000101, which is 5 and not 101.

// bitRule returns the rule for two columns of which one holds strings of bits, and
// the given one for all others.
func bitRule(from, to Column, r rule, ok bool) (rule, bool) {
	fromBits, toBits := from.Bits != 0 && from.Kind == KindString, to.Bits != 0 && to.Kind == KindString
	switch {
	case fromBits && !toBits && to.Kind == KindJSON:
		return rule{convert: bitsToJSON}, ok
	case fromBits && !toBits && isNumber(to.Kind):
		return bitsToNumber(to), true
	case toBits && !fromBits && isNumber(from.Kind):
		return numberToBits(from, to), true
	case to.Bits == 1 && !toBits && from.Kind == KindString && ok:
		return textToBit(r), true
	}
	return r, ok
}

// textToBit takes true and false for one bit, too: text files of DataX jobs hold it so.
func textToBit(r rule) rule {
	number := r.convert
	r.convert = func(c *Converter, dst, src *Vector, i int) problem {
		x, err := parseBool(string(src.Bytes(i)))
		if err != nil {
			return number(c, dst, src, i)
		}
		dst.AppendInt(x)
		return fine
	}
	return r
}

func isNumber(k Kind) bool { return k >= KindBool && k <= KindDecimal }

func bitsToJSON(_ *Converter, dst, src *Vector, i int) problem {
	dst.Data = append(append(append(dst.Data, '"'), src.Bytes(i)...), '"')
	dst.EndValue()
	return fine
}

// bitsToNumber converts as a uint64 of the same bits does.
func bitsToNumber(to Column) rule {
	next := conversions[KindUint64][to.Kind].convert
	var number Vector
	return rule{risk: always("bit strings that are too large"), convert: func(c *Converter, dst, src *Vector, i int) problem {
		x, p := parseBits(src.Bytes(i))
		switch {
		case p != fine:
			return p
		case next == nil:
			dst.AppendInt(int64(x))
			return fine
		}
		number.Reset(KindUint64)
		number.AppendInt(int64(x))
		return next(c, dst, &number, 0)
	}}
}

func parseBits(text []byte) (x uint64, p problem) {
	for _, c := range text {
		switch {
		case c != '0' && c != '1':
			return 0, noForm
		case x>>63 != 0:
			return 0, outside
		}
		x = x<<1 | uint64(c-'0')
	}
	return x, fine
}

// numberToBits writes a number as a bit string of the target's width. If that is variable,
// it uses the source's width, or as many digits as the number needs.
func numberToBits(from, to Column) rule {
	next := conversions[from.Kind][KindUint64].convert
	var number Vector
	width := 1
	switch {
	case to.Bits > 0:
		width = to.Bits
	case from.Bits > 0:
		width = from.Bits
	}
	return rule{risk: always("numbers that have no such bit string"), convert: func(c *Converter, dst, src *Vector, i int) problem {
		bits := uint64(0)
		if next == nil {
			bits = uint64(src.Ints[i])
		} else {
			number.Reset(KindUint64)
			if p := next(c, &number, src, i); p != fine {
				return p
			}
			bits = uint64(number.Ints[0])
		}
		if to.Bits > 0 && to.Bits < 64 && bits>>to.Bits != 0 {
			return outside
		}
		digits := width
		for digits < 64 && bits>>digits != 0 {
			digits++
		}
		for at := digits - 1; at >= 0; at-- {
			dst.Data = append(dst.Data, '0'+byte(bits>>at&1)) // a shift by 64 or more gives 0
		}
		dst.EndValue()
		return fine
	}}
}
