package hivetype

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"strconv"

	"github.com/weft-hadoop/weft/plugins"
)

// JSONText returns the text of a JSON value that JsonSerDe converts to a kind. For a string, Hive 4 writes numbers and
// objects anew. A text keeps its quotes where they change its meaning.
func JSONText(value []byte, to plugins.Kind, rules *Rules) []byte {
	switch first := value[0]; {
	case rules.guessesJSON(to):
		return value
	case first == '"' || rules.IsHive3 || to != plugins.KindString:
	case isNestedJSON(value):
		var compact bytes.Buffer
		_ = json.Compact(&compact, value) // Scan has checked it
		return compact.Bytes()
	case isFraction(value) && rules.HasJSONOfHive41:
		return asJavaDecimal(value)
	case isFraction(value):
		x, _ := strconv.ParseFloat(string(value), 64) // infinity if it is too large, as in Java
		return appendJavaFloat(nil, x, 64)
	}
	return Unquote(value)
}

func isNestedJSON(value []byte) bool { return value[0] == '{' || value[0] == '[' }

func isJSONNumber(value []byte) bool { return value[0] == '-' || isDigit(value[0]) }

// isFraction reports whether a JSON value is a number with a point or an exponent.
func isFraction(value []byte) bool { return isJSONNumber(value) && bytes.ContainsAny(value, ".eE") }

// asJavaDecimal spells a number as Java's BigDecimal does without trailing zeros: 1.50 is 1.5, and 100.0 is 1E+2.
func asJavaDecimal(value []byte) []byte {
	const smallestPlainExponent = -6
	var d number
	if !d.parse(value, true) {
		return value
	}
	places, exponent := len(d.digits)-d.point, d.point-1
	if places >= 0 && exponent >= smallestPlainExponent {
		return d.append(nil, places)
	}
	d.point = 1
	return fmt.Appendf(d.append(nil, len(d.digits)-1), "E%+d", exponent)
}

// guessBool reads a JSON value as Hive 4 does. Words and integers have their usual meaning. Any other value, such as "1"
// or 1.5, is false in Hive 4.0, and true since Hive 4.1.
func guessBool(dst *plugins.Vector, value []byte, rules *Rules, n *note) bool {
	if isNestedJSON(value) {
		return false
	}
	text, isTrue := Unquote(value), rules.HasJSONOfHive41
	switch word := string(trim(text)); {
	case word == "true":
		isTrue = true
	case word == "false" || bytes.EqualFold(text, []byte("false")):
		isTrue = false
	case isJSONNumber(value) && !isFraction(value):
		isTrue = word != "0" && word != "-0"
	}
	bit, word := int64(0), "false"
	if isTrue {
		bit, word = 1, "true"
	}
	if string(value) != strconv.FormatInt(bit, 10) && !bytes.EqualFold(text, []byte(word)) {
		n.change = respelled
	}
	dst.AppendInt(bit)
	return true
}

// guessBytes reads a JSON value as Hive 4.1 does, whatever json.binary.format says. A text is decoded if it is padded base64.
// Any other value gives the bytes of its text.
func guessBytes(dst *plugins.Vector, value []byte) bool {
	if isNestedJSON(value) {
		return false
	}
	text := Unquote(value)
	if isFraction(value) {
		text = asJavaDecimal(value)
	} else if value[0] == '"' && !bytes.ContainsAny(text, "\r\n") { // Go's decoder would skip these
		if data, err := base64.StdEncoding.AppendDecode(nil, text); err == nil {
			text = data
		}
	}
	dst.AppendBytes(text)
	return true
}

// guessesJSON reports whether JsonSerDe makes the values of a kind from JSON values of any type.
func (r *Rules) guessesJSON(to plugins.Kind) bool {
	return to == plugins.KindBool && !r.IsHive3 || to == plugins.KindBytes && r.HasJSONOfHive41
}
