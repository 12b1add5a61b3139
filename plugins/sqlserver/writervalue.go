package sqlserver

import (
	"bytes"
	"encoding/hex"
	"encoding/xml"
	"fmt"
	"io"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/readback"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/plugins"
)

const (
	microsPerMinute = 60_000_000
	microsPerDay    = 24 * 60 * microsPerMinute
	// maxInRowBytes is the size of the largest value that is not (max).
	maxInRowBytes = 8000
)

// targetColumn describes the column for writers. Its checks refuse what the driver or the server
// would change, and what would make the server end the transaction.
func (c column) targetColumn() sqldb.TargetColumn {
	t := sqldb.TargetColumn{Column: c.typ.column(c.Name, c.IsNullable), Generated: c.IsGenerated, Invisible: c.IsHidden,
		Optional: c.IsNullable || c.HasDefault || c.identity, OmittedIsUnique: c.identity || c.IsNullable && !c.HasDefault,
		Form: forms[c.typ.name], RejectsBlank: c.typ.is("uniqueidentifier"), Checks: c.checks(), Refuses: refusals[c.typ.name]}
	if c.typ.is("char", "varchar", "text") && c.codePage != codePageUTF8 {
		t.Refuses = fmt.Sprintf("characters outside code page %d", c.codePage)
	}
	if c.IsGenerated {
		t.Form = readback.Computed
	}
	if round := roundings[c.typ.name]; round != nil {
		t.Round = func(v *plugins.Vector, i int) { v.Ints[i] = round(v.Ints[i]) }
		t.Checks = append(t.Checks, func(v *plugins.Vector, i int) (plugins.RowCode, string) {
			if round(v.Ints[i]) == v.Ints[i] {
				return "", ""
			}
			return plugins.RowPrecision, fmt.Sprintf("%s would round %s; datetime2 keeps it", c.typ, sqldb.QuoteValue(v, i))
		})
	}
	return t
}

// refusals names the values of a kind that a type cannot hold.
var refusals = map[string]string{
	"tinyint": "numbers below 0 and above 255", "real": "NaN and infinities", "float": "NaN and infinities",
	"money": "amounts beyond 922,337,203,685,477.5807", "smallmoney": "amounts beyond 214,748.3647", "time": "spans that are not a time of day",
	"datetime":         "years before 1753, and keeps only milliseconds that end in 0, 3 or 7",
	"smalldatetime":    "days before 1900 and after 2079-06-06, and keeps only whole minutes",
	"uniqueidentifier": "texts that are not a GUID", "xml": "malformed XML, and stores other XML in its own spelling",
}

// forms has the types whose values the server does not return as they were written.
var forms = map[string]readback.Form{"char": readback.WithoutSpacePadding, "nchar": readback.WithoutSpacePadding, "binary": readback.WithoutZeroPadding,
	"uniqueidentifier": readback.CanonicalUUID, "json": readback.JSONContent, "xml": readback.NotNullOnly, "vector": readback.NotNullOnly}

// roundings give the microseconds that a type stores. The milliseconds of datetime end in 0, 3 or 7.
var roundings = map[string]func(int64) int64{
	"datetime": func(micros int64) int64 {
		rest := modulo(micros, 10_000)
		return micros - rest + [...]int64{0, 3000, 7000, 10_000}[(rest*3+5000)/10_000]
	},
	"smalldatetime": func(micros int64) int64 {
		micros += microsPerMinute / 2
		return micros - modulo(micros, microsPerMinute)
	},
}

func modulo(a, b int64) int64 { return (a%b + b) % b }

func (c column) checks() []sqldb.ValueCheck {
	midnight := func(year, month, day int) int64 { return plugins.DaysOf(year, month, day) * microsPerDay }
	var check sqldb.ValueCheck
	switch c.typ.name {
	case "tinyint":
		check = c.within(0, math.MaxUint8)
	case "date":
		check = c.within(plugins.DaysOf(1, 1, 1), plugins.DaysOf(9999, 12, 31))
	case "time":
		check = c.within(0, microsPerDay-1)
	case "datetime2", "datetimeoffset":
		check = c.within(midnight(1, 1, 1), midnight(10_000, 1, 1)-1)
	case "datetime":
		check = c.within(midnight(1753, 1, 1), midnight(10_000, 1, 1)-2000)
	case "smalldatetime":
		check = c.within(midnight(1900, 1, 1), midnight(2079, 6, 7)-microsPerMinute/2-1)
	case "real", "float":
		check = isFinite
	case "money", "smallmoney":
		check = c.fitsMoney
	case "char", "varchar", "text":
		check = c.fitsCodePage()
	case "nchar", "nvarchar", "sql_variant":
		check = c.fitsUTF16()
	case "uniqueidentifier":
		check = isGUID
	case "xml":
		check = isXML
	default:
		return nil
	}
	return []sqldb.ValueCheck{check}
}

func (c column) outside(v *plugins.Vector, i int) (plugins.RowCode, string) {
	return plugins.RowOverflow, sqldb.QuoteValue(v, i) + " is outside the range of " + c.typ.name
}

func (c column) within(low, high int64) sqldb.ValueCheck {
	return func(v *plugins.Vector, i int) (plugins.RowCode, string) {
		if v.Ints[i] < low || v.Ints[i] > high {
			return c.outside(v, i)
		}
		return "", ""
	}
}

func isFinite(v *plugins.Vector, i int) (plugins.RowCode, string) {
	if math.IsNaN(v.Floats[i]) || math.IsInf(v.Floats[i], 0) {
		return plugins.RowConversion, "SQL Server cannot store " + sqldb.QuoteValue(v, i)
	}
	return "", ""
}

// fitsMoney looks at a decimal with four places, which the server stores as an integer.
func (c column) fitsMoney(v *plugins.Vector, i int) (plugins.RowCode, string) {
	if _, err := strconv.ParseInt(strings.Replace(string(v.Bytes(i)), ".", "", 1), 10, 8*c.typ.bytes); err != nil {
		return c.outside(v, i)
	}
	return "", ""
}

// fitsCodePage refuses characters that would become question marks. The length of varchar counts bytes.
func (c column) fitsCodePage() sqldb.ValueCheck {
	page, limit := newCodePage(c.codePage), c.typ.length()
	return func(v *plugins.Vector, i int) (plugins.RowCode, string) {
		switch encoded, ok := page.encode(v.Bytes(i)); {
		case !ok:
			return plugins.RowEncoding, fmt.Sprintf("%s has characters that code page %d lacks; nvarchar keeps them", sqldb.QuoteValue(v, i), c.codePage)
		case limit > 0 && len(encoded) > limit:
			return plugins.RowTooLong, fmt.Sprintf("%s has %d bytes, too many for %s", sqldb.QuoteValue(v, i), len(encoded), c.typ)
		}
		return "", ""
	}
}

// fitsUTF16 counts as nvarchar does: a character beyond U+FFFF takes two places.
func (c column) fitsUTF16() sqldb.ValueCheck {
	limit := c.tempType().length()
	var buffer []byte
	return func(v *plugins.Vector, i int) (plugins.RowCode, string) {
		if limit == 0 || len(v.Bytes(i)) <= limit {
			return "", ""
		}
		if buffer = appendUTF16(buffer[:0], v.Bytes(i)); len(buffer) > 2*limit {
			return plugins.RowTooLong, fmt.Sprintf("%s has %d UTF-16 code units, too many for %s", sqldb.QuoteValue(v, i), len(buffer)/2, c.typ)
		}
		return "", ""
	}
}

func isGUID(v *plugins.Vector, i int) (plugins.RowCode, string) {
	if _, ok := parseGUID(v.Bytes(i)); !ok {
		return plugins.RowConversion, sqldb.QuoteValue(v, i) + " is not a uniqueidentifier"
	}
	return "", ""
}

// parseGUID returns the bytes of a GUID in the order of the wire, in which the first three groups are reversed.
func parseGUID(text []byte) (id [16]byte, ok bool) {
	if len(text) == 38 && text[0] == '{' && text[37] == '}' {
		text = text[1:37]
	}
	digits := bytes.ReplaceAll(text, []byte("-"), nil)
	if len(text) != 36 || len(digits) != 32 || text[8] != '-' || text[13] != '-' || text[18] != '-' || text[23] != '-' {
		return id, false
	}
	_, err := hex.Decode(id[:], digits)
	slices.Reverse(id[:4])
	slices.Reverse(id[4:6])
	slices.Reverse(id[6:8])
	return id, err == nil
}

func isXML(v *plugins.Vector, i int) (plugins.RowCode, string) {
	for d := xml.NewDecoder(bytes.NewReader(withoutDeclaration(v.Bytes(i)))); ; {
		token, err := d.Token()
		if _, isDTD := token.(xml.Directive); isDTD {
			return plugins.RowConversion, sqldb.QuoteValue(v, i) + " has a DTD, which the type xml does not take"
		}
		if err == io.EOF {
			return "", ""
		}
		if err != nil {
			return plugins.RowConversion, sqldb.QuoteValue(v, i) + ": " + err.Error()
		}
	}
}

// withoutDeclaration removes <?xml ...?>. The server does not store it, and refuses a Unicode
// text that declares UTF-8.
func withoutDeclaration(text []byte) []byte {
	if !bytes.HasPrefix(text, []byte("<?xml ")) {
		return text
	}
	if _, rest, found := bytes.Cut(text, []byte("?>")); found {
		return rest
	}
	return text
}
