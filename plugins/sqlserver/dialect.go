package sqlserver

import (
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/plugins"
)

// quotes are brackets, which do not depend on SET QUOTED_IDENTIFIER.
const quotes = sqltext.Brackets

var paging = sqltext.Paging{Top: "TOP (%d) "}

// dialect is how readers spell names and values.
var dialect = sqlread.SQL{Quotes: quotes, Paging: paging, CaseInsensitive: true, Literal: literal, TypedLiteral: typedLiteral, KeyText: keyText, LengthFunction: lengthFunction,
	Syntax: sqltext.Syntax{Quotes: `'"[`}}

// textLiteral writes a Unicode text. The server drops a backslash together with the line end
// behind it, so the two go into separate literals.
func textLiteral(text string) string {
	text = "N" + sqltext.QuoteText(text)
	if parted := strings.NewReplacer("\\\n", "\\' + N'\n", "\\\r", "\\' + N'\r").Replace(text); parted != text {
		return "(" + parted + ")"
	}
	return text
}

// literal writes a value of a kind. The types date and datetime2 read year-month-day in every
// language; datetime does not.
func literal(kind plugins.Kind, text string) string {
	switch kind {
	case plugins.KindInt64, plugins.KindDecimal:
		return text
	case plugins.KindBytes:
		return "0x" + text
	case plugins.KindDate:
		return cast(textLiteral(text), "date")
	case plugins.KindTime:
		return cast(textLiteral(text), "time(7)")
	case plugins.KindDatetime:
		return cast(textLiteral(text), "datetime2(7)")
	case plugins.KindTimestamp:
		return cast(textLiteral(text+" +00:00"), "datetimeoffset(7)")
	}
	return textLiteral(text)
}

func cast(expression, to string) string { return "CAST(" + expression + " AS " + to + ")" }

// collate stands between the type and the collation of a key.
const collate = " COLLATE "

// typedLiteral writes the value with which a column of a key is compared. Three types would lose or
// repeat rows with a plain literal:
//
//   - varchar is compared with a Unicode text by other rules than those of its index.
//   - datetime counts 1/300 s. Its .003 is greater than the .003 of datetime2.
//   - Times with seven digits are known to weft with six. A bound stands for the whole microsecond.
func typedLiteral(k sqlread.KeyColumn, operator, text string) string {
	declared, collation, _ := strings.Cut(k.Type, collate)
	switch {
	case collation != "":
		return cast(textLiteral(text)+collate+collation, "varchar(8000)")
	case declared == "datetime" && text >= "1753", declared == "uniqueidentifier":
		return cast(literal(k.Kind, text), declared)
	case hasSevenDigits(declared) && (operator == ">" || operator == "<="):
		whole, fraction, _ := strings.Cut(text, ".")
		text = whole + "." + (fraction + "000000")[:6] + "9"
	}
	return literal(k.Kind, text)
}

// keyText gives an expression as a position holds it. LEFT cuts the seventh digit, which CAST
// would round.
func keyText(kind plugins.Kind, expression string) string {
	switch kind {
	case plugins.KindBytes:
		return "LOWER(CONVERT(varchar(8000), " + cast(expression, "varbinary(4000)") + ", 2))"
	case plugins.KindDate:
		return "CONVERT(varchar(10), " + expression + ", 23)"
	case plugins.KindTimestamp:
		return keyText(plugins.KindDatetime, "SWITCHOFFSET("+expression+", '+00:00')")
	case plugins.KindDatetime:
		return "LEFT(CONVERT(varchar(27), " + cast(expression, "datetime2(7)") + ", 121), 26)"
	}
	return expression
}

// equals returns the condition that a column has a value; "" if its type has no equality.
func equals(c sqldb.TargetColumn, text string) string {
	name, _, _ := strings.Cut(c.SourceType, "(")
	if !(sqlType{name: name}).isPlain() || c.Generated {
		return ""
	}
	value := typedLiteral(sqlread.KeyColumn{Kind: c.Kind, Type: c.SourceType}, "=", text)
	if isASCII([]byte(text)) {
		value = strings.TrimPrefix(value, "N") // an index on varchar cannot seek a Unicode text
	}
	return quotes.Quote(c.Name) + " = " + value
}

// lengthFunction is sqlread.SQL.LengthFunction.
func lengthFunction(c sqlread.TableColumn) string {
	if strings.HasSuffix(c.Type, "(max)") || strings.HasSuffix(c.Type, "text") || c.Type == "image" || c.Type == "xml" {
		return "DATALENGTH"
	}
	return ""
}
