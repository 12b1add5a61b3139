package sqlwrite

import (
	"bytes"
	"fmt"
	"slices"
	"strconv"

	"github.com/weft-hadoop/weft/plugins"
)

// reportRoundedJSON counts the values in which the server will round a number. It also warns once, because a stream has no
// summary. Jobs of FlinkX and DataX leave such numbers to the server, as their tools do.
func (cv *Converter) reportRoundedJSON(b *plugins.Batch, column int) {
	c, v := &cv.columns[column], &b.Columns[column]
	if c.Form != RoundedJSON || cv.rules[column] != "" {
		return
	}
	for i := range b.Rows {
		if v.IsNull(i) || cv.refused.Has(i) || !hasLongNumber(v.Bytes(i)) {
			continue
		}
		cv.refused.Adjust(i, c.Name, "has a number in JSON that the server rounds")
		if slices.Contains(cv.hasRounded, column) {
			continue
		}
		cv.hasRounded = append(cv.hasRounded, column)
		cv.writer.Setup.Log.Warn(fmt.Sprintf("column %q loses digits, because the server rounds the numbers in JSON to doubles, first in %s", c.Name, cv.nameRow(b, i)),
			"subject", "writer", "hint", fmt.Sprintf("keep all digits with --type 'column %s=longtext'", c.Name))
	}
}

// hasLongNumber reports whether a JSON text has a number that is neither an integer of 64 bits nor the text of a double.
func hasLongNumber(text []byte) bool {
	isInString := false
	for i := 0; i < len(text); i++ {
		switch char := text[i]; {
		case char == '\\':
			i++
		case char == '"':
			isInString = !isInString
		case !isInString && (char == '-' || '0' <= char && char <= '9'):
			start := i
			for i+1 < len(text) && isNumeral(text[i+1]) {
				i++
			}
			if losesDigits(text[start : i+1]) {
				return true
			}
		}
	}
	return false
}

func losesDigits(number []byte) bool {
	if len(number) <= doubleDigits && !bytes.ContainsAny(number, "eE") || isInteger64(number) {
		return false
	}
	x, err := strconv.ParseFloat(string(number), 64)
	if err != nil { // the server refuses it
		return false
	}
	var shortest, kept, given [32]byte
	return !bytes.Equal(appendCanonicalNumber(given[:0], number), appendCanonicalNumber(kept[:0], strconv.AppendFloat(shortest[:0], x, 'e', -1, 64)))
}
