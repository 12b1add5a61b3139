package oracle

import (
	"bytes"
	"fmt"
	"math"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/weft-hadoop/weft/internal/sql/readback"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/plugins"
)

// charsets are the character sets of a database.
type charsets struct{ database, national int }

// targetColumn says how a column is written. The checks refuse what Oracle or the driver would change
// without an error.
func targetColumn(c plugins.Column, d declaration, sets charsets, hasDefault, isVirtual bool) sqldb.TargetColumn {
	kind := typeOf(c)
	t := sqldb.TargetColumn{Column: c, Form: kind.form, Generated: isVirtual, Optional: c.Nullable || hasDefault,
		OmittedIsUnique: c.Nullable && !hasDefault, RejectsBlank: kind.form == readback.NotNullOnly}
	switch {
	case isVirtual:
		t.Form = readback.Computed
	case c.Kind == plugins.KindDecimal && d.scale == anyScale:
		t.Form, t.Checks = readback.JSONContent, []sqldb.ValueCheck{d.checkDigits} // 1.50 becomes 1.5
	case d.name == "NUMBER" && d.scale < 0:
		t.Checks = []sqldb.ValueCheck{d.checkNegativeScale}
	case isTime(c.Kind):
		t.Checks = []sqldb.ValueCheck{checkYear}
	case strings.HasPrefix(d.name, "INTERVAL DAY"):
		t.Checks = []sqldb.ValueCheck{d.checkFraction}
	case c.Kind == plugins.KindString || c.Kind == plugins.KindJSON:
		t.Checks = []sqldb.ValueCheck{d.textCheck(sets)}
		if sets.database != al32utf8 && !kind.isNational {
			t.Refuses = "characters that the character set of the database lacks"
		} else if d.countsBytes {
			t.Refuses = fmt.Sprintf("texts of more than %d bytes", d.bytes)
		}
	}
	return t
}

// checkDigits checks a NUMBER without precision, which has 20 pairs of digits, or a FLOAT.
func (d declaration) checkDigits(v *plugins.Vector, i int) (plugins.RowCode, string) {
	const pairs, largest, smallest = 20, 126, -129
	text := bytes.TrimPrefix(v.Bytes(i), []byte("-"))
	if len(text) <= numberDigits && d.name == "NUMBER" {
		return "", ""
	}
	whole, fraction, _ := strings.Cut(string(text), ".")
	digits := strings.TrimLeft(whole+fraction, "0")
	exponent := len(digits) - len(fraction) // the value is 0.digits times 10 to this
	limit := 2*pairs - exponent&1
	if d.name == "FLOAT" {
		limit = int(math.Ceil(float64(d.precision) * math.Log10(2)))
	}
	switch digits = strings.TrimRight(digits, "0"); {
	case digits != "" && (exponent > largest || exponent < smallest):
		return plugins.RowOverflow, fmt.Sprintf("%s is out of the range of %s", sqldb.QuoteValue(v, i), d)
	case len(digits) > limit:
		return d.rounds(v, i)
	}
	return "", ""
}

func checkYear(v *plugins.Vector, i int) (plugins.RowCode, string) {
	if year := time.UnixMicro(v.Ints[i]).UTC().Year(); year < 1 || year > 9999 {
		return plugins.RowOverflow, sqldb.QuoteValue(v, i) + " is not within the years 1 to 9999"
	}
	return "", ""
}

// checkNegativeScale checks a NUMBER with a negative scale.
func (d declaration) checkNegativeScale(v *plugins.Vector, i int) (plugins.RowCode, string) {
	if text := string(plugins.AppendText(nil, v, i, 0)); text != "0" && !strings.HasSuffix(text, strings.Repeat("0", -d.scale)) {
		return d.rounds(v, i)
	}
	return "", ""
}

// checkFraction checks the seconds of an interval.
func (d declaration) checkFraction(v *plugins.Vector, i int) (plugins.RowCode, string) {
	if _, fraction, _ := bytes.Cut(v.Bytes(i), []byte(".")); len(bytes.TrimRight(fraction, "0S ")) > d.scale {
		return d.rounds(v, i)
	}
	return "", ""
}

func (d declaration) rounds(v *plugins.Vector, i int) (plugins.RowCode, string) {
	return plugins.RowPrecision, fmt.Sprintf("%s has more digits than %s keeps", sqldb.QuoteValue(v, i), d)
}

// textCheck refuses texts that have too many bytes, and characters that the driver would
// replace by a question mark.
func (d declaration) textCheck(sets charsets) sqldb.ValueCheck {
	kind, charset := dataTypes[d.name], sets.database
	if kind.isNational {
		charset = sets.national
	}
	return func(v *plugins.Vector, i int) (plugins.RowCode, string) {
		stored := v.Bytes(i)
		if kind.isLOB && sets.national != al16utf16 && len(stored) > kind.maxBindBytes() {
			return plugins.RowEncoding, "the driver cannot write a long text to a database whose national character set is not AL16UTF16"
		}
		if charset == al16utf16 && d.characters == 0 && utf8.Valid(stored) { // an NCLOB is not copied for the check
			return "", ""
		}
		if charset == al16utf16 || charset != al32utf8 && utf8.RuneCount(stored) < len(stored) {
			text, c := string(stored), converterOf(charset) // the login fails if there is none
			if stored = c.Encode(text); c.Decode(stored) != text || !isUnicode(charset) && strings.ContainsRune(text, utf8.RuneError) {
				return plugins.RowEncoding, sqldb.QuoteValue(v, i) + " has characters that the character set of the database lacks"
			}
		}
		if d.characters > 0 && len(stored) > d.bytes {
			return plugins.RowTooLong, fmt.Sprintf("%s has %d bytes, %s takes %d", sqldb.QuoteValue(v, i), len(stored), d, d.bytes)
		}
		return "", ""
	}
}
