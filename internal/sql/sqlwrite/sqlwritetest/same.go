package sqlwritetest

import (
	"encoding/hex"
	"encoding/json"
	"fmt"
	"math/big"
	"reflect"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/plugins"
)

// same reports whether stored equals the source value, even if the types differ: 1.50 equals 1.5, a
// date equals its midnight, and CHAR padding is ignored.
func same(source plugins.Column, value string, target plugins.Column, stored string) bool {
	value = textOf(source, value)
	if target.Kind == plugins.KindBytes {
		stored = decoded(hex.DecodeString(strings.TrimPrefix(stored, `\x`)))
		return value == stored || strings.HasPrefix(target.SourceType, "binary(") && strings.TrimRight(value, "\x00") == strings.TrimRight(stored, "\x00")
	}
	value, stored = strings.TrimRight(value, " "), strings.TrimRight(stored, " ")
	if value == stored {
		return true
	}
	if fromBits, toBits := source.Kind == plugins.KindString && source.Bits != 0, target.Kind == plugins.KindString && target.Bits != 0; fromBits != toBits && target.Kind != plugins.KindJSON {
		if fromBits {
			value = base10(value)
		} else if source.Kind != plugins.KindString {
			stored = base10(stored)
		}
	}
	if source.Kind == plugins.KindString && target.Kind == plugins.KindString {
		return clock(value) == clock(stored)
	}
	if target.Kind == plugins.KindJSON && strings.Trim(stored, `"`) == value {
		return true
	}
	if x, y, ok := numbers(value, stored); ok {
		return x.Cmp(y) == 0 || isFloat(source, target) && nearest(value) == nearest(stored)
	}
	var v, w any
	return clock(value) == clock(stored) || json.Unmarshal([]byte(value), &v) == nil && json.Unmarshal([]byte(stored), &w) == nil && reflect.DeepEqual(v, w)
}

// textOf is a value as a column of texts has it.
func textOf(source plugins.Column, value string) string {
	var v plugins.Vector
	v.Reset(source.Kind)
	if err := plugins.ParseText(&v, []byte(value)); err != nil {
		return err.Error()
	}
	if source.Kind == plugins.KindBytes {
		return string(v.Bytes(0))
	}
	return string(plugins.AppendText(nil, &v, 0, source.Scale))
}

func decoded(data []byte, err error) string {
	if err != nil {
		return err.Error()
	}
	return string(data)
}

func base10(bits string) string {
	n, _ := new(big.Int).SetString("0"+strings.Trim(bits, `"`), 2)
	return fmt.Sprint(n)
}

func isFloat(columns ...plugins.Column) bool {
	for _, c := range columns {
		if c.Kind == plugins.KindFloat32 || c.Kind == plugins.KindFloat64 {
			return true
		}
	}
	return false
}

// nearest returns the float32 nearest to a number, to compare two spellings of one float.
func nearest(s string) float32 {
	x, _ := strconv.ParseFloat(s, 32)
	return float32(x)
}

func numbers(a, b string) (x, y *big.Rat, ok bool) {
	words := strings.NewReplacer("true", "1", "false", "0")
	if strings.ContainsAny(a+b, "/xXpP_:") {
		return nil, nil, false
	}
	x, ok = new(big.Rat).SetString(words.Replace(strings.TrimSpace(a)))
	if !ok {
		return nil, nil, false
	}
	y, ok = new(big.Rat).SetString(words.Replace(strings.TrimSpace(b)))
	return x, y, ok
}

// clock normalizes a date or time. It drops a UTC suffix, trailing fractional zeros and the time at
// midnight. The year 44 BC becomes -43.
func clock(s string) string {
	s, before := strings.CutSuffix(s, " BC")
	s = strings.TrimSuffix(strings.TrimSuffix(s, "+00"), "Z")
	if at := strings.LastIndexByte(s, '.'); at > 0 && strings.Contains(s, ":") && strings.Trim(s[at+1:], "0123456789") == "" {
		s = strings.TrimRight(strings.TrimRight(s, "0"), ".")
	}
	s = strings.TrimPrefix(strings.TrimSuffix(s, " 00:00:00"), "+")
	if year, rest, _ := strings.Cut(s, "-"); before {
		n, _ := strconv.Atoi(year)
		sign := "-"
		if n == 1 {
			sign = ""
		}
		return fmt.Sprintf("%s%04d-%s", sign, n-1, rest)
	}
	return s
}
