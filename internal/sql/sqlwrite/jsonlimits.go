package sqlwrite

import (
	"bytes"
	"fmt"
	"slices"
	"strconv"
	"unicode/utf16"
	"unicode/utf8"

	"github.com/weft-hadoop/weft/internal/sql/readback"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// maxNamedRows limits the warnings of one attempt.
const maxNamedRows = 10

// keepQueryable applies the JSONLimits of a column.
func (cv *Converter) keepQueryable(b *plugins.Batch, column int) {
	c, v := &cv.columns[column], &b.Columns[column]
	if c.JSON == (sqldb.JSONLimits{}) || c.Form == readback.Computed || cv.rules[column] != "" || cv.writer.Setup.Peer != nil {
		return
	}
	isOwnData := false
	for i := range b.Rows {
		if v.IsNull(i) || cv.Refusals.Has(i) {
			continue
		}
		if most := c.JSON.MaxDepth; most > 0 && isDeeperThan(v.Bytes(i), most) {
			advice := remedy.InCause(cv.writer.Setup, "give the column a type of texts with %s", remedy.Type)
			cv.Refuse(plugins.RowError{Index: i, Column: c.Name, Code: plugins.RowTooLarge, Advice: advice,
				Cause: fmt.Sprintf("the JSON has more than %d levels, so queries of the whole table would fail; %s", most, advice)})
		} else if c.JSON.NeedsCharacters && findNoCharacter(v.Bytes(i)) >= 0 {
			if !isOwnData { // a dirty row needs its original
				v.Data, isOwnData = slices.Clone(v.Data), true
			}
			replaceNoCharacters(v.Bytes(i))
			cv.reportReplaced(b, i, c.Name)
		}
	}
}

// reportReplaced also warns, because a stream has no summary.
func (cv *Converter) reportReplaced(b *plugins.Batch, row int, column string) {
	cv.Refusals.Adjust(row, column, "NUL or half of a surrogate pair replaced by U+FFFD")
	cv.namedRows++
	if cv.namedRows > maxNamedRows {
		return
	}
	cv.writer.Setup.Log.Warn(fmt.Sprintf(`column %q gets U+FFFD for \u0000 or half of a surrogate pair in %s, because queries of the whole table would fail`, column, cv.nameRow(b, row)),
		"subject", "writer", "hint", remedy.Hint("correct the value in the source; or keep it as it is, with %s", remedy.Type.To("column "+column+"=text")))
}

// nameRow names a row by the key of the source, if that has one.
func (cv *Converter) nameRow(b *plugins.Batch, row int) string {
	setup := cv.writer.Setup
	var key []plugins.Column
	var values []plugins.Vector
	for i, c := range setup.Columns {
		if isSourceKey(setup, c) && i < len(b.Columns) {
			key, values = append(key, c), append(values, b.Columns[i])
		}
	}
	if key == nil {
		return "a row"
	}
	return "the row " + plugins.RawOf(key, values, row)
}

func isSourceKey(setup plugins.Setup, c plugins.Column) bool {
	return setup.Definition != nil && slices.Contains(setup.Definition.Key, c.Name)
}

// escapeBytes is the length of \u0000.
const escapeBytes = 6

// escapedUnit returns the number of the escape with which a text begins; -1 if it begins otherwise.
func escapedUnit(text []byte) rune {
	if len(text) < escapeBytes || text[0] != '\\' || text[1] != 'u' {
		return -1
	}
	n, err := strconv.ParseUint(string(text[2:escapeBytes]), 16, 16)
	if err != nil {
		return -1
	}
	return rune(n)
}

// findNoCharacter returns the place of the first escape of NUL or of half a surrogate pair; -1 if there is none.
func findNoCharacter(text []byte) int {
	for at := 0; at < len(text); {
		next := bytes.IndexByte(text[at:], '\\')
		if next < 0 {
			break
		}
		at += next
		switch unit := escapedUnit(text[at:]); {
		case unit != 0 && !utf16.IsSurrogate(unit):
			at += 2 // the second byte may be a backslash
		case utf16.DecodeRune(unit, escapedUnit(text[at+escapeBytes:])) != utf8.RuneError:
			at += 2 * escapeBytes
		default:
			return at
		}
	}
	return -1
}

// replaceNoCharacters changes a text in place.
func replaceNoCharacters(text []byte) {
	for at := findNoCharacter(text); at >= 0; at = findNoCharacter(text) {
		copy(text[at:], `\ufffd`)
		text = text[at+escapeBytes:]
	}
}

// isDeeperThan counts the levels of arrays and objects.
func isDeeperThan(text []byte, most int) bool {
	depth, isInString := 0, false
	for i := 0; i < len(text) && depth <= most && len(text) > 2*most; i++ {
		switch char := text[i]; {
		case char == '\\':
			i++
		case char == '"':
			isInString = !isInString
		case isInString:
		case char == '[' || char == '{':
			depth++
		case char == ']' || char == '}':
			depth--
		}
	}
	return depth > most
}

// refuseRoundedJSON refuses the values in which the server would round a number. Jobs of FlinkX, DataX and Sqoop leave such
// numbers to the server, as their tools do. Only Sqoop sets TakesWallClocks.
func (cv *Converter) refuseRoundedJSON(b *plugins.Batch, column int) {
	c, v := &cv.columns[column], &b.Columns[column]
	if c.Form != readback.RoundedJSON || cv.rules[column] != "" || cv.writer.Setup.TakesWallClocks {
		return
	}
	for i := range b.Rows {
		if v.IsNull(i) || cv.Refusals.Has(i) || !readback.HasLongNumber(v.Bytes(i)) {
			continue
		}
		advice := remedy.InCause(cv.writer.Setup, "keep all digits with %s", remedy.Type.To("column "+c.Name+"=longtext"))
		cv.Refuse(plugins.RowError{Index: i, Column: c.Name, Code: plugins.RowPrecision, Advice: advice,
			Cause: "a number in the JSON would lose digits, because the server rounds it to a double; " + advice})
	}
}
