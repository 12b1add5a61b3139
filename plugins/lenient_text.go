package plugins

import (
	"math"
	"strconv"
)

// ownText returns how the tool writes values as text where that differs from the
// canonical text; nil if it does not.
func ownText(from, to Column) func(c *Converter, dst, src *Vector, i int) problem {
	dialect, system := to.Rules.parts()
	switch {
	case to.Rules == "" || to.Kind != KindString || to.Bits != 0:
	case from.Bits == 1 && dialect == DialectDataX:
		return bitToText
	case from.Kind == KindDatetime || from.Kind == KindTimestamp:
		return func(c *Converter, dst, src *Vector, i int) problem {
			wall := src.Ints[i]
			if src.Kind == KindTimestamp {
				wall = c.clock.wall(wall)
			}
			scale := neededScale(wall)
			if dialect == DialectFlinkX && system == textSystem {
				scale = max(scale, 3)
			}
			dst.Data = appendDatetime(dst.Data, wall, scale)
			dst.EndValue()
			return fine
		}
	case from.Kind == KindTime:
		return func(_ *Converter, dst, src *Vector, i int) problem {
			dst.Data = appendTime(dst.Data, src.Ints[i], neededScale(src.Ints[i]))
			dst.EndValue()
			return fine
		}
	case (from.Kind == KindFloat32 || from.Kind == KindFloat64) && dialect == DialectFlinkX && system == textSystem:
		return javaFloat
	}
	return nil
}

// bitToText writes a BIT(1) as true or false.
func bitToText(_ *Converter, dst, src *Vector, i int) problem {
	set := false
	if src.InData() {
		set = string(src.Bytes(i)) == "1"
	} else {
		set = src.Ints[i] != 0
	}
	dst.Data = strconv.AppendBool(dst.Data, set)
	dst.EndValue()
	return fine
}

// javaFloat writes a float as Java's Double.toString and Float.toString do: 100.0 and
// 1.0E10.
func javaFloat(_ *Converter, dst, src *Vector, i int) problem {
	bits := 64
	if src.Kind == KindFloat32 {
		bits = 32
	}
	dst.Data = appendJavaFloat(dst.Data, src.Floats[i], bits)
	dst.EndValue()
	return fine
}

func appendJavaFloat(dst []byte, x float64, bits int) []byte {
	abs := math.Abs(x)
	if math.IsNaN(x) || math.IsInf(x, 0) {
		return appendFloat(dst, x, bits)
	}
	start := len(dst)
	if abs == 0 || abs >= 1e-3 && abs < 1e7 {
		dst = strconv.AppendFloat(dst, x, 'f', -1, bits)
		for _, c := range dst[start:] {
			if c == '.' {
				return dst
			}
		}
		return append(dst, ".0"...)
	}
	// 1.5e+10 becomes 1.5E10, 1e-05 becomes 1.0E-5.
	text := strconv.AppendFloat(nil, x, 'e', -1, bits)
	mantissa, point := 0, false
	for text[mantissa] != 'e' {
		point = point || text[mantissa] == '.'
		mantissa++
	}
	dst = append(dst, text[:mantissa]...)
	if !point {
		dst = append(dst, ".0"...)
	}
	dst = append(dst, 'E')
	exponent, _ := strconv.Atoi(string(text[mantissa+1:])) // strconv wrote it
	return strconv.AppendInt(dst, int64(exponent), 10)
}
