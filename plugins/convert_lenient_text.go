package plugins

import (
	"bytes"
	"math"
	"slices"
	"strconv"
	"time"
)

// ownText returns how the tool writes values as text where that differs from the
// canonical text; nil if it does not.
func ownText(from, to Column) func(c *Converter, dst, src *Vector, i int) problem {
	dialect, system := to.Rules.parts()
	_, source := from.Rules.parts()
	isFloat, isField := isFloat(from.Kind), to.Rules == DataXField || to.Rules == DataXNumber
	flinkXToMySQL := dialect == DialectFlinkX && (system == mysqlSystem || system == mariadbSystem) && !to.Rules.IsOlder()
	switch {
	case to.Rules == "" || to.Kind != KindString || to.Bits != 0:
	case from.Kind == KindString && to.Rules == DataXNumber:
		return numberText
	case from.Bits == 1 && dialect == DialectDataX:
		return bitToText
	case (from.Kind == KindDate || isFractional(from.Kind)) && dialect == DialectFlinkX && system == postgresqlSystem && from.Rules != FlinkXConstant && !to.Rules.IsOlder():
		return withOffset
	case from.Kind == KindDatetime || from.Kind == KindTimestamp:
		return func(c *Converter, dst, src *Vector, i int) problem {
			wall := src.Ints[i]
			if src.Kind == KindTimestamp {
				wall = c.clock.wall(wall)
			}
			scale := neededScale(wall)
			if dialect == DialectFlinkX && system == textSystem {
				scale = max(scale, 3)
			} else if flinkXToMySQL && scale > 0 {
				scale = 6
			}
			dst.Data = appendDatetime(dst.Data, wall, scale)
			if isField && scale > 0 {
				dst.Data = bytes.TrimRight(dst.Data, "0")
			}
			dst.EndValue()
			return fine
		}
	case from.Kind == KindTime:
		return func(_ *Converter, dst, src *Vector, i int) problem {
			dst.Data = appendTime(dst.Data, src.Ints[i], neededScale(src.Ints[i]))
			dst.EndValue()
			return fine
		}
	case isFloat && dialect == DialectFlinkX && system == postgresqlSystem && !to.Rules.IsOlder():
		return serverFloat(system, Column{Kind: from.Kind})
	case isFloat && flinkXToMySQL:
		return serverFloat(mysqlSystem, Column{Kind: from.Kind})
	case from.Kind == KindBool && flinkXToMySQL:
		return func(_ *Converter, dst, src *Vector, i int) problem {
			dst.AppendString(strconv.FormatInt(src.Ints[i], 10))
			return fine
		}
	case isFloat && dialect == DialectDataX && (source == mysqlSystem || source == postgresqlSystem):
		return serverFloat(source, from)
	case isFloat && (isField || dialect == DialectFlinkX && system == textSystem), from.Kind == KindDecimal && (isField || from.Rules == FlinkXHiveDecimal):
		return javaNumber
	case from.Kind == KindDecimal && dialect == DialectFlinkX && system == textSystem && mayNeedExponent(from) && !to.Rules.IsOlder():
		return bigDecimal
	}
	return nil
}

// withOffset writes dates and times as PostgreSQL's JDBC driver sends them: 2024-01-02 +08 and
// 03:04:05.5+08. It leaves out an offset for which the column is too short; FlinkX loses that row.
func withOffset(c *Converter, dst, src *Vector, i int) problem {
	start, wall, p := len(dst.Data), src.Ints[i], fine
	switch src.Kind {
	case KindDate:
		if wall, p = midnight(wall); p != fine {
			return p
		}
		dst.Data = AppendText(dst.Data, src, i, 0)
	case KindTime:
		dst.Data = appendTime(dst.Data, wall, neededScale(wall))
	case KindTimestamp:
		wall = c.clock.wall(wall)
		fallthrough
	default:
		dst.Data = appendDatetime(dst.Data, wall, neededScale(wall))
	}
	if neededScale(wall) > 0 {
		dst.Data = bytes.TrimRight(dst.Data, "0")
	}
	end, instant := len(dst.Data), src.Ints[i]
	if src.Kind != KindTimestamp {
		var exists bool
		if instant, exists = c.clock.instant(wall); !exists { // the clock skips this time
			instant = wall - microsPerDay
		}
	}
	if src.Kind == KindDate {
		dst.Data = append(dst.Data, ' ')
	}
	dst.Data = time.UnixMicro(instant).In(c.clock.zone).AppendFormat(dst.Data, "-07:00")
	if dst.Data = bytes.TrimSuffix(dst.Data, []byte(":00")); c.to.Length > 0 && len(dst.Data)-start > c.to.Length {
		dst.Data = dst.Data[:end]
	}
	dst.EndValue()
	return fine
}

// plainPlaces is the last place at which the first digit of a BigDecimal needs no exponent.
const plainPlaces = 6

// mayNeedExponent reports whether FlinkX has a BigDecimal with more than plainPlaces for the column.
// It keeps the decimals of files and constants as texts.
func mayNeedExponent(c Column) bool {
	isText := c.Rules == FlinkXField || c.Rules == FlinkXConstant || c.Rules == RulesOf(DialectFlinkX, textSystem)
	return !isText && (c.Precision == 0 || c.Scale > plainPlaces)
}

// bigDecimal writes a decimal as Java does: 0.0000001200 is 1.200E-7, and 0.0000000000 is 0E-10.
func bigDecimal(_ *Converter, dst, src *Vector, i int) problem {
	text := src.Bytes(i)
	unsigned := bytes.TrimPrefix(text, []byte("-"))
	fraction, isSmall := bytes.CutPrefix(unsigned, []byte("0."))
	place := min(len(fraction)-len(bytes.TrimLeft(fraction, "0"))+1, len(fraction))
	if !isSmall || place <= plainPlaces {
		dst.AppendBytes(text)
		return fine
	}
	dst.Data = append(append(dst.Data, text[:len(text)-len(unsigned)]...), fraction[place-1])
	if place < len(fraction) {
		dst.Data = append(append(dst.Data, '.'), fraction[place:]...)
	}
	dst.Data = strconv.AppendInt(append(dst.Data, 'E'), int64(-place), 10)
	dst.EndValue()
	return fine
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

// javaNumber writes floats and decimals with AppendJavaNumber.
func javaNumber(_ *Converter, dst, src *Vector, i int) problem {
	dst.Data = AppendJavaNumber(dst.Data, src, i)
	dst.EndValue()
	return fine
}

// AppendJavaNumber appends a float as Java writes it (100.0, 1.0E10), or a decimal as Hive does, without zeros at its end.
func AppendJavaNumber(dst []byte, v *Vector, i int) []byte {
	if v.InData() {
		text := v.Bytes(i)
		if v.Kind == KindDecimal && bytes.IndexByte(text, '.') >= 0 {
			text = bytes.TrimSuffix(bytes.TrimRight(text, "0"), []byte("."))
		}
		return append(dst, text...)
	}
	return appendJavaFloat(dst, v.Floats[i], bitSizeOf(v.Kind))
}

func bitSizeOf(kind Kind) int {
	if kind == KindFloat32 {
		return 32
	}
	return 64
}

// serverFloat returns how a database prints a column of floats.
func serverFloat(system string, from Column) func(c *Converter, dst, src *Vector, i int) problem {
	bits := bitSizeOf(from.Kind)
	return func(_ *Converter, dst, src *Vector, i int) problem {
		x := src.Floats[i]
		switch abs := math.Abs(x); {
		case math.IsNaN(x) || math.IsInf(x, 0):
			dst.Data = appendFloat(dst.Data, x, bits)
		case from.Precision > 0: // DOUBLE(10,2) of MySQL
			dst.Data = strconv.AppendFloat(dst.Data, x, 'f', from.Scale, 64)
		case system == postgresqlSystem && abs != 0 && (abs < 1e-4 && float32(abs) != 1e-4 || abs >= 1e15 || bits == 32 && abs >= 1e6):
			dst.Data = strconv.AppendFloat(dst.Data, x, 'e', -1, bits)
		case system == mysqlSystem && abs != 0 && (abs < 1e-15 || abs >= 1e15 && x == math.Trunc(x)):
			mantissa, exponent, _ := bytes.Cut(strconv.AppendFloat(nil, x, 'e', -1, bits), []byte("e"))
			dst.Data = append(append(append(dst.Data, mantissa...), 'e'), bytes.TrimPrefix(exponent, []byte("+"))...)
		default:
			dst.Data = strconv.AppendFloat(dst.Data, x, 'f', -1, bits)
		}
		dst.EndValue()
		return fine
	}
}

// numberText keeps the text of a number as it is. An empty text is NULL.
func numberText(c *Converter, dst, src *Vector, i int) problem {
	text := bytes.TrimSpace(src.Bytes(i))
	if len(text) == 0 {
		dst.AppendNull()
		return fine
	}
	if _, ok := splitDecimal(text, &c.digits); !ok {
		c.parsed.Reset(KindFloat64)
		if p := problemOf(parseInto(&c.parsed, text)); p != fine {
			return p
		}
	}
	dst.AppendBytes(text)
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
		if slices.Contains(dst[start:], '.') {
			return dst
		}
		return append(dst, ".0"...)
	}
	if abs >= 1e7 && abs < 1<<63 && x == math.Trunc(x) {
		return appendJavaWhole(dst, x, bits)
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

// appendJavaWhole writes a large whole float as Java 8 does. That is not always the shortest text:
// Java rounds the exact value, and only drops the digits that are below a quarter of the float's step.
func appendJavaWhole(dst []byte, x float64, bits int) []byte {
	if x < 0 {
		dst, x = append(dst, '-'), -x
	}
	significant := 53
	if bits == 32 {
		significant = 24
	}
	unit := uint64(1)
	for quarter := math.Ldexp(1, math.Ilogb(x)-significant-1); float64(unit*10) <= quarter; {
		unit *= 10
	}
	var buffer [20]byte
	digits := strconv.AppendUint(buffer[:0], (uint64(x)+unit/2)/unit*unit, 10)
	dst = append(dst, digits[0], '.', digits[1])
	dst = append(append(dst, bytes.TrimRight(digits[2:], "0")...), 'E')
	return strconv.AppendInt(dst, int64(len(digits)-1), 10)
}
